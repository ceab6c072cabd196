package io.submarine.cluster.internal.stats;

import java.time.Duration;
import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * The state of database mode, as seen by one instance.
 *
 * @param problem why this instance cannot write, or {@code null} if it can
 * @param lag the time since this instance last read the log to its end, or {@code null}
 * if it has no state loaded
 * @param logRows the number of rows in the log
 * @param logBytes an estimate of the size of those rows
 * @param snapshotAt the time of the newest snapshot by the database's clock, or
 * {@code null} if it is unknown
 * @param compactionDelay for how long a snapshot or the deletion of old rows has been
 * due. Up to three minutes are normal
 */
public record DatabaseView(@Nullable String problem, @Nullable Duration lag, long logRows, long logBytes,
		@Nullable Instant snapshotAt, Duration compactionDelay) {

}
