package io.submarine.cluster.internal.server.replicated;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.transport.raft.RaftTransport;

/**
 * Gives {@link Liveness} access to the other components of the server.
 */
record RuntimeLivenessHost(StatusTracker status, GroupCommit commits, RaftTransport raft) implements Liveness.Host {

	@Override
	public void propose(Command command, Runnable applied, Runnable failed) {
		this.commits.submit(command,
				(reply) -> ((reply.getFailure().getCode() == Failure.Code.INTERNAL) ? failed : applied).run(),
				(refusal) -> failed.run());
	}

	@Override
	public @Nullable ServerAddress leader() {
		return this.status.leader();
	}

	@Override
	public @Nullable Refusal notLeading() {
		return this.status.now().renewalRefusal();
	}

	@Override
	public void relay(ServerAddress leader, CallRequest request, ReplyReceiver receiver) {
		this.raft.relay(leader, request, receiver);
	}

}
