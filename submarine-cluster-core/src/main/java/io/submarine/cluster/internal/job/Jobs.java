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
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.lock.Ticket;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.RecoveringLoop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.lock.LeadershipEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Manages this instance's jobs in one cluster, and the election that decides which
 * instance runs them. No requests are sent until a job is added. Thread-safe. No method
 * blocks.
 */
public final class Jobs {

	private static final Logger logger = Loggers.get(Jobs.class);

	private static final int HASH_DIGITS = 16;

	private static final int MAX_SPARE_THREADS = 1024;

	final Loop loop;

	final TicketLocks locks;

	final Supplier<String> self;

	final Duration maxDelay;

	final ClusterClient client;

	final Duration timeout;

	/**
	 * Runs jobs while the task scheduler is busy. Idle threads exit.
	 */
	final Executor spareThreads;

	/**
	 * Whether attempts check for a takeover that may have lost the records of recent
	 * runs.
	 */
	volatile boolean checksDataLoss;

	private final Duration longRunThreshold;

	private final List<Job> definitions = new CopyOnWriteArrayList<>();

	/**
	 * Modified only on the loop, but read from any thread.
	 */
	private volatile @Nullable String electionName;

	/**
	 * One timer for each job. Modified only on the loop, but read from any thread.
	 */
	private final List<JobTimer> timers = new CopyOnWriteArrayList<>();

	// The next two fields are guarded by "this".

	private final Map<Counter, AtomicLong> missed = new HashMap<>();

	private @Nullable Observer observer;

	// The fields below are accessed only on the loop.

	/**
	 * The completion futures of the attempts that have requested their job's lock.
	 */
	private final List<CompletableFuture<?>> attempts = new ArrayList<>();

	private final JobFeed feed;

	private @Nullable LeaderElection election;

	/**
	 * Reports whether the current leadership is still valid. Null while this instance is
	 * not the leader of the job election.
	 */
	private @Nullable BooleanSupplier leadership;

	/**
	 * Creates a job manager that has no jobs yet.
	 * @param client the cluster client
	 * @param locks the lock manager of this instance
	 * @param self supplies the member ID of this instance
	 * @param timeout the timeout for each request
	 * @param maxDelay how long before this instance became the election leader a cron run
	 * may have been due and still be caught up
	 * @param longRunThreshold the duration after which a run is reported as long-running
	 */
	public Jobs(ClusterClient client, TicketLocks locks, Supplier<String> self, Duration timeout, Duration maxDelay,
			Duration longRunThreshold) {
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
		this.feed = new JobFeed(this, this.timers);
	}

	/**
	 * Prevents runs from starting if they were due before a takeover that may have lost
	 * writes. The check costs one read for each run, and is needed only in database mode.
	 */
	public void checkDataLoss() {
		this.checksDataLoss = true;
	}

	public Duration longRunThreshold() {
		return this.longRunThreshold;
	}

	@Nullable Job definition(String name) {
		return this.definitions.stream().filter((job) -> job.name().equals(name)).findFirst().orElse(null);
	}

	/**
	 * Returns the name of this instance's job election, or a name without candidates if
	 * it has not joined one yet.
	 */
	String electionName() {
		return Objects.requireNonNullElse(this.electionName, TicketLocks.JOB_ELECTIONS + "none");
	}

	/**
	 * Declares that this instance disables a job with the cron expression {@code -}.
	 * @return a task that withdraws the declaration
	 */
	public Runnable addDisabled(String name, InstantSource clock) {
		DisabledJob job = new DisabledJob(this, new JobStore(this.client, this.loop, this.timeout, name), clock);
		this.loop.execute(job::check);
		return () -> this.loop.execute(job::stop);
	}

	/**
	 * Adds jobs. The name of the election is derived from the set of job names, so each
	 * change to that set moves this instance to a different election. Add all jobs in a
	 * single call where possible.
	 */
	public void add(Collection<Job> jobs) {
		List<JobTimer> added = jobs.stream()
			.map((job) -> new JobTimer(this, job, new JobStore(this.client, this.loop, this.timeout, job.name())))
			.toList();
		this.definitions.addAll(jobs);
		jobs.forEach((job) -> addCounters(job.name()));
		this.loop.execute(() -> {
			this.timers.addAll(added);
			moveElection(added);
		});
	}

	/**
	 * Removes jobs. Runs that are already in progress continue.
	 */
	public void remove(Collection<Job> jobs) {
		List<Job> removed = List.copyOf(jobs);
		this.definitions.removeAll(removed);
		this.loop.execute(() -> {
			removed.forEach((job) -> timersOf(job).forEach((timer) -> {
				timer.stop();
				this.timers.remove(timer);
			}));
			moveElection(List.of());
		});
	}

	private List<JobTimer> timersOf(Job job) {
		return this.timers.stream().filter((timer) -> timer.job.equals(job)).toList();
	}

