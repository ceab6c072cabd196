package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

import io.submarine.cluster.internal.job.JobStore.Stored;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import org.slf4j.Logger;

/**
 * Marks the record of a job that the application has removed from this instance. The mark
 * prevents later runs from being treated as missed, and lets the record of a paused job
 * expire. If another instance still runs the job, that instance deletes the mark, which
 * reveals the disagreement. Accessed only on the {@link Jobs} loop.
 */
final class RemovedJob {

	private static final Logger logger = Loggers.get(Jobs.class);

	/**
	 * Gives the other instances time to remove the job too, so that they do not have to
	 * delete the mark first.
	 */
	private static final Duration DELAY = Duration.ofSeconds(1);

	private static final Duration RETRY = Duration.ofSeconds(5);

	private final Loop loop;

	private final JobStore store;

	private final InstantSource clock;

	private final Instant removedAt;

	private final Consumer<RemovedJob> onFinished;

	private Loop.Task timer = Loop.Task.DROPPED;

	private boolean stopped;

	RemovedJob(Loop loop, JobStore store, InstantSource clock, Consumer<RemovedJob> onFinished) {
		this.loop = loop;
		this.store = store;
		this.clock = clock;
		this.removedAt = clock.instant();
		this.onFinished = onFinished;
	}

	void start() {
		// The instance that has deleted the first mark may have stopped in the meantime,
		// so only the deletion of the second mark proves a disagreement.
		Runnable check = () -> after(RETRY, this::check);
		Runnable markAgain = () -> after(JobTimer.AGREEMENT_TIME, (stored) -> mark(stored, check));
		after(DELAY, (stored) -> mark(stored, markAgain));
	}

	void stop() {
		this.stopped = true;
		this.timer.cancel();
	}

	/**
	 * Reads the record after a delay and passes it to a step. Both are retried until they
	 * succeed.
	 */
	private void after(Duration delay, Function<Stored, CompletableFuture<Boolean>> step) {
		if (this.stopped) {
			return;
		}
		this.timer = this.loop.schedule(() -> {
			var unused = this.store.read()
				.thenComposeAsync((stored) -> this.stopped ? done() : step.apply(stored), this.loop)
				.whenCompleteAsync((result, failure) -> {
					if (failure != null) {
						logger.debug("Failed to access the record of a removed job. This will be retried.", failure);
						after(RETRY, step);
					}
				}, this.loop);
		}, delay);
	}

	private CompletableFuture<Boolean> mark(Stored stored, Runnable next) {
		JobRecord record = stored.record();
		if (this.stopped || record == null || record.control().removed()) {
			next.run();
			return done();
		}
		return this.store
			.replace(stored, record.with(record.control().remove(this.removedAt)), this.clock.instant(), null,
					() -> false)
			.thenComposeAsync((written) -> mark(written, next), this.loop);
	}

	private CompletableFuture<Boolean> check(Stored stored) {
		JobRecord record = stored.record();
		if (record != null && !record.control().removed()) {
			logger.warn("Job '{}' was removed from this instance at {}, but it is still registered on another "
					+ "instance, so the job keeps running. ClusterScheduler affects only the calling instance. To stop "
					+ "the job, remove it on every instance.", record.name(), this.removedAt);
		}
		this.onFinished.accept(this);
		return done();
	}

	private static CompletableFuture<Boolean> done() {
		return CompletableFuture.completedFuture(true);
	}

}
