package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Failure.Code;
import io.submarine.cluster.internal.protocol.Failure.Rule;

/**
 * The limits of the store and of the number of leases. Beyond each there is a reserve for
 * sessions, locks and members, so that a full cluster can still run the job that cleans
 * it up. The reserve is also there if a lowered limit is far below what is stored.
 */
final class Capacity {

	/** Enough for the entry of a member or a ticket. */
	static final int MAX_COPY_IN_RESERVE = 4096;

	private Capacity() {
	}

	/** Checks a command that was carried out. One that frees space is never refused. */
	static void checkStore(Draft draft, long bytesBefore) {
		long limit = draft.limits.getMaxStoreBytes();
		long bytes = draft.storeBytes();
		if (bytes <= limit || bytes <= bytesBefore) {
			return;
		}
		if (draft.needsSpace) {
			throw RefusedException.of(Code.STORE_FULL, Rule.STORE_SIZE, "store", bytes, limit);
		}
		long reserve = draft.limits.getReserveBytes();
		if (draft.needsReserve && bytes - limit > reserve && draft.reservedBytes > reserve) {
			throw RefusedException.of(Code.STORE_FULL, Rule.STORE_RESERVE, "store", draft.reservedBytes, reserve);
		}
	}

	/** Checks that there is room for one more lease. */
	static void checkLease(Draft draft, boolean reserved) {
		int limit = draft.limits.getMaxLeases();
		int count = draft.leases.size() + 1;
		if (!reserved && count > limit) {
			throw RefusedException.of(Code.STORE_FULL, Rule.LEASE_COUNT, "leases", count, limit);
		}
		int reserve = draft.limits.getReserveLeases();
		if (count - limit > reserve && draft.reservedLeases >= reserve) {
			throw RefusedException.of(Code.STORE_FULL, Rule.LEASE_RESERVE, "leases", draft.reservedLeases + 1L,
					reserve);
		}
	}

}
