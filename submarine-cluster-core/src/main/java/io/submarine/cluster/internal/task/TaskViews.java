package io.submarine.cluster.internal.task;

import java.time.Instant;
import java.util.List;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.Recurrence;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskRun;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.job.JobInfo;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.task.TaskInfo;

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
		return new TaskInfo(task.getKey().getType(), task.getKey().getId(), text(task.getGroup()),
				TaskInfo.State.valueOf(view.getState().name()), task.getPaused(),
				task.hasRecurrence() ? Schedules.toApi(task.getRecurrence().getSchedule()) : null,
				instant(view.getNextMillis()), history(task), lastFailure(task));
	}

	/** Presents a job whose record has not been migrated yet. */
	static TaskView ofOld(StoredTask job) {
		Recurrence recurrence = job.getRecurrence();
		boolean off = job.getPaused() || recurrence.hasSchedule() || recurrence.getNextMillis() == TaskKeys.NEVER;
		return TaskView.newBuilder()
			.setTask(job)
			.setNextMillis(off ? 0 : recurrence.getNextMillis())
			.setRequestedMillis(recurrence.getRequestedMillis())
			.build();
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

	private static JobRun run(TaskRun run) {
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
