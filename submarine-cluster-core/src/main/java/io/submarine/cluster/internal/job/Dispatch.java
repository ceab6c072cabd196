package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Submits an {@link Attempt} to the task scheduler repeatedly until a thread claims it. A
 * scheduler can reject, drop or block a task, so only the claim counts as success.
 * Earlier submissions remain valid, because the scheduler may only be slow.
 * <p>
 * If no thread claims the attempt in time, this instance resigns from the job election.
 * The submissions continue, and the claim shows that the instance has recovered. Except
 * for {@link #claim}, the methods must be called on the {@link Jobs} loop.
 */
final class Dispatch {

	private static final Logger logger = Loggers.get(Jobs.class);

	private static final Duration MIN_DELAY = Duration.ofSeconds(1);

	private static final Duration MAX_DELAY = Duration.ofMinutes(1);

	/**
	 * Limits the threads that a blocking task decorator can occupy for one attempt.
	 */
	private static final int MAX_SPARE_THREADS = 4;

	private final Jobs jobs;

	private final JobGroup group;

	private final Job job;

	private final JobPlanner planner;

	private final JobProgress progress;

	private final Runnable submission;

	private final CompletableFuture<Boolean> claimed = new CompletableFuture<>();

	private final Semaphore spareThreads = new Semaphore(MAX_SPARE_THREADS);

	private Loop.Task retry = Loop.Task.DROPPED;

	private @Nullable Throwable failure;

	private boolean resigned;

	Dispatch(Jobs jobs, JobGroup group, Job job, JobPlanner planner, JobProgress progress, Runnable submission) {
		this.jobs = jobs;
		this.group = group;
		this.job = job;
		this.planner = planner;
		this.progress = progress;
		this.submission = submission;
	}

	/**
	 * Stops the submissions, and returns true only for the first caller.
	 */
	boolean claim() {
		return this.claimed.complete(true);
	}

	boolean hasResigned() {
		return this.resigned;
	}

	/**
	 * Submits the attempt now, and restarts the timeout.
	 */
	void start() {
		this.retry.cancel();
		submit(Duration.ZERO);
	}

	/**
	 * Submits the attempt unless it has been claimed.
	 * @param waited the sum of the earlier delays. Unlike the elapsed time, that sum does
	 * not include a pause of the whole process.
	 */
	private void submit(Duration waited) {
		if (this.claimed.isDone()) {
			return;
		}
		Duration delay = Collections.min(List.of(MAX_DELAY, Collections.max(List.of(MIN_DELAY, waited.dividedBy(4)))));
		this.retry = this.jobs.loop.schedule(() -> submit(waited.plus(delay)), delay);
		if (waited.compareTo(JobWatchdog.LIMIT) >= 0 && this.planner.isLeader()) {
			resign();
			return;
		}
		try {
			this.submission.run();
		}
		catch (Throwable ex) {
			failed(ex);
		}
	}

	private void resign() {
		this.resigned = true;
		logger.warn(
				"Job '{}' cannot run because the task scheduler has not started it for {} s. This instance resigns from "
						+ "election '{}' so that another instance can run the jobs, and becomes a candidate again when "
						+ "the scheduler starts the task. Cause: {}",
				this.job.name(), JobWatchdog.LIMIT.toSeconds(), this.group.electionName(),
				(this.failure != null) ? this.failure.toString()
						: "The scheduler accepted the task. Check whether its TaskDecorator throws, blocks or skips "
								+ "tasks, and whether a concurrency limit or thread limit has been reached.");
		this.jobs.locks.suspendElection(this.group.electionName(), this.claimed);
	}

	void ifSchedulerIsBusy(Runnable task) {
		this.jobs.loop.schedule(() -> {
			if (!this.claimed.isDone() && this.spareThreads.tryAcquire()) {
				this.jobs.runOnSpareThread(this.group, this.job.name(), () -> runOnSpareThread(task));
			}
		}, this.group.kind.threadWait);
	}

	private void runOnSpareThread(Runnable task) {
		try {
			task.run();
		}
		catch (Throwable ex) {
			if (this.claimed.isDone()) {
				throw ex;
			}
			this.jobs.loop.execute(() -> failed(ex));
		}
		finally {
			this.spareThreads.release();
		}
	}

	private void failed(Throwable cause) {
		this.failure = cause;
		// Rejections are expected while the application shuts down, so they are reported
		// only if they last until this instance resigns.
		if (!(cause instanceof RejectedExecutionException)) {
			this.progress.reportFailure(cause);
		}
	}

}
