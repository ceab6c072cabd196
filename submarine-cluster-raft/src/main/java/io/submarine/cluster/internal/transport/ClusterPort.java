package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.DefaultChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.support.HostNames;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.frame.DisconnectException;
import io.submarine.cluster.internal.transport.frame.Frame;
import io.submarine.cluster.internal.transport.guard.GreetingRules;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import com.google.common.base.Throwables;
import com.google.protobuf.MessageLite;

/**
 * The endpoint on which a server accepts connections from clients and from the other
 * servers of the cluster. The port binds only to the configured address. This class is
 * thread-safe.
 * <p>
 * To use a port, register its services with {@link #serve} and {@link #servePeers}, and
 * then call {@link #start()}. Call {@link #close()} only after all components that use
 * the port have been closed.
 */
public final class ClusterPort implements AutoCloseable {

	private static final Logger logger = Loggers.get(ClusterPort.class);

	private static final long RETRY_MILLIS = 500;

	/** The operating system reduces this value to its own limit. */
	private static final int BACKLOG = Integer.MAX_VALUE;

	private final String cluster;

	private final ServerAddress bind;

	private final TransportSettings settings;

	private final EventLoops loops = new EventLoops();

	private volatile @Nullable ClusterService clientService;

	private volatile @Nullable PeerService peerService;

	/**
	 * The open outgoing connections. The set is also the lock that orders
	 * {@link #connect} and {@link #close}. The monitor of the port would cause a
	 * deadlock, because callers connect while they hold a lock that their close callback
	 * needs.
	 */
	private final Set<Connection> outgoing = ConcurrentHashMap.newKeySet();

	private volatile Runnable onClose = () -> {
	};

	/**
	 * The address at which other instances reach this server. Empty until
	 * {@link #identify} is called during startup.
	 */
	private volatile String member = "";

	private volatile Set<String> otherServers = Set.of();

	private volatile int number = -1;

	private @Nullable ServerSocketChannel socket;

	/** Reports the first connection to a port that is started on demand. */
	private @Nullable Selector firstConnection;

	/** Is incomplete while a thread uses {@link #firstConnection}. */
	private CompletableFuture<Boolean> waitEnded = CompletableFuture.completedFuture(true);

	private volatile @Nullable PortServer server;

	private volatile boolean closed;

	/**
	 * Creates a port without binding it.
	 * @param cluster the name of the cluster; calls addressed to a different cluster are
	 * rejected
	 * @param bind the address to bind to; port 0 selects any free port
	 * @param settings the limits, timeouts and security settings
	 */
	public ClusterPort(String cluster, ServerAddress bind, TransportSettings settings) {
		this.cluster = cluster;
		this.bind = bind;
		this.settings = settings;
	}

	/**
	 * Returns the Netty classes that take longest to initialize, so that they can be
	 * preloaded during startup.
	 * @return public classes that every port needs, in the order in which they are first
	 * used
	 */
	public static List<Class<?>> slowClasses() {
		return List.of(GlobalEventExecutor.class, NioIoHandler.class, SingleThreadIoEventLoop.class,
				NioServerSocketChannel.class, DefaultChannelId.class, DefaultChannelPipeline.class,
				ByteBufAllocator.class);
	}

	/**
	 * Registers the service that clients call. Must be called before {@link #start()}.
	 * @param service the service that handles client requests
	 */
	public void serve(ClusterService service) {
		this.clientService = service;
	}

	/**
	 * Registers the service that only the other servers may call. Must be called before
	 * {@link #start()}.
	 * @param service the service that handles Raft requests
	 * @param onClose a callback that runs when this port is closed
	 */
	public void servePeers(PeerService service, Runnable onClose) {
		this.peerService = service;
		this.onClose = onClose;
	}

	/**
	 * Sets this server's own address. From then on, the port rejects calls from other
	 * servers that are addressed to a different address.
	 * @param self the address at which other instances reach this server
	 */
	public void identify(ServerAddress self) {
		this.member = self.toString();
	}

