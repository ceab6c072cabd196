package io.submarine.cluster.internal.server.raft;

import java.util.List;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The followers as JRaft's replicators know them, which exist only on a leader. */
public final class Replicators implements CommitNotifier.Followers {

	private static final Logger logger = LoggerFactory.getLogger(Replicators.class);

	private final RaftNode node;

	private final Supplier<@Nullable ReplicatorGroup> group;

	public Replicators(RaftNode node, Supplier<@Nullable ReplicatorGroup> group) {
		this.node = node;
		this.group = group;
	}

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
	 * The {@link #confirmedIndex} of each follower among some servers.
	 */
	public List<Long> confirmedIndexes(List<ServerAddress> servers) {
		return all().stream()
			.filter((follower) -> servers.contains(this.node.address(follower)))
			.map(this::confirmedIndex)
			.toList();
	}

	@Override
	public void sendHeartbeat(PeerId follower) {
		ReplicatorGroup present = this.group.get();
		if (present == null) {
			return;
		}
		try {
			// Without a closure, each call would start another endless chain of
			// heartbeats.
			present.sendHeartbeat(follower, new RpcResponseClosureAdapter<AppendEntriesResponse>() {

				@Override
				public void run(Status outcome) {
					// JRaft's own heartbeats repeat the message, and notice failures.
				}

			});
		}
		catch (RuntimeException ex) {
			logger.debug("{} learns of a commit only with the next heartbeat", follower, ex);
		}
	}

}
