package io.submarine.cluster.internal.stats;

/**
 * Receives what a server does, for metrics. Called on the threads of the engine,
 * including the one that applies changes: an implementation must be quick, must not block
 * and must not throw. Thread-safe. Durations are in nanoseconds.
 */
public interface ServerObserver {

	/**
	 * Ignores everything. With this observer, the server does not even read the clock.
	 */
	ServerObserver NONE = new ServerObserver() {
	};

	/**
	 * The server answered a write of a client.
	 * @param outcome the outcome of the write
	 * @param nanos the time that the server needed
	 */
	default void changed(ChangeOutcome outcome, long nanos) {
	}

	/**
	 * The server answered a read of a client.
	 * @param consistency the required consistency
	 * @param answered false if the read was refused
	 * @param nanos the time that the server needed
	 */
	default void read(Consistency consistency, boolean answered, long nanos) {
	}

	/**
	 * The server proposed a log entry, as leader.
	 * @param changes the number of writes in the entry
	 */
	default void proposed(int changes) {
	}

	/**
	 * The server applied events, as leader, including those of transactions.
	 * @param events the number of events
	 */
	default void published(int events) {
	}

	/**
	 * Log entries were written and fsynced.
	 * @param nanos the time that it took
	 */
	default void logFsynced(long nanos) {
	}

	/**
	 * A snapshot was written and fsynced.
	 * @param nanos the time that it took
	 */
	default void snapshotWritten(long nanos) {
	}

	/**
	 * The server received heartbeats, as leader.
	 * @param count the number of heartbeats
	 */
	default void receivedHeartbeats(int count) {
	}

	/**
	 * The server ended leases, as leader, because they were not renewed.
	 * @param count the number of leases
	 */
	default void leasesExpired(int count) {
	}

	/**
	 * The server compared the checksum of its state with those of other servers.
	 * @param equal false if one of them differs
	 */
	default void stateCompared(boolean equal) {
	}

	/** The required consistency of a read. */
	enum Consistency {

		/** The answer contains every change that was acknowledged before the read. */
		LINEARIZABLE,

		/** The answer contains what this server has applied. */
		LOCAL

	}

	/** The outcome of a write. */
	enum ChangeOutcome {

		/** It was applied. */
		APPLIED,

		/** It was committed, but changed nothing, because of a condition or a limit. */
		REJECTED,

		/** It was not accepted: no leader, no quorum, or too many are waiting. */
		REFUSED,

		/** It may be applied or not. */
		UNKNOWN

	}

}
