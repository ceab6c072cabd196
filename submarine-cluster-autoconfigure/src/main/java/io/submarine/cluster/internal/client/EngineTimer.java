package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.concurrent.DaemonThreads;

/**
 * The library's own timer for futures: one thread for all clients, which ends when it is
 * idle. It runs no user code and nothing that may block.
 * <p>
 * The JDK's own timer ({@code orTimeout}, {@code delayedExecutor}) is one thread for the
 * whole process, on which the application may run slow code. That would delay the
 * library's time limits.
 */
public final class EngineTimer {

	private static final long IDLE_SECONDS = 10;

	private static final ScheduledThreadPoolExecutor THREAD = create();

	private EngineTimer() {
	}

	private static ScheduledThreadPoolExecutor create() {
		ScheduledThreadPoolExecutor created = new ScheduledThreadPoolExecutor(1, new DaemonThreads("cluster-timer"));
		created.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
		created.allowCoreThreadTimeOut(true);
		created.setRemoveOnCancelPolicy(true);
		return created;
	}

	/**
	 * Runs a task once, on the timer's thread.
	 * @param task neither blocks nor runs user code
	 * @param delay how long to wait
	 * @return cancels the task, which then takes no memory
	 */
	public static Future<?> schedule(Runnable task, Duration delay) {
		return THREAD.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
	}

	/**
	 * Runs tasks on an executor after a delay.
	 * @param delay how long to wait
	 * @param executor where the tasks run; a task that it rejects then is dropped
	 * @return an executor that delays each task
	 */
	public static Executor after(Duration delay, Executor executor) {
		return (task) -> {
			var unused = schedule(() -> executor.execute(task), delay);
		};
	}

}
