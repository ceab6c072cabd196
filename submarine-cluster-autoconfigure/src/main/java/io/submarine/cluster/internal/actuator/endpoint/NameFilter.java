package io.submarine.cluster.internal.actuator.endpoint;

import java.util.HashMap;
import java.util.Map;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.lock.Ticket;
import io.submarine.cluster.internal.member.MemberRecord;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.stats.ReplicaView;

/**
 * Hides keys and lock names in the responses of the endpoint unless the operator has
 * enabled {@code show-entries}. Applications build both from data such as session tokens
 * and email addresses. That data can be in any segment, so no part of a name is shown.
 *
 * @param hiding whether names are hidden
 */
record NameFilter(boolean hiding) {

	private static final String HIDDEN = "(hidden)";

	ReplicaView.Lease apply(ReplicaView.Lease lease) {
		return new ReplicaView.Lease(lease.id(), lease.ttl(), lease.session(), lease.entries(),
				lease.keys().stream().map(this::key).toList());
	}

	ReplicaView.Change apply(ReplicaView.Change change) {
		Map<String, String> details = new HashMap<>(change.details());
		String ticket = details.remove("ticket");
		if (ticket != null && !this.hiding) {
			MemberRecord.parse(change.about(), ByteString.copyFromUtf8(ticket))
				.optional("name")
				.ifPresent((name) -> details.put("lock", name.asString("")));
		}
		// The library generates the ID of an event, so the ID contains no user data.
		return change.kind().equals("EVENT") ? change
				: new ReplicaView.Change(change.revision(), change.time(), change.kind(), key(change.about()), details);
	}

	/**
	 * Returns whether the name of a lock is hidden. Like a job, an election is a fixed
	 * part of the application, and its name is also visible as the tag of a meter.
	 */
	boolean hides(Ticket holder) {
		return this.hiding && !holder.isCandidacy();
	}

	/**
	 * Returns the name under which a lock is listed. The fencing token makes the
	 * replacement for a hidden name unique, which paging requires.
	 */
	String lockName(Ticket holder) {
		return hides(holder) ? "(hidden lock %s)".formatted(holder.token()) : holder.displayName();
	}

	private String key(String key) {
		if (!this.hiding || MemberKeys.isMember(key) || key.startsWith(Keys.JOBS)) {
			return key;
		}
		return key.startsWith(Keys.TICKETS) ? Keys.TICKETS + HIDDEN : HIDDEN;
	}

}
