package io.submarine.cluster.internal.server;

import java.time.Duration;
import java.util.function.LongSupplier;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.lifecycle.ServerLifecycle;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.voters.ServerReports;
import org.jspecify.annotations.Nullable;

/**
 * Gives the {@link StatusTracker} access to the Raft node and to the state of the disks.
 */
record RuntimeStatusHost(RaftNode node, ServerReports reports, ServerLifecycle<?> lifecycle,
		LongSupplier dataSet) implements StatusTracker.Host {

	@Override
	public ServerAddress address(PeerId server) {
		return this.node.address(server);
	}

	@Override
	public long lastContactNanos() {
		return this.node.lastContactNanos();
	}

	@Override
	public boolean lacksLease() {
		// The tracker asks while the runtime is being created, when it has no data set.
		return !this.lifecycle.mode().mayServe(this.node.isStarted() ? this.dataSet.getAsLong() : 0);
	}

	@Override
	public boolean isPaused(ServerAddress leader, long term) {
		return this.reports.isPaused(leader, term);
	}

	@Override
	public long leaseLostMillis() {
		return this.lifecycle.mode().pausedMillis();
	}

	@Override
	public boolean isShuttingDown() {
		return this.lifecycle.isShuttingDown();
	}

	@Override
	public boolean isCandidate() {
		return this.node.isCandidate();
	}

	@Override
	public boolean isQuorumDown() {
		return this.node.isQuorumDown();
	}

	@Override
	public Duration timeoutExtension() {
		return this.node.timeoutExtension();
	}

	@Override
	public boolean isDiskFull() {
		return this.reports.disk().isFull();
	}

	@Override
	public @Nullable String diskProblem() {
		return this.reports.disk().problem();
	}

	@Override
	public @Nullable String diskSpaceRefusal() {
		return this.reports.refusal();
	}

}
