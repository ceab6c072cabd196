package io.submarine.cluster.internal.client;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.internal.protocol.StatusReply;

/**
 * The status that a server has reported about itself. The role and the status are
 * transmitted as strings, because a newer release may add values.
 *
 * @param reply the server's status response
 * @param receivedAt the time at which the response was received, in nanoseconds on the
 * monotonic clock
 */
record ReportedStatus(StatusReply reply, long receivedAt) {

	/**
	 * Returns whether the instance has the client role. Such an instance is not a voter
	 * and can only refer this client to the servers.
	 */
	boolean isClient() {
		return is(RaftRole.CLIENT);
	}

	boolean isLeader() {
		return is(RaftRole.LEADER);
	}

	/**
	 * Returns whether the server is serving requests: it is a voter, has finished
	 * starting and is not shutting down.
	 */
	boolean serves() {
		return !isClient() && !is(ClusterStatus.STARTING) && !is(ClusterStatus.STOPPED);
	}

	/**
	 * Returns whether the server reports itself as unavailable or read-only, for example
	 * because it is lagging behind or cannot forward requests to the leader.
	 */
	boolean isDegraded() {
		return is(ClusterStatus.UNAVAILABLE) || is(ClusterStatus.READ_ONLY);
	}

	boolean knowsLeader() {
		return !leader().isEmpty();
	}

	/**
	 * Returns the address of the leader known to the server, or an empty string if the
	 * server knows no leader.
	 */
	String leader() {
		return this.reply.getLeader();
	}

	long term() {
		return this.reply.getTerm();
	}

	long dataSet() {
		return this.reply.getDataSet();
	}

	private boolean is(RaftRole role) {
		return this.reply.getRole().equals(role.name());
	}

	private boolean is(ClusterStatus status) {
		return this.reply.getStatus().equals(status.name());
	}

}
