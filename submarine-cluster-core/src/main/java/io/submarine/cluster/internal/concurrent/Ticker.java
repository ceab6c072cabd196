package io.submarine.cluster.internal.concurrent;

import java.util.List;
import java.util.function.LongSupplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the periodic checks of a server together: often while something waits, seldom
 * while the server is idle. A check that nobody has asked for is late by at most the
 * maximum delay. Thread-safe.
 */
public final class Ticker {

	private static final Logger logger = LoggerFactory.getLogger(Ticker.class);

	private final Loop loop;

	private final long minNanos;

	private final long maxNanos;

	private volatile List<LongSupplier> checks = List.of();

	/** Whether {@link #tickSoon} was called since the last tick began. */
	private volatile boolean requested;

	/**
	 * Whether the next tick has more than the minimum delay. Guarded by this, as below.
	 */
	private boolean resting;

	private long endedNanos;

	/** The number of the next tick. A scheduled tick with another number is obsolete. */
	private long next;

	/**
	 * Creates one that is not started.
	 * @param minNanos the minimum delay between two ticks
	 * @param maxNanos the maximum delay
	 */
	public Ticker(Loop loop, long minNanos, long maxNanos) {
		this.loop = loop;
		this.minNanos = minNanos;
		this.maxNanos = maxNanos;
	}

	/**
	 * Begins to tick. Each check returns the nanoseconds until it needs the next tick.
	 */
	public synchronized void start(List<LongSupplier> all) {
		this.checks = all;
		schedule(0);
	}

	/** Has the next tick follow the last one with the minimum delay, or now. */
	public void tickSoon() {
		if (this.requested) {
			return;
		}
		synchronized (this) {
			this.requested = true;
			if (this.resting) {
				schedule(Math.max(0, this.endedNanos + this.minNanos - this.loop.clock().nanoTime()));
				this.resting = false;
			}
		}
	}

	private void schedule(long nanos) {
		long number = ++this.next;
		this.loop.schedule(() -> tick(number), nanos);
	}

	private void tick(long number) {
		synchronized (this) {
			if (number != this.next) {
				return;
			}
			this.resting = false;
			this.requested = false;
		}
		long delay = this.maxNanos;
		for (LongSupplier check : this.checks) {
			delay = Math.min(delay, run(check));
		}
		synchronized (this) {
			this.endedNanos = this.loop.clock().nanoTime();
			this.resting = !this.requested && delay > this.minNanos;
			schedule(this.resting ? delay : this.minNanos);
		}
	}

	private static long run(LongSupplier check) {
		try {
			return check.getAsLong();
		}
		catch (RuntimeException ex) {
			logger.error("A periodic check failed, and will run again", ex);
			return 0;
		}
	}

}