	/**
	 * Sets the addresses of the other servers in the cluster. The port rejects calls that
	 * are addressed to one of those servers, which can arrive here because of a stale DNS
	 * record.
	 * @param servers the addresses, which replace any that were set earlier
	 */
	public void otherServers(Collection<ServerAddress> servers) {
		this.otherServers = servers.stream().map(ServerAddress::toString).collect(Collectors.toSet());
	}

	/**
	 * Opens a connection to another server in the client role, using this port's event
	 * loops.
	 * @param self this server's own address, which is sent to the other server as the
	 * caller's name
	 * @param server the address of the other server
	 * @return the connection, which is closed with this port at the latest. If the port
	 * is already closed, all calls on the connection fail
	 */
	public Connection connect(ServerAddress self, ServerAddress server) {
		ServerConnection connection = new ServerConnection(server, new Identity(this.cluster, self.toString(), false),
				this.loops.next(), this.settings, this.outgoing::remove);
		synchronized (this.outgoing) {
			if (!this.closed) {
				this.outgoing.add(connection);
				connection.open();
				return connection;
			}
		}
		connection.close();
		return connection;
	}

	/**
	 * Binds the port and starts accepting connections.
	 * @return the bound address, including the actual port number
	 * @throws IllegalStateException if the address cannot be bound or this port has been
	 * closed
	 */
	public synchronized ServerAddress start() {
		try {
			startServer();
			return new ServerAddress(this.bind.host(), this.number);
		}
		catch (IOException ex) {
			throw cannotOpen(ex.getMessage(), ex);
		}
	}

	/**
	 * Binds the port, but starts the event loops only when the first connection arrives.
	 * That connection waits in the backlog of the socket in the meantime. Call this
	 * method at most once, instead of {@link #start()}.
	 * @param onFailure receives the cause if the event loops cannot be started, and must
	 * then have this port closed
	 * @return the bound address, including the actual port number
	 * @throws IllegalStateException if the address cannot be bound or this port has been
	 * closed
	 */
	public synchronized ServerAddress startOnDemand(Consumer<Throwable> onFailure) {
		try {
			ServerSocketChannel bound = boundSocket();
			Selector selector = Selector.open();
			this.firstConnection = selector;
			bound.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
			CompletableFuture<Boolean> ended = new CompletableFuture<>();
			new DaemonThreads("submarine-cluster-port").newThread(() -> awaitConnection(selector, ended, onFailure))
				.start();
			this.waitEnded = ended;
			return new ServerAddress(this.bind.host(), this.number);
		}
		catch (IOException ex) {
			throw cannotOpen(ex.getMessage(), ex);
		}
	}

	private void awaitConnection(Selector selector, CompletableFuture<Boolean> ended, Consumer<Throwable> onFailure) {
		try {
			// After a spurious wake-up, the event loops merely start earlier than
			// necessary.
			try (selector) {
				selector.select();
			}
			finally {
				ended.complete(true);
			}
			startServerWithRetries();
		}
		catch (IOException | InterruptedException | RuntimeException | Error ex) {
			// A failure no longer matters once the port has been closed.
			if (!this.closed) {
				onFailure.accept(ex);
			}
		}
	}

	/**
	 * Starts serving, and retries after I/O errors. The event loops need file
	 * descriptors, and a temporary shortage must not stop a server that serves its own
	 * instance.
	 */
	private synchronized void startServerWithRetries() throws IOException, InterruptedException {
		LogLimiter retryWarning = new LogLimiter();
		while (!this.closed) {
			try {
				startServer();
				return;
			}
			catch (IOException | RuntimeException ex) {
				Throwable cause = Throwables.getRootCause(ex);
				if (!(cause instanceof IOException) || !boundSocket().isOpen()) {
					throw ex;
				}
				if (retryWarning.once()) {
					logger.warn("Cluster port {} cannot accept connections yet and will keep trying. Cause: {}",
							this.number, cause.getMessage());
				}
				closeServer();
				this.server = null;
				wait(RETRY_MILLIS);
			}
		}
	}

