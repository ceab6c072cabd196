package io.submarine.cluster.internal.task;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.submarine.cluster.internal.lock.Ticket;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.OldJob;
import io.submarine.cluster.internal.protocol.Recurrence;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskRun;
import io.submarine.cluster.internal.protocol.TaskSchedule;

/**
 * Reads the JSON records in which the first format level stored jobs.
 */
public final class OldJobs {

	private OldJobs() {
	}

	/** Returns the key of the record that a job would have. */
	static String keyOf(String job) {
		return Keys.JOBS + Ticket.storedName(job);
	}

	/** Returns the content of a record, or null if it is unreadable. */
	public static @Nullable StoredTask parse(Entry entry) {
		try {
			return parse(JsonMapper.shared().readTree(entry.getValue().toByteArray()));
		}
		catch (RuntimeException ex) {
			return null;
		}
	}

	private static StoredTask parse(JsonNode node) {
		StoredTask.Builder job = StoredTask.newBuilder()
			.setKey(TaskKeys.job(node.required("name").stringValue()))
			.setPaused(node.path("paused").asBoolean(false));
		node.path("runs").forEach((run) -> job.addRuns(parseRun(run)));
		String schedule = node.path("schedule").asString("").replaceFirst(", such as .*", "");
		Recurrence.Builder recurrence = job.getRecurrenceBuilder()
			.setDescription(schedule.isEmpty() ? "unknown" : schedule)
			.setCoveredMillis(Math.max(node.required("coveredUntil").longValue(), node.path("resumed").asLong(0)))
			.setNextMillis(node.path("next").asLong(TaskKeys.NEVER))
			.setRequestedMillis(node.path("requested").asLong(0))
			.setMissed(node.path("missed").asLong(0));
		if (node.has("disabled")) {
			recurrence.setSchedule(node.path("removed").asBoolean(false) ? TaskSchedule.newBuilder().setRemoved(true)
					: TaskSchedule.newBuilder().setDisabled(true));
		}
		job.getRunsList()
			.stream()
			.filter((run) -> !run.getManual())
			.findFirst()
			.ifPresent((run) -> recurrence.setAnchorMillis(schedule.startsWith("fixed delay")
					? Math.max(run.getStartedMillis(), run.getEndedMillis()) : run.getPlannedMillis()));
		// A record had a history ID only if its last run could be repeated.
		if (node.path("history").asLong(0) != 0 && isRunning(job)
				&& (job.getRuns(0).getManual() || !(job.getPaused() || recurrence.hasSchedule()))) {
			job.getRetryBuilder()
				.setPlannedMillis(job.getRuns(0).getPlannedMillis())
				.setManual(job.getRuns(0).getManual())
				.setAttempt(job.getRuns(0).getAttempt() + 1);
			job.setCrashes(job.getRuns(0).getAttempt());
		}
		return job.build();
	}

	private static boolean isRunning(StoredTask.Builder job) {
		return job.getRunsCount() > 0 && job.getRuns(0).getOutcome() == TaskRun.Outcome.RUNNING;
	}

	private static TaskRun.Builder parseRun(JsonNode node) {
		return TaskRun.newBuilder()
			.setPlannedMillis(node.required("planned").longValue())
			.setStartedMillis(node.required("started").longValue())
			.setEndedMillis(node.path("ended").asLong(0))
			.setOutcome(TaskRun.Outcome.valueOf(node.path("outcome").asString()))
			.setFailure(node.hasNonNull("failure") ? node.path("failure").asString() : "")
			.setMessage(node.hasNonNull("message") ? node.path("message").asString() : "")
			.setInstance(node.path("instance").asString(""))
			.setToken(node.path("token").asLong(0))
			.setManual(node.path("manual").asBoolean(false))
			.setAttempt(node.path("attempt").asInt(1));
	}

	/** Stands in for an unreadable record, which may have contained a pause. */
	static StoredTask paused(TaskKey job) {
		return StoredTask.newBuilder()
			.setKey(job)
			.setPaused(true)
			.setRecurrence(Recurrence.newBuilder().setDescription("unknown").setNextMillis(TaskKeys.NEVER))
			.build();
	}

	/**
	 * Prepares the migration of a record. All instances of its release have stopped, so a
	 * run without an end was interrupted.
	 */
	static OldJob migration(Entry entry, StoredTask content) {
		StoredTask.Builder job = content.toBuilder();
		if (isRunning(job)) {
			job.getRunsBuilder(0).setOutcome(TaskRun.Outcome.INTERRUPTED);
			job.getRecurrenceBuilder()
				.setUnreported(true)
				.setMissed(job.getRecurrence().getMissed() + (job.hasRetry() ? 0 : 1));
		}
		return OldJob.newBuilder()
			.setRecordKey(entry.getKey())
			.setModRevision(entry.getModRevision())
			.setTask(job)
			.build();
	}

}
