package io.submarine.cluster.internal.state;

import org.pcollections.TreePSet;

/**
 * A lease, together with the keys of the entries that are deleted when the lease expires
 * or is revoked.
 *
 * @param ttlMillis the time to live of the lease
 * @param reserved whether the lease is a session or another lease that the library uses
 * internally
 * @param owner the owner ID (see {@link Ownership})
 * @param keys the keys of the entries that are attached to the lease
 */
record Lease(long ttlMillis, boolean reserved, long owner, TreePSet<String> keys) {

	/**
	 * The maximum time to live of a lease, which is one year. A limit is needed because
	 * the leader calculates lease deadlines in nanoseconds, which must not overflow.
	 */
	static final long MAX_TTL_MILLIS = 365L * 24 * 3_600 * 1_000;

	/**
	 * A placeholder for a lease that does not exist.
	 */
	static final Lease NONE = new Lease(0, false, 0, TreePSet.empty());

	Lease with(String key) {
		return new Lease(this.ttlMillis, this.reserved, this.owner, this.keys.plus(key));
	}

	Lease without(String key) {
		return new Lease(this.ttlMillis, this.reserved, this.owner, this.keys.minus(key));
	}

}
