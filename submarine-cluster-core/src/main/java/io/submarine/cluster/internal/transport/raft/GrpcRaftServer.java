package io.submarine.cluster.internal.transport.raft;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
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
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.ClusterPort;
import io.submarine.cluster.internal.transport.RequestListener;
import io.submarine.cluster.internal.transport.RequestStreamHandler;
import io.submarine.cluster.internal.transport.guard.AcceptedConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The JRaft {@link RpcServer} that dispatches requests from other Raft nodes to JRaft's
 * request processors, each on the processor's own executor.
 * <p>
 * Every request receives a response, even if it cannot be processed. The leader handles
 * responses in request order, so a missing response would block all later ones.
 */
final class GrpcRaftServer implements RpcServer {

	private static final Logger log = Loggers.get(GrpcRaftServer.class);

	private final ClusterPort port;

	private final RpcResponseFactory responses = new RaftResponses();

	private final Map<String, RpcProcessor<?>> processors = new ConcurrentHashMap<>();

	/**
	 * For each peer, the JRaft reader ID of the snapshot that was most recently offered
	 * to that peer.
	 */
	private final Map<Endpoint, Long> offered = new ConcurrentHashMap<>();

	GrpcRaftServer(ClusterPort port) {
		this.port = port;
	}

	@Override
	public void registerConnectionClosedEventListener(ConnectionClosedEventListener listener) {
		throw new UnsupportedOperationException(
				"Connection listeners are not supported because the request processors keep no state per "
						+ "connection");
	}

	@Override
	public void registerProcessor(RpcProcessor<?> processor) {
		this.processors.put(processor.interest(), processor);
	}

	ServerServiceDefinition definition() {
		return new Methods().definition();
	}

	private void dispatch(RaftRequestType type, Message request, AcceptedConnection connection,
			Consumer<Message> receiver) {
		RpcProcessor<?> processor = this.processors.get(type.interest());
		if (processor == null) {
			receiver.accept(error(type, RaftError.ENOENT, "no Raft node is running on this cluster port"));
			return;
		}
		if (!isForThisCluster(request)) {
			receiver.accept(error(type, RaftError.ENOENT,
					"the requested Raft group or snapshot does not exist on this cluster port"));
			return;
		}
		try {
			processor.executor().execute(() -> handle(type, processor, request, new Context(connection, receiver)));
		}
		catch (RejectedExecutionException ex) {
			receiver.accept(error(type, RaftError.EBUSY,
					"the server is overloaded because too many Raft requests are pending"));
		}
		catch (RuntimeException ex) {
			fail(type, receiver, ex);
		}
	}

	/**
	 * Records that a snapshot has been offered to a peer, which allows the servers of
	 * this cluster to download its files. The last segment of the snapshot URI is JRaft's
	 * reader ID, which JRaft formats with the digits of the default locale.
	 */
	void offer(Endpoint peer, String uri) {
		this.offered.put(peer, Long.parseLong(uri.substring(uri.lastIndexOf('/') + 1)));
	}

	/**
	 * Returns whether a request refers to this cluster's Raft group or to a snapshot that
	 * this server has offered. JRaft looks up nodes and snapshots in JVM-wide registries,
	 * but the caller is authenticated only as a server of this port's cluster. Without
	 * this check, the caller could access another cluster in the same JVM.
	 */
	private boolean isForThisCluster(Message request) {
		if (request instanceof GetFileRequest file) {
			return this.offered.containsValue(file.getReaderId());
		}
		String group = group(request);
		return group == null || group.equals(this.port.cluster());
	}

	private static @Nullable String group(Message request) {
		return switch (request) {
			case AppendEntriesRequest entries -> entries.getGroupId();
			case ReadIndexRequest read -> read.getGroupId();
			case RequestVoteRequest vote -> vote.getGroupId();
			case TimeoutNowRequest timeout -> timeout.getGroupId();
			case InstallSnapshotRequest snapshot -> snapshot.getGroupId();
			default -> null;
		};
	}

