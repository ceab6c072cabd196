package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ServerChannel;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.transport.guard.PortGuard;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC server that accepts the connections of a {@link ClusterPort}. It is a separate
 * class so that a port to which nothing connects never loads gRPC or Netty.
 */
final class GrpcServer {

	private static final long CLOSE_SECONDS = 5;

	/** Limits how long a blocked worker can delay the closing of the connections. */
	private static final long SETUP_SECONDS = 1;

	/**
	 * A dedicated event loop for the listening socket. It runs nothing else, so the
	 * socket can be closed even while one of the worker event loops is blocked.
	 */
	private final EventLoops acceptor = new EventLoops(1);

	private final TransportSettings settings;

	private final PortGuard guard;

	private final EventLoops workers;

	private final CompletableFuture<ServerChannel> listening = new CompletableFuture<>();

	private @Nullable Server server;

	GrpcServer(TransportSettings settings, PortGuard guard, EventLoops workers) {
		this.settings = settings;
		this.guard = guard;
		this.workers = workers;
	}

	/**
	 * Takes over a bound socket, including the connections that wait in its backlog. The
	 * caller must close this server even if the method fails.
	 */
	void start(ServerSocketChannel socket, List<ClusterPort.Service> services) throws IOException {
		LinkSettings links = this.settings.links();
		ServerBuilder<?> builder = NettyServerBuilder.forAddress(socket.getLocalAddress())
			.channelFactory(() -> listenOn(socket))
			.bossEventLoopGroup(this.acceptor.group())
			.workerEventLoopGroup(this.workers.group())
			.flowControlWindow(ReconnectingChannel.WINDOW_BYTES)
			.maxConcurrentCallsPerConnection(PortLimits.CALLS_PER_CONNECTION)
			.maxRstFramesPerWindow(PortLimits.RESETS_PER_WINDOW, Math.toIntExact(PortLimits.WINDOW.toSeconds()))
			.directExecutor()
			.decompressorRegistry(ReconnectingChannel.NO_COMPRESSION)
			.keepAliveTime(links.pingInterval().toNanos(), TimeUnit.NANOSECONDS)
			.keepAliveTimeout(links.pingTimeout().toNanos(), TimeUnit.NANOSECONDS);
		this.guard.protect(builder, ClusterMethods.SERVICE, this.settings.environment());
		services.forEach((service) -> service.define(builder::addService));
		this.server = builder.build().start();
	}

	private ServerChannel listenOn(ServerSocketChannel socket) {
		ServerChannel channel = this.guard.listenOn(socket);
		this.listening.complete(channel);
		return channel;
	}

	ServerStats.Port stats() {
		return this.guard.stats();
	}

	void close() {
		if (this.server != null) {
			if (!this.server.isShutdown()) {
				stopAccepting();
			}
			this.server.shutdownNow();
			try {
				this.server.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		}
		this.acceptor.close();
	}

	/**
	 * Closes the listening socket and waits until the workers have set up the accepted
	 * connections. If gRPC sets up a connection during its own shutdown, it can use
	 * resources that it has already released, and Netty then logs a warning.
	 */
	private void stopAccepting() {
		List<Executor> threads = this.workers.threads();
		CountDownLatch done = new CountDownLatch(threads.size());
		var _ = this.listening.join()
			.close()
			.addListener((closed) -> threads.forEach((thread) -> thread.execute(done::countDown)));
		try {
			var _ = done.await(SETUP_SECONDS, TimeUnit.SECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

}
