package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.RecoveringLoop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Manages this instance's jobs in one cluster, and the elections that decide which
 * instance runs them. No requests are sent until a job is added. Thread-safe. No method
 * blocks.
 */
public final class Jobs {

	private static final Logger logger = Loggers.get(Jobs.class);

	private static final int MAX_SPARE_THREADS = 1024;

	final Loop loop;

	final TicketLocks locks;

	final Supplier<String> self;

	final Duration maxDelay;

	final ClusterClient client;

	final Duration timeout;

	/**
	 * The jobs that are {@code @Scheduled} methods.
	 */
	final JobGroup annotated;

	private final Duration longRunThreshold;

	private final JobGroup registered;

	/**
	 * Runs jobs while the task scheduler is busy. Idle threads exit.
	 */
	private final Executor spareThreads;

	private final LogLimiter spareThreadMessage = new LogLimiter();

	// The next four fields are guarded by "this".

	/**
	 * The timers by job name. Several objects of one bean define jobs with the same name.
	 */
	private final Map<String, List<JobTimer>> timers = new HashMap<>();

	/**
	 * The jobs that were removed recently, and still have meters.
	 */
	private final Map<String, RemovedJob> removed = new HashMap<>();

	private final Map<Counter, AtomicLong> missed = new HashMap<>();

	private @Nullable Observer observer;

	/**
	 * The attempts that have requested their job's lock. Accessed only on the loop.
	 */
	private final List<Attempt> attempts = new ArrayList<>();

	/**
	 * Creates a job manager that has no jobs yet.
	 * @param client the cluster client
	 * @param locks the lock manager of this instance
	 * @param self supplies the member ID of this instance
	 * @param timeout the timeout for each request
	 * @param maxDelay how long before this instance became the election leader a cron run
	 * may have been due and still be caught up
	 * @param longRunThreshold the duration after which a run is reported as long-running
	 * @param maxConcurrentRuns how many registered jobs can run at the same time
	 */
	public Jobs(ClusterClient client, TicketLocks locks, Supplier<String> self, Duration timeout, Duration maxDelay,
			Duration longRunThreshold, int maxConcurrentRuns) {
		this.client = client;
		// The loop calls the application's task scheduler and triggers, so it must not
		// share a thread with lease renewals. The callback threads are not an option
		// either, because the application can block all of them.
		Scheduler scheduler = client.scheduler();
		this.loop = new RecoveringLoop(scheduler.newLoop("the jobs", scheduler.newPool("cluster-jobs", 1)),
				this::recover);
		this.locks = locks;
		this.self = self;
		this.timeout = timeout;
		this.maxDelay = maxDelay;
		this.longRunThreshold = longRunThreshold;
		this.spareThreads = scheduler.newPool("cluster-spare-scheduling", MAX_SPARE_THREADS);
		this.annotated = new JobGroup(this, JobGroup.Kind.ANNOTATED, Integer.MAX_VALUE);
		this.registered = new JobGroup(this, JobGroup.Kind.REGISTERED, maxConcurrentRuns);
	}

	public Duration longRunThreshold() {
		return this.longRunThreshold;
	}

	/**
	 * Returns a timer of the job, or null if this instance does not have the job.
	 */
	synchronized @Nullable JobTimer timer(String name) {
		return timers(name).stream().findFirst().orElse(null);
	}

	private synchronized List<JobTimer> timers(String name) {
		return List.copyOf(this.timers.getOrDefault(name, List.of()));
	}

	private JobStore store(String name) {
		return new JobStore(this.client, this.loop, this.timeout, name);
	}

	/**
	 * Declares that this instance disables a job with the cron expression {@code -}.
	 * @return a task that withdraws the declaration
	 */
	public Runnable addDisabled(String name, InstantSource clock) {
		cancelRemoval(name);
		DisabledJob job = new DisabledJob(this, store(name), clock);
		this.loop.execute(job::check);
		return () -> this.loop.execute(job::stop);
	}

