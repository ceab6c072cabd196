package io.submarine.cluster.internal.state;

import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.Deletion;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Failure.Code;
import io.submarine.cluster.internal.protocol.Failure.Rule;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.OldJob;
import io.submarine.cluster.internal.protocol.Recurrence;
import io.submarine.cluster.internal.protocol.Register;
import io.submarine.cluster.internal.protocol.RegisterResult;
import io.submarine.cluster.internal.protocol.Registration;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.state.TaskQueue.Due;

/**
 * Applies the {@link Register} command, and keeps each job in line with its
 * registrations.
 */
final class TaskRegistrations {

	/** How long a job that no worker has is kept beyond its next scheduled run. */
	private static final long RETENTION_MILLIS = 30L * 24 * 3_600 * 1_000;

	private TaskRegistrations() {
	}

	static RegisterResult apply(Draft draft, Register register) {
		TaskChanges.require(draft, Stream.concat(register.getAddedList().stream(), register.getOverridesList().stream())
			.allMatch(TaskRegistrations::isValid));
		long worker = register.getWorker();
		if (!TaskChanges.isAlive(draft, worker) && register.getAddedCount() > 0) {
			throw RejectedException.leaseNotFound(worker);
		}
		long stamp = TaskChanges.nextNumber(draft);
		deleteExpiredJobs(draft);
		// A type that has lost its workers receives no other command.
		draft.tasks.fair()
			.types()
			.values()
			.forEach((queue) -> draft.tasks = draft.tasks.with(queue.withoutIdleGroups(draft.timeMillis)));
		register.getMigratedList().forEach((job) -> migrate(draft, job));
		if (worker != TaskWorkers.ALL) {
			(register.getClear() ? draft.tasks.workers().handlersOf(worker) : register.getDroppedList())
				.forEach((handler) -> change(draft, handler, worker, null));
		}
		for (Registration added : register.getAddedList()) {
			if (added.getStamp() == 0) {
				draft.tasks = draft.tasks.register(added.getKey(), TaskWorkers.ALL, null);
			}
			change(draft, added.getKey(), worker, stored(draft, added, worker, stamp));
		}
		for (Registration override : register.getOverridesList()) {
			if (TaskKeys.isJob(override.getKey()) && draft.tasks.tasks().containsKey(override.getKey())) {
				change(draft, override.getKey(), TaskWorkers.ALL,
						stored(draft, override, TaskWorkers.ALL, TaskChanges.nextNumber(draft)));
			}
		}
		TaskChanges.signal(draft);
		return RegisterResult.newBuilder().setStamp(stamp).build();
	}

	private static boolean isValid(Registration registration) {
		TaskKey key = registration.getKey();
		return TaskChanges.isValid(key) && TaskKeys.isJob(key) != key.getId().isEmpty()
				&& TaskChanges.isValid(registration.getNotBeforeMillis())
				&& TaskChanges.isValid(registration.getPolicy().getBackOffMillis())
				&& (!TaskKeys.isJob(key) || TaskChanges.isValid(registration.getSchedule()));
	}

	private static Registration stored(Draft draft, Registration sent, long worker, long stamp) {
		long delay = sent.getNotBeforeMillis();
		boolean hasRun = draft.tasks.isFair() && sent.getSchedule().hasOnce() && delay == TaskKeys.MAX_MILLIS;
		return sent.toBuilder()
			.setWorker(worker)
			.setStamp((sent.getStamp() != 0) ? sent.getStamp() : stamp)
			.setNotBeforeMillis(hasRun ? TaskKeys.NEVER : (delay != 0) ? draft.timeMillis + delay : 0)
			.build();
	}

	/** Replaces or deletes a registration, and updates its job. */
	static void change(Draft draft, TaskKey handler, long worker, @Nullable Registration registration) {
		draft.tasks = draft.tasks.register(handler, worker, registration);
		if (draft.tasks.isFair(handler)) {
			TaskReaders.reassign(draft, handler.getType());
		}
		StoredTask stored = draft.tasks.tasks().get(handler);
		if (!TaskKeys.isJob(handler) || (stored == null && registration == null)) {
			return;
		}
		StoredTask.Builder job = (stored != null) ? stored.toBuilder() : newJob(draft, handler);
		TaskWorkers workers = draft.tasks.workers();
		Registration effective = workers.effective(handler);
		if (effective.hasSchedule()) {
			TaskChanges.schedule(draft, job, effective.getSchedule());
		}
		Recurrence.Builder recurrence = job.getRecurrenceBuilder();
		boolean present = workers.of(handler).stream().anyMatch((each) -> each.getWorker() != TaskWorkers.ALL);
		long first = workers.able(handler).stream().mapToLong(Registration::getNotBeforeMillis).min().orElse(0);
		recurrence.setQueue(present ? effective.getQueue() : "")
			.setNotBeforeMillis(
					Math.max(first, (effective.getWorker() == TaskWorkers.ALL) ? effective.getNotBeforeMillis() : 0));
		if (recurrence.getSchedule().hasOnce() && recurrence.getNextMillis() == TaskKeys.NEVER
				&& (draft.tasks.isFair() || workers.of(handler, recurrence.getLastWorker()) == null)) {
			recurrence.setNextMillis(draft.timeMillis);
		}
		renewExpiry(draft, job);
		TaskChanges.save(draft, job);
	}

