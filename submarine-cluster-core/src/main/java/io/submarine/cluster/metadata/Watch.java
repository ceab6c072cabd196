package io.submarine.cluster.metadata;

/**
 * A handle to an active watch. The watch remains active until you close it or the
 * application shuts down. Implementations are thread-safe.
 * <p>
 * If the server that delivers the changes fails, the watch resumes on another server
 * without skipping or repeating a change. The watch also continues if the cluster's data
 * is replaced, for example by a restore. See {@link WatchListener#onGap} for what the
 * listener receives in that case.
 */
public interface Watch extends AutoCloseable {

	/**
	 * Returns the revision up to which the listener has processed changes. To resume from
	 * this position later, on this or any other instance, pass the revision to
	 * {@link WatchOptions#after} when you open a new watch.
	 * @return the revision of the last processed change
	 */
	long revision();

	/**
	 * Closes this watch. This method does not wait for a listener invocation that is in
	 * progress. If the listener closes the watch itself, it is guaranteed not to be
	 * called again.
	 */
	@Override
	void close();

}
