package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

import io.submarine.cluster.internal.job.JobRecord.Control;
import io.submarine.cluster.internal.job.JobStore.Stored;
import io.submarine.cluster.internal.job.Jobs.Cause;
import io.submarine.cluster.internal.job.Schedule.Cron;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.job.JobRun.Outcome;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides when one job is due and which run starts, and reports the runs that were
 * missed, skipped or interrupted. The planner neither sends requests nor sets timers.
 * {@link JobTimer} uses it to determine how long to wait, and {@link Attempt} uses it to
 * compute the records to store. Accessed only on the {@link Jobs} loop.
 */
final class JobPlanner {

	private static final Logger logger = Loggers.get(Jobs.class);

	private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(10);

	private static final Duration NOTICEABLE_SKEW = Duration.ofMinutes(1);

	/**
	 * A run that starts later than this is logged as caught up.
	 */
	private static final Duration PUNCTUAL = Duration.ofSeconds(2);

	private static final String INTERRUPTED = "Job '{}' was interrupted during its run scheduled for {}. Instance {} "
			+ "terminated or lost the job's lock before it recorded the end of the run. {}";

	private static final String END_UNKNOWN = "Job '{}' has no recorded end for its run scheduled for {} on instance "
			+ "{}. The run was either interrupted, or its end was among the writes that a restore or a recovery has lost. {}";

	private static final String AGREE = "A run can be repeated or skipped whenever the job moves between these "
			+ "instances. Unless a deployment is in progress, give the job the same schedule and time zone on every "
			+ "instance.";

	private static final String NOT_REPEATED = "The run will not be retried, so check whether its work was completed.";

	private final Jobs jobs;

	private final JobGroup group;

	private final Job job;

	private final JobProgress progress;

	private final long addedAt;

	/**
	 * The current leadership, or null while this instance is not the leader of the job
	 * election.
	 */
	private @Nullable Leadership leadership;

	private Stored known = new Stored(null, null, false, 0);

	private long knownSince;

	/**
	 * This field and the next one track what has already been logged, so that retrying
	 * after a failed write does not log the same warning again.
	 */
	private boolean interruptionReported;

	private Instant reportedUntil = Instant.MIN;

	/**
	 * Whether the record has contained the schedule of this instance. A different
	 * schedule is then the newer one, and not the schedule of an earlier release.
	 */
	private boolean sawOwnSchedule;

	/**
	 * The token of the last run that this instance has completed. That run must not be
	 * repeated here, even if its end could not be recorded.
	 */
	private long completedToken;

	JobPlanner(Jobs jobs, JobGroup group, Job job, JobProgress progress) {
		this.group = group;
		this.jobs = jobs;
		this.job = job;
		this.progress = progress;
		this.addedAt = jobs.loop.clock().nanoTime();
	}

	Job job() {
		return this.job;
	}

	boolean plans(Job definition) {
		return this.job.equals(definition);
	}

	/**
	 * Creates the planner for a new definition of the job, which continues the current
	 * leadership.
	 */
	JobPlanner replacedWith(Job replacement) {
		JobPlanner next = new JobPlanner(this.jobs, this.group, replacement, this.progress);
		next.lead((this.leadership != null) ? this.leadership.holds : null);
		return next;
	}

	Instant now() {
		return this.job.clock().instant().truncatedTo(ChronoUnit.MILLIS);
	}

	/**
	 * Records the start or, if the argument is null, the end of a leadership.
	 */
	void lead(@Nullable BooleanSupplier holds) {
		Duration waited = Collections.min(List.of(since(this.addedAt), this.jobs.locks.candidacyAge()));
		this.leadership = (holds != null) ? new Leadership(now(), waited, holds) : null;
	}

	/**
	 * Returns whether a leadership has started and its end has not been reported yet. Use
	 * {@link #isLeader} to decide whether a run may start.
	 */
	boolean isElected() {
		return this.leadership != null;
	}

	boolean isCurrentLeadership(@Nullable BooleanSupplier holds) {
		return Objects.equals(holds, (this.leadership != null) ? this.leadership.holds : null);
	}

	/**
	 * Returns whether this instance is still the leader of the job election. This method
	 * checks the lease against the clocks instead of relying on leadership events,
	 * because after a process pause the event that reports the loss arrives too late.
	 */
	boolean isLeader() {
		return this.leadership != null && this.leadership.holds.getAsBoolean();
	}

