package io.submarine.cluster.internal.state;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.RefusedSuccess;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskResult.Kind;
import io.submarine.cluster.internal.protocol.TaskResult;
import io.submarine.cluster.internal.protocol.TaskRun.Outcome;

/**
 * Passes the end of a run, or of a worker, to the rules for that kind of task.
 */
final class TaskEnds {

	private TaskEnds() {
	}

	/**
	 * Applies a result, and returns the refusal if it is a success that had no effect.
	 */
	static RefusedSuccess.@Nullable Builder end(Draft draft, TaskResult result) {
		StoredTask stored = draft.tasks.tasks().get(result.getKey());
		if (stored == null) {
			return null;
		}
		if (!stored.hasClaim()) {
			endLate(draft, stored, result);
		}
		else if (stored.getClaim().getToken() == result.getToken()) {
			if (TaskKeys.isStep(stored) && result.getKind() == Kind.SUCCEEDED) {
				return endStep(draft, stored, result);
			}
			endClaim(draft, stored, result);
		}
		return null;
	}

	private static RefusedSuccess.@Nullable Builder endStep(Draft draft, StoredTask stored, TaskResult success) {
		StoredTask.Builder task = stored.toBuilder().clearClaim();
		TaskRuns.finish(draft, task, success);
		return WorkflowEdits.succeed(draft, task, success);
	}

	private static void endClaim(Draft draft, StoredTask stored, TaskResult result) {
		boolean obsolete = stored.getClaim().getObsolete();
		boolean succeeded = result.getKind() == Kind.SUCCEEDED;
		if (stored.getCanceled() || (succeeded && !stored.hasRecurrence() && !obsolete)) {
			draft.tasks = draft.tasks.without(stored.getKey());
		}
		else if (draft.tasks.isFair(stored.getKey()) && !succeeded && !obsolete) {
			TaskResults.apply(draft, stored, result);
			if (TaskKeys.isStep(stored)) {
				WorkflowEdits.advance(draft, stored.getPart().getWorkflow());
			}
		}
		else {
			TaskRuns.endClaim(draft, stored, result);
		}
	}

	/**
	 * Accepts the result of a run whose claim has expired, if no other run has started. A
	 * failure may be the consequence of the lost lock, so it does not prevent a
	 * repetition.
	 */
	private static void endLate(Draft draft, StoredTask stored, TaskResult result) {
		boolean last = stored.getRunsCount() > 0 && stored.getRuns(0).getToken() == result.getToken()
				&& stored.getRuns(0).getOutcome() == Outcome.INTERRUPTED;
		if (!last || !(result.getKind() == Kind.SUCCEEDED || (result.getKind() == Kind.FAILED && !stored.hasRetry()))) {
			return;
		}
		if (TaskKeys.isStep(stored)) {
			// After a refusal, the task simply runs again.
			endStep(draft, stored, result);
			return;
		}
		if (!stored.hasRecurrence()) {
			draft.tasks = draft.tasks.without(stored.getKey());
			return;
		}
		StoredTask.Builder task = stored.toBuilder().clearRetry().clearHoldsSlot();
		task.getRecurrenceBuilder()
			.clearUnreported()
			.setMissed(Math.max(0, stored.getRecurrence().getMissed() - (stored.hasRetry() ? 0 : 1)));
		TaskRuns.finish(draft, task, result);
		TaskChanges.save(draft, task);
	}

	/**
	 * Ends the claims and registrations of a worker whose lease has ended.
	 * @return whether the lease belonged to a worker
	 */
	static boolean endWorker(Draft draft, long worker) {
		TaskWorkers workers = draft.tasks.workers();
		for (TaskKey key : workers.claimsOf(worker).values()) {
			StoredTask task = draft.tasks.get(key);
			endClaim(draft, task,
					TaskResult.newBuilder()
						.setKind(task.getClaim().getShuttingDown() ? Kind.SHUT_DOWN : Kind.CRASHED)
						.build());
		}
		workers.handlersOf(worker).forEach((handler) -> TaskRegistrations.change(draft, handler, worker, null));
		return workers.claims().containsKey(worker) || workers.handlers().containsKey(worker);
	}

}
