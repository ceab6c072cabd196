package io.submarine.cluster.internal.state;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.Plan;
import io.submarine.cluster.internal.protocol.Recurrence;
import io.submarine.cluster.internal.protocol.Registration;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskNotice;
import io.submarine.cluster.internal.protocol.TaskRun;
import io.submarine.cluster.internal.protocol.TaskSchedule;
import io.submarine.cluster.internal.protocol.Work;
import io.submarine.cluster.internal.protocol.WorkResult;
import io.submarine.cluster.internal.state.TaskQueue.Due;
import io.submarine.cluster.internal.state.TaskTimes.Step;

/**
 * Applies one {@link Work} command. The state machine grants the claims, so workers need
 * no election, and racing workers never receive the same task.
 */
final class TaskWork {

	/** A cron schedule continues from now if the clock has gone back further. */
	private static final long MAX_CLOCK_SETBACK_MILLIS = 600_000;

	/** No further task is claimed once the result has this much data. */
	private static final int MAX_RESULT_BYTES = 1 << 20;

	private final WorkResult.Builder result = WorkResult.newBuilder();

	private final Map<TaskKey, Plan> plans = new TreeMap<>(TaskKeys.ORDER);

	private final Draft draft;

	private final Work work;

	private long resultBytes;

	private boolean signal;

	private TaskWork(Draft draft, Work work) {
		this.draft = draft;
		this.work = work;
	}

	static WorkResult apply(Draft draft, Work work) {
		TaskChanges.require(draft, work.getInstance().length() <= TaskKeys.MAX_NAME_LENGTH
				&& work.getResultsList().stream().allMatch((each) -> each.getSerializedSize() <= 16 << 10));
		return new TaskWork(draft, work).apply();
	}

	private WorkResult apply() {
		boolean alive = TaskChanges.isAlive(this.draft, this.work.getWorker());
		followClock();
		TaskRegistrations.deleteExpiredJobs(this.draft);
		this.work.getResultsList().forEach((each) -> TaskRuns.end(this.draft, each));
		this.work.getPlansList().forEach((plan) -> this.plans.put(plan.getKey(), plan));
		Map<String, Integer> resent = resendClaims();
		Work.Builder next = this.work.toBuilder();
		for (Work.Capacity.Builder capacity : next.getCapacitiesBuilderList()) {
			int free = capacity.getFree() - resent.getOrDefault(capacity.getQueue(), 0);
			capacity.setFree((alive && !capacity.getQueue().isEmpty())
					? free - claim(capacity.getQueue(), free, capacity.getSpare()) : 0);
		}
		this.result.getClaimedList().forEach((task) -> next.addRunning(task.getClaim().getToken()));
		if (this.signal || this.work.getResultsCount() > 0) {
			TaskChanges.signal(this.draft);
		}
		return this.result
			.setOutlook(TaskOutlook.of(this.draft.tasks, next.build(), alive, this.draft.timeMillis,
					this.draft.wallOffsetMillis))
			.build();
	}

	/** Indexes the cron schedules again if the cluster clock has moved. */
	private void followClock() {
		TaskStore store = this.draft.tasks;
		if (!TaskOutlook.isMisaligned(store, this.draft.wallOffsetMillis)) {
			return;
		}
		List<StoredTask> timed = store.tasks().values().stream().filter(TaskTimes::isCron).toList();
		for (StoredTask task : timed) {
			store = store.without(task.getKey());
		}
		this.draft.tasks = store.with(store.head().toBuilder().setWallOffsetMillis(this.draft.wallOffsetMillis));
		long setback = 0;
		for (StoredTask task : timed) {
			StoredTask.Builder changed = task.toBuilder();
			long ahead = task.getRecurrence().getCoveredMillis() - TaskChanges.wall(this.draft);
			if (ahead > MAX_CLOCK_SETBACK_MILLIS) {
				TaskChanges.skipPast(this.draft, changed.getRecurrenceBuilder().clearCoveredMillis());
				setback = Math.max(setback, ahead);
			}
			TaskChanges.save(this.draft, changed);
		}
		if (setback != 0) {
			this.result.addNotices(TaskNotice.newBuilder().setClockSetbackMillis(setback));
		}
		this.signal = !timed.isEmpty();
	}

