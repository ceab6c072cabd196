package io.submarine.cluster.internal.integration.scheduling;

import java.time.Duration;
import java.time.ZoneId;

import org.jspecify.annotations.Nullable;

/**
 * The job of one {@code @Scheduled} annotation.
 *
 * @param name the name of the job without the application name
 * @param disabled whether the cron expression is {@code -}
 * @param maxAttempts how often one run may start if it is interrupted
 * @param zone the zone of the annotation, or null if it has none
 * @param timeout the longest duration of a run, or null for no limit
 * @param deferred the method if its result must be awaited, because Spring's task hides
 * that result
 */
record JobMethod(String name, boolean disabled, int maxAttempts, @Nullable ZoneId zone, @Nullable Duration timeout,
		@Nullable AwaitedMethod deferred) {
}
