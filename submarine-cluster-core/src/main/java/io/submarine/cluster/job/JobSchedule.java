package io.submarine.cluster.job;

import java.time.Duration;
import java.time.ZoneId;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;

/**
 * Determines when a job that is registered with {@link ClusterScheduler} runs. The
 * schedules have the same meaning as the attributes of {@code @Scheduled}. Instances are
 * immutable and are compared by value.
 */
public final class JobSchedule {

	private static final Duration MIN_INTERVAL = Duration.ofMillis(1);

	private static final Duration MAX_DURATION = Duration.ofDays(36_500);

	private static final int MAX_CRON_LENGTH = 1_500;

	private static final int MAX_ATTEMPTS = 10;

	private final Timing timing;

	private final Duration initialDelay;

	/** The number of attempts, or 0 if none was specified. */
	private final int maxAttempts;

	private JobSchedule(Timing timing, Duration initialDelay, int maxAttempts) {
		this.timing = timing;
		this.initialDelay = initialDelay;
		this.maxAttempts = maxAttempts;
	}

	private JobSchedule(Timing timing) {
		this(timing, Duration.ZERO, 0);
	}

	/**
	 * Creates a cron schedule in the default time zone. For a job, that is the zone of
	 * the task scheduler's clock. For a recurring task, it is the JVM's zone on the
	 * instance that stores the task.
	 * @param expression a Spring {@link CronExpression} with six fields, or {@code -} to
	 * disable the job
	 * @return the schedule
	 * @throws IllegalArgumentException if the expression is invalid
	 */
	public static JobSchedule cron(String expression) {
		return new JobSchedule(new Timing(checkCron(expression), null, null, null));
	}

	/**
	 * Creates a cron schedule in the given time zone.
	 * @param expression a Spring {@link CronExpression} with six fields, or {@code -} to
	 * disable the job
	 * @param zone the time zone in which the expression is evaluated
	 * @return the schedule
	 * @throws IllegalArgumentException if the expression is invalid
	 */
	public static JobSchedule cron(String expression, ZoneId zone) {
		Objects.requireNonNull(zone, "'zone' must not be null");
		return new JobSchedule(new Timing(checkCron(expression), zone, null, null));
	}

	/**
	 * Creates a schedule with a fixed interval between the starts of consecutive runs on
	 * any instance. A job that has never run starts immediately.
	 * @param interval the interval, from one millisecond to 36,500 days
	 * @return the schedule
	 * @throws IllegalArgumentException if the interval is out of range
	 */
	public static JobSchedule fixedRate(Duration interval) {
		return new JobSchedule(new Timing(null, null, checkRange("fixed rate", interval, MIN_INTERVAL), null));
	}

	/**
	 * Creates a schedule with a fixed delay between the end of a run and the start of the
	 * next run on any instance. A job that has never run starts immediately.
	 * @param delay the delay, from one millisecond to 36,500 days
	 * @return the schedule
	 * @throws IllegalArgumentException if the delay is out of range
	 */
	public static JobSchedule fixedDelay(Duration delay) {
		return new JobSchedule(new Timing(null, null, null, checkRange("fixed delay", delay, MIN_INTERVAL)));
	}

	private static String checkCron(String expression) {
		Objects.requireNonNull(expression, "'expression' must not be null");
		if (expression.length() > MAX_CRON_LENGTH) {
			throw new IllegalArgumentException("The cron expression has %s characters, but the limit is %s"
				.formatted(expression.length(), MAX_CRON_LENGTH));
		}
		if (!Scheduled.CRON_DISABLED.equals(expression)) {
			var _ = CronExpression.parse(expression);
		}
		return expression;
	}

	private static Duration checkRange(String what, Duration value, Duration min) {
		if (value.compareTo(min) < 0 || value.compareTo(MAX_DURATION) > 0) {
			throw new IllegalArgumentException("The %s of a job is %s, but must be from %s ms to %s days"
				.formatted(what, value, min.toMillis(), MAX_DURATION.toDays()));
		}
		return value;
	}

