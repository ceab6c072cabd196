package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.internal.job.JobProgress.CurrentRun;
import io.submarine.cluster.internal.job.JobRecord.Control;
import io.submarine.cluster.internal.job.JobStore.Stored;
import io.submarine.cluster.internal.lock.ThreadLocks;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Waits until one job is due and then dispatches an {@link Attempt}, as long as this
 * instance is the leader of the job election. The {@link JobPlanner} provides the due
 * time. At most one request or attempt is in flight at a time, even across leadership
 * changes. Accessed only on the {@link Jobs} loop.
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

	/**
	 * How often the election leader checks whether a run that has lost its lock delays
	 * the next run. A run that finishes before the first check causes no new election.
	 */
	private static final Duration LOST_RUN_CHECK = Duration.ofSeconds(5);

	/**
	 * How long the instances may disagree about a job without a warning. That time covers
	 * an ordinary rolling update, and applications that poll their schedules.
	 */
	static final Duration AGREEMENT_TIME = Duration.ofMinutes(5);

	final JobGroup group;

	final JobProgress progress;

	/**
	 * The time of the next run, or null if this instance is not waiting to run the job.
	 * Used only for display.
	 */
	volatile @Nullable Instant nextRun;

	private final Jobs jobs;

	private final Loop loop;

	private final JobStore store;

	/**
	 * The latest definition of the job.
	 */
	private volatile Job job;

	/**
	 * Plans with the definition that was the latest when the current attempt began.
	 */
	private JobPlanner planner;

	private boolean busy;

	private @Nullable Attempt attempt;

	private boolean withdrawn;

	/**
	 * Whether the record may contain instructions that arrived after the last read
	 * started.
	 */
	private boolean stale;

	private long observedChanges;

	private Loop.Task timer = Loop.Task.DROPPED;

	private Loop.Task agreementCheck = Loop.Task.DROPPED;

	/**
	 * The stored schedule that {@link #agreementCheck} was started for, or null.
	 */
	private @Nullable String checkedSchedule;

	private boolean stopped;

	JobTimer(Jobs jobs, JobGroup group, Job job, JobStore store) {
		this.group = group;
		this.jobs = jobs;
		this.loop = jobs.loop;
		this.job = job;
		this.store = store;
		this.progress = new JobProgress(job.name(), jobs.loop, jobs.longRunThreshold());
		this.planner = new JobPlanner(jobs, group, job, this.progress);
	}

	/**
	 * Returns the latest definition of the job. Can be called from any thread.
	 */
	Job job() {
		return this.job;
	}

	/**
	 * Returns the name of the job. Can be called from any thread.
	 */
	String name() {
		return this.job.name();
	}

	boolean isStoredIn(String key) {
		return this.store.key.equals(key);
	}

	void start() {
		this.agreementCheck.cancel();
		this.agreementCheck = this.loop.schedule(this::checkAgreement, AGREEMENT_TIME);
	}

	/**
	 * Compares the schedule with the schedule that the election leader has stored. A
	 * difference would otherwise go unnoticed until this instance is elected.
	 */
	private void checkAgreement() {
		JobPlanner checked = this.planner;
		if (!checked.isElected()) {
			var unused = this.store.read().whenCompleteAsync(Callbacks.logged((stored, failure) -> {
				if (this.stopped || !checked.plans(this.job)) {
					return;
				}
				if (failure != null) {
					start();
				}
				else if (stored.record() != null) {
					checked.compareSchedule(stored.record());
				}
			}), this.loop);
		}
	}

	/**
	 * Changes the definition of the job as soon as no attempt is in progress, so a run
	 * that is already due still starts. Can be called from any thread.
	 */
	void replace(Job replacement) {
		this.job = replacement;
		this.loop.execute(this::read);
	}

	private void applyReplacement() {
		Job latest = this.job;
		if (!this.busy && !this.stopped && !this.planner.plans(latest)) {
			this.planner = this.planner.replacedWith(latest);
			this.progress.notDue();
			start();
		}
	}

	/**
	 * Starts or ends a period in which this instance is the leader of the job election.
	 * @param holds reports whether the new leadership is still valid, or null to end the
	 * current leadership
	 */
	void lead(@Nullable BooleanSupplier holds) {
		this.planner.lead(this.withdrawn ? null : holds);
		this.nextRun = null;
		// An attempt that caused a resignation continues, to detect the recovery. Its run
		// remains overdue, because there may be no other instance.
		if (this.attempt == null || !this.attempt.dispatch.hasResigned()) {
			this.progress.notDue();
			cancelAttempt();
		}
		else if (this.planner.isElected()) {
			this.attempt.dispatch.start();
		}
		read();
	}

	void stop() {
		this.stopped = true;
		this.agreementCheck.cancel();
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
		if (this.planner.isCurrentLeadership(holds)) {
			// Schedule a separate step, so that a job whose steps always throw does not
			// prevent the recovery of the other jobs.
			this.loop.execute(this::read);
		}
		else {
			lead(holds);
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
		CurrentRun run = this.progress.currentRun();
		Instant next = (run != null) ? run.next() : null;
		if (next == null || !this.planner.isLeader()) {
			return;
		}
		if (next.isAfter(this.planner.now())) {
			this.timer = this.loop.schedule(this::withdrawIfDue, LOST_RUN_CHECK);
			return;
		}
		this.withdrawn = true;
		this.progress.afterRun(this::rejoin);
		this.group.availabilityChanged(this);
		logger.warn("Job '{}' cannot start on this instance because a run that has lost its lock is still in progress "
				+ "after {} s. Until that run finishes, the job runs only on other instances, if there are any. "
				+ "If the run is stuck, restart this instance.", this.job.name(), this.progress.running().toSeconds());
	}

	private void rejoin() {
		this.withdrawn = false;
		this.group.availabilityChanged(this);
	}

	/**
	 * Handles a record from the change feed. The timer reacts only to new instructions.
	 * If it reacted to every write, two election leaders with different schedules would
	 * overwrite each other's schedule in an endless loop.
	 */
	void observed(JobRecord record) {
		if (this.planner.agreesWith(record)) {
			this.checkedSchedule = null;
		}
		else if (!record.schedule().equals(this.checkedSchedule)) {
			this.checkedSchedule = record.schedule();
			start();
		}
		Control control = record.control();
		if (control.changes() != this.observedChanges) {
			this.observedChanges = control.changes();
			if (control.paused()) {
				this.progress.notDue();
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
		return !this.busy && this.planner.isElected();
	}

	private void read() {
		applyReplacement();
		CurrentRun run = this.progress.currentRun();
		if (mayAct()) {
			this.stale = false;
			continueAfter(this.store.read());
		}
		else if (this.planner.isElected() && run != null && ThreadLocks.wasLost(run.lock())) {
			this.timer = this.loop.schedule(this::withdrawIfDue, LOST_RUN_CHECK);
		}
	}

	private void continueAfter(CompletableFuture<Stored> call) {
		this.busy = true;
		var unused = call.whenComplete(Callbacks.logged((stored, failure) -> this.loop.execute(() -> {
			this.busy = false;
			this.attempt = null;
			applyReplacement();
			if (!this.planner.isElected()) {
				this.progress.notDue();
			}
			this.progress.cancelLongRunWarning();
			if (failure == null) {
				this.planner.know(stored);
				if (this.stale) {
					read();
				}
				else {
					await();
				}
			}
			else {
				failed(Callbacks.unwrap(failure));
			}
		})));
	}

	private void failed(Throwable failure) {
		// Do not warn about transient failures. An unresponsive cluster is logged
		// elsewhere.
		boolean passing = failure instanceof CancellationException
				|| (failure instanceof ClusterException && !JobStore.isPermanent(failure));
		if (!passing) {
			this.progress.reportFailure(failure);
		}
		logger.debug("An attempt to run job '{}' failed. Cause: {}", this.job.name(), failure.toString());
		if (this.planner.isElected()) {
			this.timer = this.loop.schedule(this::read, RETRY);
		}
	}

	private void await() {
		if (!mayAct()) {
			return;
		}
		Instant now = this.planner.now();
		JobRecord record = this.planner.known().record();
		if (record == null) {
			// Store the initial record directly from the loop instead of dispatching an
			// attempt, because a long-running job may be occupying the application's
			// scheduler threads.
			JobRecord first = JobRecord.first(this.planner.job(), this.group.electionName(), now);
			continueAfter(this.store.replace(this.planner.known(), first, now, null, () -> false));
			return;
		}
		Duration left = this.planner.planWait(record, now);
		this.nextRun = (left != null) ? now.plus(left) : null;
		this.progress.dueIn(left);
		if (this.planner.needsSettling(record, now) || (left != null && left.isZero())) {
			// A manual run or a repetition is due before the next scheduled run.
			dispatch(Collections.min(List.of(Objects.requireNonNullElse(record.next(), now), now)));
		}
		else if (left != null) {
			this.timer = this.loop.schedule(this::await, Collections.min(List.of(left, untilClockCheck())));
		}
	}

	/**
	 * Returns the time until the next multiple of {@link #MAX_WAIT}, so that the timers
	 * of all jobs wake up the loop together.
	 */
	private Duration untilClockCheck() {
		return MAX_WAIT.minusNanos(Math.floorMod(this.loop.clock().nanoTime(), MAX_WAIT.toNanos()));
	}

	private void dispatch(Instant due) {
		Attempt next = new Attempt(this.jobs, this.group, this.planner.job(), this.store, this.planner, this.progress);
		this.attempt = next;
		continueAfter(next.finished);
		this.group.queue.add(name(), due, next);
	}

}
