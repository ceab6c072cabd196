package io.submarine.cluster.internal.client.retry;

import java.nio.file.Path;
import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * Settings of a retry queue.
 *
 * @param maxSubmissions the maximum number of submissions
 * @param maxBytes the maximum of their total size
 * @param drainTimeout how long the stop of the client waits for submissions to be
 * committed
 * @param journal the file that keeps submissions over the end of the process; without it
 * they are in memory only
 */
public record RetryQueueSettings(int maxSubmissions, long maxBytes, Duration drainTimeout, @Nullable Path journal) {

	/** The defaults. */
	public static final RetryQueueSettings DEFAULT = new RetryQueueSettings(10_000,
			Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 16), Duration.ofSeconds(5), null);

	static final String MAX_SUBMISSIONS_PROPERTY = "submarine.cluster.retry-queue.max-submissions";

	static final String MAX_BYTES_PROPERTY = "submarine.cluster.retry-queue.max-size";

	/**
	 * Checks the values.
	 * @throws IllegalArgumentException if a value is out of range
	 */
	public RetryQueueSettings {
		if (maxSubmissions < 1) {
			throw new IllegalArgumentException("maxSubmissions is %s, must be positive".formatted(maxSubmissions));
		}
		if (maxBytes < 1) {
			throw new IllegalArgumentException("maxSubmissionSize is %s, must be positive".formatted(maxBytes));
		}
		if (drainTimeout.isNegative()) {
			throw new IllegalArgumentException(
					"submissionShutdownTimeout is %s, must not be negative".formatted(drainTimeout));
		}
	}

}
