package io.submarine.cluster.internal.transport.guard;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Predicate;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Protects a cluster port from unauthenticated and misbehaving callers. The guard
 * installs all checks so that they run before gRPC decodes a message. It also tracks
 * every connection, rejects connections that exceed the limits, and closes connections
 * that do not authenticate or make their first call in time. This class is thread-safe.
 */
public final class PortGuard {

	/**
	 * The name prefix of the event loop threads of a port.
	 */
	public static final String THREADS = "submarine-cluster-io";

	private static final int ACCEPT_BATCH = 16;

	private static final int SLOW_HANDSHAKES_WITHOUT_WARNING = 10;

	private static final Logger log = Loggers.get(PortGuard.class);

	private final PortLimits limits;

	private final Duration silence;

	private final ConnectionSecurity security;

	private final Function<String, @Nullable String> members;

	private final Map<AcceptedConnection.Ends, AcceptedConnection> connections = new ConcurrentHashMap<>();

	private final ConnectionQuota<AcceptedConnection> quota;

	private final AtomicLong incompleteBytes = new AtomicLong();

	private final AtomicLong handshakeBytes = new AtomicLong();

	private final AtomicLong slowHandshakes = new AtomicLong();

	private final LongAdder received = new LongAdder();

	private final LongAdder sent = new LongAdder();

	private final Map<ConnectionRefusal, Long> refused = new ConcurrentHashMap<>();

	/**
	 * One rate-limited log for each rejection reason, so that a flood of rejections for
	 * one reason does not suppress the warnings for other reasons.
	 */
	private final Map<ConnectionRefusal, RateLimitedLog> logs = new ConcurrentHashMap<>();

	private final Predicate<String> isOtherServer;

	/**
	 * Creates the guard for one port.
	 * @param limits the limits that apply to callers
	 * @param silence how long a connection may go without receiving data before the peer
	 * is considered unresponsive
	 * @param security the mechanism that authenticates callers
	 * @param members a function that maps a cluster name to this server's address in that
	 * cluster. It returns an empty string while the server is starting, and {@code null}
	 * if the server does not belong to the cluster
	 * @param isOtherServer tests whether an address belongs to another server of the
	 * cluster. Calls that are addressed to such a server are rejected
	 */
	public PortGuard(PortLimits limits, Duration silence, ConnectionSecurity security,
			Function<String, @Nullable String> members, Predicate<String> isOtherServer) {
		this.limits = limits;
		this.silence = silence;
		this.security = security;
		this.members = members;
		this.isOtherServer = isOtherServer;
		this.quota = new ConnectionQuota<>(limits.connectionsPerAddress(), limits.connections());
		for (ConnectionRefusal refusal : ConnectionRefusal.values()) {
			this.refused.put(refusal, 0L);
		}
	}

	/**
	 * Creates the channel that accepts connections and applies the connection limits.
	 * @param socket the bound socket from which the channel accepts connections
	 * @return the listening channel for the gRPC server
	 */
	public ServerChannel listenOn(ServerSocketChannel socket) {
		return new ListeningChannel(socket);
	}

