package io.submarine.cluster.internal.lock;

import java.time.Duration;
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
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.client.StartupWait;
import io.submarine.cluster.internal.lock.LockObserver.Outcome;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.lock.LeadershipEvent;
import org.jspecify.annotations.Nullable;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Manages this instance's locks and elections in one cluster. No requests are sent until
 * a lock or an election is used. Thread-safe.
 */
public final class TicketLocks implements ClusterLocks {

	static final int MAX_PENDING_CALLS = 10_000;

	private final AtomicInteger pendingCalls = new AtomicInteger();

	private final UnstableNames unstableNames = new UnstableNames();

	private final LockCalls lockCalls;

	final LockQueues queues;

	private final LongWaits longWaits;

	private final Consumer<LeadershipEvent> events;

	private volatile @Nullable Consumer<ClusterLock> onAcquired;

	/**
	 * The elections by name. Modified only while synchronized on "this".
	 */
	private final Map<String, Election> elections = new ConcurrentSkipListMap<>();

	/**
	 * Whether this instance currently takes part in its elections.
	 */
	@GuardedBy("this")
	private boolean candidate;

	/**
	 * Creates a lock manager that is ready for use.
	 * @param client the cluster client
	 * @param self supplies the member ID of this instance
	 * @param ttl the time after which the cluster releases the locks of an unresponsive
	 * instance
	 * @param timeout the timeout for each request
	 * @param events the consumer of leadership events, which may block
	 */
	public TicketLocks(ClusterClient client, Supplier<String> self, Duration ttl, Duration timeout,
			Consumer<LeadershipEvent> events) {
		this(new LockCalls(client, timeout, client.scheduler().newLoop("the locks", client.ownTasks())), self, ttl,
				events);
	}

	TicketLocks(LockCalls lockCalls, Supplier<String> self, Duration ttl, Consumer<LeadershipEvent> events) {
		this.lockCalls = lockCalls;
		this.longWaits = new LongWaits(lockCalls.loop);
		this.queues = new LockQueues(lockCalls, self, ttl);
		this.events = events;

	}

	@Override
	public ClusterLock acquire(String name) {
		Duration limit = TransactionWait.limit();
		Waiter waiter = newWaiter(name, limit, "");
		ClusterLock lock = acquireForThread(waiter, limit);
		if (lock == null) {
			throw TransactionWait.timedOut(name, limit, waiter.holderName(), "tryAcquire");
		}
		return lock;
	}

	@Override
	public @Nullable ClusterLock tryAcquire(String name, Duration wait) {
		return acquireForThread(newWaiter(name, wait, ""), wait);
	}

	private @Nullable ClusterLock acquireForThread(Waiter waiter, Duration wait) {
		HeldLock kept = KeptLocks.reopen(nameOf(waiter));
		if (kept != null) {
			kept.attach();
			return kept;
		}
		this.unstableNames.check(waiter.name);
		HeldLock lock = acquire(waiter, wait);
		if (lock == null) {
			return null;
		}
		lock.attach();
		Consumer<ClusterLock> callback = this.onAcquired;
		if (callback != null) {
			try {
				callback.accept(lock);
			}
			catch (RuntimeException | Error ex) {
				lock.close();
				throw ex;
			}
		}
		return lock;
	}

	/**
	 * Sets a callback that runs on the application's thread after that thread has
	 * acquired a lock. If the callback fails, the lock is released and the application
	 * receives the exception.
	 */
	public void onAcquired(Consumer<ClusterLock> callback) {
		this.onAcquired = callback;
	}

	/**
	 * Sets a callback that runs on the thread that closes a lock. The callback must
	 * neither block nor throw.
	 */
	public void onClosing(Consumer<ClusterLock> callback) {
		this.queues.onClosing = callback;
	}

	/**
	 * Acquires a lock that the library uses internally.
	 * @param name the name of the lock
	 * @param wait the maximum time to wait for other holders
	 * @param purpose what the lock is used for, which is stored in the ticket for other
	 * instances to read
	 * @return the lock or {@code null}, as for {@link #tryAcquire(String, Duration)}
	 */
	public @Nullable ClusterLock tryAcquire(String name, Duration wait, String purpose) {
		return acquire(newWaiter(name, wait, purpose), wait);
	}

