package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Failure.Rule;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.MemberKeys;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client from using the session of another, and from changing its tickets and its
 * member's record. A session and a lease of the library belong to the owner of the
 * command that granted them, and an entry under {@code _cluster/} to that of its lease.
 * Everything else has the owner 0, which no client may use for these keys.
 */
final class Ownership {

	private Ownership() {
	}

	/** Whether the library writes this key under {@code _cluster/}. */
	static boolean isLibraryKey(String key) {
		return key.startsWith(Keys.TICKETS) || MemberKeys.isMember(key) || isShared(key);
	}

	/** These have no owner, because the next process continues with them. */
	private static boolean isShared(String key) {
		return key.startsWith(Keys.COMMIT_MARKERS) || key.startsWith(Keys.JOBS);
	}

	private static boolean isOwned(String key) {
		return Keys.isReserved(key) && !isShared(key);
	}

	static boolean owns(Draft draft, long lease) {
		return draft.leases.getOrDefault(lease, Lease.NONE).owner() == draft.owner;
	}

	/** A process that starts takes the place of an earlier member with its id. */
	static void checkPut(Draft draft, String key, @Nullable Entry present, long lease) {
		if (!isOwned(key)) {
			return;
		}
		boolean free = present == null || owns(draft, present.getLeaseId())
				|| (MemberKeys.isMember(key) && lease > present.getLeaseId());
		if (!free || !owns(draft, lease)) {
			throw RefusedException.notOwner(Rule.OWN_ENTRY, key);
		}
	}

	static void checkDelete(Draft draft, Entry present) {
		if (isOwned(present.getKey()) && !owns(draft, present.getLeaseId())) {
			throw RefusedException.notOwner(Rule.OWN_ENTRY, present.getKey());
		}
	}

	/** Any process may expel a member, which notices that and registers again. */
	static void checkRevoke(Draft draft, long id, Lease lease) {
		if (lease.reserved() && lease.owner() != draft.owner && lease.keys().stream().noneMatch(MemberKeys::isMember)) {
			throw RefusedException.notOwner(Rule.OWN_LEASE, Long.toString(id));
		}
	}

}
