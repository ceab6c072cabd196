package io.submarine.cluster.internal.transport.guard;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Predicate;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.Greeting;
import io.submarine.cluster.internal.protocol.GreetingReply;
import io.submarine.cluster.internal.protocol.GreetingReply.Verdict;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.frame.FrameSocket;

/**
 * Protects a cluster port from unauthenticated and misbehaving callers. The guard tracks
 * every connection, rejects connections that exceed the limits, and closes connections
 * that do not authenticate or send their greeting in time. This class is thread-safe.
 */
public final class PortGuard {

	/**
	 * The name prefix of the event loop threads of a port.
	 */
	public static final String THREADS = "submarine-cluster-io";

	private static final int SLOW_HANDSHAKES_WITHOUT_WARNING = 10;

	private static final Logger log = Loggers.get(PortGuard.class);

	/** More than one, so that a stray request does not hide a misconfigured instance. */
	private static final int WARNINGS_PER_MINUTE = 5;

	private final PortLimits limits;

	private final Duration silence;

	private final ConnectionSecurity security;

	private final GreetingRules rules;

	private final Function<AcceptedConnection, FrameSocket.Listener> responders;

	private final Map<Channel, AcceptedConnection> connections = new ConcurrentHashMap<>();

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

	/**
	 * Creates the guard for one port.
	 * @param limits the limits that apply to callers
	 * @param silence how long a connection may go without receiving data
	 * @param security the mechanism that authenticates callers
	 * @param rules the rules for greetings
	 * @param responders creates the receiver for the frames of an accepted caller
	 */
	public PortGuard(PortLimits limits, Duration silence, ConnectionSecurity security, GreetingRules rules,
			Function<AcceptedConnection, FrameSocket.Listener> responders) {
		this.limits = limits;
		this.silence = silence;
		this.security = security;
		this.rules = rules;
		this.responders = responders;
		this.quota = new ConnectionQuota<>(limits.connectionsPerAddress(), limits.connections());
		for (ConnectionRefusal refusal : ConnectionRefusal.values()) {
			this.refused.put(refusal, 0L);
		}
	}

	/**
	 * Starts accepting connections.
	 * @param socket the bound socket
	 * @param acceptor the event loop for that socket
	 * @param workers the event loops for the connections
	 * @return the result, whose channel the caller must close
	 * @throws IOException if the socket is closed
	 */
	public ChannelFuture listenOn(ServerSocketChannel socket, EventLoopGroup acceptor, EventLoopGroup workers)
			throws IOException {
		return new ServerBootstrap().group(acceptor, workers)
			.channelFactory(() -> new ListeningChannel(socket, this::admit))
			.childHandler(new ChannelInitializer<>() {

				@Override
				protected void initChannel(Channel registered) {
					watch(registered);
				}

			})
			.bind(socket.getLocalAddress());
	}

	@Nullable String member(String cluster) {
		return this.rules.member(cluster);
	}

