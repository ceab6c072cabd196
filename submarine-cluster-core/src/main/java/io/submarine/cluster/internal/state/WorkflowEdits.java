package io.submarine.cluster.internal.state;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

import io.submarine.cluster.internal.protocol.Header;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.RefusedSuccess;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.StoredWorkflow;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEditResult.Outcome;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskResult;
import io.submarine.cluster.internal.protocol.WorkflowPart;
import io.submarine.cluster.internal.protocol.WorkflowView;
import io.submarine.cluster.internal.state.TaskQueue.Due;
import io.submarine.cluster.internal.state.WorkflowIndex.Step;

/**
 * Starts, advances and ends workflows. Their tasks are ordinary stored tasks, whose keys
 * contain the workflow's number.
 */
final class WorkflowEdits {

	private static final long RETENTION_MILLIS = 24 * 3_600_000L;

	private static final long RETENTION_IF_FULL_MILLIS = 600_000;

	private WorkflowEdits() {
	}

	/** Returns whether the tasks of a start are valid, and form stages without a gap. */
	static boolean isValidStart(TaskEdit start) {
		return start.getEditsList().stream().allMatch(WorkflowEdits::isValidTask) && areStages(stepsOf(start));
	}

	/** Leaves out the task that follows a failure or a cancellation. */
	private static List<TaskEdit> stepsOf(TaskEdit start) {
		List<TaskEdit> tasks = start.getEditsList();
		return (!tasks.isEmpty() && tasks.getLast().getStage() == 0) ? tasks.subList(0, tasks.size() - 1) : tasks;
	}

	private static boolean areStages(List<TaskEdit> tasks) {
		int stage = 0;
		for (TaskEdit task : tasks) {
			if (task.getStage() < Math.max(1, stage) || task.getStage() > stage + 1) {
				return false;
			}
			stage = task.getStage();
		}
		return stage > 0 && tasks.size() <= TaskKeys.MAX_WORKFLOW_TASKS
				&& tasks.stream().map(TaskEdit::getKey).distinct().count() == tasks.size();
	}

	private static boolean isValidTask(TaskEdit task) {
		return task.getAction() == Action.ENQUEUE && !task.hasSchedule() && !TaskKeys.isJob(task.getKey())
				&& !task.getKey().getId().isEmpty() && TaskChanges.isValid(task);
	}

	static Outcome apply(Draft draft, TaskEdit edit) {
		if (edit.getAction() == Action.START_WORKFLOW) {
			return start(draft, edit);
		}
		WorkflowIndex workflow = draft.tasks.fair().workflows().get(edit.getKey());
		if (workflow == null) {
			return Outcome.MISSING;
		}
		if (edit.getSequence() != 0 && edit.getSequence() != workflow.stored().getNumber()) {
			return Outcome.CHANGED;
		}
		return switch (edit.getAction()) {
			case RETRY_WORKFLOW -> retry(draft, workflow);
			case CANCEL_WORKFLOW -> edit.getEditsList().stream().allMatch((task) -> isUnfinished(draft, workflow, task))
					? cancel(draft, edit.getKey()) : Outcome.MISSING;
			default -> delete(draft, workflow);
		};
	}

	private static boolean isUnfinished(Draft draft, WorkflowIndex workflow, TaskEdit task) {
		return draft.tasks.find(keyOf(workflow.stored(), task)) != null;
	}

	private static Outcome start(Draft draft, TaskEdit edit) {
		deleteExpired(draft);
		TaskStore before = draft.tasks;
		if (before.fair().workflows().containsKey(edit.getKey())) {
			return Outcome.NO_EFFECT;
		}
		List<TaskEdit> steps = stepsOf(edit);
		StoredWorkflow.Builder started = StoredWorkflow.newBuilder()
			.setKey(edit.getKey())
			.setNumber(TaskChanges.nextNumber(draft))
			.setStage(1)
			.setStages(steps.getLast().getStage())
			.setStartedMillis(draft.timeMillis);
		if (steps.size() < edit.getEditsCount()) {
			TaskEdit otherwise = edit.getEditsList().getLast();
			started.setOtherwise(task(draft, edit.getKey(), otherwise, true, edit.getHeadersList()));
		}
		StoredWorkflow workflow = save(draft, started);
		steps.forEach((task) -> store(draft, workflow, task, task.getStage(), edit.getHeadersList()));
		TaskQuota.check(draft, before, edit);
		return Outcome.APPLIED;
	}

