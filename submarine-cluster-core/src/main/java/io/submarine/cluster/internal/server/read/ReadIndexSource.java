package io.submarine.cluster.internal.server.read;

import java.util.function.LongConsumer;

/**
 * Tells linearizable reads how far the log has been committed. No method blocks or
 * throws.
 */
public interface ReadIndexSource {

	/** The index that a callback receives if its request has failed. */
	long FAILED = -1;

	/**
	 * Requests an index that includes every write that was acknowledged before this call.
	 */
	void readIndex(LongConsumer done);

	/** Like {@link #readIndex}, but fails unless this server is the Raft leader. */
	default void confirmLeadership(LongConsumer done) {
		done.accept(FAILED);
	}

	/**
	 * Returns the index of the last log entry that this server has applied.
	 */
	long lastApplied();

	/**
	 * Returns the current extension of the timeouts for responses from other servers.
	 */
	long extensionNanos();

}
