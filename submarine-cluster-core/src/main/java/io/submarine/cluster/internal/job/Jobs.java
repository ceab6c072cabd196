package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.lock.Ticket;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.lock.LeadershipEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jobs of this process in one cluster, and their election. Sends nothing until a job
 * is added. Thread-safe; no method blocks.
 */
public final class Jobs {

	private static final Logger logger = LoggerFactory.getLogger(Jobs.class);

	private static final int HASH_DIGITS = 16;

	final Loop loop;

	final TicketLocks locks;

	final Supplier<String> self;

	final Duration maxDelay;

	private final ClusterClient client;

	private final Duration timeout;

	/** Changed on the loop. */
	private final List<JobTimer> timers = new CopyOnWriteArrayList<>();

	// These two are guarded by "this".

	private final Map<Counter, AtomicLong> missed = new HashMap<>();

	private @Nullable Observer observer;

	// The fields below are confined to the loop.

	/** The attempts that have asked for their locks. */
	private final List<CompletableFuture<?>> attempts = new ArrayList<>();

	private @Nullable String electionName;

	private @Nullable LeaderElection election;

	/** Null while this process does not lead. */
	private @Nullable BooleanSupplier leadership;

	/**
	 * Creates an empty set of jobs.
	 * @param client the client of the cluster
	 * @param locks the locks of this process
	 * @param self the id of this process as a member
	 * @param timeout the time limit of a request
	 * @param maxDelay how long before a leadership a time may lie that is made up
	 */
	public Jobs(ClusterClient client, TicketLocks locks, Supplier<String> self, Duration timeout, Duration maxDelay) {
		this.client = client;
		this.loop = client.scheduler().newLoop("the jobs", client.callbacks());
		this.locks = locks;
		this.self = self;
		this.timeout = timeout;
		this.maxDelay = maxDelay;
	}

	/**
	 * Adds jobs. Each call moves this process to another election, so add all at once.
	 */
	public void add(Collection<Job> jobs) {
		List<JobTimer> added = jobs.stream()
			.map((job) -> new JobTimer(this, job, new JobStore(this.client, this.loop, this.timeout, job.name())))
			.toList();
		jobs.forEach((job) -> addCounters(job.name()));
		this.loop.execute(() -> {
			this.timers.addAll(added);
			moveElection(added);
		});
	}

	/** Removes jobs. Their present runs go on. */
	public void remove(Collection<Job> jobs) {
		List<Job> removed = List.copyOf(jobs);
		this.loop.execute(() -> {
			removed.forEach((job) -> timersOf(job).forEach((timer) -> {
				timer.lead(null);
				this.timers.remove(timer);
			}));
			moveElection(List.of());
		});
	}

	private List<JobTimer> timersOf(Job job) {
		return this.timers.stream().filter((timer) -> timer.job.equals(job)).toList();
	}

	private void moveElection(List<JobTimer> added) {
		String names = this.timers.stream()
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
		this.election = (name != null)
				? this.locks.joinElection(name, (event) -> this.loop.execute(() -> changed(event))) : null;
	}

	private void changed(LeadershipEvent event) {
		LeaderElection present = this.election;
		if (present == null || !event.election().equals(this.electionName)) {
			return;
		}
		lead(event.leader() ? () -> present.token() == event.token() : null);
		if (!event.leader()) {
			present.leader()
				.ifPresent((leader) -> logger.info("The {} jobs of this instance run on {}, which leads election '{}'",
						this.timers.size(), leader, event.election()));
		}
	}

	private void lead(@Nullable BooleanSupplier holds) {
		this.leadership = holds;
		this.timers.forEach((timer) -> timer.lead(holds));
	}

	void inFlight(CompletableFuture<?> attempt) {
		this.attempts.removeIf(CompletableFuture::isDone);
		this.attempts.add(attempt);
	}

	/**
	 * Waits for the present runs. Call it after this process has resigned, when no
	 * further ones begin.
	 * @return completes when their ends are stored and their locks released
	 */
	public CompletableFuture<?> runsEnded() {
		return CompletableFuture.supplyAsync(() -> this.attempts.toArray(CompletableFuture<?>[]::new), this.loop)
			.thenCompose(CompletableFuture::allOf)
			.handle((ended, failure) -> failure == null);
	}

	/** When a job will run in this process; null if that is not known. */
	public @Nullable Instant nextRun(Job job) {
		List<JobTimer> found = timersOf(job);
		return found.isEmpty() ? null : found.get(0).nextRun;
	}

	synchronized void missed(String job, Cause cause, int count) {
		Objects.requireNonNull(this.missed.get(new Counter(job, cause))).addAndGet(count);
	}

	private synchronized void addCounters(String job) {
		for (Cause cause : Cause.values()) {
			Counter counter = new Counter(job, cause);
			AtomicLong count = new AtomicLong();
			if (this.missed.putIfAbsent(counter, count) == null && this.observer != null) {
				this.observer.counterAdded(job, cause, count::get);
			}
		}
	}

	/** Replaces the observer, and tells the new one of the present jobs. */
	public synchronized void observe(Observer next) {
		this.observer = next;
		this.missed.forEach((counter, count) -> next.counterAdded(counter.job(), counter.cause(), count::get));
	}

	private record Counter(String job, Cause cause) {
	}

	/** Why a time of a job had no complete run. */
	public enum Cause {

		LATE, INTERRUPTED

	}

	/** Measures jobs. Does not block. */
	@FunctionalInterface
	public interface Observer {

		/** Receives the count of the times that this process has found to be missed. */
		void counterAdded(String job, Cause cause, LongSupplier missed);

	}

}