	/** Returns the claims that the worker does not know, and counts them by queue. */
	private Map<String, Integer> resendClaims() {
		Map<String, Integer> counts = new HashMap<>();
		Set<Long> running = Set.copyOf(this.work.getRunningList());
		Set<Long> shuttingDown = Set.copyOf(this.work.getShuttingDownList());
		this.draft.tasks.workers().claimsOf(this.work.getWorker()).forEach((token, key) -> {
			if (shuttingDown.contains(token)) {
				StoredTask.Builder task = this.draft.tasks.get(key).toBuilder();
				task.getClaimBuilder().setShuttingDown(true);
				TaskChanges.save(this.draft, task);
			}
			else if (!running.contains(token)) {
				counts.merge(TaskStore.queueOf(this.draft.tasks.get(key)), 1, Integer::sum);
				hand(key);
			}
		});
		return counts;
	}

	private void hand(TaskKey key) {
		StoredTask task = this.draft.tasks.get(key);
		if (this.resultBytes < MAX_RESULT_BYTES) {
			StoredTask brief = (task.getRunsCount() > 1) ? task.toBuilder().clearRuns().addRuns(task.getRuns(0)).build()
					: task;
			this.resultBytes += brief.getSerializedSize();
			this.result.addClaimed(brief);
		}
	}

	/**
	 * Handles the due tasks of a queue in their order, and returns how many it claimed.
	 */
	private int claim(String queue, int free, int spare) {
		int allowed = TaskOutlook.allowed(this.draft.tasks, queue, free + spare);
		int claimed = 0;
		Due due = null;
		for (int i = 0; i < TaskOutlook.MAX_EXAMINED && this.resultBytes < MAX_RESULT_BYTES; i++) {
			due = this.draft.tasks.queue(queue).after(due);
			if (due == null || due.atMillis() > this.draft.timeMillis
					|| (claimed >= allowed && due.atMillis() != TaskQueue.ATTENTION)) {
				break;
			}
			Registration own = TaskOutlook.permission(this.draft.tasks, this.work, due.key());
			if (own == null) {
				continue;
			}
			StoredTask task = this.draft.tasks.get(due.key());
			Step step = TaskTimes.step(task, own, this.draft.timeMillis, this.draft.wallOffsetMillis);
			if (claimed >= free && due.atMillis() != TaskQueue.ATTENTION && !mayWaitForAThread(task)) {
				break;
			}
			if (step == Step.PLAN && due.atMillis() != TaskQueue.ATTENTION && !this.plans.containsKey(due.key())) {
				// A backlog would starve the task if it could take the free threads.
				break;
			}
			if (visit(task, step)) {
				hand(due.key());
				claimed++;
			}
		}
		return claimed;
	}

	/**
	 * A crash also counts for a claim that was still waiting, which must never cost a
	 * task its last attempt.
	 */
	private boolean mayWaitForAThread(StoredTask task) {
		return !task.hasRecurrence() && task.getCrashes() == 0
				&& this.draft.tasks.policy(task.getKey().getType()).getMaxCrashes() > 0;
	}

	/** Takes the next step with a task, and returns whether that step was a claim. */
	private boolean visit(StoredTask stored, Step step) {
		StoredTask.Builder task = stored.toBuilder();
		TaskRun.Builder run = switch (step) {
			case PLAN -> followPlan(task);
			case REPORT -> report(task);
			case SCHEDULED -> followInterval(task);
			case ATTEMPT -> stored.hasRetry() ? stored.getRetry().toBuilder()
					: firstAttempt(stored.getDueMillis() + this.draft.wallOffsetMillis);
			case MANUAL -> firstAttempt(TaskChanges.wall(this.draft)).setManual(true);
			case WAIT -> null;
		};
		if (run != null) {
			TaskRuns.start(this.draft, task, this.work, run);
		}
		return run != null;
	}

