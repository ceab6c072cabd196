package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.job.JobRecord.Outcome;
import io.submarine.cluster.internal.job.JobRecord.Run;
import io.submarine.cluster.internal.job.JobStore.Stored;
import io.submarine.cluster.internal.job.Jobs.Cause;
import io.submarine.cluster.internal.job.Schedule.Cron;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when one job is due and for which time, and waits for that while this instance
 * leads. It has one call or attempt in flight at most, also across leaderships. Confined
 * to the loop of {@link Jobs}.
 */
final class JobTimer {

	private static final Logger logger = LoggerFactory.getLogger(Jobs.class);

	/** So that a job passes on within a second after a run on another instance. */
	private static final Duration RETRY = Duration.ofMillis(500);

	/** Timers count by the monotonic clock, which misses a sleep and a new wall time. */
	private static final Duration MAX_WAIT = Duration.ofMinutes(1);

	private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(10);

	final Job job;

	final JobStore store;

	/** For display; null unless this instance waits for it. */
	volatile @Nullable Instant nextRun;

	private final Jobs jobs;

	private final Loop loop;

	private final long addedAt;

	/** Null while this instance does not lead. */
	private @Nullable Leadership leadership;

	private boolean busy;

	private Loop.Task timer = Loop.Task.DROPPED;

	private Loop.Task overdue = Loop.Task.DROPPED;

	private Stored known = new Stored(null, null);

	private long knownSince;

	/** What was logged of the known record, so that a failed write does not repeat it. */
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

	/** Begins a leadership, which holds while the check says so. Null ends it. */
	void lead(@Nullable BooleanSupplier holds) {
		this.leadership = (holds != null) ? new Leadership(now(), holds) : null;
		this.nextRun = null;
		read();
	}

	/** Asks the clocks, because the event of a loss comes too late after a pause. */
	boolean leads() {
		return this.leadership != null && this.leadership.holds.getAsBoolean();
	}

	void started(JobRecord record) {
		if (this.leadership != null) {
			this.leadership.hasRun = true;
		}
		this.overdue.cancel();
		Instant next = record.next();
		if (next != null) {
			warnIfOverdue(Duration.between(now(), next),
					"its last run has not ended. If it hangs, restart this instance");
		}
	}

	/**
	 * No other instance takes a job over that hangs here, or notices its missed times.
	 */
	private void warnIfOverdue(Duration untilDue, String why) {
		Duration late = Collections.max(List.of(this.jobs.maxDelay, MAX_WAIT));
		this.overdue = this.loop.schedule(
				() -> logger.warn("Job '{}' has been due for {} s, but {}", this.job.name(), late.toSeconds(), why),
				TimeUnit.NANOSECONDS.convert(untilDue.plus(late)));
	}

	private boolean mayAct() {
		this.timer.cancel();
		return !this.busy && this.leadership != null;
	}

	private void read() {
		if (mayAct()) {
			continueAfter(this.store.read());
		}
	}

	private void continueAfter(CompletableFuture<Stored> call) {
		this.busy = true;
		var unused = call.whenComplete((stored, failure) -> this.loop.execute(() -> {
			this.busy = false;
			this.overdue.cancel();
			if (failure == null) {
				know(stored);
				await();
			}
			else {
				failed(JobStore.unwrap(failure));
			}
		}));
	}

	private void failed(Throwable failure) {
		// A cluster that does not answer is logged elsewhere, and a scheduler rejects
		// tasks when the application stops.
		boolean passing = failure instanceof CancellationException || failure instanceof RejectedExecutionException
				|| (failure instanceof ClusterException && !JobStore.isLasting(failure));
		if (!passing && !this.failureReported) {
			this.failureReported = true;
			logger.warn("Job '{}' cannot run, and this instance keeps trying: {}", this.job.name(), failure.toString());
		}
		logger.debug("Job '{}' has not run: {}", this.job.name(), failure.toString());
		if (this.leadership != null) {
			this.timer = this.loop.schedule(this::read, RETRY);
		}
	}

