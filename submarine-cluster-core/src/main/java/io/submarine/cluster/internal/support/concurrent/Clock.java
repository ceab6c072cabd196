package io.submarine.cluster.internal.support.concurrent;

import java.time.Instant;

/**
 * Provides access to the monotonic clock and the wall clock. Implementations must be
 * thread-safe.
 */
public interface Clock {

	/**
	 * The clock that reads the real system time.
	 */
	Clock SYSTEM = new Clock() {

		@Override
		public long nanoTime() {
			return System.nanoTime();
		}

		@Override
		public long wallMillis() {
			return System.currentTimeMillis();
		}

	};

	/**
	 * Returns the time of the monotonic clock in nanoseconds. Only the difference between
	 * two readings is meaningful.
	 */
	long nanoTime();

	/**
	 * Returns the wall clock time in milliseconds since the epoch. The wall clock may be
	 * off by hours and may jump forward or backward.
	 */
	long wallMillis();

	/**
	 * Returns the wall clock time as an {@link Instant}, for display purposes.
	 */
	default Instant instant() {
		return Instant.ofEpochMilli(wallMillis());
	}

	/**
	 * Returns the current readings of both the monotonic clock and the wall clock.
	 */
	default Moment now() {
		return new Moment(nanoTime(), wallMillis());
	}

}
