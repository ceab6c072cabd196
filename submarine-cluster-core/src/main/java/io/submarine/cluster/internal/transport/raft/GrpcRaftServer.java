package io.submarine.cluster.internal.transport.raft;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.ConnectionClosedEventListener;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.submarine.cluster.internal.transport.ClusterPort;
import io.submarine.cluster.internal.transport.RequestListener;
import io.submarine.cluster.internal.transport.RequestStreamHandler;
import io.submarine.cluster.internal.transport.guard.AcceptedConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes requests of other Raft nodes to JRaft's processors, on their executors. Each
 * request gets a response in any case: a leader handles responses in order, and a missing
 * one would block all that follow.
 */
final class GrpcRaftServer implements RpcServer {

	private static final Logger log = LoggerFactory.getLogger(GrpcRaftServer.class);

	private final ClusterPort port;

	private final RpcResponseFactory responses = new RaftResponses();

	private final Map<String, RpcProcessor<?>> processors = new ConcurrentHashMap<>();

	/** The reader of the snapshot that was last offered to each peer. */
	private final Map<Endpoint, String> offered = new ConcurrentHashMap<>();

	GrpcRaftServer(ClusterPort port) {
		this.port = port;
	}

	@Override
	public void registerConnectionClosedEventListener(ConnectionClosedEventListener listener) {
		throw new UnsupportedOperationException("processors keep nothing for a connection");
	}

	@Override
	public void registerProcessor(RpcProcessor<?> processor) {
		this.processors.put(processor.interest(), processor);
	}

	ServerServiceDefinition definition() {
		ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(RaftRequestType.SERVICE)
			.addMethod(RequestListener.method(RaftFrame.ENTRIES, this::startEntries))
			.addMethod(RequestListener.method(RaftFrame.HEARTBEATS, (call, headers) -> new StreamHandler(call)));
		for (RaftRequestType type : RaftRequestType.values()) {
			if (!type.streamed()) {
				// To gRPC a stream, which may end without a message. Of other calls it
				// would log an internal error then.
				MethodDescriptor<Message, Message> method = type.method()
					.toBuilder()
					.setType(MethodDescriptor.MethodType.BIDI_STREAMING)
					.build();
				service.addMethod(RequestListener.method(method, (call, headers) -> new CallHandler(type, call)));
			}
		}
		return service.build();
	}

	private RequestListener<RaftFrame, RaftFrame> startEntries(ServerCall<?, RaftFrame> call, Metadata headers) {
		AcceptedConnection.of(call).becomePeer(headers);
		return new StreamHandler(call);
	}

	private void dispatch(RaftRequestType type, Message request, AcceptedConnection connection,
			Consumer<Message> receiver) {
		RpcProcessor<?> processor = this.processors.get(type.interest());
		if (processor == null) {
			receiver.accept(error(type, RaftError.ENOENT, "this port has no Raft node"));
			return;
		}
		if (!isForThisCluster(request)) {
			receiver.accept(error(type, RaftError.ENOENT, "this port has no such Raft group or snapshot"));
			return;
		}
		try {
			processor.executor().execute(() -> handle(type, processor, request, new Context(connection, receiver)));
		}
		catch (RejectedExecutionException ex) {
			receiver.accept(error(type, RaftError.EBUSY, "too many requests are pending"));
		}
		catch (RuntimeException ex) {
			fail(type, receiver, ex);
		}
	}

	/**
	 * Lets the servers of this cluster read a snapshot, whose URI ends with its reader.
	 */
	void offer(Endpoint peer, String uri) {
		this.offered.put(peer, uri.substring(uri.lastIndexOf('/') + 1));
	}

	/**
	 * JRaft finds nodes and snapshots in tables of the whole JVM. The caller has proved
	 * only that it is a server of this port's cluster.
	 */
	private boolean isForThisCluster(Message request) {
		if (request instanceof GetFileRequest file) {
			return this.offered.containsValue(Long.toString(file.getReaderId()));
		}
		String group = group(request);
		return group == null || group.equals(this.port.cluster());
	}

	private static @Nullable String group(Message request) {
		if (request instanceof AppendEntriesRequest entries) {
			return entries.getGroupId();
		}
		if (request instanceof ReadIndexRequest read) {
			return read.getGroupId();
		}
		if (request instanceof RequestVoteRequest vote) {
			return vote.getGroupId();
		}
		if (request instanceof TimeoutNowRequest timeout) {
			return timeout.getGroupId();
		}
		return (request instanceof InstallSnapshotRequest snapshot) ? snapshot.getGroupId() : null;
	}

	/** A processor only gets requests of the type that it was registered for. */
	@SuppressWarnings("unchecked")
	private void handle(RaftRequestType type, RpcProcessor<?> processor, Message request, Context context) {
		try {
			((RpcProcessor<Message>) processor).handleRequest(context, request);
		}
		catch (RuntimeException ex) {
			fail(type, context.receiver(), ex);
		}
	}

	private void fail(RaftRequestType type, Consumer<Message> receiver, RuntimeException failure) {
		log.error("A {} request failed", type, failure);
		receiver.accept(error(type, RaftError.EINTERNAL, "the request failed"));
	}

	private Message error(RaftRequestType type, RaftError code, String message) {
		return this.responses.newResponse(type.response(), code.getNumber(), message);
	}

	@Override
	public int boundPort() {
		return this.port.port();
	}

	@Override
	public boolean isStarted() {
		return boundPort() > 0;
	}

	@Override
	public boolean init(@Nullable Void options) {
		throw new UnsupportedOperationException("the cluster port is started by its owner");
	}

	@Override
	public void shutdown() {
		throw new UnsupportedOperationException("the cluster port is closed by its owner");
	}

	/** The server's side of a {@link RaftStream}. */
	private final class StreamHandler extends RequestStreamHandler<RaftFrame, RaftFrame, RaftFrame> {

		/** More requests with entries than a leader sends without an answer. */
		private static final int MAX_UNANSWERED = 256;

		private final AcceptedConnection connection;

		private StreamHandler(ServerCall<?, RaftFrame> call) {
			super(call, MAX_UNANSWERED, 0, (response) -> 1);
			this.connection = AcceptedConnection.of(call);
		}

		@Override
		protected int handle(RaftFrame request) {
			dispatch(request.type(), request.message(), this.connection,
					(response) -> answer(new RaftFrame(request.number(), request.type(), response)));
			return 1;
		}

		@Override
		protected RaftFrame message(List<RaftFrame> next) {
			return next.get(0);
		}

	}

	/** Handles a request that is a call of its own, like a stream that ends after it. */
	private final class CallHandler extends RequestStreamHandler<Message, Message, Message> {

		private final RaftRequestType type;

		private final AcceptedConnection connection;

		private CallHandler(RaftRequestType type, ServerCall<?, Message> call) {
			super(call, 1, 0, (response) -> 1);
			this.type = type;
			this.connection = AcceptedConnection.of(call);
		}

		@Override
		protected int handle(Message request) {
			dispatch(this.type, request, this.connection, this::answer);
			return 1;
		}

		@Override
		protected Message message(List<Message> next) {
			return next.get(0);
		}

	}

	/** What JRaft's processors know of a request's origin. */
	private record Context(AcceptedConnection connection, Consumer<Message> receiver) implements RpcContext {

		@Override
		public void sendResponse(Object response) {
			this.receiver.accept((Message) response);
		}

		@Override
		public Connection getConnection() {
			throw new UnsupportedOperationException("processors keep nothing for a connection");
		}

		@Override
		public String getRemoteAddress() {
			return this.connection.toString();
		}

	}

}