	/**
	 * Returns the record that was read or written most recently.
	 */
	Stored known() {
		return this.known;
	}

	void know(Stored stored) {
		if (!Objects.equals(stored.value(), this.known.value())) {
			this.known = stored;
			this.knownSince = this.jobs.loop.clock().nanoTime();
			this.interruptionReported = false;
			this.progress.recordChanged();
		}
	}

	/**
	 * Returns the time until the next scheduled or manual run, or null if there is none.
	 * Also notes the pause and the schedule in the record, because {@link #plan} depends
	 * on what this election leader has seen while it waited.
	 */
	@Nullable Duration planWait(JobRecord record, Instant now) {
		currentLeadership().followClock(now);
		warnIfHeldBack(record, now);
		currentLeadership().sawPause |= record.control().paused();
		Duration left = (record.control().requested() != null) ? Duration.ZERO : untilDue(record, now);
		this.sawOwnSchedule |= !hasNewSchedule(record);
		return left;
	}

	/**
	 * Returns whether a record contains the schedule of this instance, and remembers if
	 * it does.
	 */
	boolean agreesWith(JobRecord record) {
		this.sawOwnSchedule |= !hasNewSchedule(record);
		return !hasNewSchedule(record);
	}

	/**
	 * Warns if another instance runs the job with a different schedule.
	 */
	void compareSchedule(JobRecord record) {
		if (!agreesWith(record) && record.control().disabled() == null) {
			logger.warn(
					"Job '{}' has the schedule '{}' on this instance, but another instance runs the job with the "
							+ "schedule '{}', and the difference has lasted for several minutes. {}",
					record.name(), ownSchedule(record), storedSchedule(record), AGREE);
		}
	}

	private String ownSchedule(JobRecord record) {
		return readable(this.job.schedule().toString(), record.schedule());
	}

	private String storedSchedule(JobRecord record) {
		return readable(record.schedule(), this.job.schedule().toString());
	}

	/**
	 * Omits the sample time of a schedule, unless only that time distinguishes the
	 * schedule from another one.
	 */
	private static String readable(String schedule, String other) {
		String plain = Schedule.withoutSample(schedule);
		return plain.equals(Schedule.withoutSample(other)) ? schedule : plain;
	}

	/**
	 * Explains why a job seems to stand still after it has run on a clock that was ahead.
	 */
	private void warnIfHeldBack(JobRecord record, Instant now) {
		if (record.coveredUntil().isAfter(now.plus(NOTICEABLE_SKEW)) && !isAhead(record, now)
				&& this.job.schedule() instanceof Cron cron && cron.first(now, record.coveredUntil()) != null
				&& currentLeadership().skewWarning.once()) {
			logger.warn(
					"Job '{}' waits until {}, because it has already run up to that time on a clock that was ahead. "
							+ "The clock of this instance shows {}. Check the clocks of all instances.",
					record.name(), record.coveredUntil(), now);
		}
	}

	/**
	 * Returns whether an attempt must correct the record even if no run is due.
	 */
	boolean needsSettling(JobRecord record, Instant now) {
		return record.isRunning() || record.control().needsSettling() || isAhead(record, now) || hasNewSchedule(record);
	}

	/**
	 * Returns the time until the job is due, zero if it is due now, or null if it is
	 * paused or will never be due again.
	 */
	private @Nullable Duration untilDue(JobRecord record, Instant now) {
		Schedule schedule = this.job.schedule();
		Instant next = (schedule instanceof Schedule.Once && !currentLeadership().hasRun) ? now : schedule.next(record);
		if (next == null || record.control().paused()) {
			return null;
		}
		Duration left = Duration.between(now, next);
		Duration interval = schedule.interval();
		if (interval != null) {
			// Wait at most one interval, measured with the monotonic clock. Otherwise
			// the job would be delayed if the local wall clock is behind the clock of
			// the instance that recorded the last run.
			left = Collections.min(List.of(left,
					(record.scheduledRun() != null) ? interval.minus(since(this.knownSince)) : Duration.ZERO));
		}
		return Collections.max(List.of(left, schedule.initialDelay().minus(since(this.addedAt)), Duration.ZERO));
	}

