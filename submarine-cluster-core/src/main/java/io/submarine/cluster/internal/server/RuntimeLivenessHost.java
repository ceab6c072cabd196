package io.submarine.cluster.internal.server;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.liveness.LogClock;
import io.submarine.cluster.internal.server.liveness.RestState;
import io.submarine.cluster.internal.server.read.PendingRead;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Ticker;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;
import io.submarine.cluster.internal.transport.raft.RaftTransport;
import org.jspecify.annotations.Nullable;

/**
 * Gives {@link Liveness} access to the other components of the server.
 */
record RuntimeLivenessHost(StatusTracker status, Replica replica, LogClock logClock, GroupCommit commits,
		StateReader reader, RaftTransport raft, Ticker ticker, RestState rest,
		Instrumentation instrumentation) implements Liveness.Host {

	@Override
	public Clock clock() {
		return Clock.SYSTEM;
	}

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
	public ClusterState state() {
		return this.replica.state();
	}

	@Override
	public long logMillis() {
		return this.logClock.getAsLong();
	}

	@Override
	public void confirmLeadership(PendingRead read) {
		this.reader.awaitLeadership(read);
	}

	@Override
	public void relay(ServerAddress leader, CallRequest request, ReplyReceiver receiver) {
		this.raft.relay(leader, request, receiver);
	}

	@Override
	public TimeoutExtension timeoutExtension() {
		return this.ticker.timeoutExtension();
	}

	@Override
	public void heartbeatsReceived(int members) {
		this.instrumentation.heartbeatsReceived(members);
	}

	@Override
	public void leasesExpired(int leases) {
		this.instrumentation.leasesExpired(leases);
	}

	@Override
	public void tickSoon() {
		this.ticker.tickSoon();
	}

	@Override
	public boolean isResting() {
		return this.rest.isResting();
	}

}
