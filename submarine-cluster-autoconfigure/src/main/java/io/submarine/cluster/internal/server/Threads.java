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
import java.util.function.Consumer;

import io.submarine.cluster.internal.concurrent.Clock;
import org.jspecify.annotations.Nullable;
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

	private final String name;

	private final Consumer<Throwable> errors;

	private volatile @Nullable Thread backgroundThread;

	/**
	 * Creates the threads.
	 * @param errors receives each {@link Error} on one of them
	 */
	Threads(String name, Consumer<Throwable> errors) {
		this.name = name;
		this.errors = errors;
		this.timer = new Timer(name + "-timer", errors);
		this.disk = new Timer(name + "-disk", errors);
		// When the queue is full, the sender handles its message itself: no vote is lost.
		this.raft = pool(name + "-raft", 8, 4096, new ThreadPoolExecutor.CallerRunsPolicy());
		this.entries = pool(name + "-entries", 1, Integer.MAX_VALUE, new ThreadPoolExecutor.DiscardPolicy());
		// When the server has stopped, the caller itself refuses what it begins: a reader
		// without an answer would not look for another server.
		this.readers = pool(name + "-readers", 2, Integer.MAX_VALUE, (task, stopped) -> task.run());
		this.streams = pool(name + "-streams", 2, Integer.MAX_VALUE, (task, stopped) -> task.run());
		ThreadFactory writers = daemons(name + "-background");
		this.background = pool((worker) -> writers.newThread(() -> {
			this.backgroundThread = Thread.currentThread();
			guarded(worker, errors);
		}), 1, Integer.MAX_VALUE, new ThreadPoolExecutor.DiscardPolicy());
		// An error of a listener is the application's.
		this.listeners = pool(daemons(name + "-listeners"), 1, Integer.MAX_VALUE,
				new ThreadPoolExecutor.DiscardPolicy());
	}

	private ExecutorService pool(String prefix, int threads, int queue, RejectedExecutionHandler onFull) {
		ThreadFactory daemons = daemons(prefix);
		return pool((worker) -> daemons.newThread(() -> guarded(worker, this.errors)), threads, queue, onFull);
	}

	private static ExecutorService pool(ThreadFactory factory, int threads, int queue,
			RejectedExecutionHandler onFull) {
		ThreadPoolExecutor pool = new ThreadPoolExecutor(threads, threads, IDLE.toMillis(), TimeUnit.MILLISECONDS,
				new LinkedBlockingQueue<>(queue), factory, onFull);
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

	private static void guarded(Runnable task, Consumer<Throwable> errors) {
		try {
			task.run();
		}
		catch (RuntimeException ex) {
			logger.error("A task of the server failed; a periodic one will run again", ex);
		}
		catch (Error ex) {
			errors.accept(ex);
		}
	}

	/** Runs a task that may hang on a thread of its own. */
	Thread start(String purpose, Runnable task) {
		Thread thread = daemons(this.name + "-" + purpose).newThread(task);
		thread.start();
		return thread;
	}

	/**
	 * Waits for the end of a thread, also if the caller is interrupted.
	 * @return whether it has ended
	 */
	static boolean join(Thread thread, Duration limit) {
		long deadline = Clock.SYSTEM.nanoTime() + limit.toNanos();
		boolean interrupted = false;
		for (long left = limit.toNanos(); left > 0 && thread.isAlive(); left = deadline - Clock.SYSTEM.nanoTime()) {
			try {
				TimeUnit.NANOSECONDS.timedJoin(thread, left);
			}
			catch (InterruptedException ex) {
				interrupted = true;
			}
		}
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
		return !thread.isAlive();
	}

	/**
	 * Ends the background thread, which writes files. Does not wait for one that is
	 * parked: it waits for the lock of a node that never stops.
	 */
	void finishBackground() {
		this.background.shutdownNow();
		for (Thread thread = this.backgroundThread; thread != null && !join(thread, IDLE);) {
			if (thread.getState() == Thread.State.WAITING) {
				return;
			}
		}
	}

	/** Ends all threads, except that of a listener that does not return. */
	@Override
	public void close() {
		this.timer.close();
		this.disk.close();
		List<ExecutorService> all = List.of(this.timer.executor, this.disk.executor, this.raft, this.entries,
				this.readers, this.streams, this.background, this.listeners);
		all.forEach(ExecutorService::shutdown);
		long deadline = Clock.SYSTEM.nanoTime() + CLOSE_TIMEOUT.toNanos();
		all.forEach((executor) -> await(executor, deadline - Clock.SYSTEM.nanoTime()));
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
	 * One thread for periodic and delayed tasks. An exception is logged, an error is
	 * reported, and neither ends the thread.
	 */
	static final class Timer {

		private final ScheduledExecutorService executor;

		private final Consumer<Throwable> errors;

		Timer(String name, Consumer<Throwable> errors) {
			this.errors = errors;
			this.executor = Executors.newSingleThreadScheduledExecutor(daemons(name));
		}

		/**
		 * Runs a task once; returns false if the timer is closed and the task will not
		 * run.
		 */
		boolean after(long nanos, Runnable task) {
			try {
				// A timer that is being closed cancels the task without an exception.
				return !this.executor.schedule(() -> guarded(task, this.errors), nanos, TimeUnit.NANOSECONDS)
					.isCancelled();
			}
			catch (RejectedExecutionException ex) {
				return false;
			}
		}

		/** Runs a task now, and again each time this long after it has ended. */
		void every(long nanos, Runnable task) {
			var unused = this.executor.scheduleWithFixedDelay(() -> guarded(task, this.errors), 0, nanos,
					TimeUnit.NANOSECONDS);
		}

		/** Drops the tasks that have not begun. */
		void close() {
			this.executor.shutdownNow();
		}

	}

}
