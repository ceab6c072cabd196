package io.submarine.cluster.internal.state;

import org.pcollections.TreePSet;

/**
 * A lease, and the keys of the entries that are deleted when it ends.
 *
 * @param ttlMillis its time to live
 * @param reserved whether it is a session or another lease of the library
 * @param owner see {@link Ownership}
 * @param keys the keys
 */
record Lease(long ttlMillis, boolean reserved, long owner, TreePSet<String> keys) {

	/** One year: the leader measures leases in nanoseconds. */
	static final long MAX_TTL_MILLIS = 365L * 24 * 3_600 * 1_000;

	/** Stands for a lease that does not exist. */
	static final Lease NONE = new Lease(0, false, 0, TreePSet.empty());

	Lease with(String key) {
		return new Lease(this.ttlMillis, this.reserved, this.owner, this.keys.plus(key));
	}

	Lease without(String key) {
		return new Lease(this.ttlMillis, this.reserved, this.owner, this.keys.minus(key));
	}

}
