package io.submarine.cluster.task;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import org.jspecify.annotations.Nullable;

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
	 * Returns the ID of the task, or the name of the job. In a workflow, the ID has the
	 * prefix {@code <workflow ID>/}.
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
	 * the lock when the run ends, so closing it has no effect. Lists and watches do not
	 * include the entry of its key.
	 * @return the lock
	 */
	ClusterLock lock();

	/**
	 * Returns the ID of the workflow to which the task belongs.
	 * @return the ID, or {@code null} outside a workflow
	 */
	@Nullable String workflowId();

	/**
	 * Adds a task to the current stage of the workflow, if and only if this run succeeds.
	 * The run fails finally if the workflow already has a task with that type and ID, or
	 * would have more than 1,000 tasks. If a run adds the same task with an ID again, for
	 * example under {@code @Retryable}, the repetition is ignored.
	 * @param task the task, which must not have a schedule
	 * @throws IllegalStateException if this is not the run of a task in a workflow, or
	 * the run has ended
	 * @throws io.submarine.cluster.NotAppliedException if the task is invalid
	 */
	void add(Task task);

	/**
	 * Reads the return values of the workflow's tasks of one type that have succeeded.
	 * @param <T> the type of the results
	 * @param type the type of the tasks
	 * @param resultType the class of the results
	 * @return an immutable map by the IDs of the tasks, without the workflow's prefix, in
	 * the order of the workflow. It omits the tasks that have returned nothing
	 * @throws IllegalStateException outside a workflow
	 * @throws io.submarine.cluster.ReadFailedException if the results cannot be read
	 */
	<T> Map<String, T> results(String type, Class<T> resultType);

}
