package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Function;

import io.submarine.cluster.job.JobRun;
import org.jspecify.annotations.Nullable;

/**
 * Determines when a job is due. The result of {@code toString()} is stored in the job
 * record so that a changed schedule can be detected. Implementations are immutable.
 */
public sealed interface Schedule {

	/**
	 * Separates a cron expression from a sample execution time, which reveals a change of
	 * the time zone.
	 */
	String SAMPLE = ", such as ";

	static String withoutSample(String schedule) {
		int index = schedule.indexOf(SAMPLE);
		return (index >= 0) ? schedule.substring(0, index) : schedule;
	}

	/**
	 * Formats an interval for operators, for example as {@code 1 h 30 min}.
	 */
	private static String describe(Duration interval) {
		return interval.toString()
			.substring("PT".length())
			.replace("H", " h ")
			.replace("M", " min ")
			.replace("S", " s")
			.strip();
	}

	/**
	 * Returns the time of the first run that the given record does not yet account for,
	 * or null if there is no such run.
	 */
	@Nullable Instant next(JobRecord record);

	/**
	 * Returns the minimum time between adding the job on this instance and starting a
	 * run.
	 */
	Duration initialDelay();

	/**
	 * Returns the maximum time to wait between a recorded run and the next run,
	 * regardless of which instance's clock produced the recorded timestamps. Returns null
	 * if the schedule has no fixed interval.
	 */
	default @Nullable Duration interval() {
		return null;
	}

	/**
	 * A calendar-based schedule. Every scheduled run is accounted for: it is either
	 * started or reported.
	 *
	 * @param expression a description of the schedule
	 * @param after returns the first scheduled time after its argument, or null if there
	 * is none
	 */
	record Cron(String expression, Function<Instant, @Nullable Instant> after) implements Schedule {

		/**
		 * The maximum number of scheduled runs to count. Counting is limited because
		 * computing each scheduled time takes a few microseconds.
		 */
		static final int MAX_COUNT = 10_000;

		@Override
		public @Nullable Instant next(JobRecord record) {
			return this.after.apply(record.coveredUntil());
		}

		@Override
		public Duration initialDelay() {
			return Duration.ZERO;
		}

		/**
		 * Returns the first scheduled time after {@code from} and no later than
		 * {@code until}, or null if there is none.
		 */
		@Nullable Instant first(Instant from, Instant until) {
			Instant time = this.after.apply(from);
			return (time != null && !time.isAfter(until)) ? time : null;
		}

		/**
		 * Returns the number of scheduled times after {@code from} and no later than
		 * {@code until}, up to a maximum of {@link #MAX_COUNT}.
		 */
		int count(Instant from, Instant until) {
			int count = 0;
			for (Instant time = first(from, until); time != null && count < MAX_COUNT; time = first(time, until)) {
				count++;
			}
			return count;
		}

		/**
		 * Returns the last scheduled time between {@code first} and {@code until},
		 * inclusive. Uses a binary search because the job may have missed millions of
		 * runs.
		 */
		Instant last(Instant first, Instant until) {
			Instant last = first;
			Instant high = until;
			for (int step = 0; step < Long.SIZE && first(last, until) != null; step++) {
				Instant middle = last.plus(Duration.between(last, high).dividedBy(2));
				Instant time = first(middle, until);
				if (time != null) {
					last = time;
				}
				else {
					high = middle;
				}
			}
			return last;
		}

		@Override
		public String toString() {
			return "cron " + this.expression;
		}

	}

	/**
	 * A schedule with a fixed interval between the scheduled start times of consecutive
	 * runs.
	 *
	 * @param interval the time from one scheduled start to the next
	 * @param initialDelay see {@link Schedule#initialDelay()}
	 */
	record FixedRate(Duration interval, Duration initialDelay) implements Schedule {

		@Override
		public Instant next(JobRecord record) {
			JobRun run = record.scheduledRun();
			return (run != null) ? run.planned().plus(this.interval) : record.coveredUntil();
		}

		@Override
		public String toString() {
			return "fixed rate " + describe(this.interval);
		}

	}

	/**
	 * A schedule with a fixed delay between the end of one run and the start of the next.
	 *
	 * @param interval the time from the end of one run to the start of the next
	 * @param initialDelay see {@link Schedule#initialDelay()}
	 */
	record FixedDelay(Duration interval, Duration initialDelay) implements Schedule {

		@Override
		public Instant next(JobRecord record) {
			JobRun run = record.scheduledRun();
			return (run != null) ? Objects.requireNonNullElse(run.ended(), run.started()).plus(this.interval)
					: record.coveredUntil();
		}

		@Override
		public String toString() {
			return "fixed delay " + describe(this.interval);
		}

	}

	/**
	 * A schedule that runs the job once each time an instance becomes the leader of the
	 * job election, regardless of earlier recorded runs.
	 *
	 * @param initialDelay see {@link Schedule#initialDelay()}
	 */
	record Once(Duration initialDelay) implements Schedule {

		@Override
		public @Nullable Instant next(JobRecord record) {
			return null;
		}

		@Override
		public String toString() {
			return "once for each leader";
		}

	}

}
