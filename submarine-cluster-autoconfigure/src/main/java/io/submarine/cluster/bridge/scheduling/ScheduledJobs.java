package io.submarine.cluster.bridge.scheduling;

import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.node.ClusterNode;
import io.submarine.cluster.internal.node.ClusterStartException;
import io.submarine.cluster.lock.ClusterLocked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextPausedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.ContextStartedEvent;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;
import org.springframework.util.StringUtils;

/**
 * Finds the jobs of an application context, and puts a {@link ClusterScheduler} in front
 * of its scheduler. That is not a bean, because Boot would then create no scheduler.
 * <p>
 * A scheduler sees neither the bean nor the method of a task. This post-processor runs
 * after Spring's, since both are of the kind that runs last and this one has no order. So
 * it can name the tasks that Spring has just made of a bean. Thread-safe.
 */
final class ScheduledJobs implements MergedBeanDefinitionPostProcessor, SchedulingConfigurer, ApplicationContextAware,
		ApplicationListener<ApplicationContextEvent> {

	static final String QUALIFIER = "clusterScheduler";

	private static final Logger logger = LoggerFactory.getLogger(ClusterScheduler.class);

	private static final boolean REACTIVE = ClassUtils.isPresent("org.reactivestreams.Publisher",
			ScheduledJobs.class.getClassLoader());

	private final Map<Class<?>, Set<Method>> methods = new ConcurrentHashMap<>();

	private @Nullable ConfigurableApplicationContext applicationContext;

	// The fields below are guarded by "this".

	/** The names of tasks, without that of the application. */
	private final Map<Runnable, String> names = new HashMap<>();

	/** Beans with jobs whose tasks may be scheduled, but are not named yet. */
	private final Set<String> initializing = new HashSet<>();

	private @Nullable ScheduledTaskRegistrar registrar;

	private @Nullable ClusterScheduler scheduler;

	/** Whether the context is refreshed, and not paused. */
	private boolean running;

	private boolean warned;

	@Override
	public void setApplicationContext(ApplicationContext applicationContext) {
		this.applicationContext = (ConfigurableApplicationContext) applicationContext;
	}

	private ConfigurableApplicationContext context() {
		return Objects.requireNonNull(this.applicationContext);
	}

	@Override
	public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String name) {
		// Only the order of this kind of post-processor is needed.
	}

	@Override
	public Object postProcessBeforeInitialization(Object bean, String name) {
		if (!jobMethods(bean).isEmpty()) {
			synchronized (this) {
				this.initializing.add(name);
			}
		}
		return bean;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String name) {
		Set<Method> found = jobMethods(bean);
		if (found.isEmpty()) {
			return bean;
		}
		Map<String, ScheduledAnnotationBeanPostProcessor> processors = context()
			.getBeansOfType(ScheduledAnnotationBeanPostProcessor.class, false, false);
		if (processors.isEmpty()) {
			warnOnce("Jobs, such as %s.%s, do not run, because the application has no @EnableScheduling".formatted(name,
					found.iterator().next().getName()));
		}
		name(name, found,
				processors.values().stream().flatMap((processor) -> processor.getScheduledTasks().stream()).toList());
		return bean;
	}

	private Set<Method> jobMethods(Object bean) {
		if (bean instanceof AopInfrastructureBean) {
			return Set.of();
		}
		return this.methods.computeIfAbsent(AopProxyUtils.ultimateTargetClass(bean), (type) -> {
			MethodFilter isJob = (method) -> !jobSchedules(method).isEmpty();
			Set<Method> found = AnnotationUtils.isCandidateClass(type, List.of(Scheduled.class, Schedules.class))
					? MethodIntrospector.selectMethods(type, isJob) : Set.of();
			found.forEach((method) -> warnIfAsynchronous(method, type));
			return found.isEmpty() ? Set.of() : found;
		});
	}

	private List<Scheduled> jobSchedules(Method method) {
		return AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class)
			.stream()
			.filter((scheduled) -> isQualifier(scheduled.scheduler()))
			.toList();
	}

	private boolean isQualifier(@Nullable String text) {
		return QUALIFIER.equals(resolve(text));
	}

	private @Nullable String resolve(@Nullable String text) {
		return StringUtils.hasLength(text)
				? new EmbeddedValueResolver(context().getBeanFactory()).resolveStringValue(text) : text;
	}

	boolean isJob(Runnable task) {
		return task instanceof SchedulingAwareRunnable qualified && isQualifier(qualified.getQualifier());
	}

	private void warnIfAsynchronous(Method method, Class<?> type) {
		boolean async = AnnotatedElementUtils.hasAnnotation(method, Async.class)
				|| AnnotatedElementUtils.hasAnnotation(type, Async.class)
				|| Future.class.isAssignableFrom(method.getReturnType());
		boolean reactive = KotlinDetector.isSuspendingFunction(method)
				|| (REACTIVE && ReactiveAdapterRegistry.getSharedInstance().getAdapter(method.getReturnType()) != null);
		// Spring waits for a reactive method only if it has a fixed delay.
		boolean awaited = jobSchedules(method).stream()
			.allMatch((scheduled) -> scheduled.fixedDelay() > 0 || StringUtils.hasText(scheduled.fixedDelayString()));
		if ((async || (reactive && !awaited)) && !AnnotatedElementUtils.hasAnnotation(method, ClusterLocked.class)) {
			logger.warn(
					"Job {} is {}, so its run ends before its work, which can overlap that of the next run on any"
							+ " instance. Let the method wait for its work, or add @ClusterLocked",
					ClassUtils.getQualifiedMethodName(method, type),
					async ? "asynchronous" : "reactive and has no fixed delay");
		}
	}

	private synchronized void name(String bean, Set<Method> found, List<ScheduledTask> all) {
		List<Runnable> tasks = all.stream().map((scheduled) -> scheduled.getTask().getRunnable()).toList();
		this.names.keySet().retainAll(Set.copyOf(tasks));
		// For this object only: a bean that is refreshed has the same jobs as before.
		Map<String, Iterator<String>> unused = new HashMap<>();
		found.forEach((method) -> unused.put(method.getName(), jobNames(method).iterator()));
		for (Runnable task : tasks) {
			String text = task.toString();
			Iterator<String> next = unused.get(text.substring(text.lastIndexOf('.') + 1));
			if (!this.names.containsKey(task) && next != null && next.hasNext() && isJob(task)) {
				this.names.put(task, bean + "." + next.next());
			}
		}
		this.initializing.remove(bean);
		if (this.running) {
			activate();
		}
	}

	/**
	 * One for each task that Spring makes of a method. A disabled schedule keeps its
	 * number, because it may be enabled on other instances.
	 */
	private List<String> jobNames(Method method) {
		List<Scheduled> schedules = jobSchedules(method);
		return IntStream.range(0, schedules.size())
			.filter((i) -> !Scheduled.CRON_DISABLED.equals(resolve(schedules.get(i).cron())))
			.mapToObj((i) -> method.getName() + ((i > 0) ? "#" + (i + 1) : ""))
			.toList();
	}

	/**
	 * Refuses a task that will never get a name.
	 * @throws ClusterStartException if it is not made of a bean's method
	 */
	synchronized void checkNamed(Runnable task) {
		if (!this.names.containsKey(task) && this.initializing.isEmpty()) {
			throw new ClusterStartException(
					"The task %s names the scheduler '%s', but is no @Scheduled method of a bean, or its bean was created early for a post-processor. So it has no name that is the same on all instances"
						.formatted(task, QUALIFIER),
					"Make it a @Scheduled method of an ordinary bean. For tasks that are made at run time, let one such method run those that are due.");
		}
	}

	@Override
	public synchronized void configureTasks(ScheduledTaskRegistrar tasks) {
		this.registrar = tasks;
		this.scheduler = new ClusterScheduler(Objects.requireNonNull(tasks.getScheduler()), this);
		tasks.setTaskScheduler(this.scheduler);
	}

	/** Null if there is no cluster, or the application has replaced it by a mock. */
	@Nullable ClusterNode node() {
		Cluster cluster = context().getBeanProvider(Cluster.class).getIfUnique();
		return (cluster != null) ? ClusterNode.find(context().getBeanProvider(ClusterNode.class), cluster).orElse(null)
				: null;
	}

	/** Where jobs run without a cluster; null for nowhere. */
	@Nullable TaskScheduler fallback(Runnable task) {
		if (context().containsBean(QUALIFIER)) {
			return context().getBean(QUALIFIER, TaskScheduler.class);
		}
		warnOnce(("Jobs, such as %s, do not run, because this application context has no cluster:"
				+ " submarine.cluster.enabled is false, or it is a test slice or has a mock. To run them on this"
				+ " instance all the same, define a TaskScheduler bean named '%s'")
			.formatted(task, QUALIFIER));
		return null;
	}

	private synchronized void warnOnce(String message) {
		if (!this.warned) {
			this.warned = true;
			logger.warn(message);
		}
	}

	/** Spring's post-processor has scheduled the tasks when this gets the event. */
	@Override
	public synchronized void onApplicationEvent(ApplicationContextEvent event) {
		if (!event.getApplicationContext().equals(context())) {
			return;
		}
		if (event instanceof ContextRefreshedEvent || event instanceof ContextStartedEvent) {
			this.running = true;
			activate();
		}
		else if (event instanceof ContextPausedEvent && this.scheduler != null) {
			// The cluster stays active, but the scheduler runs nothing.
			this.running = false;
			this.scheduler.deactivate();
		}
		else if (event instanceof ContextClosedEvent && this.scheduler != null) {
			this.scheduler.close();
		}
	}

	private synchronized void activate() {
		if (this.registrar == null || this.scheduler == null || this.names.isEmpty()) {
			return;
		}
		TaskScheduler present = this.registrar.getScheduler();
		if (!this.scheduler.equals(present)) {
			throw new ClusterStartException(
					"The jobs %s would run on every instance, because the scheduler of the application was replaced by %s after the cluster had set its own"
						.formatted(new TreeSet<>(this.names.values()), present),
					"Make that scheduler a bean named 'taskScheduler', or set it in a SchedulingConfigurer that has an @Order.");
		}
		this.scheduler.activate(this.names);
	}

}