	private @Nullable HeldLock acquire(Waiter waiter, Duration wait) {
		checkMayBlock(waiter.name);
		long nanos = Math.max(0, TimeUnit.NANOSECONDS.convert(wait));
		awaitClient();
		long begun = this.lockCalls.nanoTime();
		Outcome outcome = Outcome.FAILED;
		try {
			HeldLock lock = await(this.queues.enqueue(waiter), begun + nanos);
			outcome = (lock != null) ? Outcome.ACQUIRED : Outcome.TAKEN;
			return lock;
		}
		finally {
			this.queues.statistics.waited(outcome, this.lockCalls.nanoTime() - begun);
		}
	}

	@Override
	public <T extends @Nullable Object> CompletableFuture<T> withLock(String name, Duration wait,
			Function<ClusterLock, ? extends CompletionStage<T>> work) {
		return ReplyReader.startAsync(() -> {
			this.unstableNames.check(name);
			if (this.pendingCalls.get() >= MAX_PENDING_CALLS) {
				throw new NotAppliedException(Reason.QUEUE_FULL,
						("Lock '%.400s' was not acquired because this instance has reached the limit of %s unfinished "
								+ "asynchronous lock calls. Wait for earlier calls before you start more.")
							.formatted(name, MAX_PENDING_CALLS),
						null);
			}
			CompletableFuture<T> result = withLock(name, wait, this.lockCalls.client.callbacks(),
					this.lockCalls.client.startupWait(), (lock) -> {
						Runnable unbind = ThreadLocks.bind(lock);
						try {
							return work.apply(lock);
						}
						finally {
							unbind.run();
						}
					});
			this.pendingCalls.incrementAndGet();
			var _ = result.whenComplete((value, failure) -> this.pendingCalls.decrementAndGet());
			return result;
		});
	}

	/**
	 * Variant of {@link #withLock(String, Duration, Function)} for the library's own
	 * work, which must not wait for the threads that run application code. The startup
	 * timeout does not apply, because waiting for the cluster would block the executor.
	 * @param executor the executor that starts the work and completes the returned future
	 */
	public <T extends @Nullable Object> CompletableFuture<T> withLock(String name, Duration wait, Executor executor,
			Function<ClusterLock, ? extends CompletionStage<T>> work) {
		return withLock(name, wait, executor, StartupWait.NONE, work);
	}

