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
 * @param renewedAt the index of the row of the SQL log that granted or last renewed the
 * lease, or 0 with a server list, whose renewals are not in the log
 * @param marked whether the expiry has begun, so that the lease cannot be renewed
 */
record Lease(long ttlMillis, boolean reserved, long owner, TreePSet<String> keys, long renewedAt, boolean marked) {

	/**
	 * The maximum time to live of a lease, which is one year. A limit is needed because
	 * the leader calculates lease deadlines in nanoseconds, which must not overflow.
	 */
	static final long MAX_TTL_MILLIS = 365L * 24 * 3_600 * 1_000;

	/**
	 * A placeholder for a lease that does not exist.
	 */
	static final Lease NONE = new Lease(0, false, 0, TreePSet.empty(), 0, false);

	Lease with(String key) {
		return new Lease(this.ttlMillis, this.reserved, this.owner, this.keys.plus(key), this.renewedAt, this.marked);
	}

	Lease without(String key) {
		return new Lease(this.ttlMillis, this.reserved, this.owner, this.keys.minus(key), this.renewedAt, this.marked);
	}

	/**
	 * Returns this lease after a renewal in the given row. A marked lease stays marked.
	 */
	Lease renew(long row) {
		return this.marked ? this : new Lease(this.ttlMillis, this.reserved, this.owner, this.keys, row, false);
	}

	/**
	 * Returns this lease with the mark, unless the lease was renewed after the row at
	 * which its expiry was decided. The holder relies on such a renewal, which the sender
	 * of the mark had not seen.
	 */
	Lease mark(long decidedAt) {
		return (this.renewedAt > decidedAt) ? this
				: new Lease(this.ttlMillis, this.reserved, this.owner, this.keys, this.renewedAt, true);
	}

}
