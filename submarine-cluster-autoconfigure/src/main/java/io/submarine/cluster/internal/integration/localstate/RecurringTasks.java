package io.submarine.cluster.internal.integration.localstate;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.internal.support.classpath.BeanMethods;

import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ScheduledExecutorFactoryBean;
import org.springframework.scheduling.config.OneTimeTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;
import org.springframework.util.ClassUtils;

/**
 * Finds the recurring tasks that an application has registered with Spring in any other
 * way than with {@code @Scheduled}.
 */
final class RecurringTasks {

	/** The packages whose tasks are meant to run on every instance. */
	private static final Pattern FRAMEWORK = Pattern
		.compile("(org\\.springframework\\.(?!scheduling\\.|samples\\.)|io\\.micrometer\\.|de\\.codecentric\\.)");

	/** The part of a task's description that differs between JVMs. */
	private static final Pattern IDENTITY = Pattern.compile("(\\$\\$|\\$\\d|@\\p{XDigit}+$).*");

	private static final Pattern CLASS_NAME = Pattern.compile("[\\w$]+(\\.[\\w$]+)+");

	/** The name of a compiled lambda expression, which contains the enclosing method. */
	private static final Pattern LAMBDA = Pattern.compile("lambda\\$(.+)\\$\\d+");

	private static final List<Class<?>> SCHEDULERS = List.of(TaskScheduler.class, ScheduledTaskRegistrar.class);

	/** The beans that usually only configure Spring with a scheduler. */
	private static final List<String> CONFIGURERS = List.of(SchedulingConfigurer.class.getName(),
			"org.springframework.web.socket.config.annotation.WebSocketConfigurer",
			"org.springframework.web.socket.config.annotation.WebSocketMessageBrokerConfigurer");

	private static final String POLLING_ADAPTER = "org.springframework.integration.endpoint.SourcePollingChannelAdapter";

	private static final String POLLING_FACTORY = "org.springframework.integration.config.SourcePollingChannelAdapterFactoryBean";

	private RecurringTasks() {
	}

	/**
	 * Names the tasks that Spring lists, which includes the tasks of a
	 * {@link SchedulingConfigurer} and of an XML configuration. Spring reveals only the
	 * description of a task. The description of a lambda expression contains the class
	 * that has registered it, so the task is named after a bean of that class if
	 * possible.
	 */
	static Stream<String> registered(Components components) {
		Map<String, String> beans = new HashMap<>();
		Set<String> annotated = new HashSet<>();
		components.beans().forEach((name, bean) -> {
			beans.putIfAbsent(ClassUtils.getUserClass(bean).getName(), name);
			annotated.addAll(scheduledMethods(bean));
		});
		Stream<String> listed = components.ofType(ScheduledTaskHolder.class)
			.flatMap((holder) -> List.copyOf(holder.getScheduledTasks()).stream())
			.map(ScheduledTask::getTask)
			.filter((task) -> !(task instanceof OneTimeTask) && !isJob(components, task))
			.map(Task::toString)
			.filter((task) -> !annotated.contains(task) && !FRAMEWORK.matcher(task).lookingAt())
			.map((task) -> IDENTITY.matcher(task).replaceFirst(""))
			// A custom description can contain secrets.
			.map((origin) -> beans.getOrDefault(origin, CLASS_NAME.matcher(origin).matches() ? origin : "unnamed"));
		return Stream.concat(listed, components.names(ScheduledExecutorFactoryBean.class::isInstance));
	}

	private static boolean isJob(Components components, Task task) {
		String qualifier = (task.getRunnable() instanceof SchedulingAwareRunnable aware) ? aware.getQualifier() : null;
		return qualifier != null && "clusterScheduler".equals(components.resolve(qualifier));
	}

	/** Returns the descriptions that Spring gives to the tasks of annotated methods. */
	private static List<String> scheduledMethods(Object bean) {
		try {
			return Stream.of(Scheduled.class, Schedules.class)
				.flatMap((annotation) -> BeanMethods.annotatedWith(ClassUtils.getUserClass(bean), annotation).stream())
				.flatMap((method) -> Stream
					.concat(Stream.of(method.getDeclaringClass(), bean.getClass()),
							ClassUtils.getAllInterfacesAsSet(bean).stream())
					.map((type) -> type.getName() + "." + method.getName()))
				.toList();
		}
		catch (IllegalStateException ex) {
			// A method refers to a missing class, so Spring cannot process the
			// annotations of this bean either.
			return List.of();
		}
	}