	/**
	 * Returns a schedule with which an instance starts no scheduled run until a delay has
	 * elapsed since that instance registered or rescheduled the job.
	 * @param delay the delay, from zero to 36,500 days
	 * @return the new schedule
	 * @throws IllegalArgumentException if the delay is out of range, or if this is a cron
	 * schedule
	 */
	public JobSchedule withInitialDelay(Duration delay) {
		if (cron() != null) {
			throw new IllegalArgumentException(
					"The cron schedule '%s' cannot have an initial delay. Only a fixed rate or a fixed delay can have one."
						.formatted(cron()));
		}
		return new JobSchedule(this.timing, checkRange("initial delay", delay, Duration.ZERO), this.maxAttempts);
	}

	/**
	 * Returns a schedule that repeats an interrupted run once, as described for
	 * {@link RepeatIfInterrupted}.
	 * @return the new schedule
	 */
	public JobSchedule repeatIfInterrupted() {
		return repeatIfInterrupted(2);
	}

	/**
	 * Returns a schedule that repeats an interrupted run, as described for
	 * {@link RepeatIfInterrupted}.
	 * @param attempts the maximum number of attempts for one run including the first
	 * attempt, from 1 to 10
	 * @return the new schedule
	 * @throws IllegalArgumentException if the number is out of range
	 */
	public JobSchedule repeatIfInterrupted(int attempts) {
		if (attempts < 1 || attempts > MAX_ATTEMPTS) {
			throw new IllegalArgumentException(
					"The maximum number of attempts is %s, but must be from 1 to %s".formatted(attempts, MAX_ATTEMPTS));
		}
		return new JobSchedule(this.timing, this.initialDelay, attempts);
	}

	/**
	 * Returns the cron expression.
	 * @return the expression, or {@code null} for another kind of schedule
	 */
	public @Nullable String cron() {
		return this.timing.cron();
	}

	/**
	 * Returns the time zone of the cron expression.
	 * @return the zone, or {@code null} if none was specified
	 */
	public @Nullable ZoneId zone() {
		return this.timing.zone();
	}

	/**
	 * Returns the interval between the starts of consecutive runs.
	 * @return the interval, or {@code null} for another kind of schedule
	 */
	public @Nullable Duration fixedRate() {
		return this.timing.fixedRate();
	}

	/**
	 * Returns the delay between the end of a run and the start of the next run.
	 * @return the delay, or {@code null} for another kind of schedule
	 */
	public @Nullable Duration fixedDelay() {
		return this.timing.fixedDelay();
	}

	/**
	 * Returns the initial delay.
	 * @return the delay, which is zero by default
	 */
	public Duration initialDelay() {
		return this.initialDelay;
	}

	/**
	 * Returns the maximum number of attempts for one run.
	 * @return the number, which is 1 if interrupted runs are not repeated
	 */
	public int maxAttempts() {
		return Math.max(1, this.maxAttempts);
	}

	/**
	 * Returns whether {@code repeatIfInterrupted} was called. If not,
	 * {@link ClusterScheduler#reschedule} keeps the repetition that the job has.
	 * @return {@code true} if this schedule specifies the number of attempts
	 */
	public boolean specifiesRepetition() {
		return this.maxAttempts != 0;
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof JobSchedule that && this.timing.equals(that.timing)
				&& this.initialDelay.equals(that.initialDelay) && maxAttempts() == that.maxAttempts();
	}

	@Override
	public int hashCode() {
		return Objects.hash(this.timing, this.initialDelay, maxAttempts());
	}

	@Override
	public String toString() {
		return this.timing + (this.initialDelay.isZero() ? "" : ", initial delay " + this.initialDelay)
				+ ((this.maxAttempts > 1) ? ", up to " + this.maxAttempts + " attempts" : "");
	}

	private record Timing(@Nullable String cron, @Nullable ZoneId zone, @Nullable Duration fixedRate,
			@Nullable Duration fixedDelay) {

		@Override
		public String toString() {
			if (this.cron != null) {
				return "cron " + this.cron + ((this.zone != null) ? " in " + this.zone : "");
			}
			return (this.fixedRate != null) ? "fixed rate " + this.fixedRate : "fixed delay " + this.fixedDelay;
		}

	}

}
