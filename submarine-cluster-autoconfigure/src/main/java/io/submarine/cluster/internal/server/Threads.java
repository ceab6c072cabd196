package io.submarine.cluster.internal.server;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads of one server, from its start to its stop. All are daemons. */
final class Threads implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(Threads.class);

	private static final Duration IDLE = Duration.ofSeconds(5);

	private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

	/** For periodic and delayed tasks, which must not block. */
	final Timer timer;

	/** For checks of the free disk space, which may be slow and must not wait. */
	final Timer disk;

	/** For requests of peers, which may wait for the disk. */
	final ExecutorService raft;

	/** For entries of the leader that an event loop cannot take, in their order. */
	final ExecutorService entries;

	/** For reads that had to wait. */
	final ExecutorService readers;

	/** For feeds and scans, which may keep their threads busy for long. */
	final ExecutorService streams;

	/** For snapshots and other slow tasks. */
	final ExecutorService background;

	/** For status listeners, which may block. */
	final ExecutorService listeners;

	Threads(String name) {
		this.timer = new Timer(name + "-timer");
		this.disk = new Timer(name + "-disk");
		// When the queue is full, the sender handles its message itself: no vote is lost.
		this.raft = pool(name + "-raft", 8, 4096, new ThreadPoolExecutor.CallerRunsPolicy());
		this.entries = pool(name + "-entries", 1, Integer.MAX_VALUE, new ThreadPoolExecutor.DiscardPolicy());
		// When the server has stopped, the caller itself refuses what it begins: a reader
		// without an answer would not look for another server.
		this.readers = pool(name + "-readers", 2, Integer.MAX_VALUE, (task, stopped) -> task.run());
		this.streams = pool(name + "-streams", 2, Integer.MAX_VALUE, (task, stopped) -> task.run());
		this.background = pool(name + "-background", 1, Integer.MAX_VALUE, new ThreadPoolExecutor.DiscardPolicy());
		this.listeners = pool(name + "-listeners", 1, Integer.MAX_VALUE, new ThreadPoolExecutor.DiscardPolicy());
	}

	private static ExecutorService pool(String name, int threads, int queue, RejectedExecutionHandler onFull) {
		ThreadPoolExecutor pool = new ThreadPoolExecutor(threads, threads, IDLE.toMillis(), TimeUnit.MILLISECONDS,
				new LinkedBlockingQueue<>(queue), daemons(name), onFull);
		pool.allowCoreThreadTimeOut(true);
		return pool;
	}

	private static ThreadFactory daemons(String name) {
		AtomicInteger counter = new AtomicInteger();
		return (task) -> {
			Thread thread = new Thread(task, name + "-" + counter.incrementAndGet());
			thread.setDaemon(true);
			return thread;
		};
	}

	/** Ends all threads, except that of a listener that does not return. */
	@Override
	public void close() {
		this.timer.close();
		this.disk.close();
		List<ExecutorService> all = List.of(this.timer.executor, this.disk.executor, this.raft, this.entries,
				this.readers, this.streams, this.background, this.listeners);
		all.forEach(ExecutorService::shutdown);
		long deadline = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
		all.forEach((executor) -> await(executor, deadline - System.nanoTime()));
	}

	private static void await(ExecutorService executor, long nanos) {
		try {
			if (!executor.awaitTermination(Math.max(0, nanos), TimeUnit.NANOSECONDS)) {
				executor.shutdownNow();
			}
		}
		catch (InterruptedException ex) {
			executor.shutdownNow();
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * One thread for periodic and delayed tasks. An exception is logged and ends nothing.
	 */
	static final class Timer {

		private final ScheduledExecutorService executor;

		Timer(String name) {
			this.executor = Executors.newSingleThreadScheduledExecutor(daemons(name));
		}

		/**
		 * Runs a task once; returns false if the timer is closed and the task will not
		 * run.
		 */
		boolean after(long nanos, Runnable task) {
			try {
				// A timer that is being closed cancels the task without an exception.
				return !this.executor.schedule(() -> guarded(task), nanos, TimeUnit.NANOSECONDS).isCancelled();
			}
			catch (RejectedExecutionException ex) {
				return false;
			}
		}

		/** Runs a task now, and again each time this long after it has ended. */
		void every(long nanos, Runnable task) {
			var unused = this.executor.scheduleWithFixedDelay(() -> guarded(task), 0, nanos, TimeUnit.NANOSECONDS);
		}

		private static void guarded(Runnable task) {
			try {
				task.run();
			}
			catch (Throwable ex) {
				// Even after an error, leases and time limits must be watched.
				logger.error("A timed task failed; a periodic one will run again", ex);
			}
		}

		/** Drops the tasks that have not begun. */
		void close() {
			this.executor.shutdownNow();
		}

	}

}
