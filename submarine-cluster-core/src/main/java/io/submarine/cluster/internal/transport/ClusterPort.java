package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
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
 * The port of a server, for clients and for the other servers of the cluster. It is bound
 * to the configured address only. Thread-safe.
 * <p>
 * Life cycle: add its services with {@link #serve} and {@link #servePeers},
 * {@link #start()} it, and {@link #close()} it after everything that uses it.
 */
public final class ClusterPort implements AutoCloseable {

	private static final long CLOSE_SECONDS = 5;

	private final String cluster;

	private final ServerAddress bind;

	private final TransportSettings settings;

	private final PortGuard guard;

	private final EventLoops loops = new EventLoops();

	/**
	 * Runs no other code, so the port can be closed while one of the loops is blocked.
	 */
	private final EventLoops acceptor = new EventLoops(1);

	private final List<ServerServiceDefinition> services = new CopyOnWriteArrayList<>();

	private final List<Runnable> closing = new CopyOnWriteArrayList<>();

	/** The address at which others reach this server; empty while it starts. */
	private volatile String member = "";

	private @Nullable Server server;

	private boolean closed;

	/**
	 * Creates a port that is not bound yet.
	 * @param cluster the cluster's name; calls for another cluster are rejected
	 * @param bind the address to bind; port 0 takes any free port
	 * @param settings limits, timeouts and security
	 */
	public ClusterPort(String cluster, ServerAddress bind, TransportSettings settings) {
		this.cluster = cluster;
		this.bind = bind;
		this.settings = settings;
		this.guard = new PortGuard(settings.limits(), settings.links().silence(), settings.security(),
				(name) -> name.equals(cluster) ? this.member : null);
	}

	/**
	 * Returns the classes of Netty and gRPC that take longest to initialize.
	 * @return public classes that every port needs, in the order of their use
	 */
	public static List<Class<?>> slowClasses() {
		return List.of(GlobalEventExecutor.class, NioIoHandler.class, SingleThreadIoEventLoop.class,
				NettyServerBuilder.class, PooledByteBufAllocator.class, NioServerSocketChannel.class,
				DefaultChannelId.class, DefaultChannelPipeline.class, ByteBufAllocator.class);
	}

	/**
	 * Adds the service for clients. Call it before {@link #start()}.
	 * @param service answers the calls
	 */
	public void serve(ClusterService service) {
		this.services.add(ClusterMethods.definition(service));
	}

	/**
	 * Adds a service that only the other servers may call. Call it before
	 * {@link #start()}.
	 * @param service answers the calls
	 * @param onClose run when this port closes
	 */
	public void servePeers(ServerServiceDefinition service, Runnable onClose) {
		this.services.add(service);
		this.closing.add(onClose);
	}

	/**
	 * Sets this server's own address. Calls of servers that are meant for another address
	 * are refused from then on.
	 * @param self the address at which others reach this server
	 */
	public void identify(ServerAddress self) {
		this.member = self.toString();
	}

	/**
	 * Names the other servers of the cluster. Calls that are meant for them are refused.
	 * @param servers replaces the earlier ones
	 */
	public void otherServers(Collection<ServerAddress> servers) {
		this.guard.otherServers(servers);
	}

	/**
	 * Connects to another server as a client, on this port's threads.
	 * @param self this server's own address, sent to the other server
	 * @param server the address of the other server
	 * @return a connection, which the caller closes before this port
	 */
	public Connection connect(ServerAddress self, ServerAddress server) {
		return new GrpcConnection(server, new Identity(this.cluster, self.toString(), false), this.loops.next(),
				this.settings, (closed) -> {
				});
	}

	/**
	 * Binds the port and begins to accept connections.
	 * @return the bound address with the actual port
	 * @throws IllegalStateException if the address cannot be bound, or this port was
	 * closed
	 */
	public synchronized ServerAddress start() {
		if (this.closed) {
			throw new IllegalStateException("the cluster port %s was closed".formatted(this.bind));
		}
		if (this.server == null) {
			List<InetAddress> addresses = HostNames.lookUp(this.bind.host());
			if (addresses.isEmpty()) {
				throw new IllegalStateException("cannot bind the cluster port %s: no such host".formatted(this.bind));
			}
			Server built = build(new InetSocketAddress(addresses.get(0), this.bind.port()));
			try {
				this.server = built.start();
			}
			catch (IOException ex) {
				Throwable reason = (ex.getCause() != null) ? ex.getCause() : ex;
				throw new IllegalStateException(
						"cannot bind the cluster port %s: %s".formatted(this.bind, reason.getMessage()), reason);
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
	 * Returns the number of the bound port.
	 * @return -1 if it is not started
	 */
	public synchronized int port() {
		return (this.server != null) ? this.server.getPort() : -1;
	}

	/**
	 * Returns the port's figures.
	 * @return open connections; refused ones and bytes since it was created
	 */
	public ServerStats.Port stats() {
		return this.guard.stats();
	}

	/**
	 * Returns the name of the cluster.
	 * @return the cluster that this port serves
	 */
	public String cluster() {
		return this.cluster;
	}

	/**
	 * Returns the settings.
	 * @return the settings that this port was created with
	 */
	public TransportSettings settings() {
		return this.settings;
	}

	/**
	 * Returns a thread for a connection to another server.
	 * @return one of this port's event loops, in turn
	 */
	public EventLoop nextLoop() {
		return this.loops.next();
	}

	/**
	 * Returns the threads that serve the connections.
	 * @return an executor for each
	 */
	public List<Executor> threads() {
		return StreamSupport.stream(this.loops.group().spliterator(), false).<Executor>map((loop) -> loop).toList();
	}

	/** Ends all connections, calls and threads, and frees the port. */
	@Override
	public synchronized void close() {
		// Each step may be repeated, because an error may have interrupted an earlier
		// call.
		this.closed = true;
		this.closing.forEach(Runnable::run);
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
