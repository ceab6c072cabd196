package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;

/**
 * Counts the tasks of a simulated loop, so that tests can check how often a component
 * wakes up.
 */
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

	/**
	 * Returns the number of scheduled tasks that have not started, including canceled
	 * tasks.
	 */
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
