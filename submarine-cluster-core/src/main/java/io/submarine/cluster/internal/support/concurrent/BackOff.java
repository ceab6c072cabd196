package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Computes the delay before a retry. The delay is 5 to 20 ms at first and then grows by
 * one fortieth of the time since the first failure, plus random jitter, up to a maximum.
 * As a result, callers recover quickly from a short outage, cause little load during a
 * long outage, and do not all retry at the same time.
 */
public final class BackOff {

	private static final long FIRST = Duration.ofMillis(5).toNanos();

	private static final long FIRST_SPREAD = Duration.ofMillis(15).toNanos();

	private static final int SHARE = 40;

	/**
	 * If no failure occurs for this long in addition to the maximum delay, the caller is
	 * assumed to have stopped retrying. The next failure is then treated as the start of
	 * a new outage.
	 */
	private static final long IDLE = Duration.ofSeconds(10).toNanos();

	private final long max;

	private final RandomGenerator random;

	private volatile boolean failing;

	private long since;

	private long last;

	/**
	 * Creates a back-off with the given maximum delay.
	 * @param max the maximum delay
	 * @param random the source of the jitter that spreads the retries of many clients
	 * over time
	 */
	public BackOff(Duration max, RandomGenerator random) {
		this.max = max.toNanos();
		this.random = random;
	}

	/**
	 * Records a failure and returns the delay before the next attempt.
	 * @param now the current time of the monotonic clock, in nanoseconds
	 * @return the delay in nanoseconds
	 */
	public synchronized long pause(long now) {
		if (!this.failing || now - this.last > this.max + IDLE) {
			this.since = now;
			this.failing = true;
		}
		this.last = now;
		long grown = FIRST + (now - this.since) / SHARE;
		long spread = Math.max(FIRST_SPREAD, grown / 2);
		return Math.min(this.max, grown + this.random.nextLong(spread + 1));
	}

	/**
	 * Records a success, which resets the delay. If no attempt has failed, this method
	 * performs only one volatile read.
	 */
	public void succeeded() {
		if (this.failing) {
			this.failing = false;
		}
	}

}
