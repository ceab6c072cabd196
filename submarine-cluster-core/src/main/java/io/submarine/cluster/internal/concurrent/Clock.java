package io.submarine.cluster.internal.concurrent;

import java.time.Instant;

/** The two clocks of a process. Thread-safe. */
public interface Clock {

	/** The clocks of this machine. */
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

	/** The monotonic clock. Only the difference of two readings has a meaning. */
	long nanoTime();

	/** The wall clock, which may be hours wrong and may jump. */
	long wallMillis();

	/** The wall clock, for display. */
	default Instant instant() {
		return Instant.ofEpochMilli(wallMillis());
	}

	/** Reads both clocks. */
	default Moment now() {
		return new Moment(nanoTime(), wallMillis());
	}

}
