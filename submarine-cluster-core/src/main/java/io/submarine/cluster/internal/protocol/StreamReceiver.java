package io.submarine.cluster.internal.protocol;

import java.util.function.Supplier;

/**
 * Receives the parts that its {@link StreamCall} has requested. Its methods are called
 * one after the other.
 *
 * @param <T> a part of the stream: a page or a chunk
 */
public interface StreamReceiver<T> {

	/**
	 * The next part.
	 * @param part the part
	 */
	void onNext(T part);

	/**
	 * The next part, which other receivers may get, too.
	 * @param part the part
	 * @param encoded its bytes, for a receiver that sends it on; they must not be changed
	 */
	default void onNext(T part, Supplier<byte[]> encoded) {
		onNext(part);
	}

	/** The stream is complete. */
	void onEnd();

	/**
	 * The stream has failed. It can be opened again on any server.
	 * @param failure the reason
	 */
	void onFailure(LinkException failure);

}
