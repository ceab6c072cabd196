package io.submarine.cluster.internal.server;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;

import io.submarine.cluster.internal.support.concurrent.BoundedPool;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.ThreadLoop;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The threads and thread pools of one {@link ServerRuntime}. All threads are daemon
 * threads.
 */
final class Threads implements AutoCloseable {

	private static final Logger logger = Loggers.get(Threads.class);

	private static final Duration IDLE = Duration.ofSeconds(5);

	private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

	private final Loop timer;

	private final Loop disk;

	private final BoundedPool raft;

	private final BoundedPool entries;

	private final BoundedPool readers;

	private final BoundedPool streams;

	private final BoundedPool background;

	private final BoundedPool listeners;

	private final String name;

	private final Consumer<Throwable> errors;

	private volatile @Nullable Thread backgroundThread;

	/**
	 * Creates the threads and thread pools.
	 * @param errors called with each {@link Error} that is thrown on one of the threads,
	 * except for the listener thread
	 */
	Threads(String name, Consumer<Throwable> errors) {
		this.name = name;
		this.errors = errors;
		this.timer = new ThreadLoop(name + "-timer", errors);
		this.disk = new ThreadLoop(name + "-disk", errors);
		// If the queue is full, the submitting thread handles the message itself, so
		// that no vote is dropped.
		this.raft = pool(name + "-raft", 8, 4096, new ThreadPoolExecutor.CallerRunsPolicy());
		this.entries = pool(name + "-entries", 1, Integer.MAX_VALUE, new ThreadPoolExecutor.DiscardPolicy());
		// After shutdown, run the task on the calling thread so that the read is
		// rejected. A client that received no response would not try another server.
		this.readers = pool(name + "-readers", 2, Integer.MAX_VALUE, (task, stopped) -> task.run());
		this.streams = pool(name + "-streams", 2, Integer.MAX_VALUE, (task, stopped) -> task.run());
		ThreadFactory writers = new DaemonThreads(name + "-background");
		this.background = new BoundedPool((worker) -> writers.newThread(() -> {
			this.backgroundThread = Thread.currentThread();
			guarded(worker, errors);
		}), 1, IDLE, Integer.MAX_VALUE, new ThreadPoolExecutor.DiscardPolicy());
		// An Error thrown by a listener comes from application code, so it is not
		// reported as a server failure.
		this.listeners = new BoundedPool(new DaemonThreads(name + "-listeners"), 1, IDLE, Integer.MAX_VALUE,
				new ThreadPoolExecutor.DiscardPolicy());
	}

	/**
	 * Runs periodic and delayed tasks, which must not block.
	 */
	Loop timer() {
		return this.timer;
	}

	/**
	 * Runs the checks of the free disk space. They have a dedicated thread because they
	 * can be slow and must not be delayed by other tasks.
	 */
	Loop disk() {
		return this.disk;
	}

	/**
	 * Handles requests from other servers, which may block on disk I/O.
	 */
	BoundedPool raft() {
		return this.raft;
	}

	/**
	 * Processes, in order, the log entries from the leader that cannot be handled
	 * directly on a network event loop.
	 */
	BoundedPool entries() {
		return this.entries;
	}

	/**
	 * Completes reads that could not be served immediately.
	 */
	BoundedPool readers() {
		return this.readers;
	}

	/**
	 * Serves change feeds and scans, which can occupy a thread for a long time.
	 */
	BoundedPool streams() {
		return this.streams;
	}

	/**
	 * Writes snapshots and runs other slow tasks on a single thread.
	 */
	BoundedPool background() {
		return this.background;
	}

	/**
	 * Calls the status listeners, which may block.
	 */
	BoundedPool listeners() {
		return this.listeners;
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
			logger.error("A task on one of the server's threads threw an unexpected exception", ex);
		}
		catch (Error ex) {
			errors.accept(ex);
		}
	}

	/**
	 * Starts a dedicated thread for a task that may hang.
	 */
	Thread start(String purpose, Runnable task) {
		Thread thread = new DaemonThreads(this.name + "-" + purpose).newThread(task);
		thread.start();
		return thread;
	}

	/**
	 * Stops the background thread and waits for it to exit, so that it cannot write any
	 * more files. Stops waiting if the thread is parked, because it is then waiting for
	 * the lock of a Raft node that will never stop.
	 */
	void finishBackground() {
		this.background.shutdownNow();
		for (Thread thread = this.backgroundThread; thread != null && !DaemonThreads.join(thread, IDLE);) {
			if (thread.getState() == Thread.State.WAITING) {
				return;
			}
		}
	}

	/**
	 * Stops all threads and waits a limited time for them to exit. The thread of a
	 * listener that never returns keeps running.
	 */
	@Override
	public void close() {
		List<Loop> loops = List.of(this.timer, this.disk);
		List<BoundedPool> pools = List.of(this.raft, this.entries, this.readers, this.streams, this.background,
				this.listeners);
		// Signal all threads before waiting for any of them, so that they shut down in
		// parallel.
		loops.forEach((loop) -> loop.close(Duration.ZERO));
		pools.forEach(BoundedPool::shutdown);
		Clock clock = this.timer.clock();
		long deadline = clock.nanoTime() + CLOSE_TIMEOUT.toNanos();
		loops.forEach((loop) -> loop.close(Duration.ofNanos(deadline - clock.nanoTime())));
		pools.forEach((pool) -> DaemonThreads.join(pool, Duration.ofNanos(deadline - clock.nanoTime())));
	}

}
