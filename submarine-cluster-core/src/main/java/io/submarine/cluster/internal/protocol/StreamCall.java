package io.submarine.cluster.internal.protocol;

/**
 * Controls a scan or a feed. Thread-safe. The methods may be called from the stream's
 * {@link StreamReceiver}.
 */
public interface StreamCall {

	/** A stream that has ended. */
	StreamCall ENDED = new StreamCall() {

		@Override
		public void request(int parts) {
		}

		@Override
		public void cancel() {
		}

	};

	/**
	 * Requests further parts. The server sends none that were not requested.
	 * @param parts the number of further parts, at least 1
	 */
	void request(int parts);

	/** Ends the stream. A call of the receiver that has begun is completed. */
	void cancel();

}
