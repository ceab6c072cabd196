package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.submarine.cluster.job.JobInfo;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.job.JobRun.Outcome;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The persistent state of a job, stored as JSON under {@code _cluster/jobs/} in the
 * key-value store. All timestamps come from the wall clock of the instance that wrote
 * them. A field that changes at every run must be listed in {@code JobSummary}.
 *
 * @param name the name of the job
 * @param schedule the string representation of the job's schedule
 * @param election the job election whose leader last planned a run. While that election
 * has candidates, some instance is able to run the job.
 * @param coveredUntil the time up to which (inclusive) every run of a cron schedule has
 * either been started or been reported as missed or skipped
 * @param runs the most recent runs, newest first, followed by the last failed run and the
 * last scheduled run if those are older
 * @param next the time of the next run, if it was known when the record was written
 * @param missed the total number of missed or interrupted runs
 * @param control the part of the record that can change without the job's lock
 * @param history the ID of the cluster's history in which the last run started, or 0 if
 * that run cannot be repeated
 * @param shutdowns how many attempts of the last run do not count toward its limit,
 * because a shutdown has interrupted them
 */
public record JobRecord(String name, String schedule, String election, Instant coveredUntil, List<JobRun> runs,
		@Nullable Instant next, long missed, Control control, long history, int shutdowns) {

	private static final int HISTORY = 10;

	static JobRecord first(Job job, String election, Instant now) {
		return new JobRecord(job.name(), "", election, now, List.of(), null, 0,
				new Control(0, false, null, null, false, null), 0, 0)
			.following(job.schedule());
	}

	/**
	 * Parses a stored job record.
	 * @param json the value of the entry
	 * @return the record, or null if the value is not a valid job record, which is
	 * possible because any instance can write to these keys
	 */
	public static @Nullable JobRecord parse(byte[] json) {
		try {
			JsonNode node = JsonMapper.shared().readTree(json);
			return new JobRecord(node.path("name").asString(), node.path("schedule").asString(),
					node.path("election").asString(), required(node, "coveredUntil"),
					node.path("runs").valueStream().map(JobRecord::parseRun).toList(), optional(node, "next"),
					node.path("missed").asLong(),
					new Control(node.path("changes").asLong(), node.path("paused").asBoolean(),
							optional(node, "resumed"), optional(node, "disabled"),
							node.path("removed").asBoolean(false), optional(node, "requested")),
					node.path("history").asLong(0), node.path("shutdowns").asInt(0));
		}
		catch (RuntimeException ex) {
			return null;
		}
	}

	private static JobRun parseRun(JsonNode node) {
		return new JobRun(required(node, "planned"), required(node, "started"), optional(node, "ended"),
				Outcome.valueOf(node.path("outcome").asString()), text(node, "failure"), text(node, "message"),
				node.path("instance").asString(), node.path("token").asLong(), node.path("manual").asBoolean(),
				node.path("attempt").asInt(1));
	}

	private static @Nullable String text(JsonNode node, String field) {
		return node.hasNonNull(field) ? node.path(field).asString() : null;
	}

	private static Instant required(JsonNode node, String field) {
		return Instant.ofEpochMilli(node.required(field).longValue());
	}

	private static @Nullable Instant optional(JsonNode node, String field) {
		return node.has(field) ? required(node, field) : null;
	}

	byte[] toJson() {
		ObjectNode node = JsonMapper.shared()
			.createObjectNode()
			.put("name", this.name)
			.put("schedule", this.schedule)
			.put("election", this.election)
			.put("missed", this.missed)
			.put("changes", this.control.changes())
			.put("paused", this.control.paused());
		put(node, "coveredUntil", this.coveredUntil);
		put(node, "next", this.next);
		put(node, "resumed", this.control.resumed());
		put(node, "disabled", this.control.disabled());
		put(node, "requested", this.control.requested());
		if (this.control.removed()) {
			node.put("removed", true);
		}
		if (this.history != 0) {
			node.put("history", this.history);
		}
		if (this.shutdowns != 0) {
			node.put("shutdowns", this.shutdowns);
		}
		ArrayNode array = node.putArray("runs");
		for (JobRun run : this.runs) {
			ObjectNode item = array.addObject()
				.put("outcome", run.outcome().name())
				.put("instance", run.instance())
				.put("token", run.token())
				.put("manual", run.manual());
			put(item, "planned", run.planned());
			put(item, "started", run.started());
			put(item, "ended", run.ended());
			if (run.attempt() > 1) {
				item.put("attempt", run.attempt());
			}
			if (run.failure() != null) {
				item.put("failure", run.failure()).put("message", run.message());
			}
		}
		return JsonMapper.shared().writeValueAsBytes(node);
	}

	private static void put(ObjectNode node, String field, @Nullable Instant time) {
		if (time != null) {
			// The conversion saturates, because Long.MAX_VALUE is a common fixed delay.
			node.put(field, TimeUnit.MILLISECONDS.convert(Duration.ofSeconds(time.getEpochSecond(), time.getNano())));
		}
	}

	public JobInfo toInfo() {
		return new JobInfo(this.name, Schedule.withoutSample(this.schedule), this.control.paused(),
				this.control.disabled() != null, this.control.requested(), this.control.isOff() ? null : this.next,
				this.missed, this.runs.stream().limit(HISTORY).toList(), lastFailure());
	}

	/**
	 * Returns the most recent run, or null if the job has never run.
	 */
	public @Nullable JobRun run() {
		return this.runs.isEmpty() ? null : this.runs.get(0);
	}

	/**
	 * Returns the run from which an interval is measured. Manual runs do not shift the
	 * schedule.
	 */
	@Nullable JobRun scheduledRun() {
		return this.runs.stream().filter((run) -> !run.manual()).findFirst().orElse(null);
	}

	private @Nullable JobRun lastFailure() {
		return this.runs.stream().filter((run) -> run.outcome() == Outcome.FAILED).findFirst().orElse(null);
	}

	/**
	 * Returns whether the last run has failed, and the recent history shows no failure on
	 * another instance since the last success.
	 */
	boolean failsOnOneInstance() {
		return this.runs.stream()
			.limit(HISTORY)
			.takeWhile((run) -> run.outcome() == Outcome.FAILED)
			.map(JobRun::instance)
			.distinct()
			.count() == 1;
	}

	boolean isRunning() {
		JobRun run = run();
		return run != null && run.outcome() == Outcome.RUNNING;
	}

	/**
	 * Returns whether the given run is in progress. Only the tokens are compared, because
	 * an instance with another version of the library may have rewritten the other
	 * fields.
	 */
	boolean isRunning(JobRun run) {
		return isRunning() && this.runs.get(0).token() == run.token();
	}

	JobRecord withCoveredUntil(Instant time) {
		return new JobRecord(this.name, this.schedule, this.election, time, this.runs, this.next, this.missed,
				this.control, this.history, this.shutdowns);
	}

	/**
	 * Advances {@code coveredUntil} to the given time. Unlike {@link #withCoveredUntil},
	 * this method never moves it backward.
	 */
	JobRecord covering(Instant time) {
		return time.isAfter(this.coveredUntil) ? withCoveredUntil(time) : this;
	}

	/**
	 * Adds a run to the history. The run fulfills a waiting request for a manual run.
	 */
	JobRecord startRun(JobRun run) {
		return withRuns(Stream.concat(Stream.of(run), this.runs.stream())).keeping(HISTORY)
			.with(this.control.withoutRequest())
			.withShutdowns((run.attempt() > 1) ? this.shutdowns : 0);
	}

	JobRecord endRun(@Nullable Instant time, Outcome outcome, @Nullable String failure, @Nullable String message) {
		return withRuns(Stream.concat(Stream.of(ended(this.runs.get(0), time, outcome, failure, message)),
				this.runs.stream().skip(1)));
	}

	private static JobRun ended(JobRun run, @Nullable Instant time, Outcome outcome, @Nullable String failure,
			@Nullable String message) {
		return new JobRun(run.planned(), run.started(), time, outcome, failure, message, run.instance(), run.token(),
				run.manual(), run.attempt());
	}

	/**
	 * Returns the smallest record with which the job can continue.
	 */
	JobRecord withoutHistory() {
		return withRuns(
				keeping(1).runs.stream().map((run) -> ended(run, run.ended(), run.outcome(), run.failure(), null)));
	}

	private JobRecord keeping(int count) {
		return withRuns(Stream.concat(this.runs.stream().limit(count),
				this.runs.stream()
					.skip(count)
					.filter((run) -> run.equals(lastFailure()) || run.equals(scheduledRun()))));
	}

	private JobRecord withRuns(Stream<JobRun> kept) {
		return new JobRecord(this.name, this.schedule, this.election, this.coveredUntil, kept.toList(), this.next,
				this.missed, this.control, this.history, this.shutdowns);
	}

	JobRecord with(Control changed) {
		return new JobRecord(this.name, this.schedule, this.election, this.coveredUntil, this.runs, this.next,
				this.missed, changed, this.history, this.shutdowns);
	}

	JobRecord withElection(String current) {
		return new JobRecord(this.name, this.schedule, current, this.coveredUntil, this.runs, this.next, this.missed,
				this.control, this.history, this.shutdowns);
	}

	JobRecord inHistory(long current) {
		return new JobRecord(this.name, this.schedule, this.election, this.coveredUntil, this.runs, this.next,
				this.missed, this.control, current, this.shutdowns);
	}

	JobRecord withShutdowns(int count) {
		return new JobRecord(this.name, this.schedule, this.election, this.coveredUntil, this.runs, this.next,
				this.missed, this.control, this.history, count);
	}

	JobRecord plusMissed(int count) {
		return new JobRecord(this.name, this.schedule, this.election, this.coveredUntil, this.runs, this.next,
				this.missed + count, this.control, this.history, this.shutdowns);
	}

	/**
	 * Returns a copy that holds the given schedule and the next run time according to
	 * that schedule.
	 */
	JobRecord following(Schedule present) {
		return new JobRecord(this.name, present.toString(), this.election, this.coveredUntil, this.runs,
				present.next(this), this.missed, this.control, this.history, this.shutdowns);
	}

	/**
	 * The instructions for the instance that runs the job. They are part of the record,
	 * so the write that starts a run fails if the job was paused in the meantime.
	 *
	 * @param changes counts the instructions, so that a timer can tell them from the
	 * writes of runs
	 * @param paused whether scheduled runs must not start
	 * @param resumed when a pause ended, or null once the runs of that pause have been
	 * skipped
	 * @param disabled since when only instances that disable the job have been running,
	 * or null
	 * @param removed whether the job is disabled because an instance has removed it
	 * @param requested when a manual run that has not started was requested, or null
	 */
	public record Control(long changes, boolean paused, @Nullable Instant resumed, @Nullable Instant disabled,
			boolean removed, @Nullable Instant requested) {

		/**
		 * Returns whether the job is off, or was off and has not skipped the runs of that
		 * period yet.
		 */
		boolean isOff() {
			return this.paused || needsSettling();
		}

		boolean needsSettling() {
			return this.resumed != null || this.disabled != null;
		}

		Control pause() {
			return this.paused ? this
					: new Control(this.changes + 1, true, null, this.disabled, this.removed, this.requested);
		}

		Control resume(Instant now) {
			return this.paused ? new Control(this.changes + 1, false, now, this.disabled, this.removed, this.requested)
					: this;
		}

		Control disable(Instant now) {
			return new Control(this.changes + 1, this.paused, this.resumed,
					Objects.requireNonNullElse(this.disabled, now), false, this.requested);
		}

		Control remove(Instant now) {
			return new Control(this.changes + 1, this.paused, this.resumed,
					Objects.requireNonNullElse(this.disabled, now), true, this.requested);
		}

		Control request(Instant now) {
			return (this.requested != null) ? this
					: new Control(this.changes + 1, this.paused, this.resumed, this.disabled, this.removed, now);
		}

		Control withoutRequest() {
			return new Control(this.changes, this.paused, this.resumed, this.disabled, this.removed, null);
		}

		Control settled() {
			return new Control(this.changes, this.paused, null, null, false, this.requested);
		}

	}

}
