package io.submarine.cluster.internal.database;

/**
 * What the local server needs from the {@link RegistryPoller} at the moment.
 *
 * @param dataSet the server's data set, or 0 if it has none
 * @param duty what the poller does on behalf of the server
 * @param revision the revision that a renewal reports
 * @param position the log position that is published while the instance knows no leader
 * @param expiry whether that position was read after the lease had expired
 */
record Participation(long dataSet, Duty duty, long revision, LogPosition position, ExpiryReport expiry) {

	static final Participation NONE = new Participation(0, Duty.NONE, 0, LogPosition.NONE);

	Participation(long dataSet, Duty duty, long revision, LogPosition position) {
		this(dataSet, duty, revision, position, ExpiryReport.NONE);
	}

	boolean renews() {
		return this.duty == Duty.LEAD || this.duty == Duty.RENEW;
	}

	/**
	 * Returns whether the server knows no leader of the data set that the row names.
	 */
	boolean waits(ClusterRow row) {
		return this.duty == Duty.WAIT || (this.duty != Duty.NONE && this.dataSet != row.dataSet());
	}

	enum Duty {

		/**
		 * The instance is a client, or its server is not running.
		 */
		NONE,

		/**
		 * The server knows no leader, so the poller accumulates idle time.
		 */
		WAIT,

		/**
		 * The server knows a leader, but is a standby or is shutting down.
		 */
		OBSERVE,

		/**
		 * The poller renews the lease.
		 */
		RENEW,

		/**
		 * The poller renews the lease and deletes the rows of crashed instances.
		 */
		LEAD

	}

}
