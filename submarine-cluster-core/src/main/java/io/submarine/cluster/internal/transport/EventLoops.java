package io.submarine.cluster.internal.transport;

import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.submarine.cluster.internal.transport.guard.PortGuard;

/** The threads of one port or connector, which serve all of its connections. */
final class EventLoops implements AutoCloseable {

	private static final long CLOSE_SECONDS = 5;

	private static final int THREADS = Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));

	private final EventLoopGroup group;

	EventLoops() {
		this(THREADS);
	}

	EventLoops(int threads) {
		this.group = new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory(PortGuard.THREADS, true),
				NioIoHandler.newFactory());
	}

	EventLoopGroup group() {
		return this.group;
	}

	/** Returns the thread for a new outgoing connection. */
	EventLoop next() {
		return this.group.next();
	}

	/** Ends the threads, and waits for them unless the caller is one of them. */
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