	/**
	 * Adds the jobs of {@code @Scheduled} methods. Each call moves this instance to a
	 * different election, so add all jobs in a single call where possible.
	 */
	public void add(Collection<Job> jobs) {
		add(this.annotated, jobs);
	}

	/**
	 * Adds a job that the application has registered in code.
	 */
	public void register(Job job) {
		add(this.registered, List.of(job));
	}

	private synchronized void add(JobGroup group, Collection<Job> jobs) {
		List<JobTimer> added = jobs.stream().map((job) -> new JobTimer(this, group, job, store(job.name()))).toList();
		for (JobTimer timer : added) {
			cancelRemoval(timer.name());
			this.timers.computeIfAbsent(timer.name(), (name) -> new ArrayList<>()).add(timer);
			addCounters(timer.name());
		}
		this.loop.execute(() -> group.add(added));
	}

	/**
	 * Replaces the definition of a job with one that has the same name. A run that is
	 * already in progress continues.
	 */
	public synchronized void replace(Job job, Job replacement) {
		timersOf(job).forEach((timer) -> timer.replace(replacement));
	}

	/**
	 * Leaves jobs to the other instances. Runs that are already in progress continue.
	 */
	public synchronized void remove(Collection<Job> jobs) {
		List<JobTimer> found = jobs.stream().flatMap((job) -> timersOf(job).stream()).distinct().toList();
		found.forEach((timer) -> this.timers.computeIfPresent(timer.name(),
				(name, named) -> (named.remove(timer) && named.isEmpty()) ? null : named));
		for (JobGroup group : List.of(this.annotated, this.registered)) {
			List<JobTimer> members = found.stream().filter((timer) -> timer.group == group).toList();
			if (!members.isEmpty()) {
				this.loop.execute(() -> group.remove(members));
			}
		}
	}

	/**
	 * Declares that the application no longer wants a job that it has {@linkplain #remove
	 * removed}. Unlike the runs during an outage, the later runs of that job are not
	 * treated as missed.
	 */
	public synchronized void markRemoved(String name, InstantSource clock) {
		cancelRemoval(name);
		RemovedJob job = new RemovedJob(this.loop, store(name), clock, (finished) -> forget(name, finished));
		this.removed.put(name, job);
		this.loop.execute(job::start);
	}

	private synchronized void cancelRemoval(String name) {
		RemovedJob job = this.removed.remove(name);
		if (job != null) {
			this.loop.execute(job::stop);
		}
	}

	private synchronized void forget(String name, RemovedJob job) {
		if (this.removed.remove(name, job)) {
			Stream.of(Cause.values()).forEach((cause) -> this.missed.remove(new Counter(name, cause)));
			if (this.observer != null) {
				this.observer.jobRemoved(name);
			}
		}
	}

	private List<JobTimer> timersOf(Job job) {
		return timers(job.name()).stream().filter((timer) -> timer.job().equals(job)).toList();
	}

	private void recover() {
		this.annotated.recover();
		this.registered.recover();
	}

	void runOnSpareThread(JobGroup group, String job, Runnable task) {
		// Registered jobs use the spare threads as a matter of routine.
		if (group == this.annotated && this.spareThreadMessage.once()) {
			logger.info("Job '{}' uses a spare thread because the task scheduler has not started it in time, so the "
					+ "job may overlap other scheduled methods. If two methods must not overlap, annotate both with @ClusterLocked "
					+ "and the same lock name. You can add threads with spring.task.scheduling.pool.size. This message "
					+ "is not repeated for other jobs.", job);
		}
		this.spareThreads.execute(task);
	}

	void inFlight(Attempt attempt) {
		this.attempts.removeIf((earlier) -> earlier.finished.isDone());
		this.attempts.add(attempt);
	}

	/**
	 * Returns a future for the completion of the runs that are in progress. Call this
	 * method after this instance has resigned from the election, so that no new runs can
	 * start.
	 * @return a future that completes when the runs have recorded their outcomes and
	 * released their locks
	 */
	public CompletableFuture<?> runsEnded() {
		return finished((attempt) -> true);
	}

