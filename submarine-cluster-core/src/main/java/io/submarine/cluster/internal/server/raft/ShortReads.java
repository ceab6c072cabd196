package io.submarine.cluster.internal.server.raft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.protocol.LeaderClaims;

/**
 * Shortens the ReadIndex protocol while the leader {@linkplain ReadRules#needsOneFollower
 * needs only one follower}. A follower states its term in its request, which is already
 * the confirmation, so the leader responds immediately. For its own reads, the leader
 * asks one follower. The caller of each method must hold the node's lock.
 */
record ShortReads(JRaftNode node, FollowerPoll followers) {

	/**
	 * Adds the term of a follower to its own request. JRaft passes the entries of a
	 * request on without interpreting them, also if a former leader forwards the request.
	 */
	ReadIndexRequest withTerm(ReadIndexRequest request) {
		FollowerTerm own = this.node.followerTerm();
		return (own != null) ? request.toBuilder().addEntries(own.toByteString()).build() : request;
	}

	/**
	 * Handles a request on the leader.
	 * @return {@code false} if JRaft must handle the request instead
	 */
	boolean tryRespond(ReadIndexRequest request, RpcResponseClosure<ReadIndexResponse> done) {
		FollowerTerm stated = statedTerm(request);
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
