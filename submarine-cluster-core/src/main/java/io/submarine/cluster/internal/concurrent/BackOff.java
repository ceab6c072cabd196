package io.submarine.cluster.internal.concurrent;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The pause before the next attempt: 5 to 20 ms at first, then a fortieth of the time
 * that has passed without success, up to a maximum. So a short outage costs little time,
 * a long one causes little load, and clients do not retry in step.
 */
public final class BackOff {

	private static final long FIRST = Duration.ofMillis(5).toNanos();

	private static final long FIRST_SPREAD = Duration.ofMillis(15).toNanos();

	private static final int SHARE = 40;

	/**
	 * After so long without a failure, the caller had stopped trying, and a new outage
	 * begins.
	 */
	private static final long IDLE = Duration.ofSeconds(10).toNanos();

	private final long max;

	private final RandomGenerator random;

	private volatile boolean failing;

	private long since;

	private long last;

	/**
	 * Creates a back-off with a maximum pause.
	 * @param max the maximum pause
	 * @param random spreads the pauses of many clients
	 */
	public BackOff(Duration max, RandomGenerator random) {
		this.max = max.toNanos();
		this.random = random;
	}

	/**
	 * The next pause.
	 * @param now the monotonic clock
	 * @return nanoseconds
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

	/** Notes a success. Costs one volatile read if no attempt had failed. */
	public void succeeded() {
		if (this.failing) {
			this.failing = false;
		}
	}

}
