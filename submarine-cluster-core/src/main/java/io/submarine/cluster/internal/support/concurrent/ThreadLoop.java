package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A {@link Loop} that runs on a dedicated daemon thread. The thread is started when the
 * first task is submitted.
 */
public final class ThreadLoop implements Loop {

	private static final Logger logger = Loggers.get(ThreadLoop.class);

	private static final long IDLE_SECONDS = 10;

	/**
	 * The longest delay, which is more than a century. With longer delays, the executor's
	 * comparison of two due times can overflow, which would block all tasks.
	 */
	private static final long MAX_DELAY_NANOS = Long.MAX_VALUE / 2;

	/**
	 * The timer for delayed tasks, which is shared by all clients and servers in the JVM.
	 * It is never closed. Its thread exits when no task is scheduled and no other loop is
	 * in use.
	 */
	static final ThreadLoop TIMER = new ThreadLoop("cluster-timer").endingWhenIdle();

	private final String name;

	private final Consumer<Throwable> errors;

	private final ScheduledThreadPoolExecutor executor;

	/**
	 * A task on the {@link #TIMER} that never becomes due. It keeps the timer's thread
	 * alive until this loop is closed, because failed thread starts can only be retried
	 * from a thread that already exists. Written while synchronized on "this".
	 */
	private volatile @Nullable Task timerReservation;

	private @Nullable ThreadStarter starter;

	ThreadLoop(String name) {
		this(name, (error) -> log(name, error));
	}

	/**
	 * Creates a loop that reports fatal errors to its owner.
	 * @param errors the handler for each {@link Error} that a task throws; exceptions are
	 * only logged
	 */
	public ThreadLoop(String name, Consumer<Throwable> errors) {
		this(name, errors, new DaemonThreads(name));
	}

	ThreadLoop(String name, Consumer<Throwable> errors, ThreadFactory threads) {
		this.name = name;
		this.errors = errors;
		this.executor = new ScheduledThreadPoolExecutor(1, threads) {

			// The executor queues a task before it starts the thread. Capture the future
			// here, because schedule() does not return it if the thread fails to start.
			@Override
			protected <V> RunnableScheduledFuture<V> decorateTask(Runnable task, RunnableScheduledFuture<V> future) {
				((ScheduledTask) task).future = future;
				return future;
			}

		};
		this.executor.setRemoveOnCancelPolicy(true);
	}

	private ThreadLoop endingWhenIdle() {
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
		if (this.timerReservation == null && this != TIMER) {
			reserveTimer();
		}
		ScheduledTask scheduled = new ScheduledTask(task);
		try {
			// If the executor is shut down concurrently, it cancels the task instead of
			// throwing an exception.
			return this.executor.schedule(scheduled, Math.min(delayNanos, MAX_DELAY_NANOS), TimeUnit.NANOSECONDS)
				.isCancelled() ? Task.DROPPED : scheduled;
		}
		catch (RejectedExecutionException ex) {
			return Task.DROPPED;
		}
		catch (OutOfMemoryError ex) {
			if (scheduled.future == null || this == TIMER) {
				scheduled.cancel();
				throw ex;
			}
			starter().start();
			return scheduled;
		}
	}

	private synchronized void reserveTimer() {
		if (this.timerReservation == null && !this.executor.isShutdown()) {
			this.timerReservation = TIMER.schedule(() -> {
			}, MAX_DELAY_NANOS);
			LogQueue.SHARED.loopOpened();
		}
	}

	boolean hasTasks() {
		return !this.executor.getQueue().isEmpty();
	}

	private synchronized ThreadStarter starter() {
		if (this.starter == null) {
			this.starter = new ThreadStarter(this.name, TIMER, this.executor::prestartCoreThread);
		}
		return this.starter;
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
		releaseTimer();
		DaemonThreads.join(this.executor, limit);
	}

	private synchronized void releaseTimer() {
		Task reservation = this.timerReservation;
		if (reservation != null) {
			reservation.cancel();
			this.timerReservation = null;
			LogQueue.SHARED.loopClosed();
		}
	}

	private final class ScheduledTask implements Runnable, Task {

		private final Runnable task;

		private volatile @Nullable Future<?> future;

		ScheduledTask(Runnable task) {
			this.task = task;
		}

		@Override
		public void run() {
			ThreadLoop.this.run(this.task);
		}

		@Override
		public void cancel() {
			Future<?> queued = this.future;
			if (queued != null) {
				queued.cancel(false);
			}
		}

	}

}
