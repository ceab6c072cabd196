package io.submarine.cluster.internal.client;

import java.time.Duration;

/**
 * Defines the default and the allowed range for operation timeouts, which are the same
 * for all operations.
 */
public final class OperationTimeout {

	/**
	 * The default operation timeout.
	 */
	public static final Duration DEFAULT = Duration.ofSeconds(5);

	private static final Duration MAX = Duration.ofHours(1);

	private OperationTimeout() {
	}

	static Duration limit(Duration timeout) {
		return (timeout.compareTo(MAX) > 0) ? MAX : timeout;
	}

	/**
	 * Validates an operation timeout.
	 * @param timeout the timeout to validate
	 * @return the given timeout
	 * @throws IllegalArgumentException if the timeout is shorter than 1 millisecond or
	 * longer than 1 hour
	 */
	public static Duration check(Duration timeout) {
		if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(MAX) > 0) {
			throw new IllegalArgumentException(
					"The timeout must be between 1 ms and %s hour, but is %s".formatted(MAX.toHours(), timeout));
		}
		return timeout;
	}

}
