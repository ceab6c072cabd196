package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

import org.slf4j.Logger;

/**
 * The production {@link Scheduler}, which uses the system clocks and real threads.
 */
final class SystemScheduler implements Scheduler {

	private static final Logger logger = Loggers.get(SystemScheduler.class);

	@Override
	public Clock clock() {
		return Clock.SYSTEM;
	}

	@Override
	public void park(Duration duration) {
		LockSupport.parkNanos(duration.toNanos());
	}

	@Override
	public RandomGenerator newRandom() {
		return new SplittableRandom();
	}

	@Override
	public Loop newLoop(String name) {
		return new ThreadLoop(name);
	}

	@Override
	public Pool newPool(String name, int maxThreads) {
		return new ElasticPool(name, maxThreads, ThreadLoop.TIMER);
	}

	@Override
	public Loop.Task schedule(Runnable task, Duration delay, Executor executor) {
		return ThreadLoop.TIMER.schedule(() -> {
			try {
				executor.execute(task);
			}
			catch (RejectedExecutionException ex) {
				logger.debug("Discarded a delayed task because its executor has been shut down", ex);
			}
		}, delay);
	}

}
