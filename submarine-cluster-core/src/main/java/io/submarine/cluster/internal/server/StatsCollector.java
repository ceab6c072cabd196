package io.submarine.cluster.internal.server;

import java.util.List;

import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.raft.Replicators;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.transport.ClusterPort;

/**
 * Collects the statistics of a running server on the calling thread.
 */
final class StatsCollector {

	private StatsCollector() {
	}

	static ServerStats collect(ClusterState state, RaftNode node, Replicators replicators, GroupCommit commits,
			StateReader reader, DataDirectory directory, ClusterPort port) {
		return new ServerStats(node.lastIndex(), node.lastCommitted(), node.lastApplied(), node.alive().size(),
				replicators.lag(List.of()), commits.stats(), reader.feedStats(), StateView.store(state),
				StateView.members(state), directory.usage(), port.stats());
	}

}
