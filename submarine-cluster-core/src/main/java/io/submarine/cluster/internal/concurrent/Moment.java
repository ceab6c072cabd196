package io.submarine.cluster.internal.concurrent;

import java.util.concurrent.TimeUnit;

/**
 * A reading of both clocks, for deadlines that other processes rely on. The monotonic
 * clock stands still while a machine sleeps, and the wall clock can be set back. So the
 * time between two moments is the longer of the two. A wall clock that is set forward
 * makes it too long, which is the safe side.
 *
 * @param nanos of the monotonic clock
 * @param wallMillis of the wall clock
 */
public record Moment(long nanos, long wallMillis) {

	/** The time that may have passed since an earlier moment. */
	public long nanosSince(Moment earlier) {
		return Math.max(this.nanos - earlier.nanos,
				TimeUnit.MILLISECONDS.toNanos(this.wallMillis - earlier.wallMillis));
	}

	/** Whether this was read after another moment. */
	public boolean isAfter(Moment other) {
		return this.nanos - other.nanos > 0;
	}

}
