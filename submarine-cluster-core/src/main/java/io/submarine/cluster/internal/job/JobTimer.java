package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.internal.concurrent.Loggers;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.job.JobRecord.Control;
import io.submarine.cluster.internal.job.JobStore.Stored;
import io.submarine.cluster.internal.job.Jobs.Cause;
import io.submarine.cluster.internal.job.Schedule.Cron;
import io.submarine.cluster.internal.lock.ThreadLocks;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.job.JobRun.Outcome;
import io.submarine.cluster.lock.ClusterLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Determines when one job is due and which scheduled run to start. While this instance is
 * the leader of the job election, the timer waits for the due time and then dispatches an
 * {@link Attempt}. At most one request or attempt is in flight at a time, even across
 * leadership changes. Accessed only on the {@link Jobs} loop.
 */
final class JobTimer {

	private static final Logger logger = Loggers.get(Jobs.class);

	/**
	 * The delay before a failed request or attempt is retried. It is short enough for
	 * this instance to take over a job within a second after a run on another instance
	 * has finished.
	 */
	private static final Duration RETRY = Duration.ofMillis(500);

	/**
	 * The longest time to wait before checking the wall clock again. Timers use the
	 * monotonic clock, which does not reflect a machine suspension or an adjustment of
	 * the wall clock.
	 */
	private static final Duration MAX_WAIT = Duration.ofMinutes(1);

	private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(10);

	/**
	 * A run that starts later than this is logged as caught up.
	 */
	private static final Duration PUNCTUAL = Duration.ofSeconds(2);

	/**
	 * How often the election leader checks whether a run that has lost its lock delays
	 * the next run. A run that finishes before the first check causes no new election.
	 */
	private static final Duration LOST_RUN_CHECK = Duration.ofSeconds(5);

	private static final String MAY_HAVE_RUN = "The cluster may have lost recent writes in a takeover, so the job may "
			+ "already have run. Check whether its work was completed, and start it manually if necessary.";

	final Job job;

	final JobStore store;

	/**
	 * The time of the next run, or null if this instance is not waiting to run the job.
	 * Used only for display.
	 */
	volatile @Nullable Instant nextRun;

	/**
	 * The reading of the monotonic clock at which the next run becomes or became due, or
	 * null if this instance is not waiting to run the job.
	 */
	private volatile @Nullable Long dueAt;

	/**
	 * The reading of the monotonic clock at which the current run started, or null if the
	 * job is not running on this instance.
	 */
	private volatile @Nullable Long runningSince;

	private final Jobs jobs;

	private final Loop loop;

	private final long addedAt;

	/**
	 * The current leadership, or null while this instance is not the leader of the job
	 * election.
	 */
	private @Nullable Leadership leadership;

	private boolean busy;

	private @Nullable Attempt attempt;

	private @Nullable CurrentRun currentRun;

	private boolean withdrawn;

	/**
	 * Whether the record may contain instructions that arrived after the last read
	 * started.
	 */
	private boolean stale;

	private long observedChanges;

	private boolean spareThreadReported;

	private Loop.Task timer = Loop.Task.DROPPED;

	private Loop.Task overdue = Loop.Task.DROPPED;

	private Stored known = new Stored(null, null, false);

	private long knownSince;

	/**
	 * This field and the next two track what has already been logged, so that retrying
	 * after a failed write does not log the same warning again.
	 */
	private boolean interruptionReported;

	private Instant reportedUntil = Instant.MIN;

	private boolean failureReported;

	JobTimer(Jobs jobs, Job job, JobStore store) {
		this.jobs = jobs;
		this.loop = jobs.loop;
		this.job = job;
		this.store = store;
		this.addedAt = this.loop.clock().nanoTime();
	}

	Instant now() {
		return this.job.clock().instant().truncatedTo(ChronoUnit.MILLIS);
	}

