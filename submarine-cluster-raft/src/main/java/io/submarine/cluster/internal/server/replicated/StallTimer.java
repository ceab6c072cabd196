package io.submarine.cluster.internal.server.replicated;

/**
 * Measures how long a component has had pending work without making progress. The time is
 * accumulated by periodic checks instead of being read from a clock, so a pause of the
 * whole process is not counted as a stall. One thread observes, and any thread may read
 * the time.
 */
final class StallTimer {

	private volatile long stalledNanos;

	private long position;

	/**
	 * Starts measuring from zero again.
	 */
	void reset() {
		this.stalledNanos = 0;
	}

	/**
	 * Adds the time elapsed since the previous check, unless the component has no work or
	 * has made progress, in which case the stall time is reset.
	 * @param newPosition a value that changes whenever the component makes progress
	 * @return the total time without progress in nanoseconds
	 */
	long observe(long nanos, boolean hasWork, long newPosition) {
		long stalled = (hasWork && newPosition == this.position) ? this.stalledNanos + nanos : 0;
		this.position = newPosition;
		this.stalledNanos = stalled;
		return stalled;
	}

	long nanos() {
		return this.stalledNanos;
	}

}
