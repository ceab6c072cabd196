package io.submarine.cluster.internal.server;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * Runs the periodic tasks of a server that have no exact deadline. The tasks run during
 * ticks that take place anyway, so they never wake the timer thread. Used only on that
 * thread.
 */
final class Housekeeping {

	private final Clock clock;

	private final BooleanSupplier resting;

	private final List<Periodic> tasks = new ArrayList<>();

	Housekeeping(Clock clock, BooleanSupplier resting) {
		this.clock = clock;
		this.resting = resting;
	}

	/**
	 * Adds a task that must not block.
	 * @param nanos the average interval while the server is awake
	 * @param restingNanos the minimum interval while the server is resting
	 */
	void every(long nanos, long restingNanos, Runnable task) {
		this.tasks.add(new Periodic(nanos, restingNanos, task, this.clock.nanoTime() - nanos));
	}

	long tick() {
		long now = this.clock.nanoTime();
		boolean rests = this.resting.getAsBoolean();
		for (Periodic task : this.tasks) {
			task.runIfDue(now, rests);
		}
		return Long.MAX_VALUE;
	}

	private static final class Periodic {

		private final long nanos;

		private final long restingNanos;

		private final Runnable task;

		private long lastNanos;

		Periodic(long nanos, long restingNanos, Runnable task, long lastNanos) {
			this.nanos = nanos;
			this.restingNanos = restingNanos;
			this.task = task;
			this.lastNanos = lastNanos;
		}

		void runIfDue(long now, boolean resting) {
			long elapsed = now - this.lastNanos;
			if (elapsed >= (resting ? this.restingNanos : this.nanos)) {
				// Keep the average rate, because some tasks measure time by counting
				// their runs.
				this.lastNanos = now - Math.min(elapsed - this.nanos, this.nanos / 4);
				this.task.run();
			}
		}

	}

}
