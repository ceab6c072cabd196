package io.submarine.cluster.internal.integration.scheduling;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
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
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskSchedule;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.task.Handler;
import io.submarine.cluster.internal.task.Schedules;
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
				() -> new Timing(Schedules.cron(trigger.toString(), getClock().getZone()), Duration.ZERO));
	}

	@Override
	public ScheduledFuture<?> schedule(Runnable task, Instant start) {
		return Objects.requireNonNull(route(task, (scheduler) -> scheduler.schedule(task, start),
				() -> new Timing(TaskSchedule.newBuilder().setOnce(true).build(), until(start))));
	}

	@Override
	public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant start, Duration period) {
		return Objects.requireNonNull(route(task, (scheduler) -> scheduler.scheduleAtFixedRate(task, start, period),
				() -> new Timing(Schedules.fixedRate(positive(task, period)), until(start))));
	}

	@Override
	public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
		return Objects.requireNonNull(route(task, (scheduler) -> scheduler.scheduleAtFixedRate(task, period),
				() -> new Timing(Schedules.fixedRate(positive(task, period)), Duration.ZERO)));
	}

	@Override
	public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant start, Duration delay) {
		return Objects.requireNonNull(route(task, (scheduler) -> scheduler.scheduleWithFixedDelay(task, start, delay),
				() -> new Timing(Schedules.fixedDelay(positive(task, delay)), until(start))));
	}

	@Override
	public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
		return Objects.requireNonNull(route(task, (scheduler) -> scheduler.scheduleWithFixedDelay(task, delay),
				() -> new Timing(Schedules.fixedDelay(positive(task, delay)), Duration.ZERO)));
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
			Function<TaskScheduler, @Nullable ScheduledFuture<?>> plain, Supplier<Timing> schedule) {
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
		for (ClusterTask task : this.tasks) {
			ScheduledJobs.JobMethod method = methods.get(task.work);
			if (task.job == null && method != null && task.services != null) {
				TaskSchedule schedule = task.schedule.schedule();
				ZoneId zone = method.zone();
				Handler job = this.factory.create(task.services.engine(),
						new JobFactory.Definition(method.name(),
								(zone != null && schedule.hasCron()) ? Schedules.cron(schedule.getCron(), zone)
										: schedule,
								task.schedule.initialDelay(), method.maxAttempts(), null),
						false, task.work);
				warnIfTaken(job.registration().getKey().getId());
				cancelWarning(job.registration().getKey().getId());
				task.job = job;
				task.services.engine().add(job);
				this.factory.keepJvmAlive();
			}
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
			services.engine()
				.add(this.factory.create(
						services.engine(), new JobFactory.Definition(name,
								TaskSchedule.newBuilder().setDisabled(true).build(), Duration.ZERO, 1, null),
						false, () -> {
						}));
			this.disabled.add(() -> services.engine().withdraw(TaskKeys.job(job)));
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
		return this.tasks.stream()
			.map((task) -> task.job)
			.anyMatch((job) -> job != null && job.registration().getKey().getId().equals(name));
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
			tasks.stream()
				.map((task) -> task.job)
				.filter(Objects::nonNull)
				.forEach((job) -> services.engine().withdraw(job.registration().getKey()));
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

		private final Timing schedule;

		private final @Nullable Services services;

		private volatile @Nullable Handler job;

		ClusterTask(Runnable work, Timing schedule, @Nullable Services services) {
			this.work = work;
			this.schedule = schedule;
			this.services = services;
		}

		/**
		 * Removes the job from this instance. A run that has already started continues.
		 */
		@Override
		public boolean cancel(boolean interrupt) {
			Handler active = this.job;
			remove(List.of(this));
			if (active != null && RoutingTaskScheduler.this.application.isOpen()) {
				scheduleWarning(active.registration().getKey().getId());
			}
			return super.cancel(interrupt);
		}

		@Override
		public long getDelay(TimeUnit unit) {
			Handler active = this.job;
			Instant next = (active != null && this.services != null)
					? this.services.engine().monitor().nextRun(active.registration().getKey().getId()) : null;
			return (next != null) ? unit.convert(until(next)) : 0;
		}

		@Override
		public int compareTo(Delayed other) {
			return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
		}

	}

	private record Timing(TaskSchedule schedule, Duration initialDelay) {

	}

}
