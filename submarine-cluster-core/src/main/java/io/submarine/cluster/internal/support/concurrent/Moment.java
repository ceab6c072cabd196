package io.submarine.cluster.internal.support.concurrent;

import java.util.concurrent.TimeUnit;

/**
 * A combined reading of the monotonic clock and the wall clock, used for deadlines that
 * other instances rely on.
 * <p>
 * Either clock alone can underestimate the elapsed time: the monotonic clock stops while
 * the machine is suspended, and the wall clock can be set back. The time between two
 * moments is therefore the larger of the two differences. If the wall clock is set
 * forward, the elapsed time is overestimated, which is safe because a deadline then
 * expires early rather than late.
 *
 * @param nanos the time of the monotonic clock, in nanoseconds
 * @param wallMillis the wall clock time, in milliseconds since the epoch
 */
public record Moment(long nanos, long wallMillis) {

	/**
	 * Returns the nanoseconds that may have elapsed since an earlier moment, according to
	 * whichever clock has advanced more.
	 */
	public long nanosSince(Moment earlier) {
		return Math.max(this.nanos - earlier.nanos,
				TimeUnit.MILLISECONDS.toNanos(this.wallMillis - earlier.wallMillis));
	}

	/**
	 * Returns whether this moment is later than the given moment according to the
	 * monotonic clock.
	 */
	public boolean isAfter(Moment other) {
		return this.nanos - other.nanos > 0;
	}

}
