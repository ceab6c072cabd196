package io.submarine.cluster.internal.client;

import java.time.Duration;

/** The range of time limits, the same for every operation. */
public final class TimeLimit {

	/** The default. */
	public static final Duration DEFAULT = Duration.ofSeconds(5);

	private static final Duration MAX = Duration.ofHours(1);

	private TimeLimit() {
	}

	/**
	 * Checks a time limit.
	 * @param timeout the limit
	 * @return the same
	 * @throws IllegalArgumentException if it is out of range
	 */
	public static Duration check(Duration timeout) {
		if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(MAX) > 0) {
			throw new IllegalArgumentException("time limit %s is not between 1 ms and %s".formatted(timeout, MAX));
		}
		return timeout;
	}

}
