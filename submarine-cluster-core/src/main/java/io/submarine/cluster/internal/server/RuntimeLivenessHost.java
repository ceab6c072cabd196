package io.submarine.cluster.internal.server;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.read.PendingRead;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;
import org.jspecify.annotations.Nullable;

/**
 * Gives {@link Liveness} access to the other components of the {@link ServerRuntime}.
 */
record RuntimeLivenessHost(ServerRuntime server) implements Liveness.Host {

	@Override
	public Clock clock() {
		return Clock.SYSTEM;
	}

	@Override
	public void propose(Command command, Runnable applied, Runnable failed) {
		this.server.commits.submit(command,
				(reply) -> ((reply.getFailure().getCode() == Failure.Code.INTERNAL) ? failed : applied).run(),
				(refusal) -> failed.run());
	}

	@Override
	public @Nullable ServerAddress leader() {
		return this.server.status.leader();
	}

	@Override
	public @Nullable Refusal notLeading() {
		return this.server.status.now().renewalRefusal();
	}

	@Override
	public boolean isPaused() {
		return this.server.status.now().leading() && this.server.lacksLease();
	}

	@Override
	public ClusterState state() {
		return this.server.replica.state();
	}

	@Override
	public long logMillis() {
		return this.server.clock.getAsLong();
	}

	@Override
	public void confirmLeadership(PendingRead read) {
		this.server.reader.awaitLeadership(read);
	}

	@Override
	public void relay(ServerAddress leader, CallRequest request, ReplyReceiver receiver) {
		this.server.raft.relay(leader, request, receiver);
	}

	@Override
	public TimeoutExtension timeoutExtension() {
		return this.server.ticker.timeoutExtension();
	}

	@Override
	public void heartbeatsReceived(int members) {
		this.server.instrumentation.heartbeatsReceived(members);
	}

	@Override
	public void leasesExpired(int leases) {
		this.server.instrumentation.leasesExpired(leases);
	}

	@Override
	public void tickSoon() {
		this.server.ticker.tickSoon();
	}

	@Override
	public boolean isResting() {
		return this.server.rest.isResting();
	}

}
