package io.submarine.cluster.internal.job;

import java.time.Instant;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * What the cluster stores of a job, as JSON under {@code _cluster/jobs/}. All times are
 * of the wall clock of the instance that wrote them.
 *
 * @param name the name of the job
 * @param schedule the text of its schedule
 * @param coveredUntil all cron times up to this one have started or were reported
 * @param run the last run; null before the first
 * @param next the next time, as far as it was known; only for display
 * @param missed how many times were missed or interrupted, in total
 */
public record JobRecord(String name, String schedule, Instant coveredUntil, @Nullable Run run, @Nullable Instant next,
		long missed) {

	/**
	 * Reads a stored value.
	 * @param json the value
	 * @return null if it is no record: any member can write these keys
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

	/** As {@link #withCoveredUntil}, but never back. */
	JobRecord covering(Instant time) {
		return time.isAfter(this.coveredUntil) ? withCoveredUntil(time) : this;
	}

	JobRecord withRun(Run last) {
		return new JobRecord(this.name, this.schedule, this.coveredUntil, last, this.next, this.missed);
	}

	JobRecord plusMissed(int count) {
		return new JobRecord(this.name, this.schedule, this.coveredUntil, this.run, this.next, this.missed + count);
	}

	/** Sets the schedule and the next time. */
	JobRecord following(Schedule present) {
		return new JobRecord(this.name, present.toString(), this.coveredUntil, this.run, present.next(this),
				this.missed);
	}

	/**
	 * A run of a job.
	 *
	 * @param planned the time for which it was started
	 * @param started when it was started
	 * @param ended when it ended; null if that is not known
	 * @param outcome how it ended
	 * @param failure the class of what it threw, or empty; a message may have secrets
	 * @param instance the id of the member that ran it
	 * @param token the fencing token of its lock, which makes each stored start unique
	 */
	public record Run(Instant planned, Instant started, @Nullable Instant ended, Outcome outcome, String failure,
			String instance, long token) {

		Run end(@Nullable Instant time, Outcome how, String thrown) {
			return new Run(this.planned, this.started, time, how, thrown, this.instance, this.token);
		}

	}

	/** How a run has ended. */
	public enum Outcome {

		/** It runs, or its interruption has not been noticed yet. */
		RUNNING,

		SUCCEEDED,

		FAILED,

		/** Its instance ended, or lost the lock, before it stored an end. */
		INTERRUPTED

	}

}
