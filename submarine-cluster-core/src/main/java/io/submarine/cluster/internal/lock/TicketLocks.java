package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.caller.CallingThread;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.concurrent.Moment;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.lock.LeadershipEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locks and elections of this process in one cluster. Sends nothing until one is
 * used. Thread-safe.
 */
public final class TicketLocks implements ClusterLocks {

	/** What the names of the elections of scheduled jobs begin with. */
	public static final String JOB_ELECTIONS = "scheduled-tasks/";

	private static final Logger logger = LoggerFactory.getLogger(ClusterLocks.class);

	private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

	final AtomicInteger held = new AtomicInteger();

	final AtomicLong lost = new AtomicLong();

	private final LockCalls lockCalls;

	private final Supplier<String> self;

	private final Duration ttl;

	private final Consumer<LeadershipEvent> events;

	private volatile @Nullable Observer observer;

	private volatile boolean stopped;

	/** Changed with the lock on "this". */
	private final Map<String, Election> elections = new ConcurrentSkipListMap<>();

	/** Guarded by "this". */
	private boolean candidate;

	/** The resignations from removed elections. Guarded by "this". */
	private CompletableFuture<?> left = CompletableFuture.completedFuture(true);

	// The fields below are confined to the executor of the calls.

	private final Map<String, LockQueue> queues = new HashMap<>();

	private @Nullable LockLease lease;

	private @Nullable CompletableFuture<LockLease> granting;

	/**
	 * Creates locks that can be used at once.
	 * @param client the client of the cluster
	 * @param self the id of this process as a member
	 * @param ttl the time after which the cluster frees the locks of a silent process
	 * @param timeout the time limit of a request
	 * @param events receives the events of elections, and may block
	 */
	public TicketLocks(ClusterClient client, Supplier<String> self, Duration ttl, Duration timeout,
			Consumer<LeadershipEvent> events) {
		this(new LockCalls(client, timeout), self, ttl, events);
	}

	TicketLocks(LockCalls lockCalls, Supplier<String> self, Duration ttl, Consumer<LeadershipEvent> events) {
		this.lockCalls = lockCalls;
		this.self = self;
		this.ttl = ttl;
		this.events = events;
	}

	@Override
	public ClusterLock acquire(String name) {
		return Objects.requireNonNull(tryAcquire(name, FOREVER));
	}

	@Override
	public @Nullable ClusterLock tryAcquire(String name, Duration wait) {
		return tryAcquire(name, wait, "");
	}

	/**
	 * Acquires a lock for the library itself.
	 * @param name the name of the lock
	 * @param wait how long to wait for other holders
	 * @param purpose what other processes read in the ticket
	 * @return as {@link #tryAcquire(String, Duration)}
	 */
	public @Nullable ClusterLock tryAcquire(String name, Duration wait, String purpose) {
		checkMayBlock(name);
		long nanos = Math.max(0, TimeUnit.NANOSECONDS.convert(wait));
		Waiter waiter = newWaiter(name, nanos, purpose);
		waiter.thread = Thread.currentThread();
		if (!this.lockCalls.client.isRunning()) {
			startClient();
		}
		long begun = this.lockCalls.nanoTime();
		Outcome outcome = Outcome.FAILED;
		try {
			HeldLock lock = await(enqueue(waiter), begun + nanos);
			outcome = (lock != null) ? Outcome.ACQUIRED : Outcome.TAKEN;
			return lock;
		}
		finally {
			waited(outcome, begun);
		}
	}

