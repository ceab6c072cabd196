package io.submarine.cluster.internal.transport;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.StatusQuery;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import io.submarine.cluster.internal.transport.raft.RaftTransport;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Opens ports and connections on the loopback address, and closes them at the end. */
public final class Loopback implements AutoCloseable {

	public static final String CLUSTER = "submarine-server";

	public static final ServerAddress ANY_PORT = new ServerAddress("127.0.0.1", 0);

	private final Deque<Runnable> open = new ArrayDeque<>();

	private final TransportSettings settings;

	public Loopback() {
		this(TransportSettings.DEFAULT);
	}

	/** Uses the given settings as the default for ports and connections. */
	Loopback(TransportSettings settings) {
		this.settings = settings;
	}

	ClusterPort port(ClusterService service) {
		return port(service, ANY_PORT, this.settings);
	}

	ClusterPort port(ClusterService service, ServerAddress bind, TransportSettings settings) {
		ClusterPort port = new ClusterPort(CLUSTER, bind, settings);
		atEnd(port::close);
		port.serve(service);
		new RaftTransport(port, new TimeoutExtension(Clock.SYSTEM));
		port.start();
		return port;
	}

	Connection connect(ClusterPort port) {
		return connect(address(port), this.settings);
	}

	Connection connect(ServerAddress address, TransportSettings settings) {
		return connector(CLUSTER, settings).connect(address);
	}

	NetworkConnector connector(String cluster, TransportSettings settings) {
		NetworkConnector connector = new NetworkConnector(cluster, "test", settings);
		atEnd(connector::close);
		return connector;
	}

	/** Opens a connection and waits until it is up. */
	Connection connected(ClusterPort port) {
		Connection connection = connect(port);
		ask(connection);
		return connection;
	}

	/** Retries a call until it receives a response. */
	public static void ask(Connection connection) {
		soon().until(() -> {
			Inbox inbox = new Inbox();
			connection.call(request(Long.MAX_VALUE), inbox);
			soon().until(() -> inbox.size() == 1);
			return inbox.replies.size() == 1;
		});
	}

	public static TransportSettings settings(ConnectionSecurity security) {
		return new TransportSettings(PortLimits.DEFAULT, LinkSettings.DEFAULT, security);
	}

	static TransportSettings settings(PortLimits limits) {
		return new TransportSettings(limits, LinkSettings.DEFAULT, ConnectionSecurity.NONE);
	}

	static TransportSettings settings(LinkSettings links) {
		return new TransportSettings(PortLimits.DEFAULT, links, ConnectionSecurity.NONE);
	}

	/** Returns the default limits with the given timeouts. */
	static PortLimits limits(Duration handshake, Duration greeting, Duration frame) {
		PortLimits usual = PortLimits.DEFAULT;
		return new PortLimits(usual.messageBytes(), usual.connectionsPerAddress(), usual.connections(), handshake,
				greeting, frame);
	}

	/** Registers a cleanup task. The tasks run in reverse order on {@link #close()}. */
	public void atEnd(Runnable close) {
		this.open.push(close);
	}

	public static ServerAddress address(ClusterPort port) {
		return new ServerAddress("127.0.0.1", port.port());
	}

	/** Returns the number of connections that the port rejected for any reason. */
	static long refused(ClusterPort port) {
		return port.stats().refused().values().stream().mapToLong(Long::longValue).sum();
	}

	public static CallRequest request(long id) {
		return CallRequest.newBuilder()
			.setId(id)
			.setTimeoutMillis(10_000)
			.setStatus(StatusQuery.getDefaultInstance())
			.build();
	}

	public static ConditionFactory soon() {
		return Awaitility.await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(5));
	}

	@Override
	public void close() {
		while (!this.open.isEmpty()) {
			this.open.pop().run();
		}
	}

}
