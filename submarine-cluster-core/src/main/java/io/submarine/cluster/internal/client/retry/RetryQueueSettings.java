package io.submarine.cluster.internal.client.retry;

import java.time.Duration;

import com.google.common.base.Preconditions;

/**
 * The settings of a retry queue.
 *
 * @param maxSubmissions the maximum number of queued submissions
 * @param maxBytes the maximum total size of the queued submissions, in bytes
 * @param drainTimeout how long the client waits during shutdown for queued submissions to
 * be committed
 */
public record RetryQueueSettings(int maxSubmissions, long maxBytes, Duration drainTimeout) {

	/**
	 * The default settings.
	 */
	public static final RetryQueueSettings DEFAULT = new RetryQueueSettings(10_000,
			Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 16), Duration.ofSeconds(5));

	static final String MAX_BYTES_PROPERTY = "submarine.cluster.retry-queue.max-size";

	/**
	 * Validates the settings.
	 * @throws IllegalArgumentException if a value is out of range
	 */
	public RetryQueueSettings {
		Preconditions.checkArgument(maxSubmissions > 0, "'maxSubmissions' must be positive, but is %s", maxSubmissions);
		Preconditions.checkArgument(maxBytes > 0, "'maxSubmissionSize' must be positive, but is %s", maxBytes);
		Preconditions.checkArgument(!drainTimeout.isNegative(), "'drainTimeout' must not be negative, but is %s",
				drainTimeout);
	}

}