	/**
	 * Decides whether to accept a new connection and, if so, installs its handlers.
	 * Called before any data has been read from the connection.
	 */
	private boolean admit(Channel channel) {
		if (!(channel.remoteAddress() instanceof InetSocketAddress remote)) {
			return false;
		}
		AcceptedConnection connection = new AcceptedConnection(channel, remote, this, this.limits,
				this.incompleteBytes);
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
			if (replaced.channel().isRegistered()) {
				replaced.close();
			}
		}
		this.connections.put(channel, connection);
		this.security.accept(channel, connection);
		channel.pipeline()
			.addFirst(new TrafficCounter(this.received, this.sent), new HandshakeGuard(connection::isAuthenticated,
					this.handshakeBytes, (reason) -> connection.reject(ConnectionRefusal.UNPROVEN, reason)));
		return true;
	}

	/**
	 * Starts the timeouts for authentication and for the greeting. Called while the
	 * connection is being registered with its event loop, because it cannot be closed
	 * before then.
	 */
	private void watch(Channel channel) {
		// Run in a later task, when the channel already reports that it is registered.
		channel.eventLoop().execute(() -> {
			AcceptedConnection connection = this.connections.get(channel);
			if (connection == null) {
				// A newer connection evicted this connection when it could not be closed
				// yet.
				var _ = channel.close();
				return;
			}
			var handshake = channel.eventLoop().schedule(() -> {
				if (!connection.isAuthenticated()) {
					rejectSlow(connection);
				}
			}, this.limits.handshake().toMillis(), TimeUnit.MILLISECONDS);
			var greeting = channel.eventLoop().schedule(() -> {
				if (!connection.isAccepted()) {
					connection.reject(ConnectionRefusal.HOSTILE,
							"the caller did not send a valid greeting within %s ms of connecting"
								.formatted(this.limits.greeting().toMillis()));
				}
			}, this.limits.greeting().toMillis(), TimeUnit.MILLISECONDS);
			var _ = channel.closeFuture().addListener((closed) -> {
				// A pending timeout would keep every closed connection of a flood in
				// memory.
				handshake.cancel(false);
				greeting.cancel(false);
				leave(connection);
			});
		});
	}

	private void leave(AcceptedConnection connection) {
		this.quota.leave(connection);
		this.connections.remove(connection.channel());
	}

	/**
	 * Returns the response to a greeting. The wrong server is neither counted nor logged
	 * here, because the caller logs it.
	 */
	GreetingReply greet(AcceptedConnection connection, Greeting greeting, Predicate<Identity> identities) {
		GreetingReply reply = this.rules.judge(greeting, identities);
		if (reply.getVerdict() == Verdict.ACCEPTED && !this.quota.classify(connection, greeting.getServer())) {
			reply = GreetingRules.reject(Verdict.FULL,
					"the server has reached its limit for client connections (see "
							+ "submarine.cluster.server.max-connections and "
							+ "submarine.cluster.server.max-connections-per-address)");
		}
		switch (reply.getVerdict()) {
			case ACCEPTED -> closeEarlierConnections(greeting);
			case FULL -> count(ConnectionRefusal.TOO_MANY, connection, reply.getMessage());
			case UNPROVEN -> count(ConnectionRefusal.NOT_ALLOWED, connection, reply.getMessage());
			// The message of the response contains names that the caller has sent.
			case INCOMPATIBLE -> count(ConnectionRefusal.NOT_ALLOWED, connection,
					"the caller belongs to a different cluster or environment, or runs an incompatible release");
			default -> log.debug("A connection from {} was meant for a different server", connection);
		}
		return reply;
	}

	/** A server reconnects only after it has abandoned its previous connections. */
	private void closeEarlierConnections(Greeting greeting) {
		if (greeting.getServer()) {
			this.connections.values()
				.stream()
				.filter((other) -> other.isReplacedBy(greeting))
				.forEach(AcceptedConnection::close);
		}
	}

	FrameSocket.Listener serve(AcceptedConnection connection) {
		connection.socket().establish(this.limits.messageBytes(), this.silence);
		return this.responders.apply(connection);
	}

	/**
	 * Counts a rejected connection and logs a rate-limited warning.
	 * @param reason the reason to log, which must not contain any text that the caller
	 * sent
	 */
	void count(ConnectionRefusal refusal, AcceptedConnection connection, String reason) {
		this.refused.merge(refusal, 1L, Long::sum);
		this.logs.computeIfAbsent(refusal, (key) -> new RateLimitedLog(log, WARNINGS_PER_MINUTE))
			.warn("Closed a connection from %s to the cluster port because %s"
				.formatted(connection.remote().getAddress().getHostAddress(), reason));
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
		log.debug("Closed a connection from {} to the cluster port because {}", connection, reason);
		this.refused.merge(ConnectionRefusal.UNPROVEN, 1L, Long::sum);
		connection.socket().close();
	}

	/**
	 * Asks the event loops to close all connections. Call this method only after the
	 * event loop that accepts connections has stopped.
	 */
	public void closeAll() {
		this.connections.values().forEach(AcceptedConnection::close);
	}

	/**
	 * Returns connection and traffic statistics for the port.
	 * @return the number of open connections, and the totals of rejected connections and
	 * transferred bytes since the guard was created
	 */
	public ServerStats.Port stats() {
		return new ServerStats.Port(this.connections.size(), this.refused, this.received.sum(), this.sent.sum());
	}

}
