package io.submarine.cluster.internal.protocol;

/**
 * A handle for requesting data from a scan or change feed stream, and for canceling the
 * stream. Implementations are thread-safe, and the stream's {@link StreamReceiver} may
 * call these methods.
 */
public interface StreamCall {

	/**
	 * A no-op handle for a stream that has already ended.
	 */
	StreamCall ENDED = new StreamCall() {

		@Override
		public void request(int parts) {
		}

		@Override
		public void cancel() {
		}

	};

	/**
	 * Requests more parts (pages or chunks). The server never sends more parts than were
	 * requested.
	 * @param parts the number of additional parts, at least 1
	 */
	void request(int parts);

	/**
	 * Returns how far a change feed has been read without finding anything for a receiver
	 * that is waiting for its next chunk.
	 * @return the revision, or 0 if it is unknown or the receiver is not waiting
	 */
	default long skippedTo() {
		return 0;
	}

	/**
	 * Cancels the stream. A receiver callback that is already in progress runs to
	 * completion.
	 */
	void cancel();

}
