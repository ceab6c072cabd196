package io.submarine.cluster.internal.stats;

/**
 * A callback interface through which a server reports its activity for metrics. All
 * durations are in nanoseconds.
 * <p>
 * The methods are called on the server's internal threads, including the thread that
 * applies log entries. Implementations must therefore be thread-safe and fast, and they
 * must neither block nor throw exceptions.
 */
public interface ServerObserver {

	/**
	 * An observer that ignores all calls. When this observer is set, the server also
	 * skips reading the clock for measurements.
	 */
	ServerObserver NONE = new ServerObserver() {
	};

	/**
	 * Called when the server has responded to a write request from a client.
	 * @param outcome the outcome of the write
	 * @param nanos the time that the server took to process the request
	 */
	default void changed(ChangeOutcome outcome, long nanos) {
	}

	/**
	 * Called when the server has responded to a read request from a client.
	 * @param consistency the requested consistency
	 * @param answered {@code true} if the read was served, or {@code false} if it was
	 * rejected
	 * @param nanos the time that the server took to process the request
	 */
	default void read(Consistency consistency, boolean answered, long nanos) {
	}

	/**
	 * Called on the Raft leader when it has proposed a log entry.
	 * @param changes the number of writes that were batched into the log entry
	 */
	default void proposed(int changes) {
	}

	/**
	 * Called on the Raft leader when it has applied published events, including events
	 * that were published as part of a transaction.
	 * @param events the number of events
	 */
	default void published(int events) {
	}

	/**
	 * Called when log entries have been written to disk and fsynced.
	 * @param nanos the time that the write and the fsync took
	 */
	default void logFsynced(long nanos) {
	}

	/**
	 * Called when a snapshot has been written to disk and fsynced.
	 * @param nanos the time that the write and the fsync took
	 */
	default void snapshotWritten(long nanos) {
	}

	/**
	 * Called on the Raft leader when it has expired leases that were not renewed in time.
	 * @param count the number of expired leases
	 */
	default void leasesExpired(int count) {
	}

	/**
	 * Called when the server has compared the checksum of its state with the checksums of
	 * other servers.
	 * @param equal {@code true} if all checksums match, or {@code false} if at least one
	 * differs
	 */
	default void stateCompared(boolean equal) {
	}

	/**
	 * The consistency that a read requests.
	 */
	enum Consistency {

		/**
		 * The response reflects every write that was acknowledged before the read
		 * started.
		 */
		LINEARIZABLE,

		/**
		 * The response reflects the state that this server has applied, which may be
		 * stale.
		 */
		LOCAL

	}

	/** The outcome of a write. */
	enum ChangeOutcome {

		/**
		 * The write was committed and applied.
		 */
		APPLIED,

		/**
		 * The write was committed to the Raft log but changed nothing, because a
		 * condition was not met or a limit was exceeded.
		 */
		REJECTED,

		/**
		 * The write was not accepted, because there was no leader or no quorum, or
		 * because too many writes were already waiting.
		 */
		REFUSED,

		/**
		 * The outcome is unknown. The write may or may not have been applied.
		 */
		UNKNOWN

	}

}
