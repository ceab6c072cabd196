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
 * Adds changes of members to the feed. A member is an entry under one of
 * {@link MemberKeys#PREFIXES}, and the lease of the entry identifies its incarnation.
 */
final class MemberOperations {

	private MemberOperations() {
	}

	/** Follows the change of an entry that makes or ends an incarnation. */
	static void changed(Draft draft, Entry entry, Kind kind) {
		if (MemberKeys.isMember(entry.getKey())) {
			draft.replace(entry.getKey(), null);
			publish(draft, entry, kind);
		}
	}

	/** Takes a report of the leader. What it says of earlier incarnations is ignored. */
	static void report(Draft draft, MemberReport report) {
		for (MemberStatus status : report.getMembersList()) {
			if (status.getState() == MemberState.UNRECOGNIZED) {
				throw RefusedException.unsupported("member state");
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

	/** A full store still takes the state of a member, but not its resource usage. */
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
