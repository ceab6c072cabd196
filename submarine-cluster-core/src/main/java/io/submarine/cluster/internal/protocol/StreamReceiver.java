package io.submarine.cluster.internal.protocol;

/**
 * Callback that receives the stream parts requested through a {@link StreamCall}. Its
 * methods are never called concurrently.
 *
 * @param <T> the type of a stream part: a scan page or a change feed chunk
 */
public interface StreamReceiver<T> {

	/**
	 * Called with the next part of the stream.
	 * @param part the page or chunk
	 */
	void onNext(T part);

	/**
	 * Called when the stream has completed normally.
	 */
	void onEnd();

	/**
	 * Called when the stream has failed. The caller can open a new stream on any server.
	 * @param failure the cause of the failure
	 */
	void onFailure(LinkException failure);

}