	private void know(Stored stored) {
		if (!Objects.equals(stored.value(), this.known.value())) {
			this.known = stored;
			this.knownSince = this.loop.clock().nanoTime();
			this.interruptionReported = false;
			this.failureReported = false;
		}
	}

	private void await() {
		if (!mayAct()) {
			return;
		}
		Instant now = now();
		JobRecord record = this.known.record();
		if (record == null) {
			// Needs no thread of the application, which a long job may occupy.
			JobRecord first = new JobRecord(this.job.name(), "", now, null, null, 0).following(this.job.schedule());
			continueAfter(this.store.replace(this.known, first, now, null, () -> false));
			return;
		}
		Duration left = untilDue(record, now);
		this.nextRun = (left != null) ? now.plus(left) : null;
		present().sawOwnSchedule |= !hasNewSchedule(record);
		if (record.isRunning() || isAhead(record, now) || hasNewSchedule(record) || (left != null && left.isZero())) {
			dispatch();
		}
		else if (left != null) {
			this.timer = this.loop.schedule(this::await, Collections.min(List.of(left, MAX_WAIT)));
		}
	}

	private void dispatch() {
		Attempt attempt = new Attempt(this.jobs, this);
		continueAfter(attempt.finished);
		warnIfOverdue(Duration.ZERO, "the scheduler has no free thread for it (spring.task.scheduling.pool.size)");
		try {
			this.job.dispatcher().accept(attempt);
		}
		catch (RuntimeException ex) {
			attempt.finished.completeExceptionally(ex);
		}
	}

	/** Zero if the job is due; null if it never will be. */
	private @Nullable Duration untilDue(JobRecord record, Instant now) {
		Schedule schedule = this.job.schedule();
		Instant next = (schedule instanceof Schedule.Once && !present().hasRun) ? now : schedule.next(record);
		if (next == null) {
			return null;
		}
		Duration left = Duration.between(now, next);
		Duration interval = schedule.interval();
		if (interval != null) {
			// A clock that is behind that of the last run must not hold the job up.
			left = Collections
				.min(List.of(left, (record.run() != null) ? interval.minus(since(this.knownSince)) : Duration.ZERO));
		}
		return Collections.max(List.of(left, schedule.initialDelay().minus(since(this.addedAt)), Duration.ZERO));
	}

	private Duration since(long nanos) {
		return Duration.ofNanos(this.loop.clock().nanoTime() - nanos);
	}

	private Leadership present() {
		return Objects.requireNonNull(this.leadership);
	}

	private boolean isAhead(JobRecord record, Instant now) {
		return this.job.schedule() instanceof Cron && record.coveredUntil().isAfter(now.plus(MAX_CLOCK_SKEW));
	}

	private boolean hasNewSchedule(JobRecord record) {
		return !record.schedule().equals(this.job.schedule().toString());
	}

	/**
	 * Decides what to store in place of a record that was read under the lock, and
	 * reports the times that this leaves out.
	 * @return a record that {@linkplain JobRecord#isRunning() runs} if the job is due
	 */
	JobRecord plan(Stored stored, Instant now, String instance, long token) {
		know(stored);
		JobRecord record = settle(Objects.requireNonNull(stored.record()), now);
		Schedule schedule = this.job.schedule();
		if (!Duration.ZERO.equals(untilDue(record, now))) {
			return record.following(schedule);
		}
		Instant planned = Objects.requireNonNullElse(schedule.next(record), now);
		Duration interval = schedule.interval();
		if (schedule instanceof Cron cron) {
			planned = cron.last(planned, now);
			boolean late = Duration.between(planned, present().since).compareTo(this.jobs.maxDelay) > 0;
			record = miss(cron, record, late ? planned : planned.minusMillis(1), late).covering(planned);
			if (late) {
				return record.following(schedule);
			}
		}
		else if (interval == null || record.run() == null || planned.isAfter(now)
				|| !planned.plus(interval).isAfter(now)) {
			// No burst to catch up.
			planned = now;
		}
		return record.withRun(new Run(planned, now, null, Outcome.RUNNING, "", instance, token)).following(schedule);
	}