	/**
	 * Starts or ends a period in which this instance is the leader of the job election.
	 * @param holds reports whether the new leadership is still valid, or null to end the
	 * current leadership
	 */
	void lead(@Nullable BooleanSupplier holds) {
		this.leadership = (holds != null && !this.withdrawn) ? new Leadership(now(), holds) : null;
		this.nextRun = null;
		// An attempt that caused a resignation continues, to detect the recovery. Its run
		// remains overdue, because there may be no other instance.
		if (this.attempt == null || !this.attempt.dispatch.hasResigned()) {
			this.dueAt = null;
			cancelAttempt();
		}
		else if (this.leadership != null) {
			this.attempt.dispatch.start();
		}
		read();
	}

	void stop() {
		lead(null);
		cancelAttempt();
	}

	private void cancelAttempt() {
		if (this.attempt != null) {
			this.attempt.cancel();
		}
	}

	/**
	 * Resumes after a step on the loop has thrown. The parameter has the same meaning as
	 * for {@link #lead}.
	 */
	void recover(@Nullable BooleanSupplier holds) {
		if (Objects.equals(holds, (this.leadership != null) ? this.leadership.holds : null)) {
			// Schedule a separate step, so that a job whose steps always throw does not
			// prevent the recovery of the other jobs.
			this.loop.execute(this::read);
		}
		else {
			lead(holds);
		}
	}

	/**
	 * Returns how long the next run is overdue, or zero. Can be called from any thread.
	 */
	Duration overdue() {
		Long due = this.dueAt;
		return (due != null) ? Collections.max(List.of(since(due), Duration.ZERO)) : Duration.ZERO;
	}

	/**
	 * Records when the next run is due. A run that is already overdue keeps its due time
	 * when an attempt is retried.
	 */
	private void dueIn(@Nullable Duration left) {
		if (left == null) {
			this.dueAt = null;
		}
		else if (!left.isZero() || overdue().isZero()) {
			this.dueAt = this.loop.clock().nanoTime() + TimeUnit.NANOSECONDS.convert(left);
		}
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
	 * Returns the duration of the current run, or zero. Can be called from any thread.
	 */
	Duration running() {
		Long start = this.runningSince;
		return (start != null) ? since(start) : Duration.ZERO;
	}

	void started(JobRecord before, JobRecord record, ClusterLock lock) {
		JobRun run = Objects.requireNonNull(record.run());
		if (run.manual()) {
			logger.info("Job '{}' starts a manual run", record.name());
		}
		else {
			reportCatchUp(before, run);
		}
		this.dueAt = null;
		Instant next = record.next();
		this.currentRun = new CurrentRun(lock, next);
		if (this.leadership != null) {
			this.leadership.hasRun |= !run.manual();
			if (next != null && !record.control().paused()) {
				dueIn(Duration.between(now(), next));
			}
		}
		this.runningSince = this.loop.clock().nanoTime();
		this.overdue = this.loop.schedule(() -> logger.warn(
				"Job '{}' has been running for more than {} s (submarine.cluster.jobs.long-run-threshold). The job "
						+ "cannot run again until this run finishes. If the run is stuck, restart this instance.",
				record.name(), this.jobs.longRunThreshold().toSeconds()),
				TimeUnit.NANOSECONDS.convert(this.jobs.longRunThreshold()));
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
				|| due.plus(PUNCTUAL).isBefore(run.started())) {
			logger.info("Job '{}' is catching up its run scheduled for {}, which could not start on time",
					before.name(), due);
		}
	}

	void ended() {
		this.runningSince = null;
		this.currentRun = null;
		this.overdue.cancel();
		if (this.withdrawn) {
			this.withdrawn = false;
			this.jobs.availabilityChanged(this);
		}
	}

	/**
	 * Returns whether this instance leaves the job to other instances until its current
	 * run finishes.
	 */
	boolean isWithdrawn() {
		return this.withdrawn;
	}

