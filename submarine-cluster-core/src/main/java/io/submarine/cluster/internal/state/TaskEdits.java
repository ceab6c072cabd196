package io.submarine.cluster.internal.state;

import java.util.Objects;

import io.submarine.cluster.internal.protocol.Failure.Code;
import io.submarine.cluster.internal.protocol.Failure.Rule;
import io.submarine.cluster.internal.protocol.Quotas;
import io.submarine.cluster.internal.protocol.RequestLimits;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands with which applications and operators change tasks.
 */
final class TaskEdits {

	private TaskEdits() {
	}

	static void check(Draft draft, TaskEdit edit) {
		boolean forJobs = switch (edit.getAction()) {
			case PAUSE, RESUME, RUN_NOW, STOP -> true;
			case ENQUEUE, PUT, CANCEL, RETRY -> false;
			case UNRECOGNIZED -> throw RejectedException.unsupported("operation");
		};
		TaskChanges.require(draft,
				TaskChanges.isValid(edit.getKey()) && !edit.getKey().getId().isEmpty()
						&& (forJobs || !TaskKeys.isJob(edit.getKey())) && TaskChanges.isValid(edit.getDelayMillis())
						&& (!edit.hasSchedule() || TaskChanges.isValid(edit.getSchedule()))
						&& edit.getGroup().length() <= TaskKeys.MAX_NAME_LENGTH
						&& edit.getSerializedSize() <= 2 * RequestLimits.VALUE_BYTES);
	}

	static void apply(Draft draft, TaskEdit edit) {
		check(draft, edit);
		StoredTask stored = draft.tasks.tasks().get(edit.getKey());
		StoredTask present = (stored != null && !stored.getCanceled()) ? stored : null;
		if (edit.getToken() != 0 && (present == null || present.getRunsCount() == 0
				|| present.getRuns(0).getToken() != edit.getToken())) {
			throw RejectedException.invalid(Rule.TASK_CHANGED, "");
		}
		TaskStore before = draft.tasks;
		switch (edit.getAction()) {
			case ENQUEUE, PUT -> {
				if (edit.getAction() == Action.PUT || present == null || present.getFailed()) {
					store(draft, edit, stored);
				}
			}
			case CANCEL -> cancel(draft, present);
			default -> {
				if (present == null) {
					throw RejectedException.invalid(Rule.TASK_NOT_FOUND, "");
				}
				TaskChanges.save(draft, control(draft, edit.getAction(), present.toBuilder()));
			}
		}
		if (!before.head().equals(draft.tasks.head())
				|| !Objects.equals(stored, draft.tasks.tasks().get(edit.getKey()))) {
			TaskChanges.signal(draft);
		}
	}

	private static void store(Draft draft, TaskEdit edit, @Nullable StoredTask stored) {
		StoredTask.Builder task;
		if (stored != null && stored.hasRecurrence() && edit.hasSchedule()) {
			// The pause, the history and a run in progress survive a change of a
			// schedule.
			task = stored.toBuilder();
			task.setHoldsSlot(stored.getHoldsSlot() && stored.getGroup().equals(edit.getGroup()));
		}
		else {
			task = successor(draft.tasks.withSharedType(edit.getKey()), stored)
				.setSequence(TaskChanges.nextNumber(draft));
		}
		task.setGroup(edit.getGroup()).setData(edit.getData());
		if (edit.hasSchedule()) {
			TaskChanges.schedule(draft, task, edit.getSchedule());
		}
		else {
			long untilTime = Math.min(Math.max(0, edit.getAtMillis()) - TaskChanges.wall(draft), TaskKeys.MAX_MILLIS);
			// Unlike addAllHeaders, this allocates no list for a task without headers.
			edit.getHeadersList().forEach(task::addHeaders);
			task.setDueMillis(draft.timeMillis + Math.max(edit.getDelayMillis(), untilTime));
		}
		long bytesBefore = draft.tasks.taskBytes();
		TaskChanges.save(draft, task);
		// The caller of a committed row cannot be told of a rejection, and direct calls
		// for its task fail while it waits. It may therefore exceed the quota by half.
		long limit = Quotas.maxTaskBytes(draft.limits);
		if (draft.tasks.taskBytes() > Math.max(bytesBefore, edit.getCommitted() ? limit + limit / 2 : limit)) {
			throw RejectedException.of(Code.STORE_FULL, Rule.TASK_QUOTA, "tasks", draft.tasks.taskBytes(), limit);
		}
	}

	/** Starts an empty task that waits for the claim of its predecessor. */
	private static StoredTask.Builder successor(TaskKey key, @Nullable StoredTask predecessor) {
		StoredTask.Builder task = StoredTask.newBuilder().setKey(key);
		return (predecessor != null && predecessor.hasClaim())
				? task.setClaim(predecessor.getClaim().toBuilder().setObsolete(true)) : task;
	}

	private static void cancel(Draft draft, @Nullable StoredTask task) {
		if (task != null && task.hasClaim()) {
			StoredTask.Builder canceled = successor(task.getKey(), task).setCanceled(true);
			canceled.getClaimBuilder().setRevoked(true);
			TaskChanges.save(draft, canceled);
		}
		else if (task != null) {
			draft.tasks = draft.tasks.without(task.getKey());
		}
	}

	private static StoredTask.Builder control(Draft draft, Action action, StoredTask.Builder task) {
		switch (action) {
			case PAUSE -> pause(draft, task);
			case RESUME -> {
				if (task.getPaused() && task.hasRecurrence()) {
					TaskChanges.skipPast(draft, task.getRecurrenceBuilder());
				}
				task.clearPaused();
				TaskRegistrations.renewExpiry(draft, task);
			}
			case STOP -> {
				if (task.hasClaim()) {
					task.getClaimBuilder().setRevoked(true);
				}
			}
			default -> runNow(draft, task, action == Action.RETRY);
		}
		return task;
	}

	private static void pause(Draft draft, StoredTask.Builder task) {
		task.setPaused(true).clearHoldsSlot();
		if (task.hasRecurrence() && !task.getRetry().getManual()) {
			TaskChanges.dropRetry(task);
		}
		TaskRegistrations.renewExpiry(draft, task);
	}

	private static void runNow(Draft draft, StoredTask.Builder task, boolean onlyRetry) {
		if (TaskKeys.isOff(task.getRecurrence().getSchedule())) {
			throw RejectedException.invalid(Rule.TASK_DISABLED, "");
		}
		if (task.getFailed()) {
			task.clearFailed().clearRetries().clearCrashes().setDueMillis(draft.timeMillis);
		}
		else if (task.hasRetry() || (!onlyRetry && !task.hasRecurrence())) {
			task.setDueMillis(Math.min(task.getDueMillis(), draft.timeMillis));
		}
		if (!onlyRetry && task.hasRecurrence() && task.getRecurrence().getRequestedMillis() == 0) {
			task.getRecurrenceBuilder().setRequestedMillis(draft.timeMillis);
		}
	}

}
