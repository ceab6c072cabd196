package io.submarine.cluster.internal.client;

import java.time.Duration;

import io.submarine.cluster.internal.support.concurrent.BackOff;

/**
 * Schedules the rounds of the search for a leader and a read server. While calls are
 * waiting for the result, rounds start with a short delay that increases gradually. If no
 * call is waiting, the delay is long from the start, because thousands of idle clients
 * searching at once would overload the leader. Must be used only on the client thread.
 */
final class SearchRounds {

	private static final long SLOW = Duration.ofSeconds(1).toNanos();

	private final ClientThread thread;

	private final BackOff backOff;

	private final Runnable round;

	private boolean active;

	private boolean slow;

	private int planned;

	SearchRounds(ClientThread thread, BackOff backOff, Runnable round) {
		this.thread = thread;
		this.backOff = backOff;
		this.round = round;
	}

	/**
	 * Starts a search, unless one is already in progress. {@code needed} indicates
	 * whether calls are waiting for the result.
	 */
	void begin(boolean needed) {
		if (!this.active) {
			this.active = true;
			planNext(needed);
		}
	}

	void planNext(boolean needed) {
		long pause = this.backOff.pause(this.thread.nanoTime());
		this.slow = !needed;
		plan(needed ? pause : SLOW + pause);
	}

	/**
	 * Runs the next round of a slow search immediately, because a call is now waiting for
	 * the result.
	 */
	void hurry() {
		if (this.active && this.slow) {
			this.slow = false;
			plan(0);
		}
	}

	/**
	 * Schedules the next round, replacing any round that was scheduled earlier.
	 */
	private void plan(long pause) {
		int number = ++this.planned;
		this.thread.schedule(() -> {
			if (number == this.planned && this.active) {
				this.round.run();
			}
		}, pause);
	}

	void end() {
		this.active = false;
		this.backOff.succeeded();
	}

}
