package io.submarine.cluster.internal.server.sql;

import java.time.Duration;

/**
 * Makes an instance's large batches pause while they are slow. Appends take turns, so
 * each renewal waits in the database behind a batch of every other instance. The pauses
 * move that queue into the instances, where renewals can overtake it. They cost no
 * throughput as long as the database has a queue at all. One thread at a time reports
 * batches, and any thread can read.
 */
final class BulkPacing {

	/** A smaller batch occupies the database hardly longer than a renewal does. */
	private static final int LARGE_BYTES = 64 * 1024;

	/** A renewal can wait for two appends, and must be confirmed within a few seconds. */
	private static final long TARGET_NANOS = Duration.ofSeconds(1).toNanos();

	/** With a longer pause, no write would complete within the default timeout. */
	private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(4).toNanos();

	private volatile long pauseNanos;

	private volatile long resumeNanos;

	BulkPacing(long nowNanos) {
		this.resumeNanos = nowNanos;
	}

	/** Returns how long a batch of the given size must wait. */
	long delayNanos(int bytes, long nowNanos) {
		return (bytes >= LARGE_BYTES) ? Math.max(0, this.resumeNanos - nowNanos) : 0;
	}

	/**
	 * Records a batch that has succeeded or failed. The pause changes by the difference
	 * from the target, because pauses in proportion to the last batch would let the queue
	 * swing between empty and full. An instance that has been idle starts afresh.
	 */
	void ended(int bytes, long submittedNanos, long nowNanos) {
		if (bytes >= LARGE_BYTES) {
			long idle = Math.max(0, submittedNanos - this.resumeNanos);
			long excess = nowNanos - submittedNanos - TARGET_NANOS;
			long pause = Math.clamp(Math.max(0, this.pauseNanos - idle) + excess, 0, MAX_PAUSE_NANOS);
			this.pauseNanos = pause;
			this.resumeNanos = nowNanos + pause;
		}
	}

}