	private <T extends @Nullable Object> CompletableFuture<T> withLock(String name, Duration wait, Executor executor,
			StartupWait startup, Function<ClusterLock, ? extends CompletionStage<T>> work) {
		try {
			long nanos = Math.max(0, TimeUnit.NANOSECONDS.convert(wait));
			Waiter waiter = newWaiter(name, wait, "");
			return new LockedWork<T>(this.queues, executor, waiter, Duration.ofNanos(nanos), work).start(startup);
		}
		catch (NotAppliedException ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	@Override
	public Optional<String> holder(String name) {
		checkMayBlock(name);
		awaitClient();
		return read(Ticket.prefixOf(Ticket.storedName(name)), false).findFirst().map(Ticket::holder);
	}

	/**
	 * Rejects a blocking call on a non-blocking thread. Blocking could cause a deadlock,
	 * because the lock holder may need the same event loop to finish its work.
	 */
	private static void checkMayBlock(String name) {
		if (CallingThread.isNonBlocking()) {
			throw new IllegalStateException(
					("Cannot make a blocking call for lock '%.400s' on the non-blocking thread %s. Use "
							+ "ClusterLocks.withLock, or use @ClusterLocked on a method that returns a Mono or on a "
							+ "suspending function.")
						.formatted(name, Thread.currentThread().getName()));
		}
	}

	private Waiter newWaiter(String name, Duration wait, String purpose) {
		if (this.elections.containsKey(name)) {
			this.lockCalls.warnOfMisuse(name,
					"has the same name as an election in which this instance is a candidate, so the election "
							+ "leader holds that lock. Use a different name for the lock, or call ClusterLocks.holder "
							+ "to find the election leader");
		}
		return new Waiter(name, wait.isPositive() ? Waiter.Kind.WAITING : Waiter.Kind.NOW, purpose);
	}

	private HeldLock.Name nameOf(Waiter waiter) {
		return new HeldLock.Name(this.lockCalls, waiter.storedName);
	}

	/**
	 * Starts the cluster client and the embedded server if they have never been started.
	 * While the application is starting, also waits for the cluster. This method can
	 * therefore block or throw an exception.
	 */
	private void awaitClient() {
		this.lockCalls.client.startIfNew();
		this.lockCalls.client.startupWait().await(false);
	}

	private @Nullable HeldLock await(Waiter waiter, long deadline) {
		Loop.Task warning = Loop.Task.DROPPED;
		try {
			if (!isDoneWithin(waiter.answered, this.lockCalls.timeout.toNanos())) {
				var _ = this.queues.cancel(waiter);
				throw waiter.notAcquired(this.lockCalls.noAnswer());
			}
			if (!waiter.result.isDone() && (ThreadLocks.holds(nameOf(waiter)) || KeptLocks.holds(nameOf(waiter)))) {
				this.lockCalls.warnOfMisuse(waiter.name,
						"was requested by a thread that already holds it. The lock is not reentrant, so the "
								+ "thread waits for itself unless another thread closes the lock. Pass the acquired "
								+ "ClusterLock to the code that needs it, or use @ClusterLocked, which is reentrant");
			}
			// The library's own waits have a purpose, and their callers report a timeout.
			if (!waiter.result.isDone() && waiter.purpose.isEmpty()) {
				warning = this.longWaits.watch(waiter.name, waiter::holderName);
			}
			HeldLock lock = isDoneWithin(waiter.result, deadline - this.lockCalls.nanoTime()) ? waiter.result.get()
					: null;
			return (lock != null) ? lock : this.queues.withdraw(waiter);
		}
		catch (InterruptedException ex) {
			var _ = this.queues.cancel(waiter);
			Thread.currentThread().interrupt();
			throw waiter.notAcquired(Reason.INTERRUPTED, "the calling thread was interrupted", ex);
		}
		catch (ExecutionException ex) {
			var _ = this.queues.cancel(waiter);
			throw waiter.notAcquired(Objects.requireNonNullElse(ex.getCause(), ex));
		}
		finally {
			warning.cancel();
		}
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

	@Override
	public synchronized LeaderElection election(String name) {
		this.unstableNames.check(name);
		Election existing = this.elections.get(name);
		if (existing != null) {
			return existing;
		}
		var _ = Ticket.storedName(name);
		Executor executor = this.lockCalls.client.services();
		Election election = new Election(name, this.queues,
				this.lockCalls.client.scheduler().newLoop("election " + name, executor), this.queues.ttl.dividedBy(3),
				this.events);
		this.elections.put(name, election);
		this.queues.statistics.notifyObserver((observing) -> observing.electionAdded(name, election));
		if (this.candidate) {
			election.join();
		}
		return election;
	}

	/**
	 * Makes this instance a candidate in all its current elections and in any elections
	 * that are added later.
	 */
	public synchronized void joinElections() {
		this.candidate = true;
		this.elections.values().forEach(Election::join);
	}

	/**
	 * Resigns from all elections. Ordinary locks are not affected.
	 * @return a future that completes when the listeners have returned and other
	 * instances can be elected
	 */
	public synchronized CompletableFuture<Void> resign() {
		this.candidate = false;
		return CompletableFuture
			.allOf(this.elections.values().stream().map(Election::resign).toArray(CompletableFuture[]::new));
	}

	/** Allows locks to be acquired again after {@link #stop()}. */
	public void start() {
		this.queues.stopped = false;
	}

	/**
	 * Fails all pending lock requests and marks all locks that are still held as lost.
	 * Call this method before stopping the client. The client then revokes the lease only
	 * if no locks were held. Otherwise the lease is left to expire, so that the holders
	 * have time to stop their work.
	 */
	public void stop() {
		this.queues.stopped = true;
		if (this.lockCalls.client.isRunning()) {
			CompletableFuture.runAsync(this.queues::endAll, this.lockCalls).join();
		}
	}

	/**
	 * Records that the application has destroyed its beans, so that the locks that it has
	 * left open no longer protect their threads.
	 */
	public void applicationClosed() {
		this.queues.closed = true;
	}

	/**
	 * Fails all pending lock requests, so that application threads that are waiting for a
	 * lock can finish during shutdown. Later requests are processed normally.
	 */
	public void endWaits() {
		this.lockCalls.execute(this.queues::failWaiters);
	}

	/**
	 * Reads the cluster-wide lock queues. This method blocks.
	 * @param prefix the prefix of the lock names to include
	 * @param local whether to read the local state of a single server, which does not
	 * require a quorum
	 * @return the tickets by lock name, with the holder's ticket first in each list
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

	/**
	 * Returns the number of locks that this instance holds, including the locks of
	 * elections.
	 */
	public int heldCount() {
		return this.queues.statistics.held.get();
	}

	/**
	 * Returns the total number of locks that this instance has lost.
	 */
	public long lostCount() {
		return this.queues.statistics.lost.get();
	}

	/**
	 * Replaces the observer and reports all existing elections to the new observer.
	 */
	public synchronized void observe(LockObserver next) {
		this.queues.statistics.observer = next;
		this.elections.forEach(next::electionAdded);
	}

}
