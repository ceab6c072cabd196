package io.submarine.cluster.internal.state;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.MemberChange;
import io.submarine.cluster.internal.protocol.MemberChange.Kind;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.protocol.MemberReport;
import io.submarine.cluster.internal.protocol.MemberState;
import io.submarine.cluster.internal.protocol.MemberStatus;
import org.jspecify.annotations.Nullable;

/**
 * Stores member statuses and adds membership events to the change feed. A member is an
 * entry whose key starts with one of {@link MemberKeys#PREFIXES}. The lease of that entry
 * identifies the member's incarnation, that is, one particular registration of the
 * member.
 */
final class MemberOperations {

	private MemberOperations() {
	}

	/**
	 * Handles an entry that was created, deleted or attached to a different lease. If the
	 * entry is a member, clears the member's last status and adds the member change to
	 * the change feed.
	 */
	static void changed(Draft draft, Entry entry, Kind kind) {
		if (MemberKeys.isMember(entry.getKey())) {
			draft.replace(entry.getKey(), null);
			publish(draft, entry, kind);
		}
	}

	/**
	 * Applies a member report from the leader. Statuses that refer to an earlier
	 * incarnation of a member are ignored.
	 */
	static void report(Draft draft, MemberReport report) {
		for (MemberStatus status : report.getMembersList()) {
			if (status.getState() == MemberState.UNRECOGNIZED) {
				throw RejectedException.unsupported("member state");
			}
			Entry entry = draft.entries.get(status.getKey());
			if (entry != null && entry.getLeaseId() == status.getLeaseId() && MemberKeys.isMember(status.getKey())) {
				report(draft, entry, status);
				draft.endFeedBatch();
			}
		}
	}

	private static void report(Draft draft, Entry entry, MemberStatus status) {
		MemberStatus present = draft.statuses.get(entry.getKey());
		MemberState state = (present != null) ? present.getState() : MemberState.MEMBER_STATE_UP;
		draft.replace(entry.getKey(), withinLimits(draft, present, status));
		if (state != status.getState()) {
			publish(draft, entry,
					(status.getState() == MemberState.MEMBER_STATE_SUSPECT) ? Kind.SUSPECT : Kind.RECOVERED);
		}
	}

	/**
	 * Returns the status to store for a member. The resource usage data is dropped if it
	 * is too large or does not fit into the store, so that the member's state is recorded
	 * even when the store is full.
	 */
	private static MemberStatus withinLimits(Draft draft, @Nullable MemberStatus present, MemberStatus status) {
		int size = status.getUsage().size();
		long freed = (present != null) ? draft.cost(present) : 0;
		boolean fits = size <= draft.limits.getMaxValueBytes()
				&& draft.storeBytes() - freed + draft.cost(status) <= draft.limits.getMaxStoreBytes();
		return (size == 0 || fits) ? status : status.toBuilder().setUsage(ByteString.EMPTY).build();
	}

	private static void publish(Draft draft, Entry entry, Kind kind) {
		draft.change()
			.setMember(MemberChange.newBuilder().setKey(entry.getKey()).setKind(kind).setLeaseId(entry.getLeaseId()));
	}

}
