package io.submarine.cluster.internal.database;

import java.time.Duration;

import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * Remembers that the other of two voters has continued without this process. The process
 * was still running, so either it or its link to that voter was unreliable. Promoting it
 * again immediately could cause one takeover after another, so it first has to respond
 * promptly for a <i>probation</i>, which doubles with each recurrence. This class is
 * thread-safe.
 */
final class LostTakeovers {

	private static final Duration FIRST_PROBATION = Duration.ofSeconds(5);

	/**
	 * The upper limit is low, because the data is on a single disk during a probation.
	 */
	private static final Duration MAX_PROBATION = Duration.ofSeconds(80);

	/**
	 * How long a lost takeover lengthens the probation after a further lost takeover.
	 */
	private static final Duration MEMORY = Duration.ofMinutes(10);

	private final Clock clock;

	private long dataSet;

	private long lostNanos;

	private long probationMillis;

	LostTakeovers(Clock clock) {
		this.clock = clock;
	}

	/**
	 * Records that the given data set was replaced. Repeated calls have no effect.
	 */
	synchronized void add(long replaced) {
		if (replaced == this.dataSet) {
			return;
		}
		long now = this.clock.nanoTime();
		long doubled = (now - this.lostNanos < MEMORY.toNanos()) ? 2 * this.probationMillis : 0;
		this.probationMillis = Math.min(MAX_PROBATION.toMillis(), Math.max(FIRST_PROBATION.toMillis(), doubled));
		this.dataSet = replaced;
		this.lostNanos = now;
	}

	/**
	 * Returns the probation, or 0 if this process has never lost a takeover. The
	 * probation does not expire, because a link can remain slow for any length of time.
	 */
	synchronized long probationMillis() {
		return this.probationMillis;
	}

}