	/**
	 * Names the beans that pass tasks to a scheduler directly. Spring does not list such
	 * tasks.
	 */
	static Stream<String> schedulerUsers(Components components) {
		Set<Object> injected = Collections.newSetFromMap(new IdentityHashMap<>());
		Stream.of(TaskScheduler.class, ScheduledExecutorService.class)
			.flatMap((type) -> components.dependents(type.getName()))
			.forEach((bean) -> injected.add(bean.getValue()));
		return components.names((bean) -> {
			Class<?> type = ClassUtils.getUserClass(bean);
			if (type.getName().startsWith("org.springframework.") || FRAMEWORK.matcher(type.getName()).lookingAt()
					|| bean instanceof TaskScheduler || bean instanceof Executor) {
				return false;
			}
			return CONFIGURERS.stream().anyMatch((configurer) -> components.is(bean, configurer)) ? callsScheduler(type)
					: (injected.contains(bean) || hasSchedulerField(type));
		}).filter((name) -> !name.startsWith("submarine."));
	}

	/**
	 * Names the polling inbound adapters of Spring Integration. An adapter with a role is
	 * started by a leader election.
	 */
	static Stream<String> pollers(Components components) {
		return components.names(
				(bean) -> (components.is(bean, POLLING_FACTORY) ? Components.read(bean, "getObject") : Stream.of(bean))
					.anyMatch((adapter) -> components.is(adapter, POLLING_ADAPTER)
							&& Components.read(adapter, "getRole").findAny().isEmpty()));
	}

	private static boolean hasSchedulerField(Class<?> type) {
		try {
			return hierarchy(type).flatMap((declaring) -> Stream.of(declaring.getDeclaredFields()))
				.anyMatch((field) -> SCHEDULERS.stream().anyMatch((known) -> known.isAssignableFrom(field.getType())));
		}
		catch (LinkageError ex) {
			// A field refers to an optional dependency that the application does not
			// have.
			return false;
		}
	}

	private static Stream<Class<?>> hierarchy(Class<?> type) {
		return Stream.<Class<?>>iterate(type, (next) -> next != null
				&& !next.getName().startsWith("org.springframework.") && !next.getName().startsWith("java."),
				Class::getSuperclass);
	}

	/**
	 * Returns whether the code of a configurer calls a method such as
	 * {@code scheduleCronTask}. Neither its fields nor its dependencies distinguish such
	 * a configurer from one that only selects a scheduler.
	 */
	private static boolean callsScheduler(Class<?> type) {
		// The bean of a @Bean method that receives a scheduler is reported separately.
		Set<String> factories = BeanMethods.annotatedWith(declaringClass(type), Bean.class)
			.stream()
			.filter((method) -> !SchedulingConfigurer.class.isAssignableFrom(method.getReturnType())
					&& List.of(method.getParameterTypes()).contains(TaskScheduler.class))
			.map(Method::getName)
			.collect(Collectors.toSet());
		return hierarchy(declaringClass(type))
			.flatMap((declaring) -> Stream.of(declaring.getNestMembers())
				.filter((member) -> member.equals(declaring)
						|| (member.isAnonymousClass() && member.getName().startsWith(declaring.getName() + "$"))))
			.flatMap((declaring) -> methodsOf(declaring).stream())
			.filter((method) -> !factories.contains(LAMBDA.matcher(method.methodName()).replaceFirst("$1")))
			.flatMap((method) -> method.code().stream().flatMap(CodeModel::elementStream))
			.anyMatch((element) -> element instanceof InvokeInstruction call && isScheduling(call));
	}

	private static boolean isScheduling(InvokeInstruction call) {
		String owner = call.owner().asInternalName();
		return call.name().stringValue().startsWith("schedule")
				&& (owner.startsWith("org/springframework/scheduling/") || owner.startsWith("java/util/concurrent/"));
	}

	/**
	 * Returns the class that contains the code of a lambda expression, or the type
	 * itself.
	 */
	private static Class<?> declaringClass(Class<?> type) {
		return Stream.of(type.getNestMembers())
			.filter((member) -> type.getName().startsWith(member.getName() + "$$Lambda"))
			.findFirst()
			.orElse(type);
	}

	private static List<MethodModel> methodsOf(Class<?> type) {
		// A generated class has no class file.
		try (InputStream in = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
			return (in != null) ? ClassFile.of().parse(in.readAllBytes()).methods() : List.of();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
