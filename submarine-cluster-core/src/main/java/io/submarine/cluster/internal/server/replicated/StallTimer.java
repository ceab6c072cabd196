package io.submarine.cluster.internal.server.replicated;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures how long a component has had pending work without making progress. The time is
 * accumulated by periodic checks instead of being read from a clock, so a pause of the
 * whole process is not counted as a stall. Thread-safe.
 */
final class StallTimer {

	private final AtomicLong stalledNanos = new AtomicLong();

	private volatile long position;

	/**
	 * Resets the stall time. Called when the component has made progress or has no work.
	 */
	void reset() {
		this.stalledNanos.set(0);
	}

	/**
	 * Resets the stall time if the component has no work or has made progress since the
	 * previous call.
	 * @param newPosition a value that changes whenever the component makes progress
	 */
	void update(boolean hasWork, long newPosition) {
		if (!hasWork || newPosition != this.position) {
			this.position = newPosition;
			reset();
		}
	}

	/**
	 * Adds the time elapsed since the previous check, unless the component has no work or
	 * has made progress, in which case the stall time is reset.
	 */
	void observe(long nanos, boolean hasWork, long newPosition) {
		boolean stalled = hasWork && newPosition == this.position;
		this.position = newPosition;
		this.stalledNanos.set(stalled ? nanos() + nanos : 0);
	}

	long nanos() {
		return this.stalledNanos.get();
	}

	/**
	 * Adds the time elapsed since the previous check, and returns the total time without
	 * progress in nanoseconds.
	 */
	long advance(long nanos) {
		return this.stalledNanos.addAndGet(nanos);
	}

}
