package io.submarine.cluster.internal.client;

import io.submarine.cluster.ClusterRole;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.protocol.StatusReply;

/**
 * What a server has reported of itself. Role and status come as text, because a later
 * version may have further ones.
 *
 * @param reply the answer
 * @param receivedAt on the monotonic clock
 */
record ReportedStatus(StatusReply reply, long receivedAt) {

	/** Whether it has no vote, and only tells where the others are. */
	boolean isClient() {
		return is(ClusterRole.CLIENT);
	}

	boolean isLeader() {
		return is(ClusterRole.LEADER);
	}

	/** Whether it has a vote, has started and does not stop. */
	boolean serves() {
		return !isClient() && !is(ClusterStatus.STARTING) && !is(ClusterStatus.STOPPED);
	}

	/** Whether it does not keep up, or cannot relay to the leader. */
	boolean isDegraded() {
		return is(ClusterStatus.UNAVAILABLE) || is(ClusterStatus.READ_ONLY);
	}

	boolean knowsLeader() {
		return !leader().isEmpty();
	}

	/** The address of the leader that it knows, or empty. */
	String leader() {
		return this.reply.getLeader();
	}

	long term() {
		return this.reply.getTerm();
	}

	long dataSet() {
		return this.reply.getDataSet();
	}

	private boolean is(ClusterRole role) {
		return this.reply.getRole().equals(role.name());
	}

	private boolean is(ClusterStatus status) {
		return this.reply.getStatus().equals(status.name());
	}

}
