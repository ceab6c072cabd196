package io.submarine.cluster.internal.task;

import java.time.Instant;
import java.util.List;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.Recurrence;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.StoredWorkflow;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskRun;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.internal.protocol.TaskWait;
import io.submarine.cluster.internal.protocol.WorkflowView;
import io.submarine.cluster.job.JobInfo;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.task.Priority;
import io.submarine.cluster.task.TaskInfo;
import io.submarine.cluster.task.WaitReason;
import io.submarine.cluster.task.WorkflowInfo;

/**
 * Converts the cluster's view of a task to the types of the API.
 */
public final class TaskViews {

	private static final int HISTORY = 10;

	private TaskViews() {
	}

	public static JobInfo job(TaskView view) {
		StoredTask task = view.getTask();
		Recurrence recurrence = task.getRecurrence();
		return new JobInfo(task.getKey().getId(), Schedules.describe(recurrence), task.getPaused(),
				TaskKeys.isOff(recurrence.getSchedule()), instant(view.getRequestedMillis()),
				instant(view.getNextMillis()), recurrence.getMissed(), history(task), lastFailure(task));
	}

	/**
	 * Returns whether a job is enabled, and its last finished run was a failure.
	 */
	public static boolean hasFailed(TaskView job) {
		return !TaskKeys.isOff(job.getTask().getRecurrence().getSchedule()) && job.getTask()
			.getRunsList()
			.stream()
			.filter((run) -> run.getOutcome() != TaskRun.Outcome.RUNNING)
			.limit(1)
			.anyMatch((run) -> run.getOutcome() == TaskRun.Outcome.FAILED);
	}

	public static TaskInfo task(TaskView view) {
		StoredTask task = view.getTask();
		return new TaskInfo(task.getKey().getType(), task.getKey().getId(), text(task.getGroup()), priority(task),
				text(task.getPart().getWorkflow().getId()), TaskInfo.State.valueOf(view.getState().name()),
				task.getPaused(), task.hasRecurrence() ? Schedules.toApi(task.getRecurrence().getSchedule()) : null,
				instant(view.getNextMillis()), history(task), lastFailure(task));
	}

	/** Describes the task whose final failure a callback reports. */
	public static TaskInfo failed(StoredTask callback) {
		JobRun last = run(callback.getCause());
		return new TaskInfo(TaskKeys.failedTask(callback.getKey()).getType(), callback.getKey().getId(),
				text(callback.getGroup()), priority(callback), text(callback.getPart().getWorkflow().getId()),
				TaskInfo.State.FAILED, false, null, null, List.of(last), last);
	}

	private static Priority priority(StoredTask task) {
		return (task.getRank() < 0) ? Priority.HIGH : (task.getRank() > 0) ? Priority.LOW : Priority.NORMAL;
	}

	/** Returns why a task waits, or null if it does not. */
	public static @Nullable WaitReason wait(TaskView view) {
		TaskWait wait = view.getWait();
		WaitReason.Cause cause = (wait.getCause() != TaskWait.Cause.UNRECOGNIZED)
				? WaitReason.Cause.valueOf(wait.getCause().name()) : WaitReason.Cause.QUEUE;
		return view.hasWait() ? new WaitReason(cause, wait.getLimit(), instant(wait.getUntilMillis())) : null;
	}

	static WorkflowInfo workflow(WorkflowView view, List<TaskView> tasks) {
		StoredWorkflow workflow = view.getWorkflow();
		return new WorkflowInfo(workflow.getKey().getId(), WorkflowInfo.State.valueOf(view.getState().name()),
				workflow.getStage(), workflow.getStages(), Instant.ofEpochMilli(workflow.getStartedMillis()),
				instant(workflow.getEndedMillis()), tasks.stream().map(TaskViews::step).toList());
	}

	private static WorkflowInfo.Step step(TaskView view) {
		StoredTask task = view.getTask();
		return new WorkflowInfo.Step(task.getKey().getType(), stepId(task), text(task.getGroup()),
				task.getPart().getStage(), WorkflowInfo.Step.State.valueOf(view.getState().name()), wait(view),
				(task.getRunsCount() > 0) ? run(task.getRuns(0)) : null);
	}

	/** Returns the ID of a workflow's task without the workflow's prefix. */
	public static String stepId(StoredTask task) {
		return task.getKey().getId().substring(task.getPart().getWorkflow().getId().length() + 1);
	}

	private static List<JobRun> history(StoredTask task) {
		return task.getRunsList().stream().limit(HISTORY).map(TaskViews::run).toList();
	}

	private static @Nullable JobRun lastFailure(StoredTask task) {
		return task.getRunsList()
			.stream()
			.filter((run) -> run.getOutcome() == TaskRun.Outcome.FAILED)
			.findFirst()
			.map(TaskViews::run)
			.orElse(null);
	}

	public static JobRun run(TaskRun run) {
		return new JobRun(Instant.ofEpochMilli(run.getPlannedMillis()), Instant.ofEpochMilli(run.getStartedMillis()),
				instant(run.getEndedMillis()), JobRun.Outcome.valueOf(run.getOutcome().name()), text(run.getFailure()),
				text(run.getMessage()), run.getInstance(), run.getToken(), run.getManual(), run.getAttempt());
	}

	private static @Nullable Instant instant(long millis) {
		return (millis != 0) ? Instant.ofEpochMilli(millis) : null;
	}

	private static @Nullable String text(String value) {
		return value.isEmpty() ? null : value;
	}

}
