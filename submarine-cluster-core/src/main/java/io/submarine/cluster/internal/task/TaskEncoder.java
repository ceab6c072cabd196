package io.submarine.cluster.internal.task;

import java.time.Instant;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.protocol.RequestLimits;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.task.Priority;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.Workflow;

/**
 * Validates tasks and workflows, and converts them to edits. Thread-safe.
 */
final class TaskEncoder {

	private static final Pattern NAME = Pattern.compile("[^\\p{Cc}\\p{Cs}]{1," + TaskKeys.MAX_NAME_LENGTH + "}");

	private static final Instant LATEST = Instant.parse("9999-01-01T00:00:00Z");

	private final TaskEngine.Settings settings;

	private final TaskData data;

	TaskEncoder(TaskEngine.Settings settings, TaskData data) {
		this.settings = settings;
		this.data = data;
	}

	/** Validates a type, and adds the application's prefix if it has none. */
	String qualify(String type) {
		return check("type", this.settings.qualify(type));
	}

	TaskEdit.Builder edit(Action action, String type, String id) {
		return TaskEdit.newBuilder().setAction(action).setKey(TaskKeys.of(qualify(type), check("ID", id)));
	}

	TaskEdit.Builder workflowEdit(Action action, String id) {
		return TaskEdit.newBuilder()
			.setAction(action)
			.setKey(TaskKeys.of(this.settings.application(), check("workflow ID", id)));
	}

	/** Converts a task to the edit that enqueues it. */
	TaskEdit.Builder encode(Task task) {
		if (task.schedule() != null && task.id() == null) {
			throw invalid("A recurring task needs an ID, because it would otherwise be stored again at each call.");
		}
		return asFollowUp(encode(task, Objects.requireNonNullElseGet(task.id(), TaskEncoder::newId)));
	}

	private TaskEdit.Builder encode(Task task, String id) {
		JobSchedule schedule = task.schedule();
		String group = task.group();
		Instant time = task.time();
		if (Schedules.millis(task.delay()) == TaskKeys.MAX_MILLIS || (time != null && time.isAfter(LATEST))) {
			throw invalid("The delay of a task must be shorter than 36,500 days.");
		}
		TaskEdit.Builder edit = edit(Action.ENQUEUE, task.type(), id)
			.setGroup((group != null) ? check("group", group) : "")
			.setRank(Integer.signum(task.priority().compareTo(Priority.NORMAL)))
			.setDelayMillis(Schedules.millis(task.delay()))
			.setAtMillis((time != null && time.isAfter(Instant.EPOCH)) ? time.toEpochMilli() : 0);
		if (schedule != null) {
			edit.setSchedule(Schedules.of(schedule, ZoneId.systemDefault()));
		}
		return edit.setData(this.data.write(edit.getKey().getType(), task));
	}

	private static TaskEdit.Builder asFollowUp(TaskEdit.Builder edit) {
		return (CallingThread.task() instanceof Run run) ? run.followUps.mark(edit) : edit;
	}

	static String newId() {
		return UUID.randomUUID().toString();
	}

	/** Converts a workflow to the edit that starts it. */
	TaskEdit encode(Workflow workflow) {
		String id = Objects.requireNonNullElseGet(workflow.id(), TaskEncoder::newId);
		TaskEdit.Builder start = asFollowUp(workflowEdit(Action.START_WORKFLOW, id));
		long count = workflow.stages().stream().mapToLong(List::size).sum();
		if (count == 0 || count > TaskKeys.MAX_WORKFLOW_TASKS) {
			throw new NotAppliedException((count == 0) ? Reason.INVALID_REQUEST : Reason.LIMIT_EXCEEDED,
					"The %s was not started because it has %s tasks, but must have 1 to %s.".formatted(workflow, count,
							TaskKeys.MAX_WORKFLOW_TASKS),
					null);
		}
		Set<TaskKey> keys = new HashSet<>();
		long bytes = 0;
		for (int stage = 1; stage <= workflow.stages().size(); stage++) {
			for (Task task : workflow.stages().get(stage - 1)) {
				TaskEdit.Builder edit = step(id, task, "#" + (keys.size() + 1)).setStage(stage);
				if (!keys.add(edit.getKey())) {
					throw invalid("The %s was not started because it contains the %s twice.".formatted(workflow, task));
				}
				bytes = add(workflow, start, edit.setDepth(start.getDepth() + stage - 1).build(), bytes);
			}
		}
		Task otherwise = workflow.otherwise();
		if (otherwise != null) {
			add(workflow, start, step(id, otherwise, "#otherwise").setDepth(start.getDepth() + 1).build(), bytes);
		}
		return start.build();
	}

	/** Adds a task to the start of a workflow, and returns the size of its tasks. */
	private static long add(Workflow workflow, TaskEdit.Builder start, TaskEdit task, long earlierBytes) {
		long bytes = earlierBytes + task.getSerializedSize();
		if (bytes > RequestLimits.TRANSACTION_BYTES) {
			throw new NotAppliedException(Reason.LIMIT_EXCEEDED,
					("The %s was not started because its tasks exceed the limit of %s bytes. Store the data "
							+ "elsewhere, and pass its ID to the tasks.")
						.formatted(workflow, RequestLimits.TRANSACTION_BYTES),
					null);
		}
		start.addEdits(task);
		return bytes;
	}

	/** Converts a task of a workflow. */
	TaskEdit.Builder step(String workflow, Task task, String defaultId) {
		if (task.schedule() != null) {
			throw invalid("The %s has a schedule, so it cannot be part of a workflow.".formatted(task));
		}
		return encode(task, workflow + "/" + check("ID", Objects.requireNonNullElse(task.id(), defaultId)));
	}

	private static String check(String what, String name) {
		if (name.length() > TaskKeys.MAX_NAME_LENGTH || !NAME.matcher(name).matches()) {
			throw invalid(
					"The %s '%.100s' of a task is invalid. It must have 1 to %s characters other than control characters."
						.formatted(what, name, TaskKeys.MAX_NAME_LENGTH));
		}
		return name;
	}

	private static NotAppliedException invalid(String message) {
		return new NotAppliedException(Reason.INVALID_REQUEST, message, null);
	}

}
