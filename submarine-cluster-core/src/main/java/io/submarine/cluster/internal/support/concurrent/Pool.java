package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * An executor that runs potentially blocking tasks concurrently. A task never runs on the
 * submitting thread and is never rejected. Even tasks that are submitted after
 * {@link #stop} are run, so that the dependent stages of every future are executed.
 * Implementations must be thread-safe.
 */
public interface Pool extends Executor {

	/**
	 * Waits up to the given timeout for the submitted tasks to finish, and then
	 * interrupts those that are still running. Tasks that have not started by then are
	 * still run, on new threads.
	 */
	void stop(Duration limit);

}
