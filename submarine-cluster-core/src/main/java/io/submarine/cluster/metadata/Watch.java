package io.submarine.cluster.metadata;

/**
 * An open watch. If its server fails, it continues at another one without omitting or
 * repeating a change. It also continues if the data of the cluster is replaced: see
 * {@link WatchListener#onGap}. It ends when it is closed or the application stops.
 * Thread-safe.
 */
public interface Watch extends AutoCloseable {

	/**
	 * The position of the listener. A new watch that begins {@link WatchOptions#after
	 * after} this revision, in any process, continues here.
	 * @return the revision of the last change that was handled
	 */
	long revision();

	/**
	 * Ends the watch. Does not wait for a call of the listener that is in progress. If
	 * the listener itself closes the watch, it is not called again.
	 */
	@Override
	void close();

}
