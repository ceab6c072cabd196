package io.submarine.cluster.internal.server;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;

import io.submarine.cluster.internal.concurrent.BoundedPool;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.concurrent.DaemonThreads;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.concurrent.ThreadLoop;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads of one server, from its start to its stop. All are daemons. */
final class Threads implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(Threads.class);

	private static final Duration IDLE = Duration.ofSeconds(5);

	private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

	/** For periodic and delayed tasks, which must not block. */
	final Loop timer;

	/** For checks of the free disk space, which may be slow and must not wait. */
	final Loop disk;

	/** For requests of peers, which may wait for the disk. */
	final BoundedPool raft;

	/** For entries of the leader that an event loop cannot take, in their order. */
	final BoundedPool entries;

	/** For reads that had to wait. */
	final BoundedPool readers;

	/** For feeds and scans, which may keep their threads busy for long. */
	final BoundedPool streams;

	/** For snapshots and other slow tasks. */
	final BoundedPool background;

	/** For status listeners, which may block. */
	final BoundedPool listeners;

	/** For look-ups of the DNS name, which may hang and are not awaited. */
	final BoundedPool names;

	private final String name;

	private final Consumer<Throwable> errors;

	private volatile @Nullable Thread backgroundThread;

	/**
	 * Creates threads that report their errors.
	 * @param errors receives each {@link Error} on one of them
	 */
	Threads(String name, Consumer<Throwable> errors) {
		this.name = name;
		this.errors = errors;
		this.timer = new ThreadLoop(name + "-timer", errors);
		this.disk = new ThreadLoop(name + "-disk", errors);
		// When the queue is full, the sender handles its message itself: no vote is lost.
		this.raft = pool(name + "-raft", 8, 4096, new ThreadPoolExecutor.CallerRunsPolicy());
		this.entries = pool(name + "-entries", 1, Integer.MAX_VALUE, new ThreadPoolExecutor.DiscardPolicy());
		// When the server has stopped, the caller itself refuses what it begins: a reader
		// without an answer would not look for another server.
		this.readers = pool(name + "-readers", 2, Integer.MAX_VALUE, (task, stopped) -> task.run());
		this.streams = pool(name + "-streams", 2, Integer.MAX_VALUE, (task, stopped) -> task.run());
		ThreadFactory writers = new DaemonThreads(name + "-background");
		this.background = new BoundedPool((worker) -> writers.newThread(() -> {
			this.backgroundThread = Thread.currentThread();
			guarded(worker, errors);
		}), 1, IDLE, Integer.MAX_VALUE, new ThreadPoolExecutor.DiscardPolicy());
		this.names = pool(name + "-names", 1, Integer.MAX_VALUE, new ThreadPoolExecutor.DiscardPolicy());
		// An error of a listener is the application's.
		this.listeners = new BoundedPool(new DaemonThreads(name + "-listeners"), 1, IDLE, Integer.MAX_VALUE,
				new ThreadPoolExecutor.DiscardPolicy());
	}

	private BoundedPool pool(String prefix, int threads, int queue, RejectedExecutionHandler onRejected) {
		ThreadFactory daemons = new DaemonThreads(prefix);
		return new BoundedPool((worker) -> daemons.newThread(() -> guarded(worker, this.errors)), threads, IDLE, queue,
				onRejected);
	}

	private static void guarded(Runnable task, Consumer<Throwable> errors) {
		try {
			task.run();
		}
		catch (RuntimeException ex) {
			logger.error("A task of the server failed", ex);
		}
		catch (Error ex) {
			errors.accept(ex);
		}
	}

	/** Runs a task that may hang on a thread of its own. */
	Thread start(String purpose, Runnable task) {
		Thread thread = new DaemonThreads(this.name + "-" + purpose).newThread(task);
		thread.start();
		return thread;
	}

	/**
	 * Ends the background thread, which writes files. Does not wait for one that is
	 * parked: it waits for the lock of a node that never stops.
	 */
	void finishBackground() {
		this.background.shutdownNow();
		for (Thread thread = this.backgroundThread; thread != null && !DaemonThreads.join(thread, IDLE);) {
			if (thread.getState() == Thread.State.WAITING) {
				return;
			}
		}
	}

	/** Ends all threads, except that of a listener that does not return. */
	@Override
	public void close() {
		List<Loop> loops = List.of(this.timer, this.disk);
		List<BoundedPool> pools = List.of(this.raft, this.entries, this.readers, this.streams, this.background,
				this.listeners);
		// All begin to end before the first is awaited.
		loops.forEach((loop) -> loop.close(Duration.ZERO));
		pools.forEach(BoundedPool::shutdown);
		this.names.shutdown();
		Clock clock = this.timer.clock();
		long deadline = clock.nanoTime() + CLOSE_TIMEOUT.toNanos();
		loops.forEach((loop) -> loop.close(Duration.ofNanos(deadline - clock.nanoTime())));
		pools.forEach((pool) -> DaemonThreads.join(pool, Duration.ofNanos(deadline - clock.nanoTime())));
	}

}
