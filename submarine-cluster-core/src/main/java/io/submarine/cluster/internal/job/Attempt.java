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

/** One attempt to run a job that seems due. The package describes its steps. */
public final class Attempt {

	private static final Logger logger = LoggerFactory.getLogger(Jobs.class);

	private static final String LOCKS = "jobs/";

	/** What is stored when the lock has been released. */
	final CompletableFuture<Stored> finished = new CompletableFuture<>();

	private final Jobs jobs;

	private final JobTimer timer;

	private final CompletableFuture<Optional<Start>> started = new CompletableFuture<>();

	private final CompletableFuture<Optional<Throwable>> ended = new CompletableFuture<>();

	Attempt(Jobs jobs, JobTimer timer) {
		this.jobs = jobs;
		this.timer = timer;
		var unused = this.finished.whenComplete((stored, failure) -> this.started.complete(Optional.empty()));
	}

	/**
	 * Runs the job on this thread if it is due and its lock is free. Blocks for the calls
	 * that find that out.
	 * @param work the job; what it throws is thrown on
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

	/** Never fails. After a start, the caller runs the job and calls {@link #end}. */
	CompletableFuture<Optional<Start>> begin() {
		this.jobs.loop.execute(() -> {
			if (!this.timer.leads()) {
				this.finished.cancel(false);
				return;
			}
			this.jobs.inFlight(this.finished);
			var unused = this.jobs.locks
				.withLock(LOCKS + this.timer.job.name(), Duration.ZERO,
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

	void end(@Nullable Throwable failure) {
		this.ended.complete(Optional.ofNullable(failure));
	}

	private CompletableFuture<Stored> storeStart(Stored stored, ClusterLock lock) {
		if (stored.record() == null || !this.timer.leads()) {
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
					logger.warn("Job '{}' has ended its run for {}, but may count as interrupted: {}", record.name(),
							run.planned(), (failure != null) ? JobStore.unwrap(failure).getMessage()
									: "another instance has taken it over meanwhile");
				}
			});
		}, this.jobs.loop);
	}

	/** The permission to run. */
	record Start(Instant planned, ClusterLock lock) {
	}

}