	@Override
	public <T extends @Nullable Object> CompletableFuture<T> withLock(String name, Duration wait,
			Function<ClusterLock, ? extends CompletionStage<T>> work) {
		try {
			long nanos = Math.max(0, TimeUnit.NANOSECONDS.convert(wait));
			return new LockedWork<T>(this, this.lockCalls, newWaiter(name, nanos, ""), Duration.ofNanos(nanos), work)
				.start();
		}
		catch (NotAppliedException ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	@Override
	public Optional<String> holder(String name) {
		checkMayBlock(name);
		return read(Ticket.prefixOf(Ticket.storedName(name)), false).findFirst().map(Ticket::holder);
	}

	/** The holder may need this very event loop to finish its work. */
	private static void checkMayBlock(String name) {
		if (CallingThread.isNonBlocking()) {
			throw new IllegalStateException(
					("A call for lock '%.400s' would block the thread %s, which must not block. Use ClusterLocks.withLock,"
							+ " or @ClusterLocked on a method that returns a Mono or suspends")
						.formatted(name, Thread.currentThread().getName()));
		}
	}

	private Waiter newWaiter(String name, long waitNanos, String purpose) {
		if (this.elections.containsKey(name)) {
			this.lockCalls.misuse.warn(Misuse.Kind.ELECTION, name);
		}
		return new Waiter(name, (waitNanos == 0) ? Waiter.Kind.NOW : Waiter.Kind.WAITING, purpose);
	}

	/** The first call starts the client and the server, which may block or throw. */
	void startClient() {
		this.lockCalls.client.startIfNew();
	}

	void waited(Outcome outcome, long begun) {
		Observer observing = this.observer;
		if (observing != null) {
			observing.waited(outcome, this.lockCalls.nanoTime() - begun);
		}
	}

	private @Nullable HeldLock await(Waiter waiter, long deadline) {
		try {
			if (!isDoneWithin(waiter.answered, this.lockCalls.timeout.toNanos())) {
				var unused = cancel(waiter);
				throw notAcquired(waiter, noAnswer());
			}
			if (waiter.nested && waiter.kind == Waiter.Kind.WAITING) {
				this.lockCalls.misuse.warn(Misuse.Kind.NESTED, waiter.name);
			}
			HeldLock lock = isDoneWithin(waiter.result, deadline - this.lockCalls.nanoTime()) ? waiter.result.get()
					: null;
			return (lock != null) ? lock : withdraw(waiter);
		}
		catch (InterruptedException ex) {
			var unused = cancel(waiter);
			Thread.currentThread().interrupt();
			throw notAcquired(waiter, Reason.INTERRUPTED, "this thread was interrupted", ex);
		}
		catch (ExecutionException ex) {
			var unused = cancel(waiter);
			throw notAcquired(waiter, Objects.requireNonNullElse(ex.getCause(), ex));
		}
	}

	NotAppliedException noAnswer() {
		ClusterView view = this.lockCalls.client.view();
		return new NotAppliedException(Reason.NO_QUORUM,
				"no answer within %s ms: %s".formatted(this.lockCalls.timeout.toMillis(),
						Objects.requireNonNullElse(view.detail(), "the cluster is slow or cannot be reached")),
				null);
	}

	private static boolean isDoneWithin(Future<?> future, long nanos) throws InterruptedException, ExecutionException {
		try {
			future.get(nanos, TimeUnit.NANOSECONDS);
			return true;
		}
		catch (TimeoutException ex) {
			return false;
		}
	}

	static NotAppliedException notAcquired(Waiter waiter, Throwable cause) {
		return notAcquired(waiter,
				(cause instanceof NotAppliedException rejected) ? rejected.reason() : Reason.NO_QUORUM,
				cause.getMessage(), cause);
	}

	private static NotAppliedException notAcquired(Waiter waiter, Reason reason, @Nullable String why,
			Throwable cause) {
		return new NotAppliedException(reason, "lock '%.400s' not acquired: %s".formatted(waiter.name, why), cause);
	}

	Waiter enqueue(Waiter waiter) {
		this.lockCalls.execute(() -> {
			if (this.stopped) {
				waiter.result.completeExceptionally(stoppedFailure());
			}
			else {
				this.queues.computeIfAbsent(waiter.storedName, (name) -> new LockQueue(name, this, this.lockCalls))
					.add(waiter);
			}
		});
		return waiter;
	}

	/** Ends a wait. Returns the lock if it was granted before. */
	@Nullable HeldLock withdraw(Waiter waiter) {
		HeldLock lock = waiter.giveUp();
		this.lockCalls.execute(() -> {
			LockQueue queue = this.queues.get(waiter.storedName);
			if (queue != null) {
				queue.remove(waiter);
			}
		});
		return lock;
	}

	/** Ends a wait, and releases the lock if it was granted before. Does not block. */
	CompletableFuture<?> cancel(Waiter waiter) {
		HeldLock lock = withdraw(waiter);
		return (lock != null) ? lock.release() : CompletableFuture.completedFuture(true);
	}

	Loop.Task schedule(Runnable step, Duration delay) {
		return this.lockCalls.loop.schedule(step, delay);
	}

	void forget(String name) {
		this.queues.remove(name);
	}

	String self() {
		return this.self.get();
	}

	/** The present lease, or a new one if it is lost. */
	CompletableFuture<LockLease> lease() {
		if (this.lease != null && this.lease.isHeld()) {
			return CompletableFuture.completedFuture(this.lease);
		}
		if (this.granting == null || this.granting.isDone()) {
			Moment sentAt = this.lockCalls.loop.clock().now();
			this.granting = this.lockCalls.grant(this.ttl).thenApplyAsync((reply) -> {
				LockLease granted = new LockLease(this.lockCalls, reply.getLease().getId(), this.ttl, sentAt,
						this::leaseLost);
				this.lease = granted;
				granted.start();
				return granted;
			}, this.lockCalls);
		}
		return this.granting;
	}

	private void leaseLost(LockLease ended, String why) {
		List.copyOf(this.queues.values()).forEach((queue) -> queue.leaseLost(ended, why));
	}

	@Override
	public LeaderElection election(String name) {
		if (name.startsWith(JOB_ELECTIONS)) {
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					("election '%.400s' is one of scheduled jobs, which would run nowhere if this process won it."
							+ " To ask who leads, use ClusterLocks.holder")
						.formatted(name),
					null);
		}
		return findOrAdd(name, this.events);
	}

	/**
	 * Joins an election of the library itself.
	 * @param name the name of the election
	 * @param listener receives its events in place of the application
	 * @return the election
	 */
	public LeaderElection joinElection(String name, Consumer<LeadershipEvent> listener) {
		return findOrAdd(name, listener);
	}

	/** Undoes {@link #joinElection}. Returns at once. */
	public synchronized void leaveElection(String name) {
		this.left = CompletableFuture.allOf(this.left, Objects.requireNonNull(this.elections.remove(name)).resign());
		Observer observing = this.observer;
		if (observing != null) {
			observing.electionRemoved(name);
		}
	}

	private synchronized Election findOrAdd(String name, Consumer<LeadershipEvent> listener) {
		Election election = this.elections.get(name);
		if (election == null) {
			var unused = Ticket.storedName(name);
			election = new Election(name, this,
					this.lockCalls.client.scheduler().newLoop("election " + name, this.lockCalls.client.callbacks()),
					this.ttl.dividedBy(3), listener);
			this.elections.put(name, election);
			Observer observing = this.observer;
			if (observing != null) {
				observing.electionAdded(name, election);
			}
			if (this.candidate) {
				election.join();
			}
		}
		return election;
	}

	/** Makes this process a candidate in its present and later elections. */
	public synchronized void joinElections() {
		this.candidate = true;
		this.elections.values().forEach(Election::join);
	}

	/**
	 * Leaves all elections. Other locks stay.
	 * @return completes when the listeners have returned and other processes can lead
	 */
	public synchronized CompletableFuture<Void> resign() {
		this.candidate = false;
		return CompletableFuture
			.allOf(Stream.concat(Stream.of(this.left), this.elections.values().stream().map(Election::resign))
				.toArray(CompletableFuture[]::new));
	}

	/** Allows locks again after a stop. */
	public void start() {
		this.stopped = false;
	}

	/**
	 * Ends all waits, and loses the locks that are not closed. Call it before the client
	 * stops, which then revokes the lease only if there were none.
	 */
	public void stop() {
		this.stopped = true;
		if (this.lockCalls.client.isRunning()) {
			CompletableFuture.runAsync(this::endAll, this.lockCalls).join();
		}
	}

	/** Ends the present waits, so that the threads of beans can end. Later calls work. */
	public void endWaits() {
		this.lockCalls.execute(this::failWaiters);
	}

	private void failWaiters() {
		this.queues.values().forEach((queue) -> queue.failAll(stoppedFailure()));
	}

	private void endAll() {
		failWaiters();
		if (this.lease != null && this.held.get() > 0) {
			logger.warn("This process stops with locks that are not closed. Other processes get them within {} ms",
					this.ttl.toMillis());
			this.lease.lose(LockLease.STOPPED);
		}
		else if (this.lease != null) {
			this.lease.end(LockLease.STOPPED);
		}
	}

	private static NotAppliedException stoppedFailure() {
		return new NotAppliedException(Reason.SERVER_UNAVAILABLE, LockLease.STOPPED, null);
	}

	/**
	 * Reads the queues of all processes. Blocks.
	 * @param prefix what the names of the locks begin with
	 * @param local whether the state of one server is enough, which needs no quorum
	 * @return the tickets by the names of their locks, the holder's first
	 */
	public NavigableMap<String, List<Ticket>> tickets(String prefix, boolean local) {
		return read(Ticket.PREFIX + prefix, local)
			.collect(Collectors.groupingBy(Ticket::name, TreeMap::new, Collectors.toList()));
	}

	private Stream<Ticket> read(String keyPrefix, boolean local) {
		return ReplyReader
			.ofRead("list locks",
					this.lockCalls.list(keyPrefix, local ? Query.Consistency.LOCAL : Query.Consistency.LINEARIZABLE),
					LockCalls.Listing::tickets)
			.await()
			.stream()
			.map(Ticket::of);
	}

	/** The number of locks that this process holds, those of elections included. */
	public int heldCount() {
		return this.held.get();
	}

	/** The number of locks that this process has lost. */
	public long lostCount() {
		return this.lost.get();
	}

	/** Replaces the observer, and tells the new one of the present elections. */
	public synchronized void observe(Observer next) {
		this.observer = next;
		this.elections.forEach(next::electionAdded);
	}

	/** How a call for a lock has ended. */
	public enum Outcome {

		ACQUIRED, TAKEN, FAILED

	}

	/** Measures locks. Its methods do not block. */
	public interface Observer {

		void waited(Outcome outcome, long nanos);

		void electionAdded(String name, LeaderElection election);

		void electionRemoved(String name);

	}

}
