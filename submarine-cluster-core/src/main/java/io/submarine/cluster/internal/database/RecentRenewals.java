package io.submarine.cluster.internal.database;

/**
 * What the renewals have asked for since a leader last reset this part of the cluster
 * row.
 *
 * @param id a random number that identifies the reset
 * @param leaseMillis the longest lease of those renewals
 * @param lockMillis the longest lock time of those renewals
 * @see WaitingTimes
 */
public record RecentRenewals(long id, long leaseMillis, long lockMillis) {

	public static final RecentRenewals NONE = new RecentRenewals(0, 0, 0);

}