	/**
	 * Leaves the job to other instances if a run that has lost its lock delays the next
	 * run. This instance never starts a second run alongside its own, so as the election
	 * leader it would stop the job although the lock is free. Resigning from the election
	 * is not an option, because no other instance may be able to run the remaining jobs.
	 */
	private void withdrawIfDue() {
		Instant next = (this.currentRun != null) ? this.currentRun.next() : null;
		if (next == null || !isLeader()) {
			return;
		}
		if (next.isAfter(now())) {
			this.timer = this.loop.schedule(this::withdrawIfDue, LOST_RUN_CHECK);
			return;
		}
		this.withdrawn = true;
		this.jobs.availabilityChanged(this);
		logger.warn("Job '{}' cannot start on this instance because a run that has lost its lock is still in progress "
				+ "after {} s. Until that run finishes, the job runs only on other instances, if there are any. "
				+ "If the run is stuck, restart this instance.", this.job.name(), running().toSeconds());
	}

	void reportSpareThread() {
		if (!this.spareThreadReported) {
			this.spareThreadReported = true;
			logger.info("Job '{}' uses a spare thread because the task scheduler has not started it in time. If the "
					+ "scheduler is busy, you can add threads with spring.task.scheduling.pool.size. This message "
					+ "is logged once for each job.", this.job.name());
		}
	}

	/**
	 * Handles a record from the change feed. The timer reacts only to new instructions.
	 * If it reacted to every write, two election leaders with different schedules would
	 * overwrite each other's schedule in an endless loop.
	 */
	void observed(Control control) {
		if (control.changes() != this.observedChanges) {
			this.observedChanges = control.changes();
			if (control.paused()) {
				this.dueAt = null;
			}
			this.stale = true;
			read();
		}
	}

	/**
	 * Reads the record again, because the change feed may have skipped instructions.
	 */
	void refresh() {
		this.observedChanges = 0;
		this.stale = true;
		read();
	}

	private boolean mayAct() {
		this.timer.cancel();
		return !this.busy && this.leadership != null;
	}

	private void read() {
		if (mayAct()) {
			this.stale = false;
			continueAfter(this.store.read());
		}
		else if (this.leadership != null && this.currentRun != null && ThreadLocks.wasLost(this.currentRun.lock())) {
			this.timer = this.loop.schedule(this::withdrawIfDue, LOST_RUN_CHECK);
		}
	}

	private void continueAfter(CompletableFuture<Stored> call) {
		this.busy = true;
		var unused = call.whenComplete((stored, failure) -> this.loop.execute(() -> {
			this.busy = false;
			this.attempt = null;
			if (this.leadership == null) {
				this.dueAt = null;
			}
			this.overdue.cancel();
			if (failure == null) {
				know(stored);
				if (this.stale) {
					read();
				}
				else {
					await();
				}
			}
			else {
				failed(JobStore.unwrap(failure));
			}
		}));
	}

	private void failed(Throwable failure) {
		// Do not warn about transient failures. An unresponsive cluster is logged
		// elsewhere.
		boolean passing = failure instanceof CancellationException
				|| (failure instanceof ClusterException && !JobStore.isPermanent(failure));
		if (!passing) {
			reportFailure(failure);
		}
		logger.debug("An attempt to run job '{}' failed. Cause: {}", this.job.name(), failure.toString());
		if (this.leadership != null) {
			this.timer = this.loop.schedule(this::read, RETRY);
		}
	}

	void reportFailure(Throwable failure) {
		if (!this.failureReported) {
			this.failureReported = true;
			logger.warn("Job '{}' cannot run. This instance will keep retrying. Cause: {}", this.job.name(),
					failure.toString());
		}
	}

	private void know(Stored stored) {
		if (!Objects.equals(stored.value(), this.known.value())) {
			this.known = stored;
			this.knownSince = this.loop.clock().nanoTime();
			this.interruptionReported = false;
			this.failureReported = false;
			this.dueAt = null;
		}
	}

