package io.submarine.cluster.internal.concurrent;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Loop} that runs on a dedicated daemon thread. The thread is started when the
 * first task is submitted.
 */
public final class ThreadLoop implements Loop {

	private static final Logger logger = LoggerFactory.getLogger(ThreadLoop.class);

	private static final long IDLE_SECONDS = 10;

	private final String name;

	private final Consumer<Throwable> errors;

	private final ScheduledThreadPoolExecutor executor;

	ThreadLoop(String name) {
		this(name, (error) -> log(name, error));
	}

	/**
	 * Creates a loop that reports fatal errors to its owner.
	 * @param errors the handler for each {@link Error} that a task throws; exceptions are
	 * only logged
	 */
	public ThreadLoop(String name, Consumer<Throwable> errors) {
		this.name = name;
		this.errors = errors;
		this.executor = new ScheduledThreadPoolExecutor(1, new DaemonThreads(name));
		this.executor.setRemoveOnCancelPolicy(true);
	}

	ThreadLoop endingWhenIdle() {
		this.executor.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
		this.executor.allowCoreThreadTimeOut(true);
		return this;
	}

	@Override
	public Clock clock() {
		return Clock.SYSTEM;
	}

	@Override
	public Task schedule(Runnable task, long delayNanos) {
		try {
			Future<?> scheduled = this.executor.schedule(() -> run(task), delayNanos, TimeUnit.NANOSECONDS);
			// If the executor is shut down concurrently, it cancels the task instead of
			// throwing an exception.
			return scheduled.isCancelled() ? Task.DROPPED : () -> scheduled.cancel(false);
		}
		catch (RejectedExecutionException ex) {
			return Task.DROPPED;
		}
	}

	private void run(Runnable task) {
		try {
			task.run();
		}
		catch (Error ex) {
			this.errors.accept(ex);
		}
		catch (Throwable ex) {
			log(this.name, ex);
		}
	}

	static void log(String name, Throwable failure) {
		logger.error("A task on the event loop '{}' threw an unexpected exception. The loop continues with "
				+ "its other tasks.", name, failure);
	}

	@Override
	public void close(Duration limit) {
		this.executor.shutdownNow();
		DaemonThreads.join(this.executor, limit);
	}

}
