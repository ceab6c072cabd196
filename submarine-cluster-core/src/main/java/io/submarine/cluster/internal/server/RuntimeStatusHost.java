package io.submarine.cluster.internal.server;

import java.time.Duration;

import io.submarine.cluster.internal.server.lifecycle.ServerLifecycle;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.voters.ServerReports;
import org.jspecify.annotations.Nullable;

/**
 * Gives the {@link StatusTracker} access to the Raft node and to the state of the disks.
 */
record RuntimeStatusHost(RaftNode node, ServerReports reports,
		ServerLifecycle<?> lifecycle) implements StatusTracker.Host {

	@Override
	public long lastContactNanos() {
		return this.node.lastContactNanos();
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
