package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.internal.job.JobProgress.CurrentRun;
import io.submarine.cluster.internal.job.JobRecord.Control;
import io.submarine.cluster.internal.job.JobStore.Stored;
import io.submarine.cluster.internal.job.Jobs.Cause;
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

	final Job job;

	final JobProgress progress;

	/**
	 * The time of the next run, or null if this instance is not waiting to run the job.
	 * Used only for display.
	 */
	volatile @Nullable Instant nextRun;

	private final Jobs jobs;

	private final Loop loop;

	private final JobStore store;

	private final JobPlanner planner;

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

	JobTimer(Jobs jobs, Job job, JobStore store) {
		this.jobs = jobs;
		this.loop = jobs.loop;
		this.job = job;
		this.store = store;
		this.progress = new JobProgress(job.name(), jobs.loop, jobs.longRunThreshold());
		this.planner = new JobPlanner(jobs, job, this.progress);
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
		this.jobs.availabilityChanged(this);
		logger.warn("Job '{}' cannot start on this instance because a run that has lost its lock is still in progress "
				+ "after {} s. Until that run finishes, the job runs only on other instances, if there are any. "
				+ "If the run is stuck, restart this instance.", this.job.name(), this.progress.running().toSeconds());
	}

	private void rejoin() {
		this.withdrawn = false;
		this.jobs.availabilityChanged(this);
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
				failed(JobStore.unwrap(failure));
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
			JobRecord first = JobRecord.first(this.job, this.jobs.electionName(), now);
			continueAfter(this.store.replace(this.planner.known(), first, now, null, () -> false));
			return;
		}
		Duration left = this.planner.planWait(record, now);
		this.nextRun = (left != null) ? now.plus(left) : null;
		this.progress.dueIn(left);
		if (this.planner.needsSettling(record, now) || (left != null && left.isZero())) {
			dispatch();
		}
		else if (left != null) {
			this.timer = this.loop.schedule(this::await, Collections.min(List.of(left, MAX_WAIT)));
		}
	}

	private void dispatch() {
		Attempt next = new Attempt(this.jobs, this.job, this.store, this.planner, this.progress);
		this.attempt = next;
		continueAfter(next.finished);
		next.dispatch.start();
	}

}
