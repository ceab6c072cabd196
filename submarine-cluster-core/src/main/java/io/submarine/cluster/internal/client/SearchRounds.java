package io.submarine.cluster.internal.client;

import java.time.Duration;

import io.submarine.cluster.internal.concurrent.BackOff;

/**
 * Times the rounds of a search for servers. While calls wait for the result, rounds
 * follow each other quickly at first and then ever more slowly. Otherwise they are slow
 * from the start: thousands of idle clients that look for a leader would keep it from its
 * work. Confined to the client's thread.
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

	/** Does nothing if a search is active. */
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

	/** A call waits for the result now. */
	void hurry() {
		if (this.active && this.slow) {
			this.slow = false;
			plan(0);
		}
	}

	/** Replaces the round that was planned before. */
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
