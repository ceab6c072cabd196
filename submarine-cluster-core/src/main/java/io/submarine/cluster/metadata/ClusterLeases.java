package io.submarine.cluster.metadata;

import java.time.Duration;

/**
 * Grants leases. When a lease ends, because it is revoked or not renewed in time, all
 * entries that are bound to it are deleted. Elections do not end leases: a new leader
 * gives each lease its full time again. The methods block and throw exceptions like the
 * writes of {@link ClusterMetadataOperations}. Thread-safe.
 */
public interface ClusterLeases {

	/**
	 * Grants a lease that this process renews until it is closed.
	 * @param ttl how long the lease outlives a crash of this process, from 300 ms to 365
	 * days
	 * @return the lease, for the caller to close
	 */
	ClusterLease hold(Duration ttl);

	/**
	 * Grants a lease that the caller must renew, for example a gateway that acts for
	 * other processes.
	 * @param ttl how long the lease lives after each renewal, from 1 ms to 365 days
	 * @return the id of the lease
	 */
	long grant(Duration ttl);

	/**
	 * Renews a lease for its full time to live. This does not write to disk.
	 * @param leaseId the id of the lease
	 * @return the time to live, which began during this call
	 * @throws io.submarine.cluster.NotAppliedException with {@code LEASE_NOT_FOUND} if
	 * the lease has ended
	 */
	Duration keepAlive(long leaseId);

	/**
	 * Ends a lease and deletes the entries that are bound to it.
	 * @param leaseId the id of the lease
	 * @throws io.submarine.cluster.NotAppliedException with {@code LEASE_NOT_FOUND} if
	 * the lease had already ended, with {@code INVALID_REQUEST} if it holds the session
	 * or the locks of another process
	 */
	void revoke(long leaseId);

}
