package io.submarine.cluster.internal.transport.raft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.CommitNotice;
import io.submarine.cluster.internal.protocol.HurryNotice;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.transport.frame.FrameType;
import org.jspecify.annotations.Nullable;

/**
 * The types of requests that Raft nodes exchange, each with its response type. They
 * include all JRaft requests except the administrative requests of JRaft's command-line
 * tool, which the cluster port does not accept.
 * <p>
 * The numbers are part of the wire protocol.
 */
enum RaftRequestType {

	/**
	 * Replicates log entries, or probes for the end of a follower's log. These requests
	 * must be delivered in order.
	 */
	APPEND_ENTRIES(1, AppendEntriesRequest.getDefaultInstance(), AppendEntriesResponse.getDefaultInstance()),

	/**
	 * Requests the read index for a linearizable read. Followers send these requests to
	 * the leader, and many can be in flight at the same time.
	 */
	READ_INDEX(2, ReadIndexRequest.getDefaultInstance(), ReadIndexResponse.getDefaultInstance()),

	/**
	 * A heartbeat, which is an {@link AppendEntriesRequest} without log entries. It is a
	 * separate type so that heartbeats are not queued behind log entries.
	 */
	HEARTBEAT(3, AppendEntriesRequest.getDefaultInstance(), AppendEntriesResponse.getDefaultInstance()),

	REQUEST_VOTE(4, RequestVoteRequest.getDefaultInstance(), RequestVoteResponse.getDefaultInstance()),

	TIMEOUT_NOW(5, TimeoutNowRequest.getDefaultInstance(), TimeoutNowResponse.getDefaultInstance()),

	INSTALL_SNAPSHOT(6, InstallSnapshotRequest.getDefaultInstance(), InstallSnapshotResponse.getDefaultInstance()),

	GET_FILE(7, GetFileRequest.getDefaultInstance(), GetFileResponse.getDefaultInstance()),

	PING(8, PingRequest.getDefaultInstance(), ErrorResponse.getDefaultInstance()),

	/**
	 * Requests a server's report about its own state. This request is not part of JRaft
	 * and also works before the server's Raft node has started.
	 */
	REPORT(9, ServerReport.getDefaultInstance(), ServerReport.getDefaultInstance()),

	/**
	 * Announces that the server with the given address is shutting down gracefully. This
	 * request is not part of JRaft.
	 */
	STOPPING(10, StringValue.getDefaultInstance(), ErrorResponse.getDefaultInstance()),

	/**
	 * The lease renewals and member heartbeats that a follower relays to the leader.
	 */
	KEEP_ALIVE(11, CallRequest.getDefaultInstance(), CallReply.getDefaultInstance()),

	/**
	 * Tells a follower that log entries are committed. This message is not part of JRaft,
	 * and receives no response.
	 */
	COMMIT_NOTICE(12, CommitNotice.getDefaultInstance(), ErrorResponse.getDefaultInstance()),

	/**
	 * Tells the leader that readers on a follower are waiting. This message is not part
	 * of JRaft, and receives no response.
	 */
	HURRY(13, HurryNotice.getDefaultInstance(), ErrorResponse.getDefaultInstance());

	private static final RaftRequestType[] ALL = values();

	private final int number;

	private final Message request;

	private final Message response;

	RaftRequestType(int number, Message request, Message response) {
		this.number = number;
		this.request = request;
		this.response = response;
	}

	/** Returns the type of the frames that carry this request. */
	int frameType() {
		return FrameType.FIRST_OF_RAFT + this.number;
	}

	/**
	 * Returns whether the request or its response can be large, and thus must not share a
	 * socket with heartbeats and votes. A commit notice travels with the log entries, so
	 * that both can share a write.
	 */
	boolean isBulk() {
		return this == APPEND_ENTRIES || this == COMMIT_NOTICE || this == GET_FILE;
	}

	Message request() {
		return this.request;
	}

	Message response() {
		return this.response;
	}

	/**
	 * Returns the key under which JRaft registers the processor for this request type,
	 * which is the name of the request class.
	 */
	String interest() {
		return this.request.getClass().getName();
	}

	/**
	 * Returns the type of a request, or {@code null} if the cluster port does not support
	 * the request.
	 */
	static @Nullable RaftRequestType of(Object request) {
		if (request instanceof AppendEntriesRequest entries) {
			return (entries.getEntriesCount() > 0 || entries.hasData()) ? APPEND_ENTRIES : HEARTBEAT;
		}
		for (RaftRequestType type : ALL) {
			if (type.request.getClass() == request.getClass()) {
				return type;
			}
		}
		return null;
	}

	static @Nullable RaftRequestType ofFrame(int frameType) {
		for (RaftRequestType type : ALL) {
			if (type.frameType() == frameType) {
				return type;
			}
		}
		return null;
	}

}
