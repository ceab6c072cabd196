package io.submarine.cluster.lock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

/**
 * Locks and leader elections that all processes of a cluster share.
 *
 * <pre class="code">
 * try (ClusterLock lock = locks.acquire("invoices")) {
 *     sendUnsentInvoices();
 * }
 * </pre>
 *
 * Processes get a lock in the order in which they asked for it, and so do the threads of
 * one process. A process with several waiting threads queues again for each of them.
 * <p>
 * <b>These locks are not reentrant.</b> A lock belongs to its {@link ClusterLock}, not to
 * a thread: a thread that asks for a lock that it holds waits for itself. The first such
 * call logs a warning. {@link ClusterLocked} is reentrant, and knows of transactions.
 * <p>
 * A name is any text that is not empty. The locks {@code orders} and {@code orders/7} are
 * independent. A name that is no valid key, has more than 400 bytes of UTF-8 or has a
 * segment that begins with {@code !} is stored and shown as {@code !}, its beginning and
 * its SHA-256.
 * <p>
 * Thread-safe. Tests can mock this interface.
 */
public interface ClusterLocks {

	/**
	 * Acquires a lock, and waits as long as others hold it. Once the call waits for
	 * another holder, it also outlasts a loss of the quorum, and delays a graceful
	 * shutdown that waits for this thread.
	 * @param name the name of the lock
	 * @return the lock, for the caller to close
	 * @throws io.submarine.cluster.NotAppliedException if the name is empty, the store is
	 * full, the cluster does not answer within the operation timeout, the application
	 * begins to destroy its beans, or this thread is interrupted; its interrupt flag then
	 * stays set. The lock was not acquired, and nothing needs to be released
	 * @throws IllegalStateException on a thread that Reactor marks as non-blocking, such
	 * as an event loop: use {@link #withLock}
	 */
	ClusterLock acquire(String name);

	/**
	 * Acquires a lock if it is free, or becomes free in time. However short the wait, the
	 * cluster has the operation timeout to say whether the lock is free.
	 * @param name the name of the lock
	 * @param wait how long to wait for other holders; zero or less to not wait
	 * @return the lock, for the caller to close; null if others held it or were ahead in
	 * the queue. {@code try} with resources accepts null
	 * @throws io.submarine.cluster.NotAppliedException as for {@link #acquire}
	 * @throws IllegalStateException as for {@link #acquire}
	 */
	@Nullable ClusterLock tryAcquire(String name, Duration wait);

	/**
	 * Runs asynchronous work under a lock. Never blocks, and reports each failure through
	 * the future. The lock is released when the stage of the work completes, or the work
	 * throws.
	 * <p>
	 * Cancelling the future ends only the wait for the lock. Work that has begun keeps
	 * the lock until its stage completes; its failure is then logged.
	 * @param name the name of the lock
	 * @param wait how long to wait for other holders, as for {@link #tryAcquire}
	 * @param work is called at most once, on a thread of the library, and may block
	 * @param <T> the result of the work
	 * @return the outcome of the work, after the release, on a thread of the library. If
	 * the work was not called, it fails with
	 * {@link io.submarine.cluster.LockTimeoutException} after that time, or with another
	 * {@link io.submarine.cluster.NotAppliedException} as {@link #acquire} does
	 */
	<T extends @Nullable Object> CompletableFuture<T> withLock(String name, Duration wait,
			Function<ClusterLock, ? extends CompletionStage<T>> work);

	/**
	 * Asks who holds a lock or leads an election. This is one linearizable read: it
	 * neither queues for the lock nor makes this process a candidate. The answer may be
	 * outdated when it arrives, and names a process that has crashed until its lease
	 * ends.
	 * @param name the name of the lock or election
	 * @return the id of that process as a member; empty if the lock is free
	 * @throws io.submarine.cluster.ReadFailedException if the cluster does not answer
	 * within the operation timeout
	 * @throws io.submarine.cluster.NotAppliedException if the name is empty
	 * @throws IllegalStateException as for {@link #acquire}
	 */
	Optional<String> holder(String name);

	/**
	 * Makes this process a candidate in an election, from the time when the application
	 * has started until it stops. Returns at once. The leader is the candidate that holds
	 * the lock of the same name, so do not use that name for another lock. To ask who
	 * leads without becoming a candidate, use {@link #holder}.
	 * @param name the name of the election
	 * @return the same object for the same name
	 * @throws io.submarine.cluster.NotAppliedException if the name is empty, or begins
	 * with {@code scheduled-tasks/}: only processes that have those jobs may lead there
	 * @see LeadershipEvent
	 */
	LeaderElection election(String name);

}
