package io.submarine.cluster.internal.support.concurrent;

import java.util.concurrent.TimeUnit;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * The additional time that a server or a client currently waits before it concludes that
 * another instance has failed.
 * <p>
 * The library shares its CPU with the application. If the application's threads are busy,
 * a missing response says more about the local process than about the other instance. The
 * extension therefore grows when local timers run late (Dadgar, Phillips and Currey,
 * "Lifeguard: Local Health Awareness for More Accurate Failure Detection", 2018), when
 * responses are slow, and when an attempt times out. It decays to zero once the delays
 * have stopped, so that a healthy cluster detects failures quickly.
 * <p>
 * Use the extension only for timeouts that affect liveness. It must never lengthen the
 * time for which a lease is trusted, because other instances do not know its value. This
 * class is thread-safe.
 */
public final class TimeoutExtension {

	/**
	 * The maximum extension. With a longer extension, calls and locks would time out
	 * before a failed leader is replaced.
	 */
	public static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(4);

	/**
	 * The longest additional time that a candidate waits for votes after failed
	 * elections. It exceeds {@link #MAX_NANOS}, because a late leader is better than
	 * none.
	 */
	public static final long MAX_ELECTION_NANOS = TimeUnit.SECONDS.toNanos(20);

	/**
	 * The part of a delay that is ignored, because it also occurs on a healthy machine.
	 */
	private static final long JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

	/**
	 * The factor by which the extension exceeds a recurring delay. A request and its
	 * response pass through many threads, each of which suffers that delay.
	 */
	private static final int RECURRING_FACTOR = 20;

	/**
	 * The factor by which the extension exceeds a single delay, such as one garbage
	 * collection. It is small, so that an isolated pause does not slow down a failover.
	 */
	private static final int SINGLE_FACTOR = 2;

	private static final double HALF_LIFE_NANOS = TimeUnit.SECONDS.toNanos(5);

	private final Clock clock;

	/**
	 * The extension at the time {@link #raisedNanos}.
	 */
	@GuardedBy("this")
	private long peak;

	@GuardedBy("this")
	private long raisedNanos;

	@GuardedBy("this")
	private boolean timerPending;

	@GuardedBy("this")
	private long timerDueNanos;

	public TimeoutExtension(Clock clock) {
		this.clock = clock;
	}

	/**
	 * Returns the current extension in nanoseconds. A timer that is overdue already
	 * counts, because after a pause of the process, the thread that checks a timeout may
	 * resume before the thread that runs the timer.
	 */
	public synchronized long nanos() {
		long now = this.clock.nanoTime();
		return withDelay(decayed(now), this.timerPending ? now - this.timerDueNanos : 0);
	}

	/**
	 * Records that the observed timer has been scheduled with the given delay, replacing
	 * any earlier schedule.
	 */
	public synchronized void timerScheduled(long delayNanos) {
		timerRan();
		this.timerPending = true;
		this.timerDueNanos = this.clock.nanoTime() + delayNanos;
	}

	/**
	 * Records that the observed timer is running, and by how much it is late.
	 */
	public synchronized void timerRan() {
		if (this.timerPending) {
			this.timerPending = false;
			recordDelay(this.clock.nanoTime() - this.timerDueNanos);
		}
	}

	/**
	 * Records a delay that would not have occurred if all threads had been running.
	 */
	public synchronized void recordDelay(long nanos) {
		if (nanos > JITTER_NANOS) {
			long now = this.clock.nanoTime();
			raise(withDelay(decayed(now), nanos), now);
		}
	}

	/**
	 * Doubles the sum of the given timeout and the extension, after an attempt with that
	 * timeout has failed.
	 */
	public synchronized void backOff(long timeoutNanos) {
		long now = this.clock.nanoTime();
		raise(Math.min(MAX_NANOS, timeoutNanos + 2 * decayed(now)), now);
	}

	private synchronized void raise(long extension, long now) {
		this.peak = extension;
		this.raisedNanos = now;
	}

	private synchronized long decayed(long now) {
		return (this.peak == 0) ? 0 : (long) (this.peak * Math.pow(0.5, (now - this.raisedNanos) / HALF_LIFE_NANOS));
	}

	private static long withDelay(long extension, long delay) {
		long excess = Math.min(MAX_NANOS, delay - JITTER_NANOS);
		long raised = Math.min(extension + SINGLE_FACTOR * excess, RECURRING_FACTOR * excess);
		return Math.max(extension, Math.min(MAX_NANOS, raised));
	}

}
