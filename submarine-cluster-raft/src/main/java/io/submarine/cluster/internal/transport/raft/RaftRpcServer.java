package io.submarine.cluster.internal.transport.raft;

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
import com.google.protobuf.MessageLite;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.ClusterPort;
import io.submarine.cluster.internal.transport.ClusterPort.PeerService;
import io.submarine.cluster.internal.transport.frame.DisconnectException;
import io.submarine.cluster.internal.transport.frame.Frame;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The JRaft {@link RpcServer} that dispatches requests from other Raft nodes to JRaft's
 * request processors, each on the processor's own executor.
 * <p>
 * Every request receives a response, even if it cannot be processed. The leader handles
 * responses in request order, so a missing response would block all later ones.
 */
final class RaftRpcServer implements RpcServer, PeerService {

	private static final Logger log = Loggers.get(RaftRpcServer.class);

	private final ClusterPort port;

	private final RpcResponseFactory responses = new RaftResponses();

	private final Map<String, RpcProcessor<?>> processors = new ConcurrentHashMap<>();

	/**
	 * For each peer, the JRaft reader ID of the snapshot that was most recently offered
	 * to that peer.
	 */
	private final Map<Endpoint, Long> offered = new ConcurrentHashMap<>();

	RaftRpcServer(ClusterPort port) {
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

	@Override
	public void handle(Frame frame, String caller, Consumer<MessageLite> receiver) throws DisconnectException {
		RaftRequestType type = RaftRequestType.ofFrame(frame.type());
		if (type == null) {
			throw frame.unexpected();
		}
		Message request = frame.parse(type.request().getParserForType());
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
			processor.executor().execute(() -> process(type, processor, request, new Context(caller, receiver)));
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
	private void process(RaftRequestType type, RpcProcessor<?> processor, Message request, Context context) {
		try {
			((RpcProcessor<Message>) processor).handleRequest(context, request);
		}
		catch (RuntimeException ex) {
			fail(type, context.receiver(), ex);
		}
	}

	private void fail(RaftRequestType type, Consumer<MessageLite> receiver, RuntimeException failure) {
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
	 * The request context for JRaft's processors. It provides the caller's address and
	 * sends the response.
	 */
	private record Context(String caller, Consumer<MessageLite> receiver) implements RpcContext {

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
			return this.caller;
		}

	}

}
