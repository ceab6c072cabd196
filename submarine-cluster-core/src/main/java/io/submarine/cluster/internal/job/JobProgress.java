package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.lock.ClusterLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tracks whether one job is overdue or running on this instance, and logs the problems
 * that delay it. Accessed only on the {@link Jobs} loop, unless a method states
 * otherwise.
 */
final class JobProgress {

	private static final Logger logger = Loggers.get(Jobs.class);

	private final String job;

	private final Loop loop;

	private final Duration longRunThreshold;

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

	private @Nullable CurrentRun currentRun;

	private @Nullable Runnable afterRun;

	private Loop.Task longRunWarning = Loop.Task.DROPPED;

	private final LogLimiter failureWarning = new LogLimiter();

	JobProgress(String job, Loop loop, Duration longRunThreshold) {
		this.job = job;
		this.loop = loop;
		this.longRunThreshold = longRunThreshold;
	}

	/**
	 * Returns how long the next run is overdue, or zero. Can be called from any thread.
	 */
	Duration overdue() {
		Long due = this.dueAt;
		return (due != null) ? Collections.max(List.of(since(due), Duration.ZERO)) : Duration.ZERO;
	}

	/**
	 * Returns the duration of the current run, or zero. Can be called from any thread.
	 */
	Duration running() {
		Long start = this.runningSince;
		return (start != null) ? since(start) : Duration.ZERO;
	}

	/**
	 * Records when the next run is due. A run that is already overdue keeps its due time
	 * when an attempt is retried.
	 */
	void dueIn(@Nullable Duration left) {
		if (left == null) {
			this.dueAt = null;
		}
		else if (!left.isZero() || overdue().isZero()) {
			this.dueAt = this.loop.clock().nanoTime() + TimeUnit.NANOSECONDS.convert(left);
		}
	}

	void notDue() {
		this.dueAt = null;
	}

	/**
	 * Discards the due time and the reported failure, which applied to the previous
	 * record.
	 */
	void recordChanged() {
		this.failureWarning.reset();
		notDue();
	}

	void started(ClusterLock lock, @Nullable Instant next) {
		this.currentRun = new CurrentRun(lock, next);
		this.runningSince = this.loop.clock().nanoTime();
		this.longRunWarning = this.loop.schedule(() -> logger.warn(
				"Job '{}' has been running for more than {} s (submarine.cluster.jobs.long-run-threshold). The job "
						+ "cannot run again until this run finishes. If the run is stuck, restart this instance.",
				this.job, this.longRunThreshold.toSeconds()), TimeUnit.NANOSECONDS.convert(this.longRunThreshold));
	}

	@Nullable CurrentRun currentRun() {
		return this.currentRun;
	}

	/**
	 * Sets a task that runs once, as soon as the current run has finished.
	 */
	void afterRun(Runnable task) {
		this.afterRun = task;
	}

	void ended() {
		this.runningSince = null;
		this.currentRun = null;
		cancelLongRunWarning();
		Runnable task = this.afterRun;
		if (task != null) {
			this.afterRun = null;
			task.run();
		}
	}

	void cancelLongRunWarning() {
		this.longRunWarning.cancel();
	}

	void reportFailure(Throwable failure) {
		if (this.failureWarning.once()) {
			logger.warn("Job '{}' cannot run. This instance will keep retrying. Cause: {}", this.job,
					failure.toString());
		}
	}

	private Duration since(long nanos) {
		return Duration.ofNanos(this.loop.clock().nanoTime() - nanos);
	}

	/**
	 * The lock of the run that is in progress, and the time of the following run.
	 */
	record CurrentRun(ClusterLock lock, @Nullable Instant next) {
	}

}
