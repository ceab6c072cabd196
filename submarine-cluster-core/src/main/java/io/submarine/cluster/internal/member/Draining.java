package io.submarine.cluster.internal.member;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ClusterMember.State;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The field of a member's record that marks a drained instance. The instance itself
 * writes this field, whereas the cluster decides whether a member is suspect.
 */
public final class Draining {

	private static final String FIELD = "DRAINING";

	private Draining() {
	}

	static MemberRecord mark(MemberRecord record) {
		ObjectNode fields = MemberRecord.parse(record.key(), record.json()).put(FIELD, true);
		return new MemberRecord(record.key(), ByteString.copyFrom(JsonMapper.shared().writeValueAsBytes(fields)),
				record.lockKey());
	}

	/** Returns the state of a member whose heartbeats are arriving on time. */
	public static State stateOf(ObjectNode fields) {
		return fields.path(FIELD).asBoolean(false) ? State.DRAINING : State.UP;
	}

}
