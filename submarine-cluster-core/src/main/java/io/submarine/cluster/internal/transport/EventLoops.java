package io.submarine.cluster.internal.transport;

import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.transport.guard.PortGuard;

/**
 * A group of Netty event loop threads that serves all connections of one
 * {@link ClusterPort} or {@link GrpcConnector}.
 */
final class EventLoops implements AutoCloseable {

	private static final long CLOSE_SECONDS = 5;

	private static final int THREADS = Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));

	private final EventLoopGroup group;

	EventLoops() {
		this(THREADS);
	}

	EventLoops(int threads) {
		this(threads, new DefaultThreadFactory(PortGuard.THREADS, true));
	}

	EventLoops(int threads, ThreadFactory factory) {
		// Netty starts each thread when its event loop is first used, which can be the
		// connection to a new Raft leader. The event loop queues its tasks until the
		// thread has started.
		Executor starter = (loop) -> DaemonThreads.start(PortGuard.THREADS, factory, DaemonThreads.asEngine(loop));
		this.group = new MultiThreadIoEventLoopGroup(threads, starter, NioIoHandler.newFactory());
	}

	EventLoopGroup group() {
		return this.group;
	}

	/**
	 * Returns the event loop to use for a new outgoing connection.
	 */
	EventLoop next() {
		return this.group.next();
	}

	/**
	 * Shuts down the event loops and waits for their threads to exit. Does not wait when
	 * called on one of those threads, because a thread cannot wait for itself.
	 */
	@Override
	public void close() {
		try {
			ServerNameResolver.awaitDeliveries(CLOSE_SECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		var unused = this.group.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS);
		try {
			if (StreamSupport.stream(this.group.spliterator(), false).noneMatch(EventExecutor::inEventLoop)) {
				this.group.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

}
