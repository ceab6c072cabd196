package io.submarine.cluster.task;

import java.time.Instant;
import java.util.Optional;

import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.lock.ClusterLock;

/**
 * Describes the run of a task or job that is in progress. A {@link TaskHandler} method
 * can declare a parameter of this type.
 */
public interface TaskContext {

	/**
	 * Returns the run that the current thread is executing.
	 * @return the context, or empty outside a task handler or job
	 */
	static Optional<TaskContext> current() {
		return Optional.ofNullable((TaskContext) CallingThread.task());
	}

	/**
	 * Returns the ID of the task, or the name of the job.
	 * @return the ID
	 */
	String id();

	/**
	 * Returns the time for which the run was scheduled, or at which a task without a
	 * schedule became due.
	 * @return the time, which is the same for all attempts
	 */
	Instant planned();

	/**
	 * Returns the number of the attempt.
	 * @return 1 for the first attempt, and a higher number after each failure or
	 * interruption
	 */
	int attempt();

	/**
	 * Returns the lock of the run, with which you can fence writes. The library releases
	 * the lock when the run ends, so closing it has no effect.
	 * @return the lock
	 */
	ClusterLock lock();

}
