package io.submarine.cluster.internal.server.raft;

import java.util.Objects;
import java.util.function.LongConsumer;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.CommitNotice;
import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.protocol.LeaderClaims;
import io.submarine.cluster.internal.server.read.ReadIndexSource;

/**
 * Shortens the ReadIndex protocol while the leader {@linkplain ReadRules#needsOneFollower
 * needs only one follower}. A follower states its term in its request, which is already
 * the confirmation, so the leader responds immediately. For its own reads, the leader
 * asks one follower. The caller of each method must hold the node's lock.
 */
record ShortReads(JRaftNode node, FollowerPoll followers) {

	/**
	 * Sends this server's own request. A follower adds its term to the entries of the
	 * request, which JRaft passes on without interpreting them. The response is also a
	 * commit notice, so that the read does not wait for another message.
	 */
	void request(ReadIndexRequest request, LongConsumer onIndex) {
		FollowerTerm own = this.node.followerTerm();
		PeerId leader = this.node.getLeaderId();
		if (own == null || leader == null) {
			this.node.handleReadIndexRequest(request, ReadIndexProcessor.closure(onIndex));
			return;
		}
		CommitNotice.Builder notice = CommitNotice.newBuilder().setLeader(leader.toString()).setTerm(own.getTerm());
		this.node.handleReadIndexRequest(request.toBuilder().addEntries(own.toByteString()).build(),
				ReadIndexProcessor.closure((index) -> {
					if (index != ReadIndexSource.FAILED) {
						this.node.commits.receive(notice.setIndex(index).build());
					}
					onIndex.accept(index);
				}));
	}

	/**
	 * Handles a request on the leader.
	 * @return {@code false} if JRaft must handle the request instead
	 */
	boolean tryRespond(ReadIndexRequest request, RpcResponseClosure<ReadIndexResponse> done) {
		FollowerTerm stated = statedTerm(request);
		if (stated != null && stated.getTerm() != Objects.requireNonNull(this.node.storage()).term()) {
			// The follower would take the index for a commit in the log of its own term.
			done.run(new Status(RaftError.EAGAIN, "the follower and the leader are in different terms"));
			return true;
		}
		LeaderClaim claim = this.node.claim();
		if (claim == null) {
			return false;
		}
		if (stated != null && LeaderClaims.isConfirmed(claim, stated)) {
			respond(claim, true, done);
			return true;
		}
		if (request.getServerId().equals(this.node.getServerId().toString())) {
			this.followers.confirm(claim, (confirmed) -> respond(claim, confirmed, done));
			return true;
		}
		return false;
	}

	private static @Nullable FollowerTerm statedTerm(ReadIndexRequest request) {
		try {
			return (request.getEntriesCount() > 0) ? FollowerTerm.parseFrom(request.getEntries(0)) : null;
		}
		catch (InvalidProtocolBufferException ex) {
			throw new IllegalArgumentException(
					"The ReadIndex request of %s contains no valid term".formatted(request.getServerId()), ex);
		}
	}

	private static void respond(LeaderClaim claim, boolean confirmed, RpcResponseClosure<ReadIndexResponse> done) {
		done.setResponse(ReadIndexResponse.newBuilder().setSuccess(confirmed).setIndex(claim.getCommitIndex()).build());
		done.run(Status.OK());
	}

}