	/**
	 * Leaves the repeatable runs that are still in progress to other instances. Call this
	 * method when the shutdown has stopped waiting for {@link #runsEnded}.
	 * @return a future that completes when the locks of those runs have been released, or
	 * after the timeout for a request
	 */
	public CompletableFuture<?> abandonRuns() {
		Thread closing = Thread.currentThread();
		CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
		Loop.Task timer = this.client.scheduler()
			.schedule(() -> timedOut.complete(true), this.timeout, this.client.ownTasks());
		return CompletableFuture.anyOf(finished((attempt) -> attempt.abandon(closing)), timedOut)
			.thenRun(timer::cancel);
	}

	private CompletableFuture<?> finished(Predicate<Attempt> selected) {
		return CompletableFuture
			.supplyAsync(() -> this.attempts.stream()
				.filter(selected)
				.map((attempt) -> attempt.finished)
				.toArray(CompletableFuture<?>[]::new), this.loop)
			.thenCompose(CompletableFuture::allOf)
			.handle((ended, failure) -> failure == null);
	}

	/**
	 * Returns the time at which the job will next run on this instance, or null if that
	 * time is unknown.
	 */
	public @Nullable Instant nextRun(Job job) {
		List<JobTimer> found = timersOf(job);
		return found.isEmpty() ? null : found.get(0).nextRun;
	}

	/**
	 * Returns how long a run of the job that this instance should have started is
	 * overdue, or zero if no run is overdue. The value does not depend on the job loop,
	 * so it keeps growing while that loop is stalled.
	 */
	public Duration overdue(String job) {
		return longest(job, JobProgress::overdue);
	}

	/**
	 * Returns how long the job has been running on this instance, or zero if it is not
	 * running.
	 */
	public Duration running(String job) {
		return longest(job, JobProgress::running);
	}

	private Duration longest(String job, Function<JobProgress, Duration> value) {
		return timers(job).stream()
			.map((timer) -> value.apply(timer.progress))
			.max(Comparator.naturalOrder())
			.orElse(Duration.ZERO);
	}

	synchronized void missed(String job, Cause cause, int count) {
		AtomicLong counter = this.missed.get(new Counter(job, cause));
		if (counter != null) {
			counter.addAndGet(count);
		}
	}

	/** Called with this object's monitor held. */
	private void addCounters(String job) {
		if (this.observer != null && !this.missed.containsKey(new Counter(job, Cause.LATE))) {
			this.observer.jobAdded(job);
		}
		for (Cause cause : Cause.values()) {
			Counter counter = new Counter(job, cause);
			AtomicLong count = new AtomicLong();
			if (this.missed.putIfAbsent(counter, count) == null && this.observer != null) {
				this.observer.counterAdded(job, cause, count::get);
			}
		}
	}

	/**
	 * Replaces the observer and reports the counters of all existing jobs to the new
	 * observer.
	 */
	public synchronized void observe(Observer next) {
		this.observer = next;
		this.missed.keySet().stream().map(Counter::job).distinct().forEach(next::jobAdded);
		this.missed.forEach((counter, count) -> next.counterAdded(counter.job(), counter.cause(), count::get));
	}

	private record Counter(String job, Cause cause) {
	}

	/**
	 * The reason why a scheduled run did not start or did not complete.
	 */
	public enum Cause {

		LATE, INTERRUPTED

	}

	/**
	 * Callback interface for recording job metrics. Implementations must not block.
	 */
	@FunctionalInterface
	public interface Observer {

		/**
		 * Registers a counter of the missed runs that this instance has detected for one
		 * job and one cause.
		 */
		void counterAdded(String job, Cause cause, LongSupplier missed);

		/**
		 * Called once for each job name, and again if the job returns after
		 * {@link #jobRemoved}.
		 */
		default void jobAdded(String job) {
		}

		/**
		 * Called a few minutes after the application has removed a job.
		 */
		default void jobRemoved(String job) {
		}

	}

}
