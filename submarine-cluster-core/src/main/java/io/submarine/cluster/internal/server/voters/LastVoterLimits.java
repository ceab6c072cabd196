package io.submarine.cluster.internal.server.voters;

import java.time.Duration;

/**
 * Determines how long the last voter may delay its final backup, measured from the start
 * of its shutdown. The voter waits for other instances that are still finishing their
 * work, and for a copy of the data to a successor.
 * <p>
 * The backup must be complete before the platform kills the process. The library cannot
 * read the grace period, so it assumes 30 seconds, or the application's shutdown timeout
 * if that is longer. The data takes precedence, so a larger store shortens both waits.
 *
 * @param shutdownTimeout how long a graceful shutdown waits for running requests and jobs
 * @param bytes the size of the data, including the HTTP sessions
 */
record LastVoterLimits(Duration shutdownTimeout, long bytes) {

	/**
	 * The time within which all instances that are stopped together have noticed the
	 * shutdown and have announced it.
	 */
	static final Duration ANNOUNCEMENT = DatabaseRules.STOP_SPREAD.multipliedBy(2);

	/**
	 * The time that must remain after a copy has been canceled. The copy may still
	 * complete, in which case the leadership is transferred and a voter is removed.
	 */
	static final Duration AFTER_COPY = Duration.ofSeconds(4);

	private static final Duration SMALL_COPY = PromotionSettings.HANDOVER_TIMEOUT.minus(AFTER_COPY);

	private static final Duration SMALL_BACKUP = Duration.ofSeconds(3);

	/**
	 * Half of the speed that the benchmark has measured for a final backup.
	 */
	private static final long BACKUP_BYTES_PER_MILLI = 16_000;

	/**
	 * A copy is slower than a backup, because both servers write the data to disk, and
	 * the successor has only just started.
	 */
	private static final long COPY_BYTES_PER_MILLI = 4_000;

	/**
	 * Returns when the voter stops waiting for the work of other instances.
	 */
	Duration forWork() {
		return min(this.shutdownTimeout.plus(ANNOUNCEMENT), latestBackup());
	}

	/**
	 * Returns when the voter cancels a copy of the data.
	 * @param othersWork whether the voter is also waiting for the work of other instances
	 */
	Duration forCopy(boolean othersWork) {
		Duration needed = SMALL_COPY.plusMillis(this.bytes / COPY_BYTES_PER_MILLI);
		return max(SMALL_COPY, min(othersWork ? max(needed, forWork()) : needed, latestBackup().minus(AFTER_COPY)));
	}

	private Duration latestBackup() {
		return max(this.shutdownTimeout, PromotionSettings.DEFAULT_SHUTDOWN_TIMEOUT).minus(SMALL_BACKUP)
			.minusMillis(this.bytes / BACKUP_BYTES_PER_MILLI);
	}

	private static Duration min(Duration one, Duration other) {
		return (one.compareTo(other) < 0) ? one : other;
	}

	private static Duration max(Duration one, Duration other) {
		return (one.compareTo(other) > 0) ? one : other;
	}

}
