package io.submarine.cluster.internal.server.raft;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * Provides access to the followers through JRaft's replicators, which only exist while
 * this server is the leader.
 */
public record Replicators(RaftNode node, Supplier<@Nullable ReplicatorGroup> group) {

	/** Returns the other voters. */
	public List<PeerId> all() {
		return this.node.voters().stream().filter((voter) -> !voter.equals(this.node.peer().getServerId())).toList();
	}

	/**
	 * Returns the last log index that the follower has acknowledged, or a negative value
	 * if the index is unknown.
	 */
	public long confirmedIndex(PeerId follower) {
		ReplicatorGroup present = this.group.get();
		return (present != null) ? Replicator.getNextIndexUnsafe(present.getReplicator(follower)) - 1 : -1;
	}

	/**
	 * Returns the {@link #confirmedIndex} of each follower that is among the given
	 * servers.
	 */
	public List<Long> confirmedIndexes(List<ServerAddress> servers) {
		return all().stream()
			.filter((follower) -> servers.contains(PeerIds.address(follower)))
			.map(this::confirmedIndex)
			.toList();
	}

	/**
	 * Returns the number of log entries by which each voter, and each server in
	 * {@code further}, lags behind this server. Only the Raft leader has this
	 * information.
	 */
	public Map<ServerAddress, Long> lag(List<PeerId> further) {
		long lastIndex = this.node.lastIndex();
		Map<ServerAddress, Long> lag = new HashMap<>();
		for (PeerId voter : Stream.concat(this.node.voters().stream(), further.stream()).toList()) {
			long confirmed = confirmedIndex(voter);
			if (confirmed >= 0) {
				lag.put(PeerIds.address(voter), Math.max(0, lastIndex - confirmed));
			}
		}
		return lag;
	}

}
