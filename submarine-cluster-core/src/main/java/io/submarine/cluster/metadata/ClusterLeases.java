package io.submarine.cluster.metadata;

import java.time.Duration;

/**
 * Operations for granting, renewing and revoking leases. When a lease is revoked, or
 * expires because it was not renewed in time, the cluster deletes all entries that are
 * attached to it. A Raft leader election does not cause leases to expire, because the new
 * leader resets every lease to its full time to live.
 * <p>
 * The methods block and throw the same exceptions as the writes of
 * {@link ClusterMetadataOperations}. Implementations are thread-safe.
 */
public interface ClusterLeases {

	/**
	 * Grants a lease that this instance renews automatically until the lease is closed.
	 * <p>
	 * If the grant is slow, this method renews the lease before it returns. If the grant
	 * is confirmed only after the operation timeout, for example because the process was
	 * paused, that renewal can take one further operation timeout.
	 * @param ttl the time to live, from 300 ms to 365 days. It determines how long the
	 * lease can remain valid after this instance crashes
	 * @return the lease, which the caller is responsible for closing
	 * @throws IllegalArgumentException if the time to live is less than 300 ms
	 */
	ClusterLease hold(Duration ttl);

	/**
	 * Grants a lease that the caller must renew by calling {@link #keepAlive}. This is
	 * useful, for example, in a gateway that manages leases on behalf of other
	 * applications.
	 * @param ttl how long the lease remains valid after it is granted or renewed, from 1
	 * ms to 365 days
	 * @return the lease ID
	 */
	long grant(Duration ttl);

	/**
	 * Renews a lease for its full time to live. Renewals are handled in memory and do not
	 * cause a disk write.
	 * @param leaseId the ID of the lease to renew
	 * @return the time to live, measured from a point in time during this call
	 * @throws io.submarine.cluster.NotAppliedException with the reason
	 * {@code LEASE_NOT_FOUND} if the lease has expired or been revoked
	 */
	Duration keepAlive(long leaseId);

	/**
	 * Revokes a lease and deletes the entries that are attached to it.
	 * @param leaseId the ID of the lease to revoke
	 * @throws io.submarine.cluster.NotAppliedException with the reason
	 * {@code LEASE_NOT_FOUND} if the lease has already expired or been revoked, or with
	 * the reason {@code INVALID_REQUEST} if another instance uses the lease for its
	 * session or its locks
	 */
	void revoke(long leaseId);

}
