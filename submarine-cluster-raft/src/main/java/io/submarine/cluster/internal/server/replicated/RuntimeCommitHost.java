package io.submarine.cluster.internal.server.replicated;

import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.server.liveness.LogClock;
import io.submarine.cluster.internal.server.raft.CommitNotifier;
import io.submarine.cluster.internal.server.raft.Proposal;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.write.GroupCommit;

/**
 * Gives {@link GroupCommit} access to the other components of the server.
 */
record RuntimeCommitHost(RaftNode node, StatusTracker status, Replica replica, LogClock clock, CommitNotifier followers,
		Instrumentation instrumentation) implements GroupCommit.Host {

	@Override
	public boolean propose(GroupCommit.LogEntry entry, long term) {
		return this.node.apply(new Proposal(entry, this::notLeader).toTask(term));
	}

	@Override
	public long logMillis() {
		return this.clock.getAsLong();
	}

	@Override
	public Refusal notLeader() {
		return RequestRefusals.notLeader(this.status.leader());
	}

	@Override
	public boolean hasSessionEnded(long session) {
		return this.replica.state().hasLeaseEnded(session);
	}

	@Override
	public void proposed(int commands) {
		this.instrumentation.proposed(commands);
	}

	@Override
	public void idle() {
		this.followers.idle();
	}

}
