package io.submarine.cluster.internal.transport.guard;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.security.RateLimitedLog;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects a port. Adds all checks in front of gRPC, which decodes nothing before them,
 * and knows each connection: rejects connections beyond the limits, and closes those that
 * do not authenticate or call in time. Thread-safe.
 */
public final class PortGuard {

	/** Prefix of the names of a port's threads. */
	public static final String THREADS = "submarine-cluster-io";

	private static final int ACCEPT_BATCH = 16;

	private static final int SLOW_HANDSHAKES_WITHOUT_WARNING = 10;

	private static final Logger log = LoggerFactory.getLogger(PortGuard.class);

	private final PortLimits limits;

	private final Duration silence;

	private final ConnectionSecurity security;

	private final Function<String, @Nullable String> members;

	private final Map<AcceptedConnection.Ends, AcceptedConnection> connections = new ConcurrentHashMap<>();

	private final ConnectionQuota<AcceptedConnection> quota;

	private final AtomicLong incompleteBytes = new AtomicLong();

	private final AtomicLong slowHandshakes = new AtomicLong();

	private final LongAdder received = new LongAdder();

	private final LongAdder sent = new LongAdder();

	private final Map<ConnectionRefusal, Long> refused = new ConcurrentHashMap<>();

	/** One for each reason, so that a flood of one does not hide the others. */
	private final Map<ConnectionRefusal, RateLimitedLog> logs = new ConcurrentHashMap<>();

	private volatile Set<String> otherServers = Set.of();

	/**
	 * Creates the guard of one port.
	 * @param limits the limits for callers
	 * @param silence after this time without any data, a peer counts as silent
	 * @param security authenticates callers
	 * @param members this server's address in a cluster, empty while it starts;
	 * {@code null} if it does not belong to the cluster
	 */
	public PortGuard(PortLimits limits, Duration silence, ConnectionSecurity security,
			Function<String, @Nullable String> members) {
		this.limits = limits;
		this.silence = silence;
		this.security = security;
		this.members = members;
		this.quota = new ConnectionQuota<>(limits.connectionsPerAddress(), limits.connections());
		for (ConnectionRefusal refusal : ConnectionRefusal.values()) {
			this.refused.put(refusal, 0L);
		}
	}

	/**
	 * Adds all checks to a port.
	 * @param port the port, not built yet
	 * @param clientService the name of the service that clients may call; all others are
	 * for servers only
	 * @param environment the name of the environment; callers with another are rejected
	 */
	public void protect(NettyServerBuilder port, String clientService, @Nullable String environment) {
		GrpcLogFilter.install();
		port.channelFactory(ListeningChannel::new)
			.handshakeTimeout(this.limits.handshake().toNanos(), TimeUnit.NANOSECONDS)
			.maxInboundMessageSize(this.limits.messageBytes())
			.maxInboundMetadataSize(PortLimits.METADATA_BYTES)
			.maxConcurrentCallsPerConnection(PortLimits.CALLS_PER_CONNECTION)
			.maxRstFramesPerWindow(PortLimits.RESETS_PER_WINDOW, Math.toIntExact(PortLimits.WINDOW.toSeconds()))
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
			.intercept(new CallGuard(this.members, (name) -> this.otherServers.contains(name), environment,
					clientService, this.quota));
	}

