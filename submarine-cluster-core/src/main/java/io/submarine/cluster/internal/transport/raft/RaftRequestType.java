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
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.transport.ProtoMarshaller;
import org.jspecify.annotations.Nullable;

/**
 * The requests between Raft nodes, with the response to each. These are all requests of
 * JRaft except those of its command line tool, which no port accepts. The names of the
 * constants are method names on the wire, and their numbers identify them in a
 * {@link RaftFrame}.
 */
enum RaftRequestType {

	/**
	 * New entries, and probes for the follower's position. They must keep their order.
	 */
	APPEND_ENTRIES(1, AppendEntriesRequest.getDefaultInstance(), AppendEntriesResponse.getDefaultInstance(), true),

	/** From followers to the leader, many at a time. */
	READ_INDEX(2, ReadIndexRequest.getDefaultInstance(), ReadIndexResponse.getDefaultInstance(), true),

	/**
	 * An {@link AppendEntriesRequest} without entries, which must not wait behind them.
	 */
	HEARTBEAT(3, AppendEntriesRequest.getDefaultInstance(), AppendEntriesResponse.getDefaultInstance(), true),

	REQUEST_VOTE(4, RequestVoteRequest.getDefaultInstance(), RequestVoteResponse.getDefaultInstance(), false),

	TIMEOUT_NOW(5, TimeoutNowRequest.getDefaultInstance(), TimeoutNowResponse.getDefaultInstance(), false),

	INSTALL_SNAPSHOT(6, InstallSnapshotRequest.getDefaultInstance(), InstallSnapshotResponse.getDefaultInstance(),
			false),

	GET_FILE(7, GetFileRequest.getDefaultInstance(), GetFileResponse.getDefaultInstance(), false),

	PING(8, PingRequest.getDefaultInstance(), ErrorResponse.getDefaultInstance(), false),

	/** Not of JRaft: asks a server what it is, also before its node starts. */
	REPORT(9, ServerReport.getDefaultInstance(), ServerReport.getDefaultInstance(), false),

	/** Not of JRaft: the server with this address is stopping in order. */
	STOPPING(10, StringValue.getDefaultInstance(), ErrorResponse.getDefaultInstance(), false);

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

	/** Whether it is sent on a {@link RaftStream}, not as a call of {@link #method()}. */
	boolean streamed() {
		return this.streamed;
	}

	MethodDescriptor<Message, Message> method() {
		return this.method;
	}

	/** The name under which JRaft registers the processor of the request. */
	String interest() {
		return this.request.getClass().getName();
	}

	/** The type of a request; {@code null} if no port accepts it. */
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
