package io.submarine.cluster.internal.state;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.submarine.cluster.internal.protocol.Failure.Rule;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEditResult.Outcome;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;

/**
 * Applies the commands with which applications and operators change tasks.
 */
final class TaskEdits {

	private TaskEdits() {
	}

	static void check(Draft draft, TaskEdit edit) {
		if (edit.getAction() == Action.UNRECOGNIZED
				|| (edit.getActionValue() > Action.STOP_VALUE && !draft.tasks.isFair())) {
			throw RejectedException.unsupported("operation");
		}
		TaskChanges.require(draft, isValid(edit));
	}

	private static boolean isValid(TaskEdit edit) {
		TaskKey key = edit.getKey();
		boolean named = !key.getId().isEmpty();
		boolean fitsAction = switch (edit.getAction()) {
			case PAUSE, RESUME, RUN_NOW, STOP -> named;
			case CANCEL, RETRY, ENQUEUE, PUT -> named && !TaskKeys.isJob(key);
			case PAUSE_TYPE, RESUME_TYPE -> !TaskKeys.isJob(key);
			case START_WORKFLOW -> named && WorkflowEdits.isValidStart(edit);
			case RETRY_WORKFLOW, CANCEL_WORKFLOW, DELETE_WORKFLOW -> named;
			case BATCH -> edit.getEditsCount() <= Expiry.BATCH && edit.getEditsList()
				.stream()
				.allMatch((each) -> each.getAction() != Action.BATCH && !TaskKeys.stores(each) && isValid(each));
			case UNRECOGNIZED -> false;
		};
		return fitsAction && TaskChanges.isValid(edit);
	}

	/** Applies an edit, and returns the outcomes if it is a batch. */
	static List<Outcome> apply(Draft draft, TaskEdit edit) {
		check(draft, edit);
		if (edit.getAction() == Action.BATCH) {
			List<Outcome> outcomes = new ArrayList<>();
			edit.getEditsList().forEach((each) -> outcomes.add(change(draft, each, true)));
			return List.copyOf(outcomes);
		}
		Outcome outcome = change(draft, edit, false);
		boolean deletes = EnumSet.of(Action.CANCEL, Action.CANCEL_WORKFLOW, Action.DELETE_WORKFLOW)
			.contains(edit.getAction());
		if (outcome == Outcome.CHANGED || (outcome == Outcome.MISSING && !deletes)) {
			throw RejectedException.invalid((outcome == Outcome.CHANGED) ? Rule.TASK_CHANGED : Rule.TASK_NOT_FOUND,
					TaskKeys.isWorkflow(edit) ? "workflow" : "");
		}
		return List.of();
	}

	private static Outcome change(Draft draft, TaskEdit edit, boolean inBatch) {
		Outcome outcome = switch (edit.getAction()) {
			case PAUSE_TYPE, RESUME_TYPE ->
				pauseType(draft, edit.getKey().getType(), edit.getAction() == Action.PAUSE_TYPE);
			default -> TaskKeys.isWorkflow(edit) ? WorkflowEdits.apply(draft, edit) : changeTask(draft, edit, inBatch);
		};
		if (outcome == Outcome.APPLIED) {
			TaskChanges.signal(draft);
		}
		return outcome;
	}

	private static Outcome pauseType(Draft draft, String type, boolean paused) {
		FairQueue queue = draft.tasks.fair().queue(type);
		if (queue.settings().getPaused() == paused) {
			return Outcome.NO_EFFECT;
		}
		// A snapshot leaves out a store that has never issued a number.
		TaskChanges.nextNumber(draft);
		draft.tasks = draft.tasks.with(queue.with(queue.settings().toBuilder().setPaused(paused)));
		return Outcome.APPLIED;
	}

	private static Outcome changeTask(Draft draft, TaskEdit edit, boolean inBatch) {
		TaskStore before = draft.tasks;
		StoredTask stored = TaskKeys.stores(edit) ? before.tasks().get(edit.getKey()) : before.find(edit.getKey());
		StoredTask present = (stored != null && !stored.getCanceled()) ? stored : null;
		if ((present != null) ? !isAsExpected(present, edit) : edit.getToken() != 0 && !inBatch) {
			return Outcome.CHANGED;
		}
		if (TaskKeys.stores(edit)) {
			if (edit.getAction() == Action.PUT || present == null || present.getFailed()) {
				TaskControls.store(draft, edit, stored);
				TaskQuota.check(draft, before, edit);
			}
		}
		else if (present == null) {
			return Outcome.MISSING;
		}
		else if (edit.getAction() == Action.CANCEL) {
			// A sequence number selects one of the tasks that share a type and an ID.
			((edit.getSequence() != 0) ? Stream.of(present) : before.unfinished(edit.getKey()))
				.forEach((task) -> cancel(draft, edit, task));
		}
		else if (!inBatch || !TaskControls.startsDisabledJob(present, edit.getAction())) {
			TaskChanges.save(draft, TaskControls.control(draft, edit.getAction(), present.toBuilder()));
		}
		return (before.head().equals(draft.tasks.head())
				&& Objects.equals(stored, draft.tasks.tasks().get((stored != null) ? stored.getKey() : edit.getKey())))
						? Outcome.NO_EFFECT : Outcome.APPLIED;
	}

	private static void cancel(Draft draft, TaskEdit edit, StoredTask task) {
		if (!TaskKeys.isStep(task)) {
			TaskControls.cancel(draft, task);
		}
		// The outbox has a second row, which is in order with those of the workflow.
		else if (!edit.getCommitted()) {
			WorkflowEdits.cancel(draft, task.getPart().getWorkflow());
		}
	}

	private static boolean isAsExpected(StoredTask task, TaskEdit edit) {
		return (edit.getToken() == 0 || (task.getRunsCount() > 0 && task.getRuns(0).getToken() == edit.getToken()))
				&& (edit.getSequence() == 0 || edit.getSequence() == task.getSequence())
				&& (!edit.hasState() || edit.getState() == TaskWaits.stateOf(task).getNumber());
	}

}