	private Duration since(long nanos) {
		return Duration.ofNanos(this.jobs.loop.clock().nanoTime() - nanos);
	}

	private Leadership currentLeadership() {
		return Objects.requireNonNull(this.leadership);
	}

	private boolean isAhead(JobRecord record, Instant now) {
		return this.job.schedule() instanceof Cron && record.coveredUntil().isAfter(now.plus(MAX_CLOCK_SKEW));
	}

	private boolean hasNewSchedule(JobRecord record) {
		return !record.schedule().equals(this.job.schedule().toString());
	}

	/**
	 * Computes the record that should replace the one that was read while holding the
	 * job's lock, and reports any runs that were missed or interrupted.
	 * @return the new record, which is {@linkplain JobRecord#isRunning() marked as
	 * running} if the job is due
	 */
	JobRecord plan(Stored stored, Instant now, String instance, long token) {
		know(stored);
		currentLeadership().followClock(now);
		JobRecord found = Objects.requireNonNull(stored.record());
		JobRecord record = planRun(found, now, instance, token);
		if (found.isRunning()) {
			record = repeatOrReport(stored, record, now, instance, token);
		}
		return record.isRunning() ? record.inHistory((this.job.maxAttempts() > 1) ? stored.history() : 0) : record;
	}

	private JobRecord planRun(JobRecord found, Instant now, String instance, long token) {
		JobRecord record = settle(found, now).withElection(this.group.electionName());
		Schedule schedule = this.job.schedule();
		if (!Duration.ZERO.equals(untilDue(record, now))) {
			if (record.control().requested() != null) {
				record = record
					.startRun(new JobRun(now, now, null, Outcome.RUNNING, null, null, instance, token, true, 1));
			}
			return record.following(schedule);
		}
		Instant planned = Objects.requireNonNullElse(schedule.next(record), now);
		Duration interval = schedule.interval();
		if (schedule instanceof Cron cron) {
			planned = cron.last(planned, now);
			// A run that was only waiting for its turn on another instance is not late. A
			// run that was blocked by its predecessor is.
			Instant able = found.isRunning() ? currentLeadership().since : currentLeadership().candidateSince;
			boolean late = Duration.between(planned, able).compareTo(this.jobs.maxDelay) > 0;
			record = miss(cron, record, late ? planned : planned.minusMillis(1), late).covering(planned);
			if (late) {
				return record.following(schedule);
			}
		}
		else if (interval == null || record.scheduledRun() == null || planned.isAfter(now)
				|| !planned.plus(interval).isAfter(now)) {
			// Restart the schedule from now, to avoid a burst of catch-up runs.
			planned = now;
		}
		return record.startRun(new JobRun(planned, now, null, Outcome.RUNNING, null, null, instance, token, false, 1))
			.following(schedule);
	}

	/**
	 * Repeats the run that the stored record shows as in progress, or counts that run as
	 * missed.
	 * @param record the planned record, in which the run is marked as interrupted
	 */
	private JobRecord repeatOrReport(Stored stored, JobRecord record, Instant now, String instance, long token) {
		JobRecord found = Objects.requireNonNull(stored.record());
		JobRun run = Objects.requireNonNull(found.run());
		boolean rolledBack = found.history() != 0 && found.history() != stored.history();
		Instant disabled = found.control().disabled();
		boolean off = (disabled != null && disabled.isBefore(currentLeadership().candidateSince))
				|| (found.control().paused() && !run.manual());
		boolean repeated = hasAttemptsLeft(found) && found.history() != 0 && !rolledBack && !off && !record.isRunning();
		if (!this.interruptionReported) {
			this.interruptionReported = true;
			this.jobs.missed(record.name(), Cause.INTERRUPTED, repeated ? 0 : 1);
			logger.warn(rolledBack ? END_UNKNOWN : INTERRUPTED, record.name(), run.planned(), run.instance(),
					repeated ? "This instance repeats the run as attempt %s of %s.".formatted(run.attempt() + 1,
							attemptLimit(found)) : explainEnd(found, record));
		}
		if (!repeated) {
			return record.plusMissed(1);
		}
		return record
			.startRun(new JobRun(run.planned(), now, null, Outcome.RUNNING, null, null, instance, token, run.manual(),
					run.attempt() + 1))
			.following(this.job.schedule());
	}