	/**
	 * Names the other servers of the cluster. Calls that are meant for them are refused.
	 * @param servers replaces the earlier ones
	 */
	public void otherServers(Collection<ServerAddress> servers) {
		this.otherServers = servers.stream().map(ServerAddress::toString).collect(Collectors.toSet());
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

	/** Whether a new connection may stay. None of its bytes has been read. */
	private boolean admit(Channel channel) {
		if (!(channel.remoteAddress() instanceof InetSocketAddress remote)) {
			return false;
		}
		AcceptedConnection connection = new AcceptedConnection(channel, this);
		AcceptedConnection replaced = this.quota.enter(connection, remote.getAddress());
		if (replaced != null) {
			count(ConnectionRefusal.TOO_MANY, replaced,
					"at most %s from one address and %s in total (submarine.cluster.server.max-connections-per-address, max-connections)"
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
		channel.pipeline().addFirst(new FrameGuard((reason) -> connection.refuse(ConnectionRefusal.HOSTILE, reason)));
		this.security.accept(channel, connection);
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

	/** Begins when the connection has its event loop and can be closed. */
	private void watch(AcceptedConnection connection, EventLoop loop) {
		if (this.connections.get(connection.ends()) != connection) {
			// A newer connection has replaced it before it could be closed.
			loop.execute(connection::close);
			return;
		}
		if (!connection.isAuthenticated()) {
			var unused = loop.schedule(() -> {
				if (!connection.isAuthenticated() && connection.isOpen()) {
					refuseSlow(connection);
				}
			}, this.limits.handshake().toMillis(), TimeUnit.MILLISECONDS);
		}
		var firstCall = loop.schedule(() -> {
			if (!connection.hasCalled()) {
				connection.refuse(ConnectionRefusal.HOSTILE,
						"no valid call within %s ms".formatted(this.limits.firstCall().toMillis()));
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
			count(ConnectionRefusal.SILENT, connection, "no answer for %s ms".formatted(this.silence.toMillis()));
		}
	}

	/**
	 * Counts and logs a refused connection.
	 * @param reason for the log, without any text that the caller sent
	 */
	void count(ConnectionRefusal refusal, AcceptedConnection connection, String reason) {
		this.refused.merge(refusal, 1L, Long::sum);
		Object remote = (connection.ends().remote() instanceof InetSocketAddress address)
				? address.getAddress().getHostAddress() : connection;
		this.logs.computeIfAbsent(refusal, (key) -> new RateLimitedLog(log))
			.warn("Refused a connection from %s: %s".formatted(remote, reason));
	}

	/**
	 * A process that starts on a busy machine may miss the limit, and succeeds with its
	 * next connection. So each case is counted, but only many are a warning.
	 */
	private void refuseSlow(AcceptedConnection connection) {
		String reason = "not authenticated within %s ms".formatted(this.limits.handshake().toMillis());
		if (this.slowHandshakes.incrementAndGet() > SLOW_HANDSHAKES_WITHOUT_WARNING) {
			connection.refuse(ConnectionRefusal.UNPROVEN, reason);
			return;
		}
		log.debug("Refused a connection from {}: {}", connection.ends().remote(), reason);
		this.refused.merge(ConnectionRefusal.UNPROVEN, 1L, Long::sum);
		connection.close();
	}

	/** If a server has a new connection, its old one is dead. */
	void closeOthersOf(AcceptedConnection survivor) {
		for (AcceptedConnection other : this.connections.values()) {
			if (other != survivor && other.isSamePeer(survivor)) {
				other.close();
			}
		}
	}

	/**
	 * Returns the port's figures.
	 * @return open connections; refused ones and bytes since the start
	 */
	public ServerStats.Port stats() {
		return new ServerStats.Port(this.connections.size(), this.refused, this.received.sum(), this.sent.sum());
	}

	/**
	 * The listening socket. Checks an accepted connection before any byte of it is read,
	 * and before gRPC adds its own handlers, which would write at once.
	 */
	private final class ListeningChannel extends NioServerSocketChannel {

		/** Accepted since the last pause. */
		private final List<Channel> batch = new ArrayList<>();

		@Override
		protected int doReadMessages(List<Object> accepted) throws Exception {
			if (this.batch.size() >= ACCEPT_BATCH) {
				pause();
				return 0;
			}
			int count = super.doReadMessages(accepted);
			if (count > 0 && accepted.get(accepted.size() - 1) instanceof Channel channel && !admit(channel)) {
				accepted.remove(accepted.size() - 1);
				channel.unsafe().closeForcibly();
				return 0;
			}
			if (count > 0) {
				this.batch.add((Channel) accepted.get(accepted.size() - 1));
			}
			return count;
		}

		/**
		 * Accepts nothing until the event loops have taken the batch. A flood would
		 * otherwise fill their queues, and keep them from the messages of other servers.
		 */
		private void pause() {
			config().setAutoRead(false);
			var unused = eventLoop().schedule(() -> {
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