	private ServerSocketChannel boundSocket() throws IOException {
		if (this.closed) {
			throw cannotOpen("it has already been closed", null);
		}
		if (this.socket == null) {
			this.socket = ServerSocketChannel.open();
		}
		if (this.number < 0) {
			List<InetAddress> addresses = HostNames.lookUp(this.bind.host());
			if (addresses.isEmpty()) {
				throw cannotOpen("the host name cannot be resolved", null);
			}
			// Unlike the channel, its socket view reports an unsupported address family
			// as an IOException.
			this.socket.socket().bind(new InetSocketAddress(addresses.get(0), this.bind.port()), BACKLOG);
			this.number = this.socket.socket().getLocalPort();
		}
		return this.socket;
	}

	private void startServer() throws IOException {
		ServerSocketChannel bound = boundSocket();
		if (this.server == null) {
			GreetingRules rules = new GreetingRules(this.cluster,
					Objects.requireNonNullElse(this.settings.environment(), ""), () -> this.member,
					(address) -> this.otherServers.contains(address));
			PortServer created = new PortServer(this.settings, rules, this.clientService, this.peerService);
			this.server = created;
			created.start(bound, this.loops);
		}
	}

	private IllegalStateException cannotOpen(@Nullable String reason, @Nullable Throwable cause) {
		return new IllegalStateException("cluster port %s could not be opened: %s".formatted(this.bind, reason), cause);
	}

	/**
	 * Returns the port number that this port is bound to.
	 * @return the port number, or -1 if the port has not been started
	 */
	public int port() {
		return this.number;
	}

	/**
	 * Returns connection and traffic statistics for this port.
	 * @return the number of open connections, and the totals of rejected connections and
	 * transferred bytes since the port was created
	 */
	public ServerStats.Port stats() {
		PortServer started = this.server;
		return (started != null) ? started.stats() : new ServerStats.Port(0, Map.of(), 0, 0);
	}

	/**
	 * Returns the name of the cluster that this port serves.
	 * @return the cluster name
	 */
	public String cluster() {
		return this.cluster;
	}

	/**
	 * Returns the settings that this port was created with.
	 * @return the transport settings
	 */
	public TransportSettings settings() {
		return this.settings;
	}

	/**
	 * Returns the event loop to use for a new outgoing connection to another server.
	 * @return one of this port's event loops, selected round-robin
	 */
	public EventLoop nextLoop() {
		return this.loops.next();
	}

	/**
	 * Returns the event loops that serve this port's connections.
	 * @return one executor for each event loop thread. Until the event loops are needed,
	 * the executors run their tasks on the calling thread
	 */
	public List<Executor> threads() {
		return this.loops.threads();
	}

	/**
	 * Closes all connections and calls, stops the event loops, and releases the port.
	 */
	@Override
	public synchronized void close() {
		// There is no early return if the port is already marked as closed, because an
		// error may have aborted an earlier call. Every step is idempotent.
		synchronized (this.outgoing) {
			this.closed = true;
		}
		notifyAll();
		try {
			this.onClose.run();
			this.outgoing.forEach(Connection::close);
		}
		finally {
			// The server could never restart if the port remained bound.
			try {
				closeServer();
				this.loops.close();
			}
			finally {
				closeSocket();
			}
		}
	}

	private void closeServer() {
		PortServer started = this.server;
		if (started != null) {
			started.close();
		}
	}

	private void closeSocket() {
		try {
			// A socket is not released while it is registered with an open selector.
			if (this.firstConnection != null) {
				// Let the waiting thread close the selector. Under Wine, closing it from
				// another thread corrupts the native heap and crashes the JVM.
				this.firstConnection.wakeup();
				this.waitEnded.join();
				this.firstConnection.close();
			}
			if (this.socket != null) {
				this.socket.close();
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Cannot close cluster port " + this.bind, ex);
		}
	}

	/** Handles the requests of other servers. */
	@FunctionalInterface
	public interface PeerService {

		/**
		 * Handles a request on an event loop, without blocking.
		 * @param request the request
		 * @param caller the remote address of the connection
		 * @param response must receive the response, on any thread
		 * @throws DisconnectException if the frame is not a valid request
		 */
		void handle(Frame request, String caller, Consumer<MessageLite> response) throws DisconnectException;

	}

}
