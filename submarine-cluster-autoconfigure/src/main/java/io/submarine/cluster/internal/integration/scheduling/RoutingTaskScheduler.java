package io.submarine.cluster.internal.integration.scheduling;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.job.Job;
import io.submarine.cluster.internal.job.Jobs;
import io.submarine.cluster.internal.job.Schedule;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.job.ClusterScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;

/**
 * A {@link TaskScheduler} decorator that turns tasks with the qualifier
 * {@code clusterScheduler} into cluster jobs, and passes all other tasks to the
 * application's scheduler. Thread-safe. To avoid deadlocks, this class never calls
 * {@link ScheduledJobs} while holding its own monitor.
 */
final class RoutingTaskScheduler implements TaskScheduler {

	private static final Logger logger = Loggers.get(ClusterScheduler.class);

	/**
	 * How long a job may be absent without a warning while Spring re-creates its bean.
	 */
	private static final Duration RECREATION_TIME = Duration.ofSeconds(5);

	private final Executor warnings = Scheduler.SYSTEM.newPool("cluster-job-warnings", 1);

	private final TaskScheduler target;

	private final JobFactory factory;

	private final ScheduledJobs application;

	// The fields below are guarded by "this".

	private final List<ClusterTask> tasks = new ArrayList<>();

	/**
	 * The tasks that withdraw the declarations of disabled jobs.
	 */
	private final List<Runnable> disabled = new ArrayList<>();

	/**
	 * The scheduled warnings about canceled jobs, by job name.
	 */
	private final Map<String, Loop.Task> pendingWarnings = new HashMap<>();

	RoutingTaskScheduler(TaskScheduler target, ScheduledJobs application) {
		this.target = target;
		this.factory = new JobFactory(target);
		this.application = application;
	}

	TaskScheduler target() {
		return this.target;
	}

	@Override
	public Clock getClock() {
		return this.target.getClock();
	}