	private static StoredWorkflow save(Draft draft, StoredWorkflow.Builder changed) {
		StoredWorkflow workflow = changed.build();
		draft.tasks = draft.tasks.with(draft.tasks.fair().with(workflow));
		return workflow;
	}

	private static TaskKey keyOf(StoredWorkflow workflow, TaskEdit task) {
		return task.getKey().toBuilder().setNumber(workflow.getNumber()).build();
	}

	private static void store(Draft draft, StoredWorkflow workflow, TaskEdit edit, int stage, List<Header> headers) {
		StoredTask.Builder task = task(draft, workflow.getKey(), edit, stage > workflow.getStage(), headers);
		task.getPartBuilder().setStage(stage);
		TaskChanges.save(draft, numbered(draft, task, workflow.getNumber()));
	}

	private static StoredTask.Builder task(Draft draft, TaskKey workflow, TaskEdit edit, boolean held,
			List<Header> headers) {
		StoredTask.Builder task = StoredTask.newBuilder()
			.setKey(edit.getKey())
			.setPart(WorkflowPart.newBuilder()
				.setWorkflow(workflow)
				.setHeld(held)
				.setDelayMillis(held ? edit.getDelayMillis() : 0));
		headers.forEach(task::addHeaders);
		return TaskControls.fill(draft, task, edit);
	}

	private static StoredTask.Builder numbered(Draft draft, StoredTask.Builder task, long number) {
		return task.setKey(draft.tasks.withSharedType(task.getKey().toBuilder().setNumber(number).build()))
			.setSequence(TaskChanges.nextNumber(draft));
	}

	/**
	 * Stores the result of a task and the tasks that it has added, and releases the next
	 * stage if it was the last.
	 * @param task the task without its claim
	 * @return the refusal if nothing was changed, and otherwise null
	 */
	static RefusedSuccess.@Nullable Builder succeed(Draft draft, StoredTask.Builder task, TaskResult result) {
		TaskStore before = draft.tasks;
		WorkflowIndex workflow = before.fair().workflow(task.getPart().getWorkflow());
		RefusedSuccess.Builder refusal = check(before, workflow, result);
		if (refusal != null) {
			return refusal;
		}
		List<Header> headers = List.copyOf(task.getHeadersList());
		task.getPartBuilder().setSucceeded(true);
		TaskChanges.save(draft,
				task.setData(result.getValue())
					.clearHeaders()
					.clearRetry()
					.clearHoldsSlot()
					.clearFailed()
					.clearHandedBack());
		result.getAddedList()
			.forEach((added) -> store(draft, workflow.stored(), added, workflow.stored().getStage(), headers));
		Stream<String> grown = result.getAddedList().stream().map((added) -> added.getKey().getType());
		boolean oldest = before.fair().running().headSet(workflow.stored().getNumber()).isEmpty();
		if (!TaskQuota.admits(draft, before, (result.getAddedCount() > 0) ? grown : Stream.of(task.getKey().getType()),
				Math.max(result.getHeadroom(), oldest ? TaskQuota.OLDEST_WORKFLOW_HEADROOM : 0))) {
			draft.tasks = before;
			return RefusedSuccess.newBuilder().setCause(RefusedSuccess.Cause.MEMORY);
		}
		advance(draft, workflow.stored().getKey());
		return null;
	}

	private static RefusedSuccess.@Nullable Builder check(TaskStore store, WorkflowIndex workflow, TaskResult result) {
		if (workflow.steps().size() + result.getAddedCount() > TaskKeys.MAX_WORKFLOW_TASKS) {
			return RefusedSuccess.newBuilder().setCause(RefusedSuccess.Cause.TOO_MANY_TASKS);
		}
		if (result.getValue().size() > TaskKeys.MAX_RESULT_BYTES
				|| !result.getAddedList().stream().allMatch(WorkflowEdits::isValidTask)) {
			return RefusedSuccess.newBuilder().setCause(RefusedSuccess.Cause.MALFORMED);
		}
		Set<TaskKey> keys = new HashSet<>();
		for (TaskEdit added : result.getAddedList()) {
			if (!keys.add(added.getKey()) || store.tasks().containsKey(keyOf(workflow.stored(), added))) {
				return RefusedSuccess.newBuilder()
					.setCause(RefusedSuccess.Cause.DUPLICATE_ID)
					.setSubject(added.getKey().getId());
			}
		}
		return null;
	}