	/**
	 * Passes a request to its processor. The unchecked cast is safe because a processor
	 * receives only requests of the type for which it was registered.
	 */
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
		log.error("Unexpected exception while handling a Raft {} request. The calling server receives an "
				+ "error response.", type, failure);
		receiver.accept(error(type, RaftError.EINTERNAL,
				"the server encountered an internal error while handling the request"));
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
		throw new UnsupportedOperationException(
				"JRaft cannot start the cluster port. Use ClusterPort.start() instead.");
	}

	@Override
	public void shutdown() {
		throw new UnsupportedOperationException(
				"JRaft cannot shut down the cluster port. Use ClusterPort.close() instead.");
	}

	/**
	 * Contains the code whose verification loads gRPC, which a single instance avoids.
	 */
	private final class Methods {

		/**
		 * The number of requests without a response at which the server stops reading
		 * from a stream. It is larger than the number of AppendEntries requests that a
		 * leader keeps in flight.
		 */
		private static final int MAX_UNANSWERED = 256;

		ServerServiceDefinition definition() {
			ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(RaftRequestType.SERVICE)
				.addMethod(RequestListener.method(RaftFrame.ENTRIES, this::startEntries))
				.addMethod(RequestListener.method(RaftFrame.HEARTBEATS, (call, headers) -> startStream(call)))
				.addMethod(RequestListener.method(RaftFrame.REPORTS, (call, headers) -> startStream(call)));
			for (RaftRequestType type : RaftRequestType.values()) {
				if (!type.streamed()) {
					// Register the method as streaming, because a stream may end without
					// a message. If a unary call ended that way, gRPC would log an
					// internal error.
					MethodDescriptor<Message, Message> method = type.method()
						.toBuilder()
						.setType(MethodDescriptor.MethodType.BIDI_STREAMING)
						.build();
					service.addMethod(RequestListener.method(method, (call, headers) -> startCall(type, call)));
				}
			}
			return service.build();
		}

		private RequestListener<RaftFrame, RaftFrame> startEntries(ServerCall<?, RaftFrame> call, Metadata headers) {
			AcceptedConnection.of(call).becomePeer(headers);
			return startStream(call);
		}

		/** Starts the server side of a {@link RaftStream}. */
		private RequestListener<RaftFrame, RaftFrame> startStream(ServerCall<?, RaftFrame> call) {
			AcceptedConnection connection = AcceptedConnection.of(call);
			return new Handler<>(call, MAX_UNANSWERED,
					(request, answer) -> dispatch(request.type(), request.message(), connection,
							(response) -> answer.accept(new RaftFrame(request.number(), request.type(), response))));
		}

		/** Starts a separate call, which is a stream that closes after one request. */
		private RequestListener<Message, Message> startCall(RaftRequestType type, ServerCall<?, Message> call) {
			AcceptedConnection connection = AcceptedConnection.of(call);
			return new Handler<>(call, 1, (request, answer) -> dispatch(type, request, connection, answer));
		}

	}

	/** Passes each request of a call to a function that sends one response to it. */
	private static final class Handler<M> extends RequestStreamHandler<M, M, M> {

		private final BiConsumer<M, Consumer<M>> dispatch;

		private Handler(ServerCall<?, M> call, int maxUnanswered, BiConsumer<M, Consumer<M>> dispatch) {
			super(call, maxUnanswered, 0, (response) -> 1);
			this.dispatch = dispatch;
		}

		@Override
		protected int handle(M request) {
			this.dispatch.accept(request, this::answer);
			return 1;
		}

		@Override
		protected M message(List<M> next) {
			return next.get(0);
		}

	}

	/**
	 * The request context for JRaft's processors. It provides the caller's address and
	 * sends the response.
	 */
	private record Context(AcceptedConnection connection, Consumer<Message> receiver) implements RpcContext {

		@Override
		public void sendResponse(Object response) {
			this.receiver.accept((Message) response);
		}

		@Override
		public Connection getConnection() {
			throw new UnsupportedOperationException(
					"Access to the connection is not supported because the request processors keep no state "
							+ "per connection");
		}

		@Override
		public String getRemoteAddress() {
			return this.connection.toString();
		}

	}

}