	@Override
	public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
		return route(task, (scheduler) -> scheduler.schedule(task, trigger),
				() -> this.factory.cron(task, trigger, trigger.toString()));
	}

	@Override
	public ScheduledFuture<?> schedule(Runnable task, Instant start) {
		return Objects.requireNonNull(
				route(task, (scheduler) -> scheduler.schedule(task, start), () -> new Schedule.Once(until(start))));
	}

	@Override
	public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant start, Duration period) {
		return Objects.requireNonNull(route(task, (scheduler) -> scheduler.scheduleAtFixedRate(task, start, period),
				() -> new Schedule.FixedRate(positive(task, period), until(start))));
	}

	@Override
	public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
		return Objects.requireNonNull(route(task, (scheduler) -> scheduler.scheduleAtFixedRate(task, period),
				() -> new Schedule.FixedRate(positive(task, period), Duration.ZERO)));
	}

	@Override
	public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant start, Duration delay) {
		return Objects.requireNonNull(route(task, (scheduler) -> scheduler.scheduleWithFixedDelay(task, start, delay),
				() -> new Schedule.FixedDelay(positive(task, delay), until(start))));
	}

	@Override
	public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
		return Objects.requireNonNull(route(task, (scheduler) -> scheduler.scheduleWithFixedDelay(task, delay),
				() -> new Schedule.FixedDelay(positive(task, delay), Duration.ZERO)));
	}

	private Duration until(Instant start) {
		return Duration.between(getClock().instant(), start);
	}

	private static Duration positive(Runnable task, Duration interval) {
		if (interval.isZero() || interval.isNegative()) {
			throw new IllegalArgumentException(
					"The fixed rate or fixed delay of job %s must be positive, but is %s".formatted(task, interval));
		}
		return interval;
	}

	private @Nullable ScheduledFuture<?> route(Runnable task,
			Function<TaskScheduler, @Nullable ScheduledFuture<?>> plain, Supplier<Schedule> schedule) {
		if (!this.application.isJob(task)) {
			return plain.apply(this.target);
		}
		this.application.checkNamed(task);
		Services services = this.application.services();
		TaskScheduler fallback = (services == null) ? this.application.fallback(task) : null;
		if (fallback != null) {
			return plain.apply(fallback);
		}
		ClusterTask added = new ClusterTask(task, schedule.get(), services);
		synchronized (this) {
			this.tasks.add(added);
		}
		return added;
	}

	/**
	 * Registers as cluster jobs all tasks that are not active yet and have a name in the
	 * given map.
	 */
	synchronized void activate(Map<Runnable, ScheduledJobs.JobMethod> methods) {
		List<Job> added = new ArrayList<>();
		Jobs jobs = null;
		for (ClusterTask task : this.tasks) {
			ScheduledJobs.JobMethod method = methods.get(task.work);
			if (task.job == null && method != null && task.services != null) {
				jobs = task.services.jobs();
				Job job = this.factory.create(task.services.applicationName() + "/" + method.name(), task.schedule,
						task.work, method.maxAttempts());
				warnIfTaken(job.name());
				cancelWarning(job.name());
				task.job = job;
				added.add(job);
			}
		}
		if (jobs != null) {
			jobs.add(added);
			this.factory.keepJvmAlive();
		}
	}

	/**
	 * Declares the jobs that are disabled with the cron expression {@code -}, for which
	 * Spring creates no task.
	 */
	synchronized void declareDisabled(Services services, Set<String> names) {
		withdrawDisabled();
		for (String name : names) {
			String job = services.applicationName() + "/" + name;
			cancelWarning(job);
			this.disabled.add(services.jobs().addDisabled(job, getClock()));
		}
	}

	/** The caller must hold the monitor. */
	private void withdrawDisabled() {
		this.disabled.forEach(Runnable::run);
		this.disabled.clear();
	}

	/**
	 * Reports a canceled job unless it is registered again soon. Spring cancels the tasks
	 * of a scoped bean when it destroys the bean, but re-creates the bean only on demand.
	 */
	private synchronized void scheduleWarning(String name) {
		if (!isActive(name)) {
			this.pendingWarnings.computeIfAbsent(name,
					(absent) -> Scheduler.SYSTEM.schedule(() -> warnCanceled(name), RECREATION_TIME, this.warnings));
		}
	}

	private void warnCanceled(String name) {
		if (cancelWarning(name) && this.application.isOpen()) {
			logger.warn("Job '{}' no longer runs on this instance because its bean was destroyed or its task was "
					+ "canceled. After a refresh, Spring does not re-create a @RefreshScope bean until the bean is "
					+ "used. To keep the job running, move the @Scheduled method to a singleton bean, or let the "
					+ "bean implement ApplicationListener<RefreshScopeRefreshedEvent>.", name);
		}
	}

	/**
	 * Cancels the warning about a job, and returns whether that warning was pending.
	 */
	private synchronized boolean cancelWarning(String name) {
		Loop.Task warning = this.pendingWarnings.remove(name);
		if (warning != null) {
			warning.cancel();
		}
		return warning != null;
	}

	/** The caller must hold the monitor. */
	private boolean isActive(String name) {
		return this.tasks.stream().map((task) -> task.job).anyMatch((job) -> job != null && job.name().equals(name));
	}

	/** The caller must hold the monitor. */
	private void warnIfTaken(String name) {
		if (isActive(name)) {
			logger.warn(
					"Job '{}' is defined by several objects of the same bean, but each scheduled run "
							+ "executes on only one of those objects. Move the @Scheduled method to a singleton bean.",
					name);
		}
	}

	/**
	 * Withdraws all jobs from this instance until {@link #activate} is called again, so
	 * that other instances run them.
	 */
	synchronized void deactivate() {
		withdrawDisabled();
		deactivate(this.tasks);
	}

	private static void deactivate(List<ClusterTask> tasks) {
		Services services = tasks.isEmpty() ? null : tasks.get(0).services;
		if (services != null) {
			services.jobs().remove(tasks.stream().map((task) -> task.job).filter(Objects::nonNull).toList());
			tasks.forEach((task) -> task.job = null);
		}
	}

	/**
	 * Removes all jobs in a single step, because removing them one at a time would start
	 * a new election after each removal.
	 */
	synchronized void close() {
		List.copyOf(this.pendingWarnings.keySet()).forEach(this::cancelWarning);
		withdrawDisabled();
		remove(List.copyOf(this.tasks));
	}

	private synchronized void remove(List<ClusterTask> removed) {
		if (!this.tasks.removeAll(removed)) {
			return;
		}
		deactivate(removed);
		if (this.tasks.isEmpty()) {
			this.factory.letJvmExit();
		}
	}

	/**
	 * The future that Spring receives for a job. It remains valid across leadership
	 * changes and completes only when it is canceled.
	 */
	private final class ClusterTask extends CompletableFuture<Void> implements ScheduledFuture<Void> {

		private final Runnable work;

		private final Schedule schedule;

		private final @Nullable Services services;

		private volatile @Nullable Job job;

		ClusterTask(Runnable work, Schedule schedule, @Nullable Services services) {
			this.work = work;
			this.schedule = schedule;
			this.services = services;
		}

		/**
		 * Removes the job from this instance. A run that has already started continues.
		 */
		@Override
		public boolean cancel(boolean interrupt) {
			Job active = this.job;
			remove(List.of(this));
			if (active != null && RoutingTaskScheduler.this.application.isOpen()) {
				scheduleWarning(active.name());
			}
			return super.cancel(interrupt);
		}

		@Override
		public long getDelay(TimeUnit unit) {
			Job active = this.job;
			Instant next = (active != null && this.services != null) ? this.services.jobs().nextRun(active) : null;
			return (next != null) ? unit.convert(until(next)) : 0;
		}

		@Override
		public int compareTo(Delayed other) {
			return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
		}

	}

}
