package io.submarine.cluster.metadata;

/**
 * A lease that this process renews until it is closed. When the lease ends, all entries
 * that are bound to it are deleted. Thread-safe.
 */
public interface ClusterLease extends AutoCloseable {

	/**
	 * The id by which {@link WriteOptions#lease(long)} binds entries to this lease.
	 * @return the id
	 */
	long id();

	/**
	 * Whether the lease certainly still exists. Sends no message. A process that was
	 * paused for too long, or whose machine has slept, gets {@code false} at once. Once
	 * false, it stays false.
	 * @return false if the lease is lost or closed
	 */
	boolean isHeld();

	/**
	 * Runs a task if the lease is lost: the cluster has ended it, or has confirmed no
	 * renewal for its time to live, as when no server can be reached. A lost lease is no
	 * longer renewed. Its entries are deleted when it ends in the cluster, which may be
	 * later; they can be stored again with a new lease at once. If the lease is lost
	 * already, the task runs at once. It does not run if the lease is closed, or the
	 * application stops; but it does when a stopped application context is started again.
	 * @param task runs once, on another thread; may block
	 */
	void onLost(Runnable task);

	/**
	 * Ends the lease and deletes the entries that are bound to it. Blocks for at most the
	 * operation timeout and never throws: a lease that cannot be revoked now ends by
	 * itself after its time to live. Does nothing if the lease is lost or closed.
	 */
	@Override
	void close();

}
