package io.submarine.cluster.internal.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.transport.guard.PortGuard;
import org.jspecify.annotations.Nullable;

/**
 * A group of Netty event loop threads that serves all connections of one
 * {@link ClusterPort} or {@link NetworkConnector}. The group is created on first use,
 * because a single instance never needs it. This class is thread-safe.
 */
final class EventLoops implements AutoCloseable {

	private static final long CLOSE_SECONDS = 5;

	/**
	 * The number of event loops of a port or a connector. A machine with two cores gets
	 * only one, because a second event loop costs 9% of the write throughput there. The
	 * price is a smaller share of the CPU time while the application is busy, so repeat
	 * the long form of CpuStarvationTests if you change this number.
	 */
	private static final int THREADS = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4);

	private final int threads;

	private final @Nullable ThreadFactory factory;

	private final AtomicInteger outgoing = new AtomicInteger();

	private volatile @Nullable Group group;

	private boolean closed;

	EventLoops() {
		this(THREADS);
	}

	EventLoops(int threads) {
		this(threads, null);
	}

	EventLoops(int threads, @Nullable ThreadFactory factory) {
		this.threads = threads;
		this.factory = factory;
	}

	EventLoopGroup group() {
		return started().loops;
	}

	private Group started() {
		Group present = this.group;
		return (present != null) ? present : create();
	}

	private synchronized Group create() {
		Group present = this.group;
		if (present == null) {
			present = new Group(this.threads, this.factory);
			if (this.closed) {
				present.close();
			}
			this.group = present;
		}
		return present;
	}

	/**
	 * Returns an executor for each thread. Until the group has been created, the
	 * executors run their tasks on the calling thread.
	 */
	List<Executor> threads() {
		return IntStream.range(0, this.threads).<Executor>mapToObj((index) -> (task) -> {
			Group present = this.group;
			if (present != null) {
				present.executors.get(index).execute(task);
			}
			else {
				task.run();
			}
		}).toList();
	}

	/**
	 * Returns the event loop to use for a new outgoing connection. Those connections take
	 * turns independently of the accepted connections, so that a Raft leader's
	 * connections to its followers are spread evenly.
	 */
	EventLoop next() {
		return (EventLoop) started().executors.get(Math.floorMod(this.outgoing.getAndIncrement(), this.threads));
	}

	/**
	 * Shuts down the event loops and waits for their threads to exit. Does not wait when
	 * called on one of those threads, because a thread cannot wait for itself.
	 */
	@Override
	public void close() {
		synchronized (this) {
			this.closed = true;
		}
		Group present = this.group;
		if (present != null) {
			present.close();
		}
	}

	/** Contains all code whose verification would load Netty's classes. */
	private static final class Group {

		private final EventLoopGroup loops;

		private final List<Executor> executors = new ArrayList<>();

		Group(int threads, @Nullable ThreadFactory custom) {
			ThreadFactory factory = (custom != null) ? custom : new DefaultThreadFactory(PortGuard.THREADS, true);
			// Netty starts each thread when its event loop is first used, which can be
			// the connection to a new Raft leader. The event loop queues its tasks until
			// the thread has started.
			Executor starter = (loop) -> DaemonThreads.start(PortGuard.THREADS, factory, DaemonThreads.asEngine(loop));
			this.loops = new MultiThreadIoEventLoopGroup(threads, starter, NioIoHandler.newFactory());
			this.loops.forEach(this.executors::add);
		}

		void close() {
			var _ = this.loops.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS);
			try {
				if (StreamSupport.stream(this.loops.spliterator(), false).noneMatch(EventExecutor::inEventLoop)) {
					this.loops.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
				}
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		}

	}

}
