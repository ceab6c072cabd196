package io.submarine.cluster.internal.server.raft;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Provides access to the followers through JRaft's replicators, which only exist while
 * this server is the leader.
 */
public record Replicators(RaftNode node,
		Supplier<@Nullable ReplicatorGroup> group) implements CommitNotifier.Followers {

	private static final Logger logger = Loggers.get(Replicators.class);

	@Override
	public List<PeerId> all() {
		return this.node.voters().stream().filter((voter) -> !voter.equals(this.node.peer().getServerId())).toList();
	}

	@Override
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

	@Override
	public void sendHeartbeat(PeerId follower) {
		ReplicatorGroup present = this.group.get();
		if (present == null) {
			return;
		}
		try {
			// Pass a closure so that this is a one-off heartbeat. Without a closure,
			// JRaft would start an additional endless sequence of periodic heartbeats on
			// each call.
			present.sendHeartbeat(follower, new RpcResponseClosureAdapter<AppendEntriesResponse>() {

				@Override
				public void run(Status outcome) {
					// Ignore the outcome. JRaft's regular heartbeats resend the commit
					// index and detect failures.
				}

			});
		}
		catch (RuntimeException ex) {
			logger.debug("Failed to send a commit notification to follower {}. The follower will receive the "
					+ "commit index with the next regular heartbeat.", follower, ex);
		}
	}

}