	/** Records that a worker has started a job that runs once for each registration. */
	static void markAsRun(Draft draft, Registration own) {
		change(draft, own.getKey(), own.getWorker(), own.toBuilder().setNotBeforeMillis(TaskKeys.NEVER).build());
	}

	private static StoredTask.Builder newJob(Draft draft, TaskKey key) {
		long reserve = draft.limits.getReserveBytes();
		if (draft.storeBytes() > draft.limits.getMaxStoreBytes() && draft.tasks.jobBytes() > reserve) {
			throw RejectedException.of(Code.STORE_FULL, Rule.STORE_SIZE, "store", draft.storeBytes(),
					draft.limits.getMaxStoreBytes());
		}
		return StoredTask.newBuilder().setKey(key).setSequence(TaskChanges.nextNumber(draft));
	}

	/** Determines when an orphan is deleted. A paused job would resume if it expired. */
	static void renewExpiry(Draft draft, StoredTask.Builder job) {
		if (TaskTimes.isOrphan(job)) {
			long next = TaskTimes.scheduledAt(job, draft.wallOffsetMillis);
			boolean kept = job.getPaused() && !job.getRecurrence().getSchedule().hasRemoved();
			job.getRecurrenceBuilder()
				.setExpiresMillis(kept ? TaskKeys.NEVER
						: Math.max(draft.timeMillis, (next != TaskKeys.NEVER) ? next : 0) + RETENTION_MILLIS);
		}
	}

	static void deleteExpiredJobs(Draft draft) {
		for (int i = 0; i < Expiry.BATCH; i++) {
			TaskQueue orphans = draft.tasks.queues().get("");
			Due first = (orphans != null) ? orphans.after(null) : null;
			if (first == null || first.atMillis() > draft.timeMillis) {
				return;
			}
			draft.tasks = draft.tasks.without(first.key()).register(first.key(), TaskWorkers.ALL, null);
		}
	}

	/**
	 * Moves an old job record, unless it has changed. The logs of the second format level
	 * come from a time when old instances could still run, so they respect the job's
	 * lock.
	 */
	private static void migrate(Draft draft, OldJob old) {
		TaskKey key = old.getTask().getKey();
		TaskChanges.require(draft, TaskKeys.isOldJob(old.getRecordKey()) && TaskKeys.isJob(key)
				&& !key.getId().isEmpty() && !old.getTask().hasClaim());
		Entry record = draft.get(old.getRecordKey());
		String ticket = draft.entries.ceilingKey(old.getLockPrefix());
		boolean locked = !FormatLevel.THIRD.appliesAt(draft.formatLevel) && ticket != null
				&& ticket.startsWith(old.getLockPrefix());
		if (record == null || record.getModRevision() != old.getModRevision() || locked) {
			return;
		}
		EntryOperations.remove(draft, record, Deletion.Cause.DELETED);
		draft.endFeedBatch();
		if (!draft.tasks.tasks().containsKey(key)) {
			StoredTask.Builder job = old.getTask().toBuilder().setSequence(TaskChanges.nextNumber(draft));
			Recurrence.Builder recurrence = job.getRecurrenceBuilder();
			recurrence.setAnchorMillis(logTime(draft, recurrence.getAnchorMillis()))
				.setRequestedMillis(logTime(draft, recurrence.getRequestedMillis()))
				.setExpiresMillis((record.getExpiresAtMillis() != 0) ? record.getExpiresAtMillis() : TaskKeys.NEVER)
				.clearQueue();
			TaskChanges.save(draft, job.setDueMillis(draft.timeMillis));
		}
	}

	private static long logTime(Draft draft, long pastWallMillis) {
		return (pastWallMillis > 0) ? Math.min(draft.timeMillis, pastWallMillis - draft.wallOffsetMillis) : 0;
	}

}
