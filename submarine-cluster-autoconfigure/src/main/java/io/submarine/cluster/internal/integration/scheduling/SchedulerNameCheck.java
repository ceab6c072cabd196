package io.submarine.cluster.internal.integration.scheduling;

import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.job.ClusterScheduler;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.InjectionPoint;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.UnsatisfiedDependencyException;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodParameter;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Rejects the use of {@code clusterScheduler} as the name of a {@link TaskScheduler}.
 * That name is only a value for the {@code scheduler} attribute of {@code @Scheduled}. A
 * {@code TaskScheduler} cannot create jobs, because its tasks have no names.
 */
public final class SchedulerNameCheck {

	static final String NAME = "clusterScheduler";

	private static final String ACTION = "To run a task on only one instance, inject "
			+ ClusterScheduler.class.getName() + " and call schedule(name, schedule, task), or annotate a method "
			+ "with @Scheduled(scheduler = \"clusterScheduler\"). Neither needs a bean with that name.";

	private SchedulerNameCheck() {
	}

	/**
	 * Checks the beans of a context that has been refreshed.
	 * @param hasCluster whether the context has a cluster. Without one, a bean with the
	 * name runs the jobs locally
	 * @throws ClusterStartException if a bean or an injection point has the name
	 */
	static void check(ConfigurableListableBeanFactory beans, BooleanSupplier hasCluster) {
		boolean defined = false;
		String user = null;
		for (Class<?> type : List.of(TaskScheduler.class, ScheduledExecutorService.class)) {
			for (String name : beans.getBeanNamesForType(type, true, false)) {
				defined |= name.equals(NAME) || List.of(beans.getAliases(name)).contains(NAME);
				for (String dependent : beans.getDependentBeans(name)) {
					if (user == null && asksByName(beans, dependent)) {
						user = dependent;
					}
				}
			}
		}
		if ((!defined && user == null) || !hasCluster.getAsBoolean()) {
			return;
		}
		String problem = defined ? "The application defines a scheduler bean named '%s'".formatted(NAME)
				: "The bean '%s' has a field or parameter named '%s', for which Spring has injected an ordinary scheduler"
					.formatted(user, NAME);
		throw new ClusterStartException(
				problem + ". Despite that name, a task that is submitted to the scheduler would run on every instance.",
				ACTION + " If the tasks are meant to run on every instance, choose another name.");
	}

	private static boolean asksByName(ConfigurableListableBeanFactory beans, String name) {
		Class<?> type = beans.containsBeanDefinition(name) ? beans.getType(name, false) : null;
		if (type == null) {
			return false;
		}
		Class<?> userType = ClassUtils.getUserClass(type);
		Method factory = (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)
				? definition.getResolvedFactoryMethod() : null;
		Field field = ReflectionUtils.findField(userType, NAME);
		return (field != null && isScheduler(field.getType()))
				|| Stream.<Executable>concat(Stream.of(userType.getDeclaredConstructors()), Stream.ofNullable(factory))
					.flatMap((executable) -> Stream.of(executable.getParameters()))
					.anyMatch(SchedulerNameCheck::asksByName);
	}

	private static boolean asksByName(Parameter parameter) {
		return NAME.equals(parameter.getName()) && isScheduler(parameter.getType());
	}

	private static boolean isScheduler(Class<?> type) {
		return TaskScheduler.class.isAssignableFrom(type) || ScheduledExecutorService.class.isAssignableFrom(type);
	}

	/**
	 * Explains a failed startup whose cause is a request for a bean with the name.
	 * @param failure the exception with which the startup has failed
	 * @return the explanation, or null if the failure has another cause
	 */
	public static @Nullable ClusterStartException explain(Throwable failure) {
		InjectionPoint point = null;
		String bean = null;
		for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
			if (cause instanceof BeanCreationException creation) {
				bean = creation.getBeanName();
				point = (cause instanceof UnsatisfiedDependencyException unsatisfied) ? unsatisfied.getInjectionPoint()
						: null;
			}
			if (cause instanceof NoSuchBeanDefinitionException missing
					&& (NAME.equals(missing.getBeanName()) || (point != null && asksByName(point)))) {
				return new ClusterStartException(
						("%s asks for a scheduler named '%s', but there is no such bean. That name "
								+ "is only a value for the 'scheduler' attribute of @Scheduled. A TaskScheduler cannot run "
								+ "tasks on only one instance, because its tasks have no names.")
							.formatted((bean != null) ? "The bean '" + bean + "'" : "The application", NAME),
						ACTION);
			}
		}
		return null;
	}

	private static boolean asksByName(InjectionPoint point) {
		MethodParameter parameter = point.getMethodParameter();
		String name = (parameter != null) ? parameter.getParameter().getName() : point.getMember().getName();
		Qualifier qualifier = point.getAnnotation(Qualifier.class);
		return NAME.equals((qualifier != null) ? qualifier.value() : name) && isScheduler(point.getDeclaredType());
	}

}