	void completed(JobRun run) {
		this.completedToken = run.token();
	}

	/**
	 * Returns whether the last run of a record may be repeated if it is interrupted.
	 */
	boolean hasAttemptsLeft(JobRecord record) {
		JobRun run = Objects.requireNonNull(record.run());
		return run.attempt() < attemptLimit(record) && run.token() != this.completedToken;
	}

	private int attemptLimit(JobRecord record) {
		return (this.job.maxAttempts() > 1) ? this.job.maxAttempts() + record.shutdowns() : 1;
	}

	private String explainEnd(JobRecord found, JobRecord planned) {
		if ((found.history() != 0) != (this.job.maxAttempts() > 1)) {
			return "That instance and this instance disagree about whether to repeat an interrupted run. Unless a deployment is in progress, configure all instances alike. "
					+ NOT_REPEATED;
		}
		if (hasAttemptsLeft(found) && planned.isRunning()) {
			return "The next run starts now instead of a repetition.";
		}
		int attempt = Objects.requireNonNull(found.run()).attempt();
		return (attempt > 1 && attempt >= attemptLimit(found))
				? "That was the last of %s attempts. Unless instances were shut down, the job itself may crash its instance. %s"
					.formatted(attempt, NOT_REPEATED)
				: NOT_REPEATED;
	}

	/**
	 * Corrects a stored record before the next run is planned. Handles a run that was
	 * interrupted, a record that is too far ahead of the local clock, and a changed
	 * schedule.
	 */
	private JobRecord settle(JobRecord found, Instant now) {
		JobRecord record = found.isRunning() ? found.endRun(null, Outcome.INTERRUPTED, null, null) : found;
		if (isAhead(record, now)) {
			logger.warn("Job '{}' is recorded as having run up to {}, but the clock of this instance shows {}. "
					+ "The job continues from the current time, so a scheduled run may be executed twice. "
					+ "Check the clocks of all instances.", record.name(), record.coveredUntil(), now);
			record = record.withCoveredUntil(now);
			this.reportedUntil = Instant.MIN;
		}
		if (hasNewSchedule(record)) {
			if (this.sawOwnSchedule) {
				logger.warn(
						"Job '{}' returns to the schedule '{}' of this instance, although another instance has "
								+ "changed the schedule to '{}'. {}",
						record.name(), ownSchedule(record), storedSchedule(record), AGREE);
			}
			else {
				logger.info("Job '{}' now uses the schedule '{}' instead of '{}'", record.name(), ownSchedule(record),
						storedSchedule(record));
			}
			// Past occurrences of the new schedule were never planned, so they must not
			// be caught up or reported as missed.
			Instant next = record.next();
			if (next == null || next.isAfter(currentLeadership().since)) {
				record = record.covering(unplannedUntil(now));
			}
		}
		return skipWhileOff(record, now);
	}

	/**
	 * Returns the time up to which the occurrences of a new schedule are ignored. The
	 * last occurrence remains due if this instance was already running then, and only had
	 * to wait for an election leader with the old schedule.
	 */
	private Instant unplannedUntil(Instant now) {
		Instant elected = currentLeadership().since;
		if (this.job.schedule() instanceof Cron cron) {
			Instant first = cron.first(now.minus(since(this.addedAt)), elected);
			if (first != null) {
				return cron.last(first, elected).minusMillis(1);
			}
		}
		return elected;
	}

	/**
	 * Skips the cron runs that were due while the job was paused or disabled.
	 */
	private JobRecord skipWhileOff(JobRecord found, Instant now) {
		JobRecord record = found;
		Control control = record.control();
		Leadership current = currentLeadership();
		Instant resumed = control.resumed();
		if (control.paused() || resumed != null) {
			// A leader that has seen the pause learns of its end immediately, so it does
			// not have to rely on the clock of the operator's instance.
			boolean untilNow = resumed == null || current.sawPause || resumed.isAfter(now);
			record = skip(record, untilNow ? now : Objects.requireNonNull(resumed), "the job was paused");
		}
		else {
			current.sawPause = false;
		}
		// If no run was due while the job was disabled, an earlier run was missed in an
		// outage and is handled as usual.
		Instant disabled = control.disabled();
		if (disabled != null && this.job.schedule() instanceof Cron cron
				&& cron.first(disabled, current.candidateSince) != null) {
			record = skip(record, current.candidateSince,
					control.removed() ? "the job was removed" : "the job was disabled");
		}
		return record.with(control.settled());
	}