	private void await() {
		if (!mayAct()) {
			return;
		}
		Instant now = now();
		JobRecord record = this.known.record();
		if (record == null) {
			// Store the initial record directly from the loop instead of dispatching an
			// attempt, because a long-running job may be occupying the application's
			// scheduler threads.
			JobRecord first = JobRecord.first(this.job, this.jobs.electionName(), now);
			continueAfter(this.store.replace(this.known, first, now, null, () -> false));
			return;
		}
		Control control = record.control();
		currentLeadership().sawPause |= control.paused();
		Duration left = (control.requested() != null) ? Duration.ZERO : untilDue(record, now);
		this.nextRun = (left != null) ? now.plus(left) : null;
		dueIn(left);
		currentLeadership().sawOwnSchedule |= !hasNewSchedule(record);
		if (record.isRunning() || control.needsSettling() || isAhead(record, now) || hasNewSchedule(record)
				|| (left != null && left.isZero())) {
			dispatch();
		}
		else if (left != null) {
			this.timer = this.loop.schedule(this::await, Collections.min(List.of(left, MAX_WAIT)));
		}
	}

	private void dispatch() {
		Attempt next = new Attempt(this.jobs, this);
		this.attempt = next;
		continueAfter(next.finished);
		next.dispatch.start();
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
		return Duration.ofNanos(this.loop.clock().nanoTime() - nanos);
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
	 * @param dataLoss the time of the last takeover that may have lost writes
	 * @return the new record, which is {@linkplain JobRecord#isRunning() marked as
	 * running} if the job is due
	 */
	JobRecord plan(Stored stored, Instant now, Instant dataLoss, String instance, long token) {
		know(stored);
		JobRecord record = settle(Objects.requireNonNull(stored.record()), now).withElection(this.jobs.electionName());
		// A time far in the future comes from a wrong clock, and would stop the job.
		if (dataLoss.isBefore(now.plus(MAX_CLOCK_SKEW))) {
			Instant until = Collections.min(List.of(dataLoss, now));
			record = missUnrecorded(dropRequest(record, until), Objects.requireNonNull(stored.record()).control(),
					until);
		}
		Schedule schedule = this.job.schedule();
		if (!Duration.ZERO.equals(untilDue(record, now))) {
			if (record.control().requested() != null) {
				record = record
					.startRun(new JobRun(now, now, null, Outcome.RUNNING, null, null, instance, token, true));
			}
			return record.following(schedule);
		}
		Instant planned = Objects.requireNonNullElse(schedule.next(record), now);
		Duration interval = schedule.interval();
		if (schedule instanceof Cron cron) {
			planned = cron.last(planned, now);
			boolean late = Duration.between(planned, currentLeadership().since).compareTo(this.jobs.maxDelay) > 0;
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
		return record.startRun(new JobRun(planned, now, null, Outcome.RUNNING, null, null, instance, token, false))
			.following(schedule);
	}

	/**
	 * Corrects a stored record before the next run is planned. Handles a run that was
	 * interrupted, a record that is too far ahead of the local clock, and a changed
	 * schedule.
	 */
	private JobRecord settle(JobRecord found, Instant now) {
		JobRecord record = found;
		JobRun run = record.run();
		if (run != null && record.isRunning()) {
			record = record.endRun(null, Outcome.INTERRUPTED, null, null).plusMissed(1);
			if (!this.interruptionReported) {
				this.interruptionReported = true;
				this.jobs.missed(record.name(), Cause.INTERRUPTED, 1);
				logger.warn("Job '{}' was interrupted during its run scheduled for {}. Instance {} terminated or "
						+ "lost the job's lock before it recorded the end of the run. The run will not be retried, "
						+ "so check whether its work was completed.", record.name(), run.planned(), run.instance());
			}
		}
		if (isAhead(record, now)) {
			logger.warn("Job '{}' is recorded as having run up to {}, but the clock of this instance shows {}. "
					+ "The job continues from the current time, so a scheduled run may be executed twice. "
					+ "Check the clocks of all instances.", record.name(), record.coveredUntil(), now);
			record = record.withCoveredUntil(now);
			this.reportedUntil = Instant.MIN;
		}
		if (hasNewSchedule(record)) {
			if (currentLeadership().sawOwnSchedule) {
				logger.warn("Job '{}' has the schedule '{}' on this instance, but the schedule '{}' on another "
						+ "instance that has a different set of jobs. The job runs on both schedules until one of "
						+ "the two instances stops.", record.name(), this.job.schedule(), record.schedule());
			}
			else {
				logger.info("Job '{}' now uses the schedule '{}' instead of '{}'", record.name(), this.job.schedule(),
						record.schedule());
			}
			// Past occurrences of the new schedule were never planned, so they must not
			// be caught up or reported as missed.
			Instant next = record.next();
			if (next == null || next.isAfter(currentLeadership().since)) {
				record = record.covering(currentLeadership().since);
			}
		}
		return skipWhileOff(record, now);
	}

	private static JobRecord dropRequest(JobRecord record, Instant dataLoss) {
		Instant requested = record.control().requested();
		if (requested == null || !requested.isBefore(dataLoss)) {
			return record;
		}
		logger.warn("Job '{}' does not start the manual run that was requested at {}. {}", record.name(), requested,
				MAY_HAVE_RUN);
		return record.with(record.control().withoutRequest());
	}

	/**
	 * Counts the runs that were due before a possible data loss as missed. They may have
	 * started although the restored record does not show them.
	 * @param control the stored instructions, before they were settled
	 */
	private JobRecord missUnrecorded(JobRecord record, Control control, Instant dataLoss) {
		Schedule schedule = this.job.schedule();
		Instant due = schedule.next(record);
		if (due == null || due.isAfter(dataLoss)) {
			return record;
		}
		if (schedule instanceof Cron cron) {
			return reportUnrecorded(record, due, dataLoss, cron.count(record.coveredUntil(), dataLoss))
				.covering(dataLoss);
		}
		Duration overdue = Duration.between(due, dataLoss);
		if (control.isOff()
				|| overdue.compareTo((record.scheduledRun() != null) ? Duration.ZERO : schedule.initialDelay()) <= 0) {
			return record;
		}
		// An interval is measured from the last run, so record the latest run that may
		// have started. Its outcome is unknown, as after a crash.
		Instant last = dataLoss;
		if (schedule instanceof Schedule.FixedRate rate && !rate.interval().isZero()) {
			last = due.plus(rate.interval().multipliedBy(overdue.dividedBy(rate.interval())));
		}
		return reportUnrecorded(record, due, dataLoss, 1)
			.startRun(new JobRun(last, last, null, Outcome.INTERRUPTED, null, null, "unknown", 0, false))
			.with(record.control());
	}

	private JobRecord reportUnrecorded(JobRecord record, Instant due, Instant dataLoss, int count) {
		if (dataLoss.isAfter(this.reportedUntil)) {
			this.reportedUntil = dataLoss;
			this.jobs.missed(record.name(), Cause.LATE, count);
			logger.warn("Job '{}' does not catch up the runs that were due from {} to {}. {}", record.name(), due,
					dataLoss, MAY_HAVE_RUN);
		}
		return record.plusMissed(count);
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
				&& cron.first(disabled, current.since) != null) {
			record = skip(record, current.since, "the job was disabled");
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
							: "The job could not start on time, and only the most recent run is caught up.");
		}
		return record.plusMissed(cron.count(record.coveredUntil(), until));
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

	/**
	 * The lock of the run that is in progress, and the time of the following run.
	 */
	private record CurrentRun(ClusterLock lock, @Nullable Instant next) {
	}

	private static final class Leadership {

		private final Instant since;

		private final BooleanSupplier holds;

		private boolean hasRun;

		private boolean sawPause;

		private boolean sawOwnSchedule;

		Leadership(Instant since, BooleanSupplier holds) {
			this.since = since;
			this.holds = holds;
		}

	}

}
