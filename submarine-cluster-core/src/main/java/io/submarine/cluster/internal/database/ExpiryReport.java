package io.submarine.cluster.internal.database;

import org.jspecify.annotations.Nullable;

/**
 * States that a server read the end of its log after all leases had expired. No write is
 * acknowledged without a lease, so the log contains every acknowledged write that this
 * server has helped to commit, for as long as nobody renews a lease.
 *
 * @param serverId the ID of the server in the Raft configuration
 * @param renewal the {@linkplain ClusterRow#lastRenewal renewal} that has expired
 */
public record ExpiryReport(int serverId, long renewal) {

	public static final ExpiryReport NONE = new ExpiryReport(0, 0);

	/**
	 * Returns the report for a log, which must have been read after the tables.
	 */
	static ExpiryReport of(@Nullable Tables tables, LocalLog log) {
		return (tables != null && tables.row().idleMillis() >= tables.row().leaseMillis())
				? new ExpiryReport(log.serverId(), tables.row().lastRenewal()) : NONE;
	}

}
