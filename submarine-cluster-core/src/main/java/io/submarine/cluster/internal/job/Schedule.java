package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

/** When a job is due. Its text is stored, to notice a change. Immutable. */
public sealed interface Schedule {

	/** The first time after those that a record has dealt with; null if there is none. */
	@Nullable Instant next(JobRecord record);

	/** No run starts until this long after the job was added on this instance. */
	Duration initialDelay();

	/**
	 * The maximum time from a stored run to the next one, whatever clock stored it; null
	 * for none.
	 */
	default @Nullable Duration interval() {
		return null;
	}

	/**
	 * Times of the calendar, each of which counts.
	 *
	 * @param expression describes the times
	 * @param after gives the first time that is later than its argument, or null
	 */
	record Cron(String expression, Function<Instant, @Nullable Instant> after) implements Schedule {

		/** Counting takes some microseconds for each time. */
		static final int MAX_COUNT = 10_000;

		@Override
		public @Nullable Instant next(JobRecord record) {
			return this.after.apply(record.coveredUntil());
		}

		@Override
		public Duration initialDelay() {
			return Duration.ZERO;
		}

		/** The first time that is later than one instant and not later than another. */
		@Nullable Instant first(Instant from, Instant until) {
			Instant time = this.after.apply(from);
			return (time != null && !time.isAfter(until)) ? time : null;
		}

		/** The number of these times, up to {@link #MAX_COUNT}. */
		int count(Instant from, Instant until) {
			int count = 0;
			for (Instant time = first(from, until); time != null && count < MAX_COUNT; time = first(time, until)) {
				count++;
			}
			return count;
		}

		/** A binary search, because a job may have been away for millions of times. */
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
	 * A time from one planned start to the next.
	 *
	 * @param interval that time
	 * @param initialDelay see {@link Schedule#initialDelay()}
	 */
	record FixedRate(Duration interval, Duration initialDelay) implements Schedule {

		@Override
		public Instant next(JobRecord record) {
			JobRecord.Run run = record.run();
			return (run != null) ? run.planned().plus(this.interval) : record.coveredUntil();
		}

		@Override
		public String toString() {
			return "fixed rate " + this.interval;
		}

	}

	/**
	 * A time from the end of one run to the start of the next.
	 *
	 * @param interval that time
	 * @param initialDelay see {@link Schedule#initialDelay()}
	 */
	record FixedDelay(Duration interval, Duration initialDelay) implements Schedule {

		@Override
		public Instant next(JobRecord record) {
			JobRecord.Run run = record.run();
			return (run != null) ? Objects.requireNonNullElse(run.ended(), run.started()).plus(this.interval)
					: record.coveredUntil();
		}

		@Override
		public String toString() {
			return "fixed delay " + this.interval;
		}

	}

	/**
	 * One run for each leadership, whatever is stored.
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
