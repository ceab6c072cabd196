package io.submarine.cluster.internal.server.raft;

import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Sends single heartbeats through JRaft's replicators, as JRaft's own ReadIndex protocol
 * does. A heartbeat names the server ID of its follower, so no other server at that
 * address accepts it. The periodic heartbeats continue, and JRaft ignores the single ones
 * when it decides whether the leader must step down.
 */
record ReplicatorHeartbeats(Supplier<@Nullable ReplicatorGroup> group) implements FollowerPoll.Heartbeats {

	private static final Logger logger = Loggers.get(ReplicatorHeartbeats.class);

	@Override
	public void send(String follower, Consumer<@Nullable FollowerTerm> onResponse) {
		RpcResponseClosureAdapter<AppendEntriesResponse> done = new RpcResponseClosureAdapter<>() {

			@Override
			public void run(Status status) {
				onResponse.accept((status.isOk() && getResponse().getSuccess())
						? FollowerTerm.newBuilder().setFollower(follower).setTerm(getResponse().getTerm()).build()
						: null);
			}

		};
		try {
			Objects.requireNonNull(this.group.get(), "the Raft node has stopped")
				.sendHeartbeat(PeerId.parsePeer(follower), done);
		}
		catch (RuntimeException ex) {
			logger.debug("Failed to ask follower {} to confirm a read", follower, ex);
			onResponse.accept(null);
		}
	}

}
