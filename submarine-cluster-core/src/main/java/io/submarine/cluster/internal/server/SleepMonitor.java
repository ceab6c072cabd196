package io.submarine.cluster.internal.server;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.submarine.cluster.internal.concurrent.Moment;

/**
 * Notices that the machine has slept, which JRaft's monotonic times leave out. One thread
 * at a time calls {@link #check}; any may ask.
 */
final class SleepMonitor {

	/** Less is the jitter between two clocks. */
	private static final long MIN_SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	private final Supplier<Moment> clock;

	private volatile Check last;

	SleepMonitor(Supplier<Moment> clock) {
		this.clock = clock;
		Moment now = clock.get();
		this.last = new Check(now, now.nanos(), 0);
	}

	/** Called periodically. */
	void check() {
		this.last = next();
	}

	/**
	 * The length of the last sleep, if it has ended within the given time; else 0. Also
	 * finds one since the last check.
	 */
	long sleptWithin(long nanos) {
		Check now = next();
		return (now.at().nanos() - now.wokeNanos() <= nanos) ? now.sleptNanos() : 0;
	}

	private Check next() {
		Check before = this.last;
		Moment now = this.clock.get();
		if (slept(before.at(), now) >= MIN_SLEEP_NANOS) {
			// A pause between the readings of the two clocks looks the same, but only
			// once.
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
