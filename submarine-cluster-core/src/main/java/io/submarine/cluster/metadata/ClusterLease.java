package io.submarine.cluster.metadata;

/**
 * A lease that this instance renews automatically until the lease is closed. When the
 * lease expires or is revoked, the cluster deletes all entries that are attached to it.
 * Obtain a lease from {@link ClusterLeases#hold}. Implementations are thread-safe.
 */
public interface ClusterLease extends AutoCloseable {

	/**
	 * Returns the ID of this lease. To attach an entry to the lease, pass the ID to
	 * {@link WriteOptions#lease(long)}.
	 * @return the lease ID
	 */
	long id();

	/**
	 * Returns whether this lease is known to still be valid. The check is local and does
	 * not contact the cluster. If the process was paused or the machine was suspended for
	 * so long that the lease may have expired, this method returns {@code false} as soon
	 * as the process resumes. Once it has returned {@code false}, it never returns
	 * {@code true} again.
	 * @return {@code true} if the lease is still held, or {@code false} if it is lost or
	 * closed
	 */
	boolean isHeld();

	/**
	 * Registers a callback that runs if this lease is lost. A lease is lost if it has
	 * expired or been revoked in the cluster, or if the cluster has not confirmed a
	 * renewal for the lease's entire time to live, for example because no server is
	 * reachable. If the lease is already lost, the callback runs immediately.
	 * <p>
	 * A lost lease is no longer renewed. Its entries are deleted when the lease expires
	 * in the cluster, which may happen after the callback runs. You do not need to wait
	 * for the deletion before you store the entries again with a new lease.
	 * <p>
	 * The callback does not run when you close the lease or when the application shuts
	 * down. However, if the application context is stopped and then restarted, the
	 * callback runs at the restart.
	 * @param task the callback, which runs once on a different thread and is allowed to
	 * block
	 */
	void onLost(Runnable task);

	/**
	 * Revokes this lease and deletes the entries that are attached to it. Does nothing if
	 * the lease is already lost or closed.
	 * <p>
	 * This method blocks for at most the operation timeout and never throws an exception.
	 * If the lease cannot be revoked, it is no longer renewed and expires after its time
	 * to live.
	 */
	@Override
	void close();

}
