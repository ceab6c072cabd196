package io.submarine.cluster.internal.server.replicated;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.support.concurrent.BoundedPool;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.ThreadLoop;

/**
 * The threads and thread pools of one {@link ServerRuntime}. All threads are daemon
 * threads.
 *
 * @param timer runs periodic and delayed tasks, which must not block
 * @param disk checks the free disk space, which can be slow and must not be delayed by
 * other tasks
 * @param raft handles requests from other servers, which may block on disk I/O
 * @param entries processes, in order, the log entries from the leader that cannot be
 * handled directly on a network event loop
 * @param readers completes reads that could not be served immediately
 * @param streams serves change feeds and scans, which can occupy a thread for a long time
 * @param background writes snapshots and runs other slow tasks on a single thread
 * @param backgroundThread the most recent thread of {@code background}
 * @param listeners calls the status listeners, which may block
 */
record Threads(String name, Loop timer, Loop disk, BoundedPool raft, BoundedPool entries, BoundedPool readers,
		BoundedPool streams, BoundedPool background, AtomicReference<@Nullable Thread> backgroundThread,
		BoundedPool listeners) implements AutoCloseable {

	private static final Logger logger = Loggers.get(Threads.class);

	private static final Duration IDLE = Duration.ofSeconds(5);

	private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

	/**
	 * Creates the threads and thread pools.
	 * @param errors called with each {@link Error} that is thrown on one of the threads,
	 * except for the listener thread
	 */
	static Threads create(String name, Consumer<Throwable> errors) {
		Loop timer = new ThreadLoop(name + "-timer", errors);
		Loop disk = new ThreadLoop(name + "-disk", errors);
		// If the queue is full, the submitting thread handles the message itself, so
		// that no vote is dropped.
		BoundedPool raft = pool(errors, name + "-raft", 8, 4096, new ThreadPoolExecutor.CallerRunsPolicy());
		BoundedPool entries = pool(errors, name + "-entries", 1, Integer.MAX_VALUE,
				new ThreadPoolExecutor.DiscardPolicy());
		// After shutdown, run the task on the calling thread so that the read is
		// rejected. A client that received no response would not try another server.
		BoundedPool readers = pool(errors, name + "-readers", 2, Integer.MAX_VALUE, (task, stopped) -> task.run());
		BoundedPool streams = pool(errors, name + "-streams", 2, Integer.MAX_VALUE, (task, stopped) -> task.run());
		AtomicReference<@Nullable Thread> backgroundThread = new AtomicReference<>();
		ThreadFactory writers = new DaemonThreads(name + "-background");
		BoundedPool background = new BoundedPool((worker) -> writers.newThread(() -> {
			backgroundThread.set(Thread.currentThread());
			guarded(worker, errors);
		}), 1, IDLE, Integer.MAX_VALUE, new ThreadPoolExecutor.DiscardPolicy());
		// An Error thrown by a listener comes from application code, so it is not
		// reported as a server failure.
		BoundedPool listeners = new BoundedPool(new DaemonThreads(name + "-listeners"), 1, IDLE, Integer.MAX_VALUE,
				new ThreadPoolExecutor.DiscardPolicy());
		return new Threads(name, timer, disk, raft, entries, readers, streams, background, backgroundThread, listeners);
	}

	private static BoundedPool pool(Consumer<Throwable> errors, String prefix, int threads, int queue,
			RejectedExecutionHandler onRejected) {
		ThreadFactory daemons = new DaemonThreads(prefix);
		return new BoundedPool((worker) -> daemons.newThread(() -> guarded(worker, errors)), threads, IDLE, queue,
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
		for (Thread thread = this.backgroundThread.get(); thread != null && !DaemonThreads.join(thread, IDLE);) {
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
