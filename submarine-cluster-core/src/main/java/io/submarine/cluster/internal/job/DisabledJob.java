package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.job.JobStore.Stored;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import org.slf4j.Logger;

/**
 * Marks the record of a job that this instance disables with the cron expression
 * {@code -}, so that the runs of that period are not treated as missed later.
 * <p>
 * Other instances may still run the job, during a rolling update or permanently. The
 * record is therefore marked only when the job's election has no candidates left. An
 * instance that runs the job removes the mark. Accessed only on the {@link Jobs} loop.
 */
final class DisabledJob {

	private static final Logger logger = Loggers.get(Jobs.class);

	private static final Duration PERIOD = Duration.ofSeconds(5);

	/**
	 * The period shortly before a run, because the mark applies only to later runs.
	 */
	private static final Duration SHORT_PERIOD = Duration.ofSeconds(1);

	/**
	 * The period while there is nothing to mark.
	 */
	private static final Duration LONG_PERIOD = Duration.ofMinutes(1);

	private final Jobs jobs;

	private final JobStore store;

	private final InstantSource clock;

	private Loop.Task timer = Loop.Task.DROPPED;

	private boolean stopped;

	DisabledJob(Jobs jobs, JobStore store, InstantSource clock) {
		this.jobs = jobs;
		this.store = store;
		this.clock = clock;
	}

	void stop() {
		this.stopped = true;
		this.timer.cancel();
	}

	void check() {
		checkAfter(PERIOD);
		var unused = this.store.read().thenCompose(this::markIfUnclaimed).exceptionally((failure) -> {
			logger.debug("Failed to check a disabled job. The check will be retried.", failure);
			return null;
		});
	}

	private void checkAfter(Duration delay) {
		this.timer.cancel();
		this.timer = this.jobs.loop.schedule(this::check, delay);
	}

	private CompletableFuture<Void> markIfUnclaimed(Stored stored) {
		JobRecord record = stored.record();
		if (this.stopped) {
			return CompletableFuture.completedFuture(null);
		}
		if (record == null || (record.control().disabled() != null && !record.control().removed())) {
			checkAfter(LONG_PERIOD);
			return CompletableFuture.completedFuture(null);
		}
		Instant now = this.clock.instant();
		Instant next = record.next();
		if (next != null && !record.control().paused() && next.isBefore(now.plus(PERIOD.multipliedBy(2)))) {
			checkAfter(SHORT_PERIOD);
		}
		return this.jobs.locks.candidates(record.election()).thenComposeAsync((candidates) -> {
			if (!candidates.isEmpty() || this.stopped) {
				return CompletableFuture.completedFuture(null);
			}
			return this.store.replace(stored, record.with(record.control().disable(now)), now, null, () -> false)
				.thenAccept((result) -> {
					if (result.written()) {
						logger.info(
								"Job '{}' is disabled. Its scheduled runs are skipped until an instance enables the job.",
								record.name());
					}
				});
		}, this.jobs.loop);
	}

}