	/**
	 * Installs the checks and limits for calls on the gRPC server of a port. The server
	 * must accept its connections through {@link #listenOn}.
	 * @param port the builder of the gRPC server
	 * @param clientService the name of the service that clients may call; only servers
	 * may call the other services
	 * @param environment the name of this server's environment, or {@code null}; callers
	 * from a different environment are rejected
	 */
	public void protect(ServerBuilder<?> port, String clientService, @Nullable String environment) {
		GrpcLogFilter.install();
		port.handshakeTimeout(this.limits.handshake().toNanos(), TimeUnit.NANOSECONDS)
			.maxInboundMessageSize(this.limits.messageBytes())
			.maxInboundMetadataSize(PortLimits.METADATA_BYTES)
			.permitKeepAliveTime(PortLimits.PING_INTERVAL.toNanos(), TimeUnit.NANOSECONDS)
			.permitKeepAliveWithoutCalls(true)
			.maxConnectionIdle(this.limits.idle().toNanos(), TimeUnit.NANOSECONDS)
			.addTransportFilter(new ServerTransportFilter() {
				@Override
				public Attributes transportReady(Attributes attributes) {
					return withConnection(attributes);
				}
			})
			.addStreamTracerFactory(new ServerStreamTracer.Factory() {
				@Override
				public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
					return new MessageGuard(PortGuard.this.limits, PortGuard.this.incompleteBytes);
				}
			})
			.intercept(new CallGuard(this.members, this.isOtherServer, environment, clientService, this.quota));
	}

	@Nullable String member(String cluster) {
		return this.members.apply(cluster);
	}

	private Attributes withConnection(Attributes attributes) {
		AcceptedConnection connection = this.connections.get(new AcceptedConnection.Ends(
				attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), attributes.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR)));
		return (connection != null) ? attributes.toBuilder().set(AcceptedConnection.KEY, connection).build()
				: attributes;
	}

	/**
	 * Decides whether to accept a new connection and, if so, installs its handlers.
	 * Called before any data has been read from the connection.
	 */
	private boolean admit(Channel channel) {
		if (!(channel.remoteAddress() instanceof InetSocketAddress remote)) {
			return false;
		}
		AcceptedConnection connection = new AcceptedConnection(channel, this);
		AcceptedConnection replaced = this.quota.enter(connection, remote.getAddress());
		if (replaced != null) {
			count(ConnectionRefusal.TOO_MANY, replaced,
					("the limit of %s connections per IP address "
							+ "(submarine.cluster.server.max-connections-per-address) or %s connections in total "
							+ "(submarine.cluster.server.max-connections) has been reached")
						.formatted(this.limits.connectionsPerAddress(), this.limits.connections()));
			if (replaced == connection) {
				return false;
			}
			leave(replaced);
			if (replaced.isRegistered()) {
				replaced.close();
			}
		}
		this.connections.put(connection.ends(), connection);
		channel.pipeline().addFirst(new FrameGuard((reason) -> connection.reject(ConnectionRefusal.HOSTILE, reason)));
		this.security.accept(channel, connection);
		channel.pipeline()
			.addFirst(new HandshakeGuard(connection::isAuthenticated, this.handshakeBytes,
					(reason) -> connection.reject(ConnectionRefusal.UNPROVEN, reason)));
		channel.pipeline()
			.addFirst(new ConnectionMonitor(this.received, this.sent, this.silence, () -> silent(connection)));
		channel.pipeline().addFirst(new ChannelInitializer<>() {
			@Override
			protected void initChannel(Channel registered) {
				watch(connection, registered.eventLoop());
			}
		});
		return true;
	}

	/**
	 * Starts the timeouts for authentication and for the first call. Called once the
	 * connection has been registered with its event loop, because it cannot be closed
	 * before then.
	 */
	private void watch(AcceptedConnection connection, EventLoop loop) {
		if (this.connections.get(connection.ends()) != connection) {
			// A newer connection evicted this one before it was registered, when it
			// could not be closed yet. Close it now.
			loop.execute(connection::close);
			return;
		}
		if (!connection.isAuthenticated()) {
			var handshake = loop.schedule(() -> {
				if (!connection.isAuthenticated() && connection.isOpen()) {
					rejectSlow(connection);
				}
			}, this.limits.handshake().toMillis(), TimeUnit.MILLISECONDS);
			// A pending timeout would keep every closed connection of a flood in memory.
			connection.onClose(() -> handshake.cancel(false));
		}
		var firstCall = loop.schedule(() -> {
			if (!connection.hasCalled()) {
				connection.reject(ConnectionRefusal.HOSTILE,
						"the caller did not make a valid call within %s ms of connecting"
							.formatted(this.limits.firstCall().toMillis()));
			}
		}, this.limits.firstCall().toMillis(), TimeUnit.MILLISECONDS);
		connection.onClose(() -> {
			firstCall.cancel(false);
			leave(connection);
		});
	}

	private void leave(AcceptedConnection connection) {
		this.quota.leave(connection);
		this.connections.remove(connection.ends(), connection);
	}

	private void silent(AcceptedConnection connection) {
		if (connection.hasCalled()) {
			count(ConnectionRefusal.SILENT, connection,
					"the caller sent no data and did not respond to keepalive pings for %s ms"
						.formatted(this.silence.toMillis()));
		}
	}

	/**
	 * Counts a rejected connection and logs a rate-limited warning.
	 * @param reason the reason to log, which must not contain any text that the caller
	 * sent
	 */
	void count(ConnectionRefusal refusal, AcceptedConnection connection, String reason) {
		this.refused.merge(refusal, 1L, Long::sum);
		Object remote = (connection.ends().remote() instanceof InetSocketAddress address)
				? address.getAddress().getHostAddress() : connection;
		this.logs.computeIfAbsent(refusal, (key) -> new RateLimitedLog(log))
			.warn("Closed a connection from %s to the cluster port because %s".formatted(remote, reason));
	}

	/**
	 * Closes a connection that did not authenticate in time. An instance that is starting
	 * on a busy machine can miss the timeout and then succeed on its next attempt. Every
	 * occurrence is therefore counted, but the first few are logged only at debug level.
	 */
	private void rejectSlow(AcceptedConnection connection) {
		String reason = "the caller did not authenticate within %s ms".formatted(this.limits.handshake().toMillis());
		if (this.slowHandshakes.incrementAndGet() > SLOW_HANDSHAKES_WITHOUT_WARNING) {
			connection.reject(ConnectionRefusal.UNPROVEN, reason);
			return;
		}
		log.debug("Closed a connection from {} to the cluster port because {}", connection.ends().remote(), reason);
		this.refused.merge(ConnectionRefusal.UNPROVEN, 1L, Long::sum);
		connection.close();
	}

	/**
	 * Closes all other Raft connections from the same server as the given connection. A
	 * server reconnects only after it has abandoned its previous connection, so the older
	 * connections are stale.
	 */
	void closeOthersOf(AcceptedConnection survivor) {
		for (AcceptedConnection other : this.connections.values()) {
			if (other != survivor && other.isSamePeer(survivor)) {
				other.close();
			}
		}
	}

	/**
	 * Returns connection and traffic statistics for the port.
	 * @return the number of open connections, and the totals of rejected connections and
	 * transferred bytes since the guard was created
	 */
	public ServerStats.Port stats() {
		return new ServerStats.Port(this.connections.size(), this.refused, this.received.sum(), this.sent.sum());
	}

	/**
	 * The listening socket. It checks each accepted connection before any data is read
	 * from it, and before gRPC adds its own handlers, which would immediately write to
	 * the connection.
	 */
	private final class ListeningChannel extends NioServerSocketChannel {

		/**
		 * The connections that have been accepted since accepting was last paused.
		 */
		private final List<Channel> batch = new ArrayList<>();

		private volatile boolean started;

		ListeningChannel(ServerSocketChannel bound) {
			super(bound);
		}

		@Override
		protected void doBind(SocketAddress address) {
			this.started = true;
		}

		/**
		 * Hides that the socket is already bound until gRPC asks to bind it. Otherwise,
		 * Netty could accept a waiting connection before the handlers are installed.
		 */
		@Override
		public boolean isActive() {
			return this.started && super.isActive();
		}

		@Override
		protected int doReadMessages(List<Object> accepted) throws Exception {
			if (this.batch.size() >= ACCEPT_BATCH) {
				pause();
				return 0;
			}
			int count = super.doReadMessages(accepted);
			if (count > 0 && accepted.getLast() instanceof Channel channel && !admit(channel)) {
				accepted.removeLast();
				channel.unsafe().closeForcibly();
				return 0;
			}
			if (count > 0) {
				this.batch.add((Channel) accepted.getLast());
			}
			return count;
		}

		/**
		 * Stops accepting connections until the event loops have registered all
		 * connections of the current batch. Otherwise, a flood of connections would fill
		 * the task queues of the event loops and delay the messages from other servers.
		 */
		private void pause() {
			config().setAutoRead(false);
			var _ = eventLoop().schedule(() -> {
				if (this.batch.stream().allMatch((channel) -> channel.isRegistered() || !channel.isOpen())) {
					this.batch.clear();
					config().setAutoRead(true);
				}
				else {
					pause();
				}
			}, 1, TimeUnit.MILLISECONDS);
		}

	}

}
