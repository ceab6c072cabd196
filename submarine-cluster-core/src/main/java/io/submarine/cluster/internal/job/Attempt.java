package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.caller.CallingThread;
import io.submarine.cluster.internal.job.JobRecord.Outcome;
import io.submarine.cluster.internal.job.JobRecord.Run;
import io.submarine.cluster.internal.job.JobStore.Stored;
import io.submarine.cluster.lock.ClusterLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to run a job that appears to be due. The attempt acquires the job's lock
 * and checks the stored record before it runs the job. The package documentation
 * describes the steps.
 */
public final class Attempt {

	private static final Logger logger = LoggerFactory.getLogger(Jobs.class);

	private static final String LOCKS = "jobs/";

	/**
	 * Completes with the job's stored record after the lock has been released.
	 */
	final CompletableFuture<Stored> finished = new CompletableFuture<>();

	private final Jobs jobs;

	private final JobTimer timer;

	private final CompletableFuture<Optional<Start>> started = new CompletableFuture<>();

	private final CompletableFuture<Optional<Throwable>> ended = new CompletableFuture<>();

	/**
	 * Whether the attempt has requested the job's lock. Accessed only on the loop.
	 */
	private boolean begun;

	Attempt(Jobs jobs, JobTimer timer) {
		this.jobs = jobs;
		this.timer = timer;
		var unused = this.finished.whenComplete((stored, failure) -> this.started.complete(Optional.empty()));
	}

	/**
	 * Runs the job on the calling thread if the job is due and its lock is free. Blocks
	 * while the cluster is queried to check both conditions.
	 * @param work the job's code. Any exception that it throws is rethrown.
	 */
	public void run(Runnable work) {
		Start start = begin().join().orElse(null);
		if (start == null) {
			return;
		}
		AutoCloseable outer = CallingThread.setLock(start.lock());
		try {
			work.run();
			end(null);
		}
		catch (Throwable ex) {
			end(ex);
			throw ex;
		}
		finally {
			CallingThread.setLock(outer);
		}
	}

	/**
	 * Tries to acquire the job's lock and to record the start of a run. The returned
	 * future never fails, and is empty if the job must not run. If it contains a
	 * {@link Start}, the caller must run the job and then call {@link #end}.
	 */
	CompletableFuture<Optional<Start>> begin() {
		this.jobs.loop.execute(() -> {
			if (this.finished.isDone() || !this.timer.isLeader()) {
				this.finished.cancel(false);
				return;
			}
			this.begun = true;
			this.jobs.inFlight(this.finished);
			var unused = this.jobs.locks
				.withLock(LOCKS + this.timer.job.name(), Duration.ZERO, this.jobs.loop,
						(lock) -> this.timer.store.read()
							.thenComposeAsync((stored) -> storeStart(stored, lock), this.jobs.loop))
				.whenComplete((stored, failure) -> {
					if (failure == null) {
						this.finished.complete(stored);
					}
					else {
						this.finished.completeExceptionally(failure);
					}
				});
		});
		return this.started;
	}

	/**
	 * Fails this attempt because it could not be dispatched, unless the task scheduler
	 * has started it nevertheless. If the task scheduler starts it later, it does
	 * nothing.
	 */
	void abandon(Throwable failure) {
		if (!this.begun) {
			this.finished.completeExceptionally(failure);
		}
	}

	void end(@Nullable Throwable failure) {
		this.ended.complete(Optional.ofNullable(failure));
	}

	private CompletableFuture<Stored> storeStart(Stored stored, ClusterLock lock) {
		if (stored.record() == null || !this.timer.isLeader()) {
			return CompletableFuture.completedFuture(stored);
		}
		Instant now = this.timer.now();
		JobRecord next = this.timer.plan(stored, now, this.jobs.self.get(), lock.token());
		if (next.equals(stored.record())) {
			return CompletableFuture.completedFuture(stored);
		}
		return this.timer.store.replace(stored, next, now, lock.key(), lock::isHeld)
			.thenComposeAsync(
					(written) -> (next.isRunning() && next.equals(written.record()) && lock.isHeld())
							? runAndStoreEnd(written, next, lock) : CompletableFuture.completedFuture(written),
					this.jobs.loop);
	}

	private CompletableFuture<Stored> runAndStoreEnd(Stored written, JobRecord record, ClusterLock lock) {
		Run run = Objects.requireNonNull(record.run());
		this.timer.started(record);
		this.started.complete(Optional.of(new Start(run.planned(), lock)));
		return this.ended.thenComposeAsync((thrown) -> {
			Instant now = this.timer.now();
			JobRecord last = this.timer.coverRun(record, now)
				.withRun(run.end(now, thrown.isPresent() ? Outcome.FAILED : Outcome.SUCCEEDED,
						thrown.map((failure) -> failure.getClass().getName()).orElse("")))
				.following(this.timer.job.schedule());
			return this.timer.store.replace(written, last, now, null, lock::isHeld).whenComplete((stored, failure) -> {
				if (failure != null || !last.equals(stored.record())) {
					logger.warn(
							"Job '{}' finished its run scheduled for {}, but the result could not be recorded, so "
									+ "the run may be reported as interrupted. Cause: {}",
							record.name(), run.planned(), (failure != null) ? JobStore.unwrap(failure).getMessage()
									: "another instance has taken over the job in the meantime");
				}
			});
		}, this.jobs.loop);
	}

	/**
	 * Permission to run the job, with the scheduled time of the run and the lock that is
	 * held during the run.
	 */
	record Start(Instant planned, ClusterLock lock) {
	}

}