	private JobRecord miss(Cron cron, JobRecord record, Instant until, boolean late) {
		Instant from = Collections.max(List.of(record.coveredUntil(), this.reportedUntil));
		int count = cron.count(from, until);
		if (count > 0) {
			this.reportedUntil = until;
			this.jobs.missed(record.name(), Cause.LATE, count);
			logger.warn("Job '{}' has missed {}. {}", record.name(), describe(cron, from, until, count),
					late ? ("No instance was able to run the job within the maximum delay of %s s "
							+ "(submarine.cluster.jobs.max-delay).")
						.formatted(this.jobs.maxDelay.toSeconds())
							: "The job could not start on time%s, and only the most recent run is caught up."
								.formatted(this.group.queue.isCongested()
										? " because of submarine.cluster.jobs.max-concurrent-runs" : ""));
		}
		return record.plusMissed(cron.count(record.coveredUntil(), until));
	}

	/**
	 * Notes that the start of a planned run has been stored, and determines when the
	 * following run is due.
	 */
	void started(JobRecord before, JobRecord record) {
		JobRun run = Objects.requireNonNull(record.run());
		if (run.manual()) {
			logger.info("Job '{}' starts a manual run", record.name());
		}
		else if (run.attempt() == 1) {
			reportCatchUp(before, run);
		}
		this.progress.notDue();
		Instant next = record.next();
		if (this.leadership != null) {
			this.leadership.hasRun |= !run.manual();
			if (next != null && !record.control().paused()) {
				this.progress.dueIn(Duration.between(now(), next));
			}
		}
	}

	private void reportCatchUp(JobRecord before, JobRun run) {
		Instant due = run.planned();
		if (this.job.schedule().interval() != null) {
			if (before.scheduledRun() == null || before.control().isOff()) {
				return;
			}
			due = Objects.requireNonNull(this.job.schedule().next(before));
		}
		if ((this.leadership != null && due.isBefore(this.leadership.since))
				|| (due.plus(PUNCTUAL).isBefore(run.started()) && !this.group.queue.isCongested())) {
			logger.info("Job '{}' is catching up its run scheduled for {}, which could not start on time",
					before.name(), due);
		}
	}

	/**
	 * Skips the cron runs that became due while the job was running, as Spring's
	 * scheduler does.
	 */
	JobRecord coverRun(JobRecord record, Instant end) {
		return skip(record, end, "the previous run was still in progress");
	}

	private JobRecord skip(JobRecord record, Instant end, String reason) {
		if (this.job.schedule() instanceof Cron cron) {
			int count = cron.count(record.coveredUntil(), end);
			if (count > 0) {
				logger.info("Job '{}' skips {} because {}", record.name(),
						describe(cron, record.coveredUntil(), end, count), reason);
			}
		}
		return record.covering(end);
	}

	private static String describe(Cron cron, Instant from, Instant until, int count) {
		Instant first = Objects.requireNonNull(cron.first(from, until));
		return (count == 1) ? "its run scheduled for " + first : "its %s%s runs scheduled from %s to %s"
			.formatted(count, (count == Cron.MAX_COUNT) ? " or more" : "", first, cron.last(first, until));
	}

	private static final class Leadership {

		private final BooleanSupplier holds;

		private Instant since;

		/**
		 * Since when this instance has been ready to run the job, as the election leader
		 * or as another candidate.
		 */
		private Instant candidateSince;

		private boolean hasRun;

		private boolean sawPause;

		private final LogLimiter skewWarning = new LogLimiter();

		Leadership(Instant since, Duration waited, BooleanSupplier holds) {
			this.since = since;
			this.candidateSince = since.minus(waited);
			this.holds = holds;
		}

		/**
		 * Keeps the start of the leadership in the past after the clock has been set
		 * back. Otherwise, punctual runs would appear to have been due before that start,
		 * and would be treated as missed.
		 */
		void followClock(Instant now) {
			if (this.since.isAfter(now)) {
				this.since = now;
			}
			if (this.candidateSince.isAfter(now)) {
				this.candidateSince = now;
			}
		}

	}

}
