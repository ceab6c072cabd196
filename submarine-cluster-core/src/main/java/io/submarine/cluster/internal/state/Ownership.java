package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Failure.Rule;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.MemberKeys;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a client from using another client's session, and from changing another
 * client's lock tickets or member entry.
 * <p>
 * Each client sends a secret random owner ID with its commands. A session or internal
 * lease belongs to the owner of the command that granted it, and an entry under
 * {@code _cluster/} belongs to the owner of its lease. Everything else has owner ID 0,
 * which clients are not allowed to use for these keys.
 */
final class Ownership {

	private Ownership() {
	}

	/**
	 * Returns whether the key is one of the keys under {@code _cluster/} that the library
	 * itself writes.
	 */
	static boolean isLibraryKey(String key) {
		return key.startsWith(Keys.TICKETS) || key.startsWith(Keys.LEAVING_CLIENTS) || MemberKeys.isMember(key)
				|| isShared(key);
	}

	/**
	 * Returns whether the key is a job record or a transient entry. These entries have no
	 * owner, because another instance, or the same instance after a restart, must be able
	 * to update them.
	 */
	private static boolean isShared(String key) {
		return key.startsWith(Keys.JOBS) || Keys.isTransient(key);
	}

	private static boolean isOwned(String key) {
		return Keys.isReserved(key) && !isShared(key);
	}

	static boolean owns(Draft draft, long lease) {
		return draft.leases.getOrDefault(lease, Lease.NONE).owner() == draft.owner;
	}

	/**
	 * Rejects a write to an entry that belongs to another owner, or that attaches an
	 * owned entry to another owner's lease. As an exception, a member entry can be
	 * overwritten with a newer lease, so that a starting instance can replace an earlier
	 * member with the same ID.
	 */
	static void checkPut(Draft draft, String key, @Nullable Entry present, long lease) {
		if (!isOwned(key)) {
			return;
		}
		boolean free = present == null || owns(draft, present.getLeaseId())
				|| (MemberKeys.isMember(key) && lease > present.getLeaseId());
		if (!free || !owns(draft, lease)) {
			throw RejectedException.notOwner(Rule.OWN_ENTRY, key);
		}
	}

	static void checkDelete(Draft draft, Entry present) {
		if (isOwned(present.getKey()) && !owns(draft, present.getLeaseId())) {
			throw RejectedException.notOwner(Rule.OWN_ENTRY, present.getKey());
		}
	}

	/**
	 * Rejects the revocation of an internal lease that belongs to another owner, unless a
	 * member is attached to the lease. Any instance may expel a member in this way. The
	 * expelled member detects the revocation and registers again.
	 */
	static void checkRevoke(Draft draft, long id, Lease lease) {
		if (lease.reserved() && lease.owner() != draft.owner && lease.keys().stream().noneMatch(MemberKeys::isMember)) {
			throw RejectedException.notOwner(Rule.OWN_LEASE, Long.toString(id));
		}
	}

}
