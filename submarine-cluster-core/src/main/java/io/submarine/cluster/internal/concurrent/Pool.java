package io.submarine.cluster.internal.concurrent;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs tasks that may block, several at a time. A task never runs on the thread that
 * submits it, and is never rejected: tasks that are submitted after {@link #stop} run,
 * too, so that each future gets its continuation. Thread-safe.
 */
public interface Pool extends Executor {

	/**
	 * Waits for the tasks, then interrupts them. Tasks that have not begun by then still
	 * run, on other threads.
	 */
	void stop(Duration limit);

}
