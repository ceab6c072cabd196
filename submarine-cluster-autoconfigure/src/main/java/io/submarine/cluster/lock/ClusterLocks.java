package io.submarine.cluster.lock;

import java.time.Duration;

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
 * <b>Locks are not reentrant.</b> A lock belongs to its {@link ClusterLock}, not to a
 * thread: a thread that asks for a lock that it holds waits for itself.
 * <p>
 * A name has 1 to 400 bytes of UTF-8 and no control characters. It may have segments, as
 * in {@code orders/7}; none may be empty or begin with {@code !}. The locks
 * {@code orders} and {@code orders/7} are independent.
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
	 * @throws io.submarine.cluster.NotAppliedException if the name is invalid, the store
	 * is full, the cluster does not answer within the operation timeout, the application
	 * begins to destroy its beans, or this thread is interrupted; its interrupt flag then
	 * stays set. The lock was not acquired, and nothing needs to be released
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
	 */
	@Nullable ClusterLock tryAcquire(String name, Duration wait);

	/**
	 * Makes this process a candidate in an election, from the time when the application
	 * has started until it stops. Returns at once. The leader is the candidate that holds
	 * the lock of the same name, so do not use that name for another lock.
	 * @param name the name of the election
	 * @return the same object for the same name
	 * @throws io.submarine.cluster.NotAppliedException if the name is invalid
	 * @see LeadershipEvent
	 */
	LeaderElection election(String name);

}
