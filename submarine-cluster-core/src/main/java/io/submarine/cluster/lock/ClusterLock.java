package io.submarine.cluster.lock;

import java.util.Optional;

import io.submarine.cluster.internal.caller.CallingThread;

/**
 * An acquired lock. It is held until it is closed or lost. Thread-safe: any thread may
 * close it.
 * <p>
 * A lock is lost when this process has had no answer from the cluster for two thirds of
 * {@code heartbeat-timeout}. The cluster passes it on only after the whole timeout, so
 * the holder has the last third to stop its work. A lock is also lost when the
 * application ends, or the data of the cluster is replaced.
 * <p>
 * A process can pause between a check of {@link #isHeld()} and its next step, for any
 * length of time. Where a late write would do harm, let the receiver check the
 * {@link #token()} or the {@link #key()}.
 */
public interface ClusterLock extends AutoCloseable {

	/**
	 * The lock of the innermost job or {@link ClusterLocked} method that runs on this
	 * thread, for fencing. Do not close it: it is released when that ends.
	 * @return empty outside of such a method, in one that returns a {@code Mono} or
	 * suspends, and without a cluster
	 */
	static Optional<ClusterLock> current() {
		return Optional.ofNullable((ClusterLock) CallingThread.lock());
	}

	/**
	 * The fencing token. Send it with each write to another system, which rejects tokens
	 * that are smaller than one it has seen.
	 * @return a positive number, larger than that of every earlier holder of this lock
	 * since the data of the cluster was last replaced
	 */
	long token();

	/**
	 * Whether this lock is still held. Reads the clocks and sends no message. The time
	 * for which a machine has slept counts as soon as its wall clock shows it. It is
	 * never true for two holders at once, unless the clock of a server runs 1.5 times as
	 * fast as that of this process, this process revokes the lease of its {@link #key()},
	 * or the data of the cluster is replaced.
	 * @return false once the lock is closed or lost, and never true again
	 */
	boolean isHeld();

	/**
	 * Runs a task once when this lock is lost, or now if it is lost already. No task
	 * begins after {@link #close()}.
	 * @param task runs on another thread and may block; what it throws is logged
	 */
	void onLost(Runnable task);

	/**
	 * The key of an entry that proves this lock: while it exists, no other caller holds
	 * the lock. Use it as a condition, {@code Transaction.when(lock.key()).isPresent()}.
	 * @return a key that is never used again
	 */
	String key();

	/**
	 * Releases this lock. Close a lost lock, too: the next holder then gets it sooner.
	 * <p>
	 * Waits for {@link #onLost} tasks on other threads and for the answer of the cluster,
	 * together at most for the operation timeout. Without an answer, the release
	 * continues in the background. On a thread that Reactor marks as non-blocking, it
	 * does not wait. Never throws, and does nothing the second time.
	 * <p>
	 * Inside a transaction, this releases the lock before the commit. The first such call
	 * logs a warning.
	 */
	@Override
	void close();

}
