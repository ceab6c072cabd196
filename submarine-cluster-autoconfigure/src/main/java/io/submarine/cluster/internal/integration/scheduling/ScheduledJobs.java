package io.submarine.cluster.internal.integration.scheduling;

import java.lang.reflect.Method;
import java.time.ZoneId;
import java.util.ArrayList;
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
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.support.classpath.BeanMethods;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.job.ClusterScheduler;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.job.RepeatIfInterrupted;
import io.submarine.cluster.lock.ClusterLocked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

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
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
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
import org.springframework.util.StringUtils;

/**
 * Finds and names the jobs of an application context, and wraps the application's task
 * scheduler in a {@link RoutingTaskScheduler}. The {@code RoutingTaskScheduler} is not a
 * bean, because Spring Boot would then not auto-configure a task scheduler.
 * <p>
 * A scheduler cannot tell which bean and method a task belongs to, so this post-processor
 * assigns the names. It runs after Spring's {@code ScheduledAnnotationBeanPostProcessor}:
 * both implement {@code MergedBeanDefinitionPostProcessor}, which Spring runs last, and
 * this class has no order. This class can therefore name the tasks that Spring has just
 * created for a bean. Thread-safe.
 */
final class ScheduledJobs implements MergedBeanDefinitionPostProcessor, SchedulingConfigurer, ApplicationContextAware,
		ApplicationListener<ApplicationContextEvent> {

	static final String QUALIFIER = "clusterScheduler";

	private static final Logger logger = Loggers.get(ClusterScheduler.class);

	private static final boolean REACTIVE = ClassUtils.isPresent("org.reactivestreams.Publisher",
			ScheduledJobs.class.getClassLoader());

	private final Map<Class<?>, Set<Method>> methods = new ConcurrentHashMap<>();

	private final LogLimiter setupWarning = new LogLimiter();

	private @Nullable ConfigurableApplicationContext applicationContext;

	// The fields below are guarded by "this".

	/**
	 * The job of each task.
	 */
	private final Map<Runnable, JobMethod> names = new HashMap<>();

	/**
	 * The names of beans with jobs that are still being initialized. Spring may already
	 * have scheduled their tasks, but the tasks have not been named yet.
	 */
	private final Set<String> initializing = new HashSet<>();

	/**
	 * The names of the jobs whose cron expression is {@code -}.
	 */
	private final Set<String> disabled = new HashSet<>();

	private @Nullable ScheduledTaskRegistrar registrar;

	private @Nullable RoutingTaskScheduler scheduler;

	/**
	 * Whether the application context has been refreshed and is not paused.
	 */
	private boolean running;

	@Override
	public void setApplicationContext(ApplicationContext applicationContext) {
		this.applicationContext = (ConfigurableApplicationContext) applicationContext;
	}

	private ConfigurableApplicationContext context() {
		return Objects.requireNonNull(this.applicationContext);
	}

	/**
	 * Returns whether the application context is neither closing nor has failed to start.
	 */
	boolean isOpen() {
		return context().isActive() && !context().isClosed();
	}

	@Override
	public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String name) {
		// Nothing to do. This interface is implemented only to make this post-processor
		// run late.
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
			warnOnce(("Scheduled jobs, such as %s.%s, will not run because scheduling is not enabled. Add "
					+ "@EnableScheduling to a configuration class.")
				.formatted(name, found.iterator().next().getName()));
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
			Set<Method> found = BeanMethods.annotatedWith(type, Scheduled.class);
			found.removeIf((method) -> jobSchedules(method).isEmpty());
			for (Method method : BeanMethods.annotatedWith(type, RepeatIfInterrupted.class)) {
				checkRepetition(method, type);
			}
			found.forEach((method) -> warnIfAsynchronous(method, type));
			return found.isEmpty() ? Set.of() : found;
		});
	}

	private void checkRepetition(Method method, Class<?> type) {
		String name = ClassUtils.getQualifiedMethodName(method, type);
		if (jobSchedules(method).isEmpty()) {
			logger.warn("@RepeatIfInterrupted has no effect on {}, because that method is not annotated with "
					+ "@Scheduled(scheduler = \"{}\").", name, QUALIFIER);
		}
		try {
			var unused = JobSchedule.cron(Scheduled.CRON_DISABLED).repeatIfInterrupted(maxAttempts(method));
		}
		catch (IllegalArgumentException ex) {
			throw new ClusterStartException(
					"@RepeatIfInterrupted on %s is invalid. %s.".formatted(name, ex.getMessage()),
					"Correct the attribute maxAttempts.");
		}
	}

	private static int maxAttempts(Method method) {
		RepeatIfInterrupted annotation = AnnotatedElementUtils.findMergedAnnotation(method, RepeatIfInterrupted.class);
		return (annotation != null) ? annotation.maxAttempts() : 1;
	}

	private List<Scheduled> jobSchedules(Method method) {
		return AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class)
			.stream()
			.filter((scheduled) -> isQualifier(scheduled.scheduler()))
			.toList();
	}

	private @Nullable ZoneId zone(Method method, String name) {
		int index = name.contains("#") ? Integer.parseInt(name.substring(name.lastIndexOf('#') + 1)) - 1 : 0;
		String zone = resolve(jobSchedules(method).get(index).zone());
		return StringUtils.hasText(zone) ? StringUtils.parseTimeZoneString(zone).toZoneId() : null;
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
		// Spring waits for a reactive method to complete only if the method is scheduled
		// with a fixed delay.
		boolean awaited = jobSchedules(method).stream()
			.allMatch((scheduled) -> scheduled.fixedDelay() > 0 || StringUtils.hasText(scheduled.fixedDelayString()));
		if ((async || (reactive && !awaited)) && !AnnotatedElementUtils.hasAnnotation(method, ClusterLocked.class)) {
			logger.warn(
					"Job {} is {}, so a run is considered finished while its work is still in progress. That "
							+ "work can overlap with the next run on any instance. Make the method wait for its work "
							+ "to complete, or add @ClusterLocked.",
					ClassUtils.getQualifiedMethodName(method, type),
					async ? "asynchronous" : "reactive and has no fixed delay");
		}
	}

	private synchronized void name(String bean, Set<Method> found, List<ScheduledTask> all) {
		List<Runnable> tasks = all.stream().map((scheduled) -> scheduled.getTask().getRunnable()).toList();
		this.names.keySet().retainAll(Set.copyOf(tasks));
		// Number the jobs separately for each bean object, so that a bean that is
		// re-created by a refresh gets the same job names as before.
		Map<String, Iterator<JobMethod>> unused = new HashMap<>();
		for (Method method : found) {
			List<JobMethod> jobs = new ArrayList<>();
			for (String name : jobNames(method, false)) {
				this.disabled.remove(bean + "." + name);
				jobs.add(new JobMethod(bean + "." + name, maxAttempts(method), zone(method, name)));
			}
			unused.put(method.getName(), jobs.iterator());
			jobNames(method, true).forEach((name) -> this.disabled.add(bean + "." + name));
		}
		for (Runnable task : tasks) {
			String text = task.toString();
			Iterator<JobMethod> next = unused.get(text.substring(text.lastIndexOf('.') + 1));
			if (!this.names.containsKey(task) && next != null && next.hasNext() && isJob(task)) {
				this.names.put(task, next.next());
			}
		}
		this.initializing.remove(bean);
		if (this.running) {
			activate();
		}
	}

	/**
	 * Returns the job names of either the enabled or the disabled schedules of a method.
	 * A disabled schedule has no task but still uses up its number, because it may be
	 * enabled on other instances and the names must match on all instances.
	 */
	private List<String> jobNames(Method method, boolean off) {
		List<Scheduled> schedules = jobSchedules(method);
		return IntStream.range(0, schedules.size())
			.filter((i) -> off == Scheduled.CRON_DISABLED.equals(resolve(schedules.get(i).cron())))
			.mapToObj((i) -> method.getName() + ((i > 0) ? "#" + (i + 1) : ""))
			.toList();
	}

	/**
	 * Rejects a task that will never be assigned a job name.
	 * @throws ClusterStartException if the task was not created from a bean's
	 * {@code @Scheduled} method
	 */
	synchronized void checkNamed(Runnable task) {
		if (!this.names.containsKey(task) && this.initializing.isEmpty()) {
			throw new ClusterStartException(
					("The task %s uses the scheduler '%s', but it is not a @Scheduled method of a bean, or "
							+ "its bean was created early as a dependency of a post-processor. The task cannot run as "
							+ "a job because it has no name that is the same on all instances.")
						.formatted(task, QUALIFIER),
					"Declare the task as a @Scheduled method of an ordinary bean, or register it with a name through "
							+ "the ClusterScheduler bean.");
		}
	}

	@Override
	public synchronized void configureTasks(ScheduledTaskRegistrar tasks) {
		this.registrar = tasks;
		this.scheduler = new RoutingTaskScheduler(Objects.requireNonNull(tasks.getScheduler()), this);
		tasks.setTaskScheduler(this.scheduler);
	}

	/**
	 * Returns the scheduler of the application's {@code @Scheduled} methods, or null if
	 * scheduling is not enabled.
	 */
	synchronized @Nullable TaskScheduler taskScheduler() {
		return (this.scheduler != null) ? this.scheduler.target() : null;
	}

	/**
	 * Returns the job names of the annotated methods, without the application name.
	 */
	synchronized Set<String> jobNames() {
		Set<String> all = new TreeSet<>(this.disabled);
		this.names.values().forEach((method) -> all.add(method.name()));
		return all;
	}

	/**
	 * Returns the services of the cluster that runs the jobs, or null if there is no
	 * cluster or the application has replaced it with a mock.
	 */
	@Nullable Services services() {
		Cluster cluster = context().getBeanProvider(Cluster.class).getIfUnique();
		return ClusterParts.findServices(cluster, context().getBeanProvider(ClusterInstance.class)).orElse(null);
	}

	/**
	 * Returns the scheduler that runs jobs when there is no cluster, which is the
	 * application's bean named {@code clusterScheduler}. Returns null if there is no such
	 * bean, in which case the jobs do not run.
	 */
	@Nullable TaskScheduler fallback(Object task) {
		if (context().containsBean(QUALIFIER)) {
			return context().getBean(QUALIFIER, TaskScheduler.class);
		}
		warnOnce(("Scheduled jobs, such as %s, will not run because this application context has no "
				+ "cluster. Either submarine.cluster.enabled is false, the context is a test slice, or the "
				+ "cluster is mocked. To run the jobs on this instance anyway, define a TaskScheduler bean "
				+ "named '%s'.")
			.formatted(task, QUALIFIER));
		return null;
	}

	private void warnOnce(String message) {
		if (this.setupWarning.once()) {
			logger.warn(message);
		}
	}

	/**
	 * Activates, pauses or removes the jobs as the application context changes state. By
	 * the time this listener receives the refresh event, Spring's post-processor has
	 * already scheduled the tasks.
	 */
	@Override
	public synchronized void onApplicationEvent(ApplicationContextEvent event) {
		if (!event.getApplicationContext().equals(context())) {
			return;
		}
		if (event instanceof ContextRefreshedEvent) {
			SchedulerNameCheck.check(context().getBeanFactory(), () -> services() != null);
		}
		if (event instanceof ContextRefreshedEvent || event instanceof ContextStartedEvent) {
			this.running = true;
			activate();
		}
		else if (event instanceof ContextPausedEvent && this.scheduler != null) {
			// While the context is paused, the instance stays in the cluster but its
			// scheduler runs no tasks, so leave the jobs to other instances.
			this.running = false;
			this.scheduler.deactivate();
		}
		else if (event instanceof ContextClosedEvent && this.scheduler != null) {
			this.scheduler.close();
		}
	}

	/** The caller must hold the monitor. */
	private void activate() {
		Services services = (this.names.isEmpty() && this.disabled.isEmpty()) ? null : services();
		if (services != null && this.scheduler != null) {
			this.scheduler.declareDisabled(services, this.disabled);
		}
		if (this.registrar == null || this.scheduler == null || this.names.isEmpty()) {
			return;
		}
		TaskScheduler present = this.registrar.getScheduler();
		if (!this.scheduler.equals(present)) {
			throw new ClusterStartException(
					("The jobs %s would run on every instance, because the application's task scheduler was "
							+ "replaced by %s after the cluster scheduler had been installed.")
						.formatted(jobNames(), present),
					"Declare your scheduler as a bean named 'taskScheduler', or set it in a "
							+ "SchedulingConfigurer that is annotated with @Order.");
		}
		this.scheduler.activate(this.names);
	}

	/**
	 * The job of one {@code @Scheduled} annotation.
	 *
	 * @param name the name of the job without the application name
	 * @param maxAttempts how often one run may start if it is interrupted
	 * @param zone the zone of the annotation, or null if it has none
	 */
	record JobMethod(String name, int maxAttempts, @Nullable ZoneId zone) {
	}

}
