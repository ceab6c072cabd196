package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/**
 * Provides components with clocks, threads and random numbers, so that simulations can
 * replace them with deterministic versions. Implementations must be thread-safe.
 */
public interface Scheduler {

	/**
	 * The production scheduler, which uses the system clocks and daemon threads.
	 */
	@SuppressWarnings("ClassInitializationDeadlock") // SystemScheduler is only used here.
	Scheduler SYSTEM = new SystemScheduler();

	Clock clock();

	/**
	 * Blocks the calling thread between two attempts of an operation. May return early,
	 * and does so if the thread is interrupted.
	 */
	void park(Duration duration);

	/**
	 * Blocks the calling thread until a future has completed or the time has elapsed.
	 * Returns early if the thread is interrupted, and ignores the outcome of the future.
	 */
	default void await(Future<?> future, Duration limit) {
		try {
			future.get(limit.toNanos(), TimeUnit.NANOSECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		catch (ExecutionException | TimeoutException ex) {
			// The caller checks the future.
		}
	}

	/**
	 * Creates a random number generator for jitter and load distribution. The generator
	 * is not cryptographically secure.
	 */
	RandomGenerator newRandom();

	/**
	 * Creates a loop with a dedicated thread. The caller must close the loop.
	 */
	Loop newLoop(String name);

	/**
	 * Creates a loop that runs its tasks on the threads of the given pool. The loop does
	 * not have to be closed. Closing it neither interrupts the running task nor waits for
	 * that task.
	 */
	default Loop newLoop(String name, Executor pool) {
		return new PoolLoop(name, this, pool);
	}

	/**
	 * Creates a pool that runs at most {@code maxThreads} tasks concurrently.
	 */
	Pool newPool(String name, int maxThreads);

	/**
	 * Creates a pool that starts a further platform thread whenever all of its threads
	 * are busy, so that no task waits for another.
	 */
	default Pool newUnboundedPool(String name) {
		return newPool(name, Integer.MAX_VALUE);
	}

	/**
	 * Creates a pool that runs each task on a new virtual thread. Virtual threads are not
	 * preempted, so the application's own can delay such a task for any length of time.
	 */
	default Pool newVirtualPool(String name) {
		return newPool(name, Integer.MAX_VALUE);
	}

	/**
	 * Submits a task to an executor after a delay. This method is intended for components
	 * that have no loop. Unlike the JVM-wide timer of {@code CompletableFuture}, the
	 * timer that is used here cannot be blocked by application code.
	 * @param executor the executor for the task, which must neither block nor run
	 * application code on the submitting thread. If the executor rejects the task, the
	 * task is discarded
	 */
	Loop.Task schedule(Runnable task, Duration delay, Executor executor);

}
