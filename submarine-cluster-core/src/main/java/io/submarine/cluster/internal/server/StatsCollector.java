package io.submarine.cluster.internal.server;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Member;
import io.submarine.cluster.internal.protocol.MemberState;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.read.Replica;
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

	static ServerStats collect(ServerRuntime server) {
		ClusterState state = server.replica.state();
		RaftNode node = server.node;
		ClusterPort port = server.port;
		return new ServerStats(node.lastIndex(), node.lastCommitted(), node.lastApplied(), node.alive().size(),
				replicationLag(server, List.of()), server.commits.stats(), server.reader.feedStats(),
				new Store(state.entryCount(), state.storeBytes(), state.limits().getMaxStoreBytes(), state.leaseCount(),
						state.limits().getMaxLeases(), state.sessionCount()),
				members(state), server.directory.usage(), port.stats());
	}

	/**
	 * Returns the number of log entries by which each voter, and each server in
	 * {@code further}, lags behind this server. Only the Raft leader has this
	 * information.
	 */
	static Map<ServerAddress, Long> replicationLag(ServerRuntime server, List<PeerId> further) {
		ReplicatorGroup replicators = server.raft.replicators();
		long lastIndex = server.node.lastIndex();
		Map<ServerAddress, Long> lag = new HashMap<>();
		if (replicators != null) {
			for (PeerId voter : Stream.concat(server.node.voters().stream(), further.stream()).toList()) {
				long next = Replicator.getNextIndexUnsafe(replicators.getReplicator(voter));
				if (next > 0) {
					lag.put(server.node.address(voter), Math.max(0, lastIndex + 1 - next));
				}
			}
		}
		return lag;
	}

	private static Members members(ClusterState state) {
		List<Member> all = Replica.members(state);
		long suspect = all.stream()
			.filter((member) -> member.getStatus().getState() == MemberState.MEMBER_STATE_SUSPECT)
			.count();
		return new Members(all.size() - (int) suspect, (int) suspect);
	}

}