	/** Ends the current stage if a task that has just finished was its last. */
	static void advance(Draft draft, TaskKey key) {
		WorkflowIndex workflow = draft.tasks.fair().workflow(key);
		StoredWorkflow stored = workflow.stored();
		if (workflow.open() > 0) {
			return;
		}
		if (workflow.failed() > 0) {
			storeOtherwise(draft, stored);
		}
		else if (stored.getStage() == stored.getStages()) {
			end(draft, stored, StoredWorkflow.Outcome.SUCCEEDED);
		}
		else {
			save(draft, stored.toBuilder().setStage(stored.getStage() + 1));
			workflow.stage(stored.getStage() + 1)
				.forEach((step) -> release(draft, draft.tasks.get(step.key()).toBuilder()));
		}
	}

	private static void release(Draft draft, StoredTask.Builder task) {
		task.setDueMillis(Math.max(task.getDueMillis(), draft.timeMillis + task.getPart().getDelayMillis()));
		task.getPartBuilder().clearHeld().clearDelayMillis();
		TaskChanges.save(draft, task);
	}

	/** Needs no check of the quota, which has counted the task since the start. */
	private static void storeOtherwise(Draft draft, StoredWorkflow workflow) {
		if (workflow.hasOtherwise()) {
			release(draft, numbered(draft, workflow.getOtherwise().toBuilder(), TaskChanges.nextNumber(draft)));
		}
	}

	private static void end(Draft draft, StoredWorkflow workflow, StoredWorkflow.Outcome outcome) {
		save(draft, workflow.toBuilder().setOutcome(outcome).setEndedMillis(draft.timeMillis).clearOtherwise());
	}

	private static Outcome retry(Draft draft, WorkflowIndex workflow) {
		for (Step step : workflow.stage(workflow.stored().getStage())) {
			StoredTask task = draft.tasks.get(step.key());
			if (task.getFailed()) {
				TaskChanges.save(draft, TaskControls.control(draft, Action.RETRY, task.toBuilder()));
			}
		}
		return (workflow.failed() > 0) ? Outcome.APPLIED : Outcome.NO_EFFECT;
	}

	static Outcome cancel(Draft draft, TaskKey key) {
		WorkflowIndex workflow = draft.tasks.fair().workflow(key);
		if (workflow.hasEnded()) {
			return Outcome.NO_EFFECT;
		}
		for (Step step : workflow.steps()) {
			StoredTask task = draft.tasks.get(step.key());
			if (!task.getPart().getSucceeded()) {
				TaskControls.cancel(draft, task);
			}
		}
		if (workflow.state() == WorkflowView.State.RUNNING) {
			storeOtherwise(draft, workflow.stored());
		}
		end(draft, workflow.stored(), StoredWorkflow.Outcome.CANCELED);
		return Outcome.APPLIED;
	}

	private static Outcome delete(Draft draft, WorkflowIndex workflow) {
		if (workflow.state() == WorkflowView.State.RUNNING) {
			storeOtherwise(draft, workflow.stored());
		}
		workflow.steps().forEach((step) -> TaskControls.cancel(draft, draft.tasks.get(step.key())));
		draft.tasks = draft.tasks.with(draft.tasks.fair().replace(workflow.stored().getKey(), null));
		return Outcome.APPLIED;
	}

	static boolean hasExpired(TaskStore store, Limits limits, long nowMillis) {
		TreePSet<Due> ended = store.fair().ended();
		return !ended.isEmpty() && nowMillis - ended.first().atMillis() >= (TaskQuota.isKeptPartFull(store, limits)
				? RETENTION_IF_FULL_MILLIS : RETENTION_MILLIS);
	}

	static void deleteExpired(Draft draft) {
		int deleted = 0;
		while (deleted < Expiry.BATCH && hasExpired(draft.tasks, draft.limits, draft.timeMillis)) {
			WorkflowIndex workflow = draft.tasks.fair().workflow(draft.tasks.fair().ended().first().key());
			delete(draft, workflow);
			deleted += 1 + workflow.steps().size();
		}
	}

}
