package io.submarine.cluster.internal.task;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.Work;
import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * Chooses the {@link Enqueue} that carries the worker's next {@link Work}. Accessed only
 * on the worker's loop.
 */
final class Carriers {

	private final Clock clock;

	private @Nullable Enqueue next;

	/** Whether the last carrier has failed, and no task has been stored since. */
	private boolean failed;

	/** Whether the last carrier has closely followed its predecessor. */
	private boolean inSeries;

	/** The time until which a carrier continues the series. */
	private long seriesEndNanos;

	Carriers(Clock clock) {
		this.clock = clock;
		this.seriesEndNanos = clock.nanoTime();
	}

	/**
	 * Makes an enqueue the next carrier, or declines it.
	 * @param canStart whether the worker could start its task immediately
	 */
	void offer(Enqueue enqueue, boolean canStart) {
		boolean accepted = canStart && this.next == null && !this.failed;
		this.inSeries = accepted && this.clock.nanoTime() - this.seriesEndNanos < 0;
		if (accepted) {
			this.next = enqueue;
		}
		else {
			enqueue.decline();
		}
	}

	boolean isWaiting() {
		return this.next != null;
	}

	/**
	 * Returns how long results should wait for the next enqueue of a series. In a
	 * separate command, they would delay that enqueue by a commit.
	 */
	long nanosUntilNext() {
		return this.inSeries ? this.seriesEndNanos - this.clock.nanoTime() : 0;
	}

	/** Returns the enqueue that has taken the command, or {@code null} if none has. */
	@Nullable Enqueue load(Work.Builder work) {
		Enqueue carrier = this.next;
		this.next = null;
		return (carrier != null && carrier.add(work.build())) ? carrier : null;
	}

	void decline() {
		if (this.next != null) {
			this.next.decline();
			this.next = null;
		}
	}

	/** Records the outcome of a carrier, or that a task was stored without a claim. */
	void ended(boolean stored) {
		this.failed = !stored;
		this.seriesEndNanos = this.clock.nanoTime() + (stored ? Slots.SHORT_RUN.toNanos() : 0);
	}

}
