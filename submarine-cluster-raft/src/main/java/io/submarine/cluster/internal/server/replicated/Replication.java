package io.submarine.cluster.internal.server.replicated;

import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.StateChecksums;
import io.submarine.cluster.internal.server.raft.LeadershipTransfer;
import io.submarine.cluster.internal.server.raft.PeerMonitor;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.raft.Replicators;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.server.voters.ServerReports;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import io.submarine.cluster.internal.transport.raft.RaftTransport;

/** The Raft node with its copy of the state, and what it knows of the other servers. */
record Replication(Replica replica, ServerReports reports, RaftNode node, Replicators replicators,
		LeadershipTransfer transfer, StateChecksums checksums) {

	/**
	 * Creates the components without starting the node.
	 * @param report creates this server's report, and is not called before the start
	 * @param dataSet returns the ID of the data set, and is not called before the start
	 */
	static Replication create(ServerBase base, ServerFiles files, Supplier<ServerReport> report, LongSupplier dataSet) {
		ServerSettings settings = base.settings();
		RaftTransport raft = base.raft();
		Threads threads = base.threads();
		Replica replica = new Replica(ClusterState.empty(settings.cluster(), DefaultLimits.limits()));
		DiskMonitor disk = new DiskMonitor(settings.dataDirectory(), settings.minFreeDisk(),
				() -> replica.state().snapshotBytes(), base.context().freeSpace());
		ServerReports reports = new ServerReports(base.address(), disk, settings.storeCapacity(), report,
				(other, own, answer) -> exchange(base, other, own, answer), Clock.SYSTEM);
		RaftNode node = new RaftNode(settings.cluster(), files.identity().peer(), disk,
				base.ticker().timeoutExtension(), raft::isDown, () -> reports.committedIndex(dataSet.getAsLong()),
				raft::replicators, threads.timer(), threads.raft(), base.failure()::report);
		raft.serveCommitNotices(node::commitNoticed);
		return new Replication(replica, reports, node, new Replicators(node, raft::replicators),
				new LeadershipTransfer(base.address(), node, reports, threads.timer(), settings.electionTimeout()),
				new StateChecksums(() -> node.voters().size() > 1, threads.background()));
	}

	private static void exchange(ServerBase base, ServerAddress other, ServerReport own,
			Consumer<ServerReport> answer) {
		base.raft().exchange(other, own, (report) -> {
			answer.accept(report);
			if (!report.getDiskProblem().isEmpty()) {
				base.ticker().tickSoon();
			}
		});
	}

	PeerMonitor monitorPeers(ServerBase base) {
		RaftTransport raft = base.raft();
		return new PeerMonitor(base.address(), () -> PeerIds.addresses(this.node.voters()), this.node::alive,
				raft::isDown, raft::isRestarting, raft::wasNeverReached, Clock.SYSTEM::nanoTime);
	}

}
