package io.submarine.cluster.internal.support.concurrent;

import java.util.List;
import java.util.function.LongSupplier;

import org.slf4j.Logger;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Runs the periodic checks of a component together in a single task, called a tick. Ticks
 * are frequent while a check has pending work, and infrequent while the component is
 * idle. Even if no tick is requested, the delay between two ticks never exceeds the
 * configured maximum. This class is thread-safe.
 */
public final class Ticker {

	private static final Logger logger = Loggers.get(Ticker.class);

	private final Loop loop;

	private final long minNanos;

	private final long maxNanos;

	private final TimeoutExtension extension;

	/** Set by {@link #start} under the monitor, which every tick acquires first. */
	private List<LongSupplier> checks = List.of();

	/**
	 * Whether {@link #tickSoon} has been called since the last tick started.
	 */
	private volatile boolean requested;

	/**
	 * Whether the next tick is scheduled with more than the minimum delay.
	 */
	@GuardedBy("this")
	private boolean resting;

	@GuardedBy("this")
	private long endedNanos;

	/**
	 * The sequence number of the next tick. A scheduled tick with a different number has
	 * been superseded and does nothing.
	 */
	@GuardedBy("this")
	private long next;

	@GuardedBy("this")
	private Loop.Task scheduled = Loop.Task.DROPPED;

	/**
	 * Creates a ticker without starting it.
	 * @param minNanos the minimum delay between two ticks, in nanoseconds
	 * @param maxNanos the maximum delay between two ticks, in nanoseconds
	 */
	public Ticker(Loop loop, long minNanos, long maxNanos) {
		this.loop = loop;
		this.minNanos = minNanos;
		this.maxNanos = maxNanos;
		this.extension = new TimeoutExtension(loop.clock());
	}

	/**
	 * Returns the timeout extension that grows when ticks run late.
	 */
	public TimeoutExtension timeoutExtension() {
		return this.extension;
	}

	/**
	 * Starts running the given checks. Each check returns the number of nanoseconds after
	 * which it needs to run again.
	 */
	public synchronized void start(List<LongSupplier> all) {
		this.checks = all;
		schedule(0);
	}

	/**
	 * Requests the next tick as early as possible. The tick runs once the minimum delay
	 * has elapsed since the previous tick, or immediately if that delay has already
	 * elapsed.
	 */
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

	private synchronized void schedule(long nanos) {
		long number = ++this.next;
		this.extension.timerScheduled(nanos);
		this.scheduled.cancel();
		this.scheduled = this.loop.schedule(() -> tick(number), nanos);
	}

	private void tick(long number) {
		synchronized (this) {
			if (number != this.next) {
				return;
			}
			this.extension.timerRan();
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
			logger.error("A periodic check threw an unexpected exception. The check will be retried.", ex);
			return 0;
		}
	}

}
