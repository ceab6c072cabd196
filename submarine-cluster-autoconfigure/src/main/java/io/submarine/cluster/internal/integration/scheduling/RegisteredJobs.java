package io.submarine.cluster.internal.integration.scheduling;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.regex.Pattern;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.support.caller.CallSiteWarning;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.task.Handler;
import io.submarine.cluster.internal.task.Schedules;
import io.submarine.cluster.internal.task.TaskEngine;
import io.submarine.cluster.job.ClusterScheduler;
import io.submarine.cluster.job.JobSchedule;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextPausedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.ContextStartedEvent;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.TaskSchedulerRouter;
import org.springframework.scheduling.support.CronTrigger;

/**
 * Implements {@link ClusterScheduler}. The jobs are active from the refresh of the
 * application context until that context is paused or closed. Thread-safe. To avoid
 * deadlocks, this class never looks up beans or calls {@link ScheduledJobs} while holding
 * its own monitor.
 */
final class RegisteredJobs implements ClusterScheduler, ApplicationContextAware,
		ApplicationListener<ApplicationContextEvent>, DisposableBean {

	private static final int MAX_NAME_LENGTH = 200;

	private static final Pattern NAME = Pattern.compile("(?U)(?!\\s)[^/\\p{Cc}\\p{Cs}]+(?<!\\s)");

	/**
	 * Finds a task scheduler, or creates a thread, if scheduling is not enabled.
	 */
	private final TaskSchedulerRouter defaultScheduler = new TaskSchedulerRouter();

	private final CallSiteWarning transactionWarning = new CallSiteWarning(ClusterScheduler.class);

	private @Nullable ApplicationContext applicationContext;

	/**
	 * Whether the application context has been refreshed and is neither paused nor
	 * closed.
	 */
	private volatile boolean running;

	// The fields below are guarded by "this".

	private final Map<String, Registration> registrations = new TreeMap<>();

	/**
	 * Null until the first job is activated, so that an application without such jobs
	 * looks up nothing.
	 */
	private @Nullable Runner runner;

	@Override
	public void setApplicationContext(ApplicationContext applicationContext) {
		this.applicationContext = applicationContext;
		this.defaultScheduler.setBeanFactory(applicationContext.getAutowireCapableBeanFactory());
	}

	private ApplicationContext context() {
		return Objects.requireNonNull(this.applicationContext);
	}

	private ScheduledJobs annotated() {
		return context().getBean(ScheduledJobsRegistrar.JOBS, ScheduledJobs.class);
	}

	@Override
	public void schedule(String name, JobSchedule schedule, Runnable task) {
		Objects.requireNonNull(schedule, "'schedule' must not be null");
		Objects.requireNonNull(task, "'task' must not be null");
		if (name.length() > MAX_NAME_LENGTH || !NAME.matcher(name).matches()) {
			throw rejected(("Job '%.400s' was not registered because its name is invalid. The name must consist of 1 "
					+ "to %s characters other than slashes and control characters, and must not start or end with "
					+ "whitespace.")
				.formatted(name, MAX_NAME_LENGTH));
		}
		checkNotAnnotated(Set.of(name));
		synchronized (this) {
			if (this.registrations.putIfAbsent(name, new Registration(name, schedule, task)) != null) {
				throw rejected(("Job '%s' was not registered because this instance already has a job with that name. "
						+ "To change the schedule of a job, call reschedule. To replace its task, remove the job first.")
					.formatted(name));
			}
		}
		warnIfInTransaction(name);
		activate(Set.of(name));
	}

	private void warnIfInTransaction(String name) {
		if (CallingThread.isInTransaction()) {
			this.transactionWarning
				.log("Job '{}' was registered, rescheduled or removed inside a database transaction. A new job can "
						+ "start before the commit, and a rollback does not undo the call. Call ClusterScheduler after the commit, "
						+ "for example in a @TransactionalEventListener method.", name);
		}
	}

	private void checkNotAnnotated(Set<String> names) {
		annotated().jobNames().stream().filter(names::contains).findFirst().ifPresent((name) -> {
			throw rejected(("Job '%s' cannot be registered because a @Scheduled method has the same job name, which "
					+ "consists of its bean name and its method name. Choose another name.")
				.formatted(name));
		});
	}

	@Override
	public synchronized void reschedule(String name, JobSchedule schedule) {
		Objects.requireNonNull(schedule, "'schedule' must not be null");
		Registration registration = this.registrations.get(name);
		if (registration == null) {
			throw rejected(("Job '%.400s' was not rescheduled because no job with that name is registered on this "
					+ "instance. Use the name that was passed to schedule, without the application name.")
				.formatted(name));
		}
		if (!schedule.equals(registration.schedule)) {
			warnIfInTransaction(name);
			registration.schedule = schedule;
			if (registration.isActive()) {
				Objects.requireNonNull(this.runner).start(registration);
			}
		}
	}

	@Override
	public synchronized boolean remove(String name) {
		Registration registration = this.registrations.remove(name);
		if (registration != null) {
			warnIfInTransaction(name);
		}
		if (registration != null && registration.isActive()) {
			Handler job = registration.job;
			registration.stop();
			if (job != null) {
				Objects.requireNonNull(this.runner).removed(job);
			}
		}
		return registration != null;
	}

	@Override
	public synchronized Map<String, JobSchedule> schedules() {
		Map<String, JobSchedule> schedules = new LinkedHashMap<>();
		this.registrations.forEach((name, registration) -> schedules.put(name, registration.schedule));
		return Collections.unmodifiableMap(schedules);
	}

	private static NotAppliedException rejected(String message) {
		return new NotAppliedException(Reason.INVALID_REQUEST, message, null);
	}

	@Override
	public void onApplicationEvent(ApplicationContextEvent event) {
		if (!event.getApplicationContext().equals(context())) {
			return;
		}
		if (event instanceof ContextRefreshedEvent || event instanceof ContextStartedEvent) {
			this.running = true;
			Set<String> names = names();
			if (!names.isEmpty()) {
				// A job can be registered before the bean with the same job name is
				// created.
				checkNotAnnotated(names);
				activate(names);
			}
		}
		else if (event instanceof ContextPausedEvent || event instanceof ContextClosedEvent) {
			deactivate();
		}
	}

	private synchronized Set<String> names() {
		return new LinkedHashSet<>(this.registrations.keySet());
	}

	private void activate(Set<String> names) {
		if (!this.running) {
			return;
		}
		Runner current = runner(names.iterator().next());
		current.prepare();
		synchronized (this) {
			names.stream()
				.map(this.registrations::get)
				.filter((registration) -> this.running && registration != null && !registration.isActive())
				.forEach(current::start);
		}
	}

	private synchronized void deactivate() {
		this.running = false;
		this.registrations.values().forEach(Registration::stop);
	}

	private Runner runner(String example) {
		synchronized (this) {
			if (this.runner != null) {
				return this.runner;
			}
		}
		ScheduledJobs annotated = annotated();
		Services services = annotated.services();
		Runner created = (services == null) ? new LocalRunner(annotated.fallback("'" + example + "'"))
				: new ClusterRunner(services,
						new JobFactory(Objects.requireNonNullElse(annotated.taskScheduler(), this.defaultScheduler)),
						context().getBeanProvider(ObservationRegistry.class)
							.getIfUnique(() -> ObservationRegistry.NOOP));
		synchronized (this) {
			this.runner = Objects.requireNonNullElse(this.runner, created);
			return this.runner;
		}
	}

	@Override
	public void destroy() {
		deactivate();
		this.defaultScheduler.destroy();
	}

	private static CronTrigger trigger(JobSchedule schedule) {
		String cron = Objects.requireNonNull(schedule.cron());
		ZoneId zone = schedule.zone();
		return (zone != null) ? new CronTrigger(cron, zone) : new CronTrigger(cron);
	}

	private static final class Registration {

		private final String name;

		private final Runnable task;

		private JobSchedule schedule;

		/**
		 * The definition that the cluster runs, or null if the job is inactive or
		 * disabled.
		 */
		private @Nullable Handler job;

		/**
		 * Deactivates the job, or is null if the job is inactive.
		 */
		private @Nullable Runnable onStop;

		Registration(String name, JobSchedule schedule, Runnable task) {
			this.name = name;
			this.schedule = schedule;
			this.task = task;
		}

		boolean isActive() {
			return this.onStop != null;
		}

		boolean isDisabled() {
			return Scheduled.CRON_DISABLED.equals(this.schedule.cron());
		}

		void stop() {
			if (this.onStop != null) {
				this.onStop.run();
			}
			this.onStop = null;
			this.job = null;
		}

	}

	private interface Runner {

		/**
		 * Activates a job with its current schedule, even if the job is already active.
		 */
		void start(Registration registration);

		/**
		 * Is called before {@link #start} and without the monitor, so it may look up
		 * beans.
		 */
		default void prepare() {
		}

		default void removed(Handler job) {
		}

	}

	private record ClusterRunner(Services services, JobFactory factory,
			ObservationRegistry observations) implements Runner {

		@Override
		public void start(Registration registration) {
			TaskEngine engine = this.services.engine();
			JobSchedule schedule = registration.schedule;
			Handler job = this.factory.create(engine,
					new JobFactory.Definition(registration.name, Schedules.of(schedule, this.factory.clock().getZone()),
							schedule.initialDelay(), schedule.maxAttempts(), null),
					true, new ObservedTask(qualified(registration.name), registration.task, this.observations));
			if (registration.job != null) {
				engine.reschedule(job);
			}
			else {
				engine.add(job);
			}
			registration.job = job;
			registration.onStop = () -> engine.withdraw(job.registration().getKey());
		}

		@Override
		public void prepare() {
			this.factory.keepJvmAlive();
		}

		@Override
		public void removed(Handler job) {
			this.services.engine().remove(job);
		}

		private String qualified(String name) {
			return this.services.applicationName() + "/" + name;
		}

	}

	/**
	 * Runs the jobs of a context that has no cluster.
	 *
	 * @param scheduler the scheduler for such jobs, or null if they do not run
	 */
	private record LocalRunner(@Nullable TaskScheduler scheduler) implements Runner {

		@Override
		public void start(Registration registration) {
			registration.stop();
			Future<?> future = (this.scheduler == null || registration.isDisabled()) ? null
					: schedule(this.scheduler, registration.schedule, registration.task);
			registration.onStop = () -> {
				if (future != null) {
					future.cancel(false);
				}
			};
		}

		private static @Nullable Future<?> schedule(TaskScheduler scheduler, JobSchedule schedule, Runnable task) {
			Instant start = scheduler.getClock().instant().plus(schedule.initialDelay());
			Duration rate = schedule.fixedRate();
			Duration delay = schedule.fixedDelay();
			if (rate != null) {
				return scheduler.scheduleAtFixedRate(task, start, rate);
			}
			return (delay != null) ? scheduler.scheduleWithFixedDelay(task, start, delay)
					: scheduler.schedule(task, trigger(schedule));
		}

	}

}
