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
	 * paused for too long, or whose machine has slept, gets {@code false} at once.
	 * @return false if the lease has ended, was closed, or was not renewed in time
	 */
	boolean isHeld();

	/**
	 * Runs a task if the lease ends without being closed. Its entries are deleted then,
	 * and can be stored again with a new lease. If the lease has already ended, the task
	 * runs at once.
	 * @param task runs once, on another thread; may block
	 */
	void onLost(Runnable task);

	/**
	 * Ends the lease and deletes the entries that are bound to it. Blocks for at most the
	 * operation timeout and never throws: a lease that cannot be revoked now ends by
	 * itself after its time to live. Does nothing if the lease has ended.
	 */
	@Override
	void close();

}
