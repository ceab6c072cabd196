package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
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
import io.submarine.cluster.internal.transport.guard.PortGuard;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC endpoint on which a server accepts connections from clients and from the other
 * servers of the cluster. The port binds only to the configured address. This class is
 * thread-safe.
 * <p>
 * To use a port, register its services with {@link #serve} and {@link #servePeers}, and
 * then call {@link #start()}. Call {@link #close()} only after all components that use
 * the port have been closed.
 */
public final class ClusterPort implements AutoCloseable {

	private static final long CLOSE_SECONDS = 5;

	private final String cluster;

	private final ServerAddress bind;

	private final TransportSettings settings;

	private final PortGuard guard;

	private final EventLoops loops = new EventLoops();

	/**
	 * A dedicated event loop for the listening socket. It runs nothing else, so the
	 * socket can be closed even while one of the worker event loops is blocked.
	 */
	private final EventLoops acceptor = new EventLoops(1);

	private final List<ServerServiceDefinition> services = new CopyOnWriteArrayList<>();

	/**
	 * The open outgoing connections. The set is also the lock that orders
	 * {@link #connect} and {@link #close}. The monitor of the port would cause a
	 * deadlock, because callers connect while they hold a lock that their close callback
	 * needs.
	 */
	private final Set<GrpcConnection> outgoing = ConcurrentHashMap.newKeySet();

	private final List<Runnable> closing = new CopyOnWriteArrayList<>();

	/**
	 * The address at which other instances reach this server. Empty until
	 * {@link #identify} is called during startup.
	 */
	private volatile String member = "";

	private @Nullable Server server;

	private boolean closed;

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
		this.guard = new PortGuard(settings.limits(), settings.links().silence(), settings.security(),
				(name) -> name.equals(cluster) ? this.member : null);
	}

	/**
	 * Returns the Netty and gRPC classes that take longest to initialize, so that they
	 * can be preloaded during startup.
	 * @return public classes that every port needs, in the order in which they are first
	 * used
	 */
	public static List<Class<?>> slowClasses() {
		return List.of(GlobalEventExecutor.class, NioIoHandler.class, SingleThreadIoEventLoop.class,
				NettyServerBuilder.class, PooledByteBufAllocator.class, NioServerSocketChannel.class,
				DefaultChannelId.class, DefaultChannelPipeline.class, ByteBufAllocator.class);
	}

	/**
	 * Registers the service that clients call. Must be called before {@link #start()}.
	 * @param service the service that handles client requests
	 */
	public void serve(ClusterService service) {
		this.services.add(ClusterMethods.definition(service));
	}

	/**
	 * Registers a service that only the other servers may call. Must be called before
	 * {@link #start()}.
	 * @param service the gRPC service definition
	 * @param onClose a callback that runs when this port is closed
	 */
	public void servePeers(ServerServiceDefinition service, Runnable onClose) {
		this.services.add(service);
		this.closing.add(onClose);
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
		this.guard.otherServers(servers);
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
		GrpcConnection connection = new GrpcConnection(server, new Identity(this.cluster, self.toString(), false),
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
		if (this.closed) {
			throw new IllegalStateException(
					"cluster port %s could not be opened: it has already been closed".formatted(this.bind));
		}
		if (this.server == null) {
			List<InetAddress> addresses = HostNames.lookUp(this.bind.host());
			if (addresses.isEmpty()) {
				throw new IllegalStateException(
						"cluster port %s could not be opened: the host name cannot be resolved".formatted(this.bind));
			}
			Server built = build(new InetSocketAddress(addresses.get(0), this.bind.port()));
			try {
				this.server = built.start();
			}
			catch (IOException ex) {
				Throwable reason = (ex.getCause() != null) ? ex.getCause() : ex;
				throw new IllegalStateException(
						"cluster port %s could not be opened: %s".formatted(this.bind, reason.getMessage()), reason);
			}
		}
		return new ServerAddress(this.bind.host(), port());
	}

	private Server build(InetSocketAddress address) {
		LinkSettings links = this.settings.links();
		NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
			.bossEventLoopGroup(this.acceptor.group())
			.workerEventLoopGroup(this.loops.group())
			.directExecutor()
			.decompressorRegistry(ReconnectingChannel.NO_COMPRESSION)
			.keepAliveTime(links.pingInterval().toNanos(), TimeUnit.NANOSECONDS)
			.keepAliveTimeout(links.pingTimeout().toNanos(), TimeUnit.NANOSECONDS)
			.flowControlWindow(ReconnectingChannel.WINDOW_BYTES);
		this.guard.protect(builder, ClusterMethods.SERVICE, this.settings.environment());
		this.services.forEach(builder::addService);
		return builder.build();
	}

	/**
	 * Returns the port number that this port is bound to.
	 * @return the port number, or -1 if the port has not been started
	 */
	public synchronized int port() {
		return (this.server != null) ? this.server.getPort() : -1;
	}

	/**
	 * Returns connection and traffic statistics for this port.
	 * @return the number of open connections, and the totals of rejected connections and
	 * transferred bytes since the port was created
	 */
	public ServerStats.Port stats() {
		return this.guard.stats();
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
	 * @return one executor for each event loop thread
	 */
	public List<Executor> threads() {
		return StreamSupport.stream(this.loops.group().spliterator(), false).<Executor>map((loop) -> loop).toList();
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
		this.closing.forEach(Runnable::run);
		// gRPC logs an error if a channel outlives its event loop.
		this.outgoing.forEach(GrpcConnection::close);
		if (this.server != null) {
			this.server.shutdownNow();
			try {
				this.server.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		}
		this.loops.close();
		this.acceptor.close();
	}

}
