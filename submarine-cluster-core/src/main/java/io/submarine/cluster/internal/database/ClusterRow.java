package io.submarine.cluster.internal.database;

/**
 * The row of a cluster in the table {@code submarine_cluster}.
 *
 * @param dataSet the only data set that may serve, or 0 before the first bootstrap
 * @param version a number that every update changes. Idle time is added to it, and all
 * other updates choose a random number, because a counter could repeat after a database
 * restore
 * @param leaseMillis the longest lease that a voter of the data set may hold
 * @param lockMillis the longest time for which an instance trusts a lock of the data set
 * @param idleMillis how long instances have watched the row without seeing a renewal
 * @param releasedAt the position of the final backup if the last voter has released the
 * cluster, and otherwise {@link LogPosition#NONE}
 * @param revision the highest revision that a voter has reported
 * @param secret the generated secret with which the instances authenticate each other
 * @param renewedMillis the latest system time that a renewal has reported, or 0 if it is
 * unknown. It decides only which runs of jobs are caught up after a takeover, because
 * leases and locks must not depend on clocks that show the same time
 * @param recent what the recent renewals have asked for
 * @param sessionsAt the position of the last backup with logins if no login has changed
 * since then (see {@link SavedSessions}), and otherwise {@link LogPosition#NONE}
 */
public record ClusterRow(long dataSet, long version, long leaseMillis, long lockMillis, long idleMillis,
		LogPosition releasedAt, long revision, String secret, long renewedMillis, RecentRenewals recent,
		LogPosition sessionsAt) {

	/**
	 * Creates a row that knows nothing about earlier renewals.
	 */
	public ClusterRow(long dataSet, long version, long leaseMillis, long lockMillis, long idleMillis,
			LogPosition releasedAt, long revision, String secret) {
		this(dataSet, version, leaseMillis, lockMillis, idleMillis, releasedAt, revision, secret, 0,
				RecentRenewals.NONE, LogPosition.NONE);
	}

	/**
	 * Returns the idle time after which no voter has a lease and no instance trusts a
	 * lock.
	 */
	public long expiryMillis() {
		return this.leaseMillis + this.lockMillis;
	}

	/**
	 * Returns a number that identifies the last update other than an addition of idle
	 * time.
	 */
	long lastRenewal() {
		return this.version - this.idleMillis;
	}

	ClusterRow withIdleTime(long addedMillis) {
		return new ClusterRow(this.dataSet, this.version + addedMillis, this.leaseMillis, this.lockMillis,
				this.idleMillis + addedMillis, this.releasedAt, this.revision, this.secret, this.renewedMillis,
				this.recent, this.sessionsAt);
	}

	ClusterRow withRenewalTime(long millis) {
		return new ClusterRow(this.dataSet, this.version, this.leaseMillis, this.lockMillis, this.idleMillis,
				this.releasedAt, this.revision, this.secret, millis, this.recent, this.sessionsAt);
	}

	/**
	 * Returns this row with other waiting times. The new version also identifies a new
	 * observation of the renewals.
	 */
	ClusterRow withWaitingTimes(long newVersion, long newLeaseMillis, long newLockMillis) {
		return new ClusterRow(this.dataSet, newVersion, newLeaseMillis, newLockMillis, this.idleMillis, this.releasedAt,
				this.revision, this.secret, this.renewedMillis, new RecentRenewals(newVersion, 0, 0), this.sessionsAt);
	}

	ClusterRow withSessionsAt(long newVersion, LogPosition position) {
		return new ClusterRow(this.dataSet, newVersion, this.leaseMillis, this.lockMillis, this.idleMillis,
				this.releasedAt, this.revision, this.secret, this.renewedMillis, this.recent, position);
	}

	/**
	 * Returns a revision that the data set cannot have reached before its lease expired,
	 * assuming that a cluster makes less than one change per microsecond.
	 */
	long unreachedRevision() {
		return this.revision + 1000 * this.leaseMillis + 1;
	}

	/**
	 * Describes the row without its secret.
	 */
	@Override
	public String toString() {
		return "data set %s, lease %s ms, lock time %s ms, idle for %s ms%s".formatted(this.dataSet, this.leaseMillis,
				this.lockMillis, this.idleMillis, this.releasedAt.exists() ? ", released" : "");
	}

}
