package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;

/** Counts the tasks of a simulated loop, for tests of how often a part wakes up. */
public final class CountingLoop implements Loop {

	private final Loop loop;

	private int scheduled;

	private int begun;

	public CountingLoop(SimulatedScheduler scheduler) {
		this.loop = scheduler.newLoop("counted");
	}

	public int scheduled() {
		return this.scheduled;
	}

	/** The tasks that were scheduled and have not begun, cancelled or not. */
	public int pending() {
		return this.scheduled - this.begun;
	}

	@Override
	public Clock clock() {
		return this.loop.clock();
	}

	@Override
	public Task schedule(Runnable task, long delayNanos) {
		this.scheduled++;
		return this.loop.schedule(() -> {
			this.begun++;
			task.run();
		}, delayNanos);
	}

	@Override
	public void close(Duration limit) {
		this.loop.close(limit);
	}

}
