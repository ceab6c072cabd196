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
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.transport.ProtoMarshaller;
import org.jspecify.annotations.Nullable;

/**
 * The types of requests that Raft nodes exchange, each with its response type. They
 * include all JRaft requests except the administrative requests of JRaft's command-line
 * tool, which the cluster port does not accept.
 * <p>
 * The names and numbers are part of the wire protocol. The name of a constant is its gRPC
 * method name, and the number identifies the type in a {@link RaftFrame}.
 */
enum RaftRequestType {

	/**
	 * Replicates log entries, or probes for the end of a follower's log. These requests
	 * must be delivered in order.
	 */
	APPEND_ENTRIES(1, AppendEntriesRequest.getDefaultInstance(), AppendEntriesResponse.getDefaultInstance(), true),

	/**
	 * Requests the read index for a linearizable read. Followers send these requests to
	 * the leader, and many can be in flight at the same time.
	 */
	READ_INDEX(2, ReadIndexRequest.getDefaultInstance(), ReadIndexResponse.getDefaultInstance(), true),

	/**
	 * A heartbeat, which is an {@link AppendEntriesRequest} without log entries. It is a
	 * separate type so that heartbeats are not queued behind log entries.
	 */
	HEARTBEAT(3, AppendEntriesRequest.getDefaultInstance(), AppendEntriesResponse.getDefaultInstance(), true),

	REQUEST_VOTE(4, RequestVoteRequest.getDefaultInstance(), RequestVoteResponse.getDefaultInstance(), false),

	TIMEOUT_NOW(5, TimeoutNowRequest.getDefaultInstance(), TimeoutNowResponse.getDefaultInstance(), false),

	INSTALL_SNAPSHOT(6, InstallSnapshotRequest.getDefaultInstance(), InstallSnapshotResponse.getDefaultInstance(),
			false),

	GET_FILE(7, GetFileRequest.getDefaultInstance(), GetFileResponse.getDefaultInstance(), false),

	PING(8, PingRequest.getDefaultInstance(), ErrorResponse.getDefaultInstance(), false),

	/**
	 * Requests a server's report about its own state. This request is not part of JRaft
	 * and also works before the server's Raft node has started.
	 */
	REPORT(9, ServerReport.getDefaultInstance(), ServerReport.getDefaultInstance(), true),

	/**
	 * Announces that the server with the given address is shutting down gracefully. This
	 * request is not part of JRaft.
	 */
	STOPPING(10, StringValue.getDefaultInstance(), ErrorResponse.getDefaultInstance(), false),

	/**
	 * The lease renewals and member heartbeats that a follower relays to the leader.
	 */
	KEEP_ALIVE(11, CallRequest.getDefaultInstance(), CallReply.getDefaultInstance(), true);

	static final String SERVICE = "submarine.cluster.v1.Raft";

	private final int number;

	private final Message request;

	private final Message response;

	private final boolean streamed;

	@SuppressWarnings("ImmutableEnumChecker")
	private final MethodDescriptor<Message, Message> method;

	RaftRequestType(int number, Message request, Message response, boolean streamed) {
		this.number = number;
		this.request = request;
		this.response = response;
		this.streamed = streamed;
		this.method = MethodDescriptor.<Message, Message>newBuilder()
			.setType(MethodType.UNARY)
			.setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, name()))
			.setRequestMarshaller(new ProtoMarshaller<>(request.getParserForType()))
			.setResponseMarshaller(new ProtoMarshaller<>(response.getParserForType()))
			.build();
	}

	int number() {
		return this.number;
	}

	Message request() {
		return this.request;
	}

	Message response() {
		return this.response;
	}

	/**
	 * Returns whether requests of this type are sent on a {@link RaftStream} rather than
	 * as separate calls of {@link #method()}.
	 */
	boolean streamed() {
		return this.streamed;
	}

	MethodDescriptor<Message, Message> method() {
		return this.method;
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
		for (RaftRequestType type : values()) {
			if (type.request.getClass() == request.getClass()) {
				return type;
			}
		}
		return null;
	}

	static @Nullable RaftRequestType numbered(int number) {
		for (RaftRequestType type : values()) {
			if (type.number == number) {
				return type;
			}
		}
		return null;
	}

}