	private static TaskRun.Builder firstAttempt(long plannedMillis) {
		return TaskRun.newBuilder().setPlannedMillis(plannedMillis).setAttempt(1);
	}

	/**
	 * Applies the worker's plan. A run advances the covered time past its own scheduled
	 * time, which invalidates every other plan for that time.
	 */
	private TaskRun.@Nullable Builder followPlan(StoredTask.Builder task) {
		Plan plan = this.plans.get(task.getKey());
		Recurrence.Builder recurrence = task.getRecurrenceBuilder();
		if (plan == null || plan.getCoveredMillis() != recurrence.getCoveredMillis()
				|| !plan.getSchedule().equals(recurrence.getSchedule())
				|| plan.getUntilMillis() < plan.getCoveredMillis() + (plan.getRun() ? 1 : 0)
				|| plan.getUntilMillis() > Math.max(plan.getCoveredMillis(), TaskChanges.wall(this.draft))) {
			return null;
		}
		boolean first = !recurrence.getPlanned();
		this.signal |= first || !plan.getRun();
		if (first && plan.getRun()) {
			// The run must wait for its turn and for the limits, like any other.
			recurrence.setPlanned(true).setNextMillis(plan.getUntilMillis());
			TaskChanges.save(this.draft, task);
			return null;
		}
		recurrence.setPlanned(true)
			.setCoveredMillis(plan.getUntilMillis())
			.setNextMillis(plan.getNextMillis())
			.setMissed(recurrence.getMissed() + plan.getMissed());
		if (plan.getMissed() > 0) {
			this.result.addNotices(TaskNotice.newBuilder().setKey(task.getKey()).setMissed(plan));
		}
		if (!plan.getRun()) {
			TaskChanges.save(this.draft, task);
			return null;
		}
		return scheduled(task, plan.getUntilMillis() - this.draft.wallOffsetMillis);
	}

	private TaskRun.Builder followInterval(StoredTask.Builder task) {
		TaskSchedule schedule = task.getRecurrence().getSchedule();
		long now = this.draft.timeMillis;
		long due = TaskTimes.scheduledAt(task, 0);
		// After an outage, the schedule restarts from now, which avoids a burst of runs.
		long planned = (task.getRecurrence().getAnchorMillis() != 0 && due + schedule.getRateMillis() > now) ? due
				: now;
		task.getRecurrenceBuilder()
			.setNextMillis(schedule.hasOnce() ? TaskKeys.NEVER : planned + TaskTimes.interval(schedule));
		return scheduled(task, planned);
	}

	private TaskRun.Builder scheduled(StoredTask.Builder task, long plannedLogMillis) {
		TaskChanges.dropRetry(task);
		task.getRecurrenceBuilder().setAnchorMillis(plannedLogMillis).setLastWorker(this.work.getWorker());
		return firstAttempt(plannedLogMillis + this.draft.wallOffsetMillis);
	}

	private TaskRun.@Nullable Builder report(StoredTask.Builder task) {
		if (TaskTimes.scheduledAt(task, this.draft.wallOffsetMillis) <= this.draft.timeMillis) {
			TaskChanges.dropRetry(task);
		}
		if (task.getRunsCount() > 0) {
			this.result.addNotices(TaskNotice.newBuilder()
				.setKey(task.getKey())
				.setInterrupted(task.getRuns(0))
				.setRepeated(task.hasRetry()));
		}
		task.getRecurrenceBuilder().clearUnreported();
		TaskChanges.save(this.draft, task);
		this.signal = true;
		return null;
	}

}
