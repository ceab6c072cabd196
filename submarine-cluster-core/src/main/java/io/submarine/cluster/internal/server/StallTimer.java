package io.submarine.cluster.internal.server;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures for how long something has had work to do and has made no progress. The time
 * is added by periodic checks and not read from a clock, so a pause of the whole process
 * does not count. Thread-safe.
 */
final class StallTimer {

	private final AtomicLong stalledNanos = new AtomicLong();

	private volatile long position;

	/** There was progress, or there is no work. */
	void reset() {
		this.stalledNanos.set(0);
	}

	/**
	 * Reports the present state.
	 * @param newPosition a number that changes with each step of the work
	 */
	void update(boolean hasWork, long newPosition) {
		if (!hasWork || newPosition != this.position) {
			this.position = newPosition;
			reset();
		}
	}

	long nanos() {
		return this.stalledNanos.get();
	}

	/** Adds the time since the last check, and returns the time without progress. */
	long advance(long nanos) {
		return this.stalledNanos.addAndGet(nanos);
	}

}
