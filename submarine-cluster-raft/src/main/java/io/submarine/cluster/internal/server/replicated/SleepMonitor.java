package io.submarine.cluster.internal.server.replicated;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.submarine.cluster.internal.support.concurrent.Moment;

/**
 * Detects that the machine was suspended. The monotonic clock that JRaft uses does not
 * count the time spent in suspension. Only one thread at a time may call {@link #check},
 * but any thread may call {@link #sleptWithin}.
 */
final class SleepMonitor {

	/**
	 * The minimum difference between the two clocks that is treated as a suspension.
	 * Smaller differences are jitter.
	 */
	private static final long MIN_SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	private final Supplier<Moment> clock;

	private volatile Check last;

	SleepMonitor(Supplier<Moment> clock) {
		this.clock = clock;
		Moment now = clock.get();
		this.last = new Check(now, now.nanos(), 0);
	}

	/**
	 * Records a suspension if one has occurred since the previous check. Called
	 * periodically.
	 */
	void check() {
		this.last = next();
	}

	/**
	 * Returns the duration in nanoseconds of the last suspension if it ended within the
	 * past {@code nanos}, or 0 otherwise. Also detects a suspension that occurred after
	 * the last {@link #check}.
	 */
	long sleptWithin(long nanos) {
		Check now = next();
		return (now.at().nanos() - now.wokeNanos() <= nanos) ? now.sleptNanos() : 0;
	}

	private Check next() {
		Check before = this.last;
		Moment now = this.clock.get();
		if (slept(before.at(), now) >= MIN_SLEEP_NANOS) {
			// A thread pause between reading the two clocks looks like a suspension.
			// Read the clocks again, because only a real suspension also shows in the
			// second reading.
			now = this.clock.get();
		}
		long slept = slept(before.at(), now);
		return (slept >= MIN_SLEEP_NANOS) ? new Check(now, now.nanos(), slept)
				: new Check(now, before.wokeNanos(), before.sleptNanos());
	}

	private static long slept(Moment from, Moment to) {
		return to.nanosSince(from) - (to.nanos() - from.nanos());
	}

	private record Check(Moment at, long wokeNanos, long sleptNanos) {

	}

}
