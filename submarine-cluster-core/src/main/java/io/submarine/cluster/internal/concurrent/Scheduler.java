package io.submarine.cluster.internal.concurrent;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/** The source of time, threads and chance for the parts of a process. Thread-safe. */
public interface Scheduler {

	/** The clocks of this machine, and daemon threads. */
	@SuppressWarnings("ClassInitializationDeadlock") // Nothing else uses that class.
	Scheduler SYSTEM = new SystemScheduler();

	Clock clock();

	/** Creates a generator that spreads pauses and load. Not for secrets. */
	RandomGenerator newRandom();

	/** Creates a loop with a thread of its own, which the caller closes. */
	Loop newLoop(String name);

	/**
	 * Creates a loop that borrows the threads of a pool, and need not be closed. Closing
	 * it neither interrupts nor waits.
	 */
	default Loop newLoop(String name, Executor pool) {
		return new PoolLoop(name, this, pool);
	}

	/** Creates a pool that runs at most so many tasks at a time. */
	Pool newPool(String name, int maxThreads);

	/**
	 * Hands a task to an executor after a delay, for parts that have no loop of their
	 * own. The application cannot delay that, as it can with the timer of
	 * {@code CompletableFuture}.
	 * @param executor neither blocks nor runs user code on the thread that calls it; a
	 * task that it rejects is dropped
	 */
	Loop.Task schedule(Runnable task, Duration delay, Executor executor);

}
