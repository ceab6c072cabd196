package io.submarine.cluster.lock;

import java.util.Optional;

import io.submarine.cluster.internal.support.caller.CallingThread;

/**
 * A distributed lock that has been acquired. The lock is held until it is closed or lost.
 * Implementations are thread-safe, and any thread can close the lock.
 * <p>
 * A lock is <em>in doubt</em> when the cluster has not confirmed a heartbeat from this
 * instance for two thirds of {@code submarine.cluster.heartbeat-timeout}. The cluster
 * grants the lock to the next caller only after the full timeout, so the holder has the
 * remaining third to stop its work. If the cluster later confirms that the lock has not
 * expired, the lock is held again with the same token. Otherwise, the lock is lost. A
 * lock is also lost when the application shuts down, or when the cluster's data is
 * replaced, for example by a restore.
 * <p>
 * A process can pause for any length of time between a call to {@link #isHeld()} and its
 * next step, for example during garbage collection. If a delayed write could cause harm,
 * have the system that receives the write check the {@linkplain #token() fencing token},
 * or make the write conditional on the lock's {@link #key()}.
 */
public interface ClusterLock extends AutoCloseable {

	/**
	 * Returns the lock of the innermost job or {@link ClusterLocked} method that is
	 * running on the current thread. You can use this lock to fence writes. Do not close
	 * the lock, because the library releases it when the job or method finishes.
	 * @return the lock, or empty if the thread is not running a job or a
	 * {@code ClusterLocked} method, if the method returns a {@code Mono} or is a
	 * suspending function, or if the application context has no cluster
	 */
	static Optional<ClusterLock> current() {
		return Optional.ofNullable((ClusterLock) CallingThread.lock());
	}

	/**
	 * Returns the fencing token of this lock. To protect an external system from a former
	 * lock holder, send the token with every write, and have that system reject any token
	 * that is smaller than the largest token it has seen.
	 * @return a positive number that is greater than the token of every previous holder
	 * of this lock since the cluster's data was last replaced
	 */
	long token();

	/**
	 * Returns whether this lock is still held. This method only reads the local clocks
	 * and does not contact the cluster. Time during which the machine was suspended is
	 * taken into account as soon as the system clock reflects it.
	 * <p>
	 * This method never returns {@code true} for two holders at the same time, unless a
	 * server's clock runs at least 1.5 times as fast as the clock of this instance, this
	 * instance revokes the lease that is attached to the lock's {@link #key()}, or the
	 * cluster's data is replaced.
	 * @return {@code true} while the lock is held, {@code false} while it is in doubt,
	 * and permanently {@code false} once it has been closed or lost
	 */
	boolean isHeld();

	/**
	 * Registers a callback that runs once when this lock is lost. A lock that has a
	 * callback is lost as soon as it is in doubt, so that the callback can stop your work
	 * before another holder starts. If the lock is already in doubt or lost, the callback
	 * runs immediately. No callback starts after {@link #close()} has been called.
	 * @param task the callback, which runs on a separate thread and may block. Any
	 * exception that it throws is logged.
	 */
	void onLost(Runnable task);

	/**
	 * Returns the key of the entry that represents this lock in the key-value store. As
	 * long as that entry exists, no other caller holds the lock. To write to the
	 * key-value store only while you own the lock, use the key as a transaction
	 * condition: {@code Transaction.when(lock.key()).isPresent()}.
	 * @return a key that is unique to this acquisition and is never reused
	 */
	String key();

	/**
	 * Declares that the thread that has acquired this lock no longer works under it, so
	 * that a loss of the lock does not roll back that thread's later transactions. The
	 * lock remains held until it is closed. It still protects a transaction that has
	 * already begun, and the transaction in which it is closed.
	 * <p>
	 * Call this method if you store the lock, or pass it to another thread, on a thread
	 * that your application or another library manages. A lock is detached automatically
	 * at the end of the servlet request, job, task, listener call or callback that has
	 * acquired it, and at the end of a task on Spring Boot's auto-configured executor or
	 * scheduler.
	 * <p>
	 * Any thread can call this method, which does not block. It has no effect on the lock
	 * of a job, a task, a {@link ClusterLocked} method or {@link ClusterLocks#withLock}.
	 * The default implementation does nothing.
	 */
	default void detach() {
	}

	/**
	 * Releases this lock. Always close a lock, even if {@link #isHeld()} has returned
	 * {@code false}, because a lock that was only in doubt is otherwise held for as long
	 * as this instance runs.
	 * <p>
	 * This method waits for {@link #onLost} callbacks that are running on other threads,
	 * and then for the cluster to confirm the release. The total wait is limited by the
	 * operation timeout. If the cluster does not respond in time, the release is retried
	 * in the background. On a thread that Reactor marks as non-blocking, this method does
	 * not wait at all. It never throws an exception, and repeated calls have no effect.
	 * <p>
	 * If you call this method inside a Spring transaction, the lock is released only
	 * after that transaction has completed, so that the next holder sees the committed
	 * data. Until then, the calling thread can acquire the lock again without waiting. If
	 * the lock is lost, that transaction is rolled back. The completion of a transaction
	 * waits at most 250 ms for all its releases, which then continue in the background.
	 */
	@Override
	void close();

}
