package io.submarine.cluster.task;

import java.util.List;
import java.util.Optional;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;

/**
 * Stores, inspects and controls tasks. All operations apply to the whole cluster, and
 * work on any instance. A type without a slash gets the prefix
 * {@code <spring.application.name>/}.
 * <p>
 * Inside a database transaction, {@link #enqueue}, {@link #put} and {@link #cancel} take
 * effect if and only if that transaction commits. So do the other changes if the
 * transaction has already changed the same task, or has started its workflow. Otherwise,
 * they take effect immediately. Reads do not see the changes of an open transaction. A
 * read-only transaction sends its changes directly before its commit, so that commit
 * needs the cluster.
 * <p>
 * A call that names an ID or a group follows all changes that transactions of this
 * application have committed for them, on any instance. It fails if these changes cannot
 * be applied within the operation timeout. A list waits for them for up to a second.
 * <p>
 * A reactive transaction cannot be detected. If the application has a reactive
 * transaction manager, those three methods therefore require {@link #immediately()} on a
 * non-blocking thread, and outside a JDBC transaction while any reactive transaction is
 * open.
 * <p>
 * Implementations are thread-safe, and the methods block. A change throws a
 * {@link NotAppliedException} if it was rejected, for example with the reason
 * {@code STORE_FULL} if the quota of tasks is full, and an
 * {@link OutcomeUnknownException} if it may have been applied. A read throws a
 * {@link ReadFailedException}.
 */
public interface ClusterTasks {

	/**
	 * Stores a task, unless a task with the same type and ID is waiting, running or
	 * paused. A task that has failed finally is replaced. If this instance has the
	 * handler, the method rejects data that the handler's parameter type would drop, such
	 * as a field of a subclass.
	 * @param task the task
	 * @return the ID of the task
	 */
	String enqueue(Task task);

	/**
	 * Stores a task, and replaces any task with the same type and ID. A run that is in
	 * progress continues, and the new task waits for it. A recurring task that replaces a
	 * recurring task keeps the pause and the history.
	 * @param task the task
	 * @return the ID of the task
	 */
	String put(Task task);

	/**
	 * Deletes a task with its pause and history. A run that is in progress loses its lock
	 * and is interrupted. Does nothing if the task does not exist. For the task of a
	 * workflow, it cancels the workflow. If several tasks have this type and ID, it
	 * cancels all of them.
	 * @param type the type of the task
	 * @param id the ID of the task
	 */
	void cancel(String type, String id);

	/**
	 * Returns a variant that ignores the caller's database transaction. Its tasks can
	 * start before the commit, and a rollback does not undo its changes.
	 * @return a view of the same tasks
	 */
	ClusterTasks immediately();

	/**
	 * Gives a failed task a new series of attempts, or ends the wait for a retry.
	 * @param type the type of the task
	 * @param id the ID of a task that exists
	 */
	void retry(String type, String id);

	/**
	 * Prevents a task from starting until it is resumed. A run that is in progress
	 * continues.
	 * @param type the type of the task
	 * @param id the ID of a task that exists
	 */
	void pause(String type, String id);

	/**
	 * Ends a pause. The cron times of the pause are not caught up.
	 * @param type the type of the task
	 * @param id the ID of a task that exists
	 */
	void resume(String type, String id);

	/**
	 * Prevents all present and future tasks of a type from starting until the type is
	 * resumed. Runs that are in progress continue.
	 * @param type the type of the tasks
	 */
	void pause(String type);

	/**
	 * Ends the pause of a type. Tasks that were paused individually stay paused.
	 * @param type the type of the tasks
	 */
	void resume(String type);

	/**
	 * Applies {@link #retry} to all matching tasks. This takes several steps, so a failed
	 * call may have retried some tasks. It ignores the caller's transaction.
	 * @param filter selects the tasks
	 * @return the number of tasks that had failed or were waiting for a retry
	 */
	int retryAll(TaskFilter filter);

	/**
	 * Applies {@link #cancel} to all matching tasks. This takes several steps, so a
	 * failed call may have canceled some tasks. It ignores the caller's transaction.
	 * @param filter selects the tasks
	 * @return the number of canceled tasks, in which each canceled workflow counts once
	 */
	int cancelAll(TaskFilter filter);

	/**
	 * Explains why a task has not started.
	 * @param type the type of the task
	 * @param id the ID of the task
	 * @return the reason, or empty if the task is running, has failed or does not exist
	 */
	Optional<WaitReason> whyWaiting(String type, String id);

	/**
	 * Requests an additional run of a recurring task, even if it is paused, or makes any
	 * other task due now.
	 * @param type the type of the task
	 * @param id the ID of a task that exists
	 */
	void runNow(String type, String id);

	/**
	 * Returns the state of a task.
	 * @param type the type of the task
	 * @param id the ID of the task
	 * @return the task, or empty if it has succeeded, was canceled or never existed
	 */
	Optional<TaskInfo> find(String type, String id);

	/**
	 * Returns the data of a task.
	 * @param <T> the type of the data
	 * @param type the type of the task
	 * @param id the ID of the task
	 * @param dataType the class of the data
	 * @return the data, or empty if the task does not exist
	 */
	<T> Optional<T> findData(String type, String id, Class<T> dataType);

	/**
	 * Returns all tasks of a type. A long list is read in several steps, so it is not a
	 * snapshot.
	 * @param type the type of the tasks
	 * @return an immutable list, sorted by ID
	 */
	List<TaskInfo> list(String type);

	/**
	 * Returns a page of the tasks of a type that have a given state.
	 * @param type the type of the tasks
	 * @param state the state of the tasks
	 * @param afterId the last ID of the previous page, or an empty string
	 * @param limit the maximum number of tasks, which must be positive
	 * @return an immutable list, sorted by ID
	 */
	List<TaskInfo> list(String type, TaskInfo.State state, String afterId, int limit);

}
