package io.submarine.cluster.lock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

/**
 * Provides distributed locks and leader elections that are shared by all instances of a
 * cluster. <pre class="code">
 * try (ClusterLock lock = locks.acquire("invoices")) {
 *     sendUnsentInvoices();
 * }
 * </pre>
 * <p>
 * Instances acquire a lock in the order in which they requested it, and so do the threads
 * within one instance. An instance has only one position in each lock's queue, so an
 * instance with several waiting threads rejoins the end of the queue for each thread.
 * <p>
 * <b>These locks are not reentrant.</b> A lock is owned by its {@link ClusterLock} object
 * and not by a thread, so a thread that requests a lock that it already holds ends up
 * waiting for itself. The first such call logs a warning. If you need a lock that is
 * reentrant and is held until the caller's transaction completes, use
 * {@link ClusterLocked}.
 * <p>
 * <b>Transactions.</b> A lock that is closed inside a Spring transaction is released
 * after that transaction has completed. A lock protects the transactions in which it is
 * acquired or closed, and those that the acquiring thread starts until the lock is closed
 * or {@linkplain ClusterLock#detach() detached}. If the lock is lost, the commit of such
 * a transaction fails with a {@link io.submarine.cluster.NotAppliedException}, and the
 * transaction is rolled back. With {@link #withLock}, every transaction that the function
 * commits on its own thread is checked.
 * <p>
 * <b>JPA.</b> If the thread has an open persistence context, as with open-in-view,
 * entities that were loaded before the lock was acquired keep their old state. Changing
 * such an entity can overwrite an update by the previous holder. {@link #acquire} and
 * {@link #tryAcquire} log a warning in that situation, once for each calling method. With
 * Hibernate, saving such an entity fails with an optimistic locking exception if its row
 * has changed. That check compares only strings, integers, decimals, booleans, enums and
 * UUIDs.
 * <p>
 * A lock name can be any non-empty string of up to 65,536 characters that does not
 * contain an identity hash code, such as {@code java.lang.Object@5e91993f}. Names are not
 * hierarchical, so the locks {@code orders} and {@code orders/7} are independent. If a
 * name is not a valid key, is longer than 400 bytes in UTF-8, or contains a segment that
 * starts with {@code !}, it is stored and displayed in an encoded form. That form
 * consists of {@code !}, the first characters of the name, and the name's SHA-256 hash.
 * <p>
 * Implementations are thread-safe. You can mock this interface in tests.
 */
public interface ClusterLocks {

	/**
	 * Acquires a lock, waiting for as long as other callers hold it. Once the call is
	 * waiting for another holder, it keeps waiting even if the cluster loses its quorum.
	 * A waiting call also delays a graceful shutdown if the shutdown waits for the
	 * calling thread. A wait of 30 seconds causes a warning that names the holder and the
	 * locks of the waiting thread.
	 * <p>
	 * Inside a blocking Spring transaction, even a suspended one, the wait ends after a
	 * random time of 10 to 12 seconds. Transactions keep their locks until they complete,
	 * so two transactions that lock the same names in a different order would otherwise
	 * wait forever. Use {@link #tryAcquire} to choose another limit. Outside
	 * transactions, deadlocks are not resolved.
	 * @param name the name of the lock
	 * @return the lock, which the caller must close
	 * @throws io.submarine.cluster.LockTimeoutException if the wait inside a transaction
	 * has reached its limit
	 * @throws io.submarine.cluster.NotAppliedException if the name is invalid, the
	 * key-value store is full, the cluster does not respond within the operation timeout,
	 * the application starts destroying its beans, or the thread is interrupted (its
	 * interrupt flag remains set). In all these cases the lock was not acquired and does
	 * not need to be released.
	 * @throws IllegalStateException if called on a thread that Reactor marks as
	 * non-blocking, such as an event loop. Use {@link #withLock} on such threads.
	 */
	ClusterLock acquire(String name);

	/**
	 * Acquires a lock if it is free or becomes free within the given time. Even if the
	 * wait time is shorter than the operation timeout, the call can wait up to the
	 * operation timeout for the cluster to report whether the lock is free.
	 * @param name the name of the lock
	 * @param wait the maximum time to wait for other holders, or zero or a negative
	 * duration to not wait
	 * @return the lock, which the caller must close, or {@code null} if other callers
	 * held the lock or were ahead in the queue. A try-with-resources statement accepts
	 * {@code null}.
	 * @throws io.submarine.cluster.NotAppliedException in the same cases as
	 * {@link #acquire}, except for the limit inside a transaction
	 * @throws IllegalStateException in the same cases as {@link #acquire}
	 */
	@Nullable ClusterLock tryAcquire(String name, Duration wait);

	/**
	 * Runs asynchronous work while holding a lock. This method never blocks, and it
	 * reports all failures through the returned future. The lock is released when the
	 * stage returned by {@code work} completes, or when {@code work} throws an exception.
	 * <p>
	 * Canceling the returned future only stops the wait for the lock. If the work has
	 * already started, it keeps the lock until its stage completes, and any failure of
	 * the work is logged.
	 * @param name the name of the lock
	 * @param wait the maximum time to wait for other holders, as for {@link #tryAcquire}
	 * @param work the function to run while the lock is held. It is called at most once,
	 * on a library thread, and may block.
	 * @param <T> the result type of the work
	 * @return a future that completes with the outcome of the work, on a library thread,
	 * after the lock has been released. If the stage completes inside a Spring
	 * transaction, the lock is released after that transaction, and the future does not
	 * wait for the release. If the lock is not acquired, the work is not called. The
	 * future then fails with {@link io.submarine.cluster.LockTimeoutException} if the
	 * wait time has elapsed, or with another
	 * {@link io.submarine.cluster.NotAppliedException} in the same cases as
	 * {@link #acquire} or if 10,000 earlier calls have not finished.
	 */
	<T extends @Nullable Object> CompletableFuture<T> withLock(String name, Duration wait,
			Function<ClusterLock, ? extends CompletionStage<T>> work);

	/**
	 * Returns which instance holds a lock or is the leader of an election. This method
	 * performs a single linearizable read. It does not queue for the lock or make this
	 * instance a candidate. The result can already be outdated when you receive it, and a
	 * crashed instance is reported as the holder until its lease expires.
	 * @param name the name of the lock or election
	 * @return the member ID of the holder, or empty if the lock is free
	 * @throws io.submarine.cluster.ReadFailedException if the cluster does not respond
	 * within the operation timeout
	 * @throws io.submarine.cluster.NotAppliedException if the name is empty or too long
	 * @throws IllegalStateException in the same cases as {@link #acquire}
	 */
	Optional<String> holder(String name);

	/**
	 * Makes this instance a candidate in a leader election. The instance is a candidate
	 * from the time the application has started until it shuts down. This method returns
	 * immediately.
	 * <p>
	 * The election leader is the candidate that holds the lock with the election's name,
	 * so do not use the same name for another lock. To find the election leader without
	 * becoming a candidate, use {@link #holder}.
	 * @param name the name of the election
	 * @return the election. Calls with the same name return the same object.
	 * @throws io.submarine.cluster.NotAppliedException if the name is invalid
	 * @see LeadershipEvent
	 */
	LeaderElection election(String name);

}
