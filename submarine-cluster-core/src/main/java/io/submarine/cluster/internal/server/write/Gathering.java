package io.submarine.cluster.internal.server.write;

import java.time.Duration;

/**
 * Lets the next log entry wait briefly for the callers of the previous one. Callers that
 * write again immediately would otherwise just miss that entry, and each of their writes
 * would wait for two commits. This class is not thread-safe.
 * <p>
 * The wait ends as soon as those callers have returned, so a single caller never waits.
 * It also ends when the commands in the queue would lose more time than the missing ones
 * could gain. Independent callers, such as web requests, do not return at all. After a
 * wait that has not paid off, an increasing number of log entries therefore do not wait.
 */
final class Gathering {

	/** A caller that writes again immediately does so within this time. */
	private static final long MAX_WAIT_NANOS = Duration.ofMillis(5).toNanos();

	private static final int MAX_SKIPPED = 64;

	/** The length of the queue that ends the wait, or 0 if there is no wait. */
	private int expected;

	private long deadlineNanos;

	private long commitNanos;

	/** The length of the queue when it was first held back, or 0 if it was not. */
	private int held;

	private long heldSinceNanos;

	private int penalty;

	private int skipped;

	/**
	 * Records that a log entry has been applied.
	 * @param released the number of its commands
	 * @param queued the number of commands that are waiting for the next log entry
	 */
	void applied(int released, int queued, long durationNanos, long nowNanos) {
		this.held = 0;
		// Two groups of callers take turns, and the larger one is worth the longer wait.
		this.expected = (this.skipped == 0 && released >= queued) ? released + queued : 0;
		this.skipped = Math.max(0, this.skipped - 1);
		this.commitNanos = durationNanos;
		this.deadlineNanos = nowNanos + Math.min(MAX_WAIT_NANOS, durationNanos * released / (released + queued));
	}

	/** Returns how much longer a queue of the given length waits. */
	long delayNanos(int queued, long nowNanos) {
		long delay = this.deadlineNanos - nowNanos;
		if (queued < this.expected && delay > 0) {
			if (this.held == 0) {
				this.held = queued;
				this.heldSinceNanos = nowNanos;
			}
			return delay;
		}
		if (this.held != 0) {
			long waited = nowNanos - this.heldSinceNanos;
			boolean paidOff = (queued - this.held) * (this.commitNanos - waited) > this.held * waited;
			this.penalty = paidOff ? this.penalty / 2 : Math.min(2 * this.penalty + 1, MAX_SKIPPED);
			this.skipped = paidOff ? 0 : this.penalty;
		}
		this.held = 0;
		this.expected = 0;
		return 0;
	}

}
