package io.submarine.cluster.internal.server;

import java.util.List;

import io.submarine.cluster.internal.protocol.Member;
import io.submarine.cluster.internal.protocol.MemberState;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.raft.Replicators;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.stats.ServerStats.Members;
import io.submarine.cluster.internal.stats.ServerStats.Store;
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
				replicators.lag(List.of()), commits.stats(), reader.feedStats(),
				new Store(state.entryCount(), state.storeBytes(), state.limits().getMaxStoreBytes(), state.leaseCount(),
						state.limits().getMaxLeases(), state.sessionCount()),
				members(state), directory.usage(), port.stats());
	}

	private static Members members(ClusterState state) {
		List<Member> all = Replica.members(state);
		long suspect = all.stream()
			.filter((member) -> member.getStatus().getState() == MemberState.MEMBER_STATE_SUSPECT)
			.count();
		return new Members(all.size() - (int) suspect, (int) suspect);
	}

}