	/** Deals with what another instance, clock or schedule has left. */
	private JobRecord settle(JobRecord found, Instant now) {
		JobRecord record = found;
		Run run = record.run();
		if (run != null && record.isRunning()) {
			record = record.withRun(run.end(null, Outcome.INTERRUPTED, "")).plusMissed(1);
			if (!this.interruptionReported) {
				this.interruptionReported = true;
				this.jobs.missed(record.name(), Cause.INTERRUPTED, 1);
				logger.warn(
						"Job '{}' was interrupted in its run for {}: {} ended or lost its lock before it stored an end."
								+ " That run is not repeated. Check whether its work was done",
						record.name(), run.planned(), run.instance());
			}
		}
		if (isAhead(record, now)) {
			logger.warn("Job '{}' is stored as done until {}, but it is {} here. It continues from now, and may repeat"
					+ " a time. Check the clocks of all instances", record.name(), record.coveredUntil(), now);
			record = record.withCoveredUntil(now);
			this.reportedUntil = Instant.MIN;
		}
		if (hasNewSchedule(record)) {
			if (present().sawOwnSchedule) {
				logger.warn(
						"Job '{}' has the schedule '{}' here, but '{}' on an instance that has other jobs. It runs by both"
								+ " until one of them stops",
						record.name(), this.job.schedule(), record.schedule());
			}
			else {
				logger.info("Job '{}' follows the schedule '{}' in place of '{}'", record.name(), this.job.schedule(),
						record.schedule());
			}
			// Past times of the new schedule were never planned.
			Instant next = record.next();
			if (next == null || next.isAfter(present().since)) {
				record = record.covering(present().since);
			}
		}
		return record;
	}

	private JobRecord miss(Cron cron, JobRecord record, Instant until, boolean late) {
		Instant from = Collections.max(List.of(record.coveredUntil(), this.reportedUntil));
		int count = cron.count(from, until);
		if (count > 0) {
			this.reportedUntil = until;
			this.jobs.missed(record.name(), Cause.LATE, count);
			logger.warn("Job '{}' has missed {}: {}", record.name(), describe(cron, from, until, count), late
					? "no instance could run it within %s s (submarine.cluster.jobs.max-delay)"
						.formatted(this.jobs.maxDelay.toSeconds())
					: "it runs only once to catch up. No instance could run it, or other jobs occupied all threads"
							+ " of the scheduler (spring.task.scheduling.pool.size)");
		}
		return record.plusMissed(cron.count(record.coveredUntil(), until));
	}

	/** Skips the times during a run, as Spring does. */
	JobRecord coverRun(JobRecord record, Instant end) {
		if (this.job.schedule() instanceof Cron cron) {
			int count = cron.count(record.coveredUntil(), end);
			if (count > 0) {
				logger.info("Job '{}' skips {}: it was still running", record.name(),
						describe(cron, record.coveredUntil(), end, count));
			}
		}
		return record.covering(end);
	}

	private static String describe(Cron cron, Instant from, Instant until, int count) {
		Instant first = Objects.requireNonNull(cron.first(from, until));
		return (count == 1) ? "its time " + first : "its %s%s times from %s to %s".formatted(count,
				(count == Cron.MAX_COUNT) ? " or more" : "", first, cron.last(first, until));
	}

	private static final class Leadership {

		private final Instant since;

		private final BooleanSupplier holds;

		private boolean hasRun;

		private boolean sawOwnSchedule;

		Leadership(Instant since, BooleanSupplier holds) {
			this.since = since;
			this.holds = holds;
		}

	}

}
