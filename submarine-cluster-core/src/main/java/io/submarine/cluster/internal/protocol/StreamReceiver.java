package io.submarine.cluster.internal.protocol;

import java.util.function.Supplier;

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
	 * Called with the next part of the stream when that part may be shared with other
	 * receivers.
	 * @param part the page or chunk
	 * @param encoded supplies the serialized part, for a receiver that forwards it; the
	 * array is shared and must not be modified
	 */
	default void onNext(T part, Supplier<byte[]> encoded) {
		onNext(part);
	}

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