	/**
	 * Moves this instance to the election for the jobs that it can currently run.
	 */
	void availabilityChanged(JobTimer timer) {
		if (this.timers.contains(timer)) {
			moveElection(List.of(timer));
		}
	}

	private void moveElection(List<JobTimer> added) {
		String names = this.timers.stream()
			.filter((timer) -> !timer.isWithdrawn())
			.map((timer) -> timer.job.name())
			.distinct()
			.sorted()
			.collect(Collectors.joining("\n"));
		String name = names.isEmpty() ? null : TicketLocks.JOB_ELECTIONS + Ticket.hash(names).substring(0, HASH_DIGITS);
		if (Objects.equals(name, this.electionName)) {
			added.forEach((timer) -> timer.lead(this.leadership));
			return;
		}
		if (this.electionName != null) {
			this.locks.leaveElection(this.electionName);
		}
		lead(null);
		this.electionName = name;
		this.election = (name != null) ? join(name) : null;
	}

	private LeaderElection join(String name) {
		JobWatchdog watchdog = new JobWatchdog(this,
				this.client.scheduler().newLoop("the job watchdog", this.client.ownTasks()));
		return this.locks.joinElection(name, (event) -> {
			this.loop.execute(() -> changed(event));
			watchdog.leadershipChanged(event);
		});
	}

	/**
	 * Restarts the timers after a step has thrown, because that step may not have
	 * scheduled its successor.
	 */
	private void recover() {
		this.timers.forEach((timer) -> timer.recover(this.leadership));
	}

	private void changed(LeadershipEvent event) {
		LeaderElection present = this.election;
		if (present == null || !event.election().equals(this.electionName)) {
			return;
		}
		lead(event.leader() ? () -> present.token() == event.token() : null);
		if (!event.leader()) {
			present.leader()
				.ifPresent((leader) -> logger.info(
						"The jobs of this instance ({} in total) run on {}, which is the leader of election '{}'",
						this.timers.size(), leader, event.election()));
		}
	}

	private void lead(@Nullable BooleanSupplier holds) {
		this.leadership = holds;
		this.feed.follow(holds != null);
		this.timers.forEach((timer) -> timer.lead(holds));
	}

	/**
	 * Leaves the jobs to the next candidate, if there is one. The cause of a failed run
	 * may be local to this instance, such as an exhausted connection pool, and the job
	 * would then fail for as long as this instance remains the election leader.
	 * @return a future with whether this instance resigns, which never fails
	 */
	CompletableFuture<Boolean> yieldAfterFailure(String job) {
		// A job with only an initial delay would run again after each change of the
		// leader.
		if (this.leadership == null
				|| this.timers.stream().anyMatch((timer) -> timer.job.schedule() instanceof Schedule.Once)) {
			return CompletableFuture.completedFuture(false);
		}
		String name = electionName();
		return this.locks.candidates(name).thenApply(this::hasSuccessor).handleAsync((found, failure) -> {
			if (this.leadership == null) {
				return false;
			}
			if (failure != null) {
				logger.warn(
						"Job '{}' has failed, but this instance keeps its jobs because it could not determine whether "
								+ "another instance can run them. It checks again if the next run fails too. Cause: {}",
						job, JobStore.unwrap(failure).toString());
				return false;
			}
			if (!found) {
				return false;
			}
			logger.info(
					"Job '{}' has failed. This instance leaves its jobs to another instance, in case the cause is local to this instance.",
					job);
			this.locks.suspendElection(name, CompletableFuture.completedFuture(true));
			return true;
		}, this.loop);
	}

	/**
	 * Returns whether there is a next candidate whose initial delays have elapsed, so
	 * that it would not hold up the other jobs.
	 */
	private boolean hasSuccessor(List<Ticket> candidates) {
		if (candidates.size() < 2) {
			return false;
		}
		Duration waited = Duration.ofMillis(
				Math.max(0, this.loop.clock().wallMillis() - Instant.parse(candidates.get(1).since()).toEpochMilli()));
		return this.timers.stream().allMatch((timer) -> timer.job.schedule().initialDelay().compareTo(waited) <= 0);
	}

	void inFlight(CompletableFuture<?> attempt) {
		this.attempts.removeIf(CompletableFuture::isDone);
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
		return CompletableFuture.supplyAsync(() -> this.attempts.toArray(CompletableFuture<?>[]::new), this.loop)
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
		return this.timers.stream()
			.filter((timer) -> timer.job.name().equals(job))
			.map((timer) -> value.apply(timer.progress))
			.max(Comparator.naturalOrder())
			.orElse(Duration.ZERO);
	}

	synchronized void missed(String job, Cause cause, int count) {
		Objects.requireNonNull(this.missed.get(new Counter(job, cause))).addAndGet(count);
	}

	private synchronized void addCounters(String job) {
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
		 * Called once for each job name.
		 */
		default void jobAdded(String job) {
		}

	}

}
