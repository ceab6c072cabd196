package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Failure.Code;
import io.submarine.cluster.internal.protocol.Failure.Rule;

/**
 * Enforces the limits on the size of the key-value store and on the number of leases.
 * Each limit has an additional reserve for sessions, locks and members, so that a full
 * cluster can still run a job that deletes data. The reserve remains available even if a
 * limit has been lowered far below the current usage.
 */
final class Capacity {

	/**
	 * The maximum total size of the entry copies in a command's result that may use the
	 * reserve. This is enough for a member entry or a lock ticket.
	 */
	static final int MAX_COPY_IN_RESERVE = 4096;

	private Capacity() {
	}

	/**
	 * Checks the store size after a command has been executed on the draft, and rejects
	 * the command if it exceeds a limit. A command that does not increase the store size
	 * is never rejected.
	 */
	static void checkStore(Draft draft, long bytesBefore) {
		long limit = draft.limits.getMaxStoreBytes();
		long bytes = draft.storeBytes();
		if (bytes <= limit || bytes <= bytesBefore) {
			return;
		}
		if (draft.needsSpace) {
			throw RejectedException.of(Code.STORE_FULL, Rule.STORE_SIZE, "store", bytes, limit);
		}
		long reserve = draft.limits.getReserveBytes();
		if (draft.needsReserve && bytes - limit > reserve && draft.reservedBytes > reserve) {
			throw RejectedException.of(Code.STORE_FULL, Rule.STORE_RESERVE, "store", draft.reservedBytes, reserve);
		}
	}

	/**
	 * Rejects the current command if granting another lease would exceed the limit on the
	 * number of leases.
	 */
	static void checkLease(Draft draft, boolean reserved) {
		int limit = draft.limits.getMaxLeases();
		int count = draft.leases.size() + 1;
		if (!reserved && count > limit) {
			throw RejectedException.of(Code.STORE_FULL, Rule.LEASE_COUNT, "leases", count, limit);
		}
		int reserve = draft.limits.getReserveLeases();
		if (count - limit > reserve && draft.reservedLeases >= reserve) {
			throw RejectedException.of(Code.STORE_FULL, Rule.LEASE_RESERVE, "leases", draft.reservedLeases + 1L,
					reserve);
		}
	}

}
