package io.submarine.cluster.internal.job;

import java.time.Instant;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The persistent state of a job, stored as JSON under {@code _cluster/jobs/} in the
 * key-value store. All timestamps come from the wall clock of the instance that wrote
 * them.
 *
 * @param name the name of the job
 * @param schedule the string representation of the job's schedule
 * @param coveredUntil the time up to which (inclusive) every run of a cron schedule has
 * either been started or been reported as missed or skipped
 * @param run the most recent run, or null if the job has never run
 * @param next the time of the next run, if it was known when the record was written; used
 * only for display
 * @param missed the total number of missed or interrupted runs
 */
public record JobRecord(String name, String schedule, Instant coveredUntil, @Nullable Run run, @Nullable Instant next,
		long missed) {

	/**
	 * Parses a stored job record.
	 * @param json the value of the entry
	 * @return the record, or null if the value is not a valid job record, which is
	 * possible because any instance can write to these keys
	 */
	public static @Nullable JobRecord parse(byte[] json) {
		try {
			ObjectNode node = (ObjectNode) JsonMapper.shared().readTree(json);
			Run run = node.has("started") ? new Run(required(node, "planned"), required(node, "started"),
					optional(node, "ended"), Outcome.valueOf(node.path("outcome").asString()),
					node.path("failure").asString(""), node.path("instance").asString(""), node.path("token").asLong())
					: null;
			return new JobRecord(node.path("name").asString(), node.path("schedule").asString(),
					required(node, "coveredUntil"), run, optional(node, "next"), node.path("missed").asLong());
		}
		catch (RuntimeException ex) {
			return null;
		}
	}

	private static Instant required(ObjectNode node, String field) {
		return Instant.ofEpochMilli(Instant.parse(node.path(field).asString()).toEpochMilli());
	}

	private static @Nullable Instant optional(ObjectNode node, String field) {
		return node.has(field) ? required(node, field) : null;
	}

	byte[] toJson() {
		ObjectNode node = JsonMapper.shared()
			.createObjectNode()
			.put("name", this.name)
			.put("schedule", this.schedule)
			.put("missed", this.missed);
		put(node, "coveredUntil", this.coveredUntil);
		put(node, "next", this.next);
		if (this.run != null) {
			put(node, "planned", this.run.planned());
			put(node, "started", this.run.started());
			put(node, "ended", this.run.ended());
			node.put("outcome", this.run.outcome().name())
				.put("failure", this.run.failure())
				.put("instance", this.run.instance())
				.put("token", this.run.token());
		}
		return JsonMapper.shared().writeValueAsBytes(node);
	}

	private static void put(ObjectNode node, String field, @Nullable Instant time) {
		if (time != null) {
			node.put(field, time.toString());
		}
	}

	boolean isRunning() {
		return this.run != null && this.run.outcome() == Outcome.RUNNING;
	}

	JobRecord withCoveredUntil(Instant time) {
		return new JobRecord(this.name, this.schedule, time, this.run, this.next, this.missed);
	}

	/**
	 * Advances {@code coveredUntil} to the given time. Unlike {@link #withCoveredUntil},
	 * this method never moves it backward.
	 */
	JobRecord covering(Instant time) {
		return time.isAfter(this.coveredUntil) ? withCoveredUntil(time) : this;
	}

	JobRecord withRun(Run last) {
		return new JobRecord(this.name, this.schedule, this.coveredUntil, last, this.next, this.missed);
	}

	JobRecord plusMissed(int count) {
		return new JobRecord(this.name, this.schedule, this.coveredUntil, this.run, this.next, this.missed + count);
	}

	/**
	 * Returns a copy that holds the given schedule and the next run time according to
	 * that schedule.
	 */
	JobRecord following(Schedule present) {
		return new JobRecord(this.name, present.toString(), this.coveredUntil, this.run, present.next(this),
				this.missed);
	}

	/**
	 * One execution of a job.
	 *
	 * @param planned the time for which the run was scheduled
	 * @param started when the run actually started
	 * @param ended when the run finished, or null if unknown
	 * @param outcome the outcome of the run
	 * @param failure the class name of the exception that the job threw, or empty. The
	 * exception message is not stored because it may contain secrets.
	 * @param instance the member ID of the instance that ran the job
	 * @param token the fencing token of the job's lock, which makes the record of each
	 * started run unique
	 */
	public record Run(Instant planned, Instant started, @Nullable Instant ended, Outcome outcome, String failure,
			String instance, long token) {

		Run end(@Nullable Instant time, Outcome how, String thrown) {
			return new Run(this.planned, this.started, time, how, thrown, this.instance, this.token);
		}

	}

	/**
	 * The outcome of a run.
	 */
	public enum Outcome {

		/**
		 * The run is in progress, or it was interrupted and no instance has detected that
		 * yet.
		 */
		RUNNING,

		SUCCEEDED,

		FAILED,

		/**
		 * The instance that ran the job terminated or lost the job's lock before it
		 * recorded the end of the run.
		 */
		INTERRUPTED

	}

}
