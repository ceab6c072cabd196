package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

import org.slf4j.Logger;

/**
 * The production {@link Scheduler}, which uses the system clocks and real threads.
 */
final class SystemScheduler implements Scheduler {

	private static final Logger logger = Loggers.get(SystemScheduler.class);

	private static final Duration IDLE = Duration.ofSeconds(10);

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
		DaemonThreads threads = DaemonThreads.forApplication(name);
		return new SystemPool(name, () -> new BoundedPool(threads.successor(), maxThreads, IDLE, Integer.MAX_VALUE,
				new ThreadPoolExecutor.AbortPolicy()));
	}

	@Override
	public Pool newUnboundedPool(String name) {
		DaemonThreads threads = DaemonThreads.forApplication(name);
		return new SystemPool(name, () -> new ThreadPoolExecutor(0, Integer.MAX_VALUE, IDLE.toSeconds(),
				TimeUnit.SECONDS, new SynchronousQueue<>(), threads.successor()));
	}

	@Override
	public Pool newVirtualPool(String name) {
		ThreadFactory threads = new IsolatedThreads(name, true, Thread.currentThread().getContextClassLoader());
		return new SystemPool(name, () -> Executors.newThreadPerTaskExecutor(threads));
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
