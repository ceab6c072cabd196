package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

import org.slf4j.Logger;

/**
 * Starts the threads of one pool or loop, and retries while the JVM cannot create a
 * thread. The JVM reports that condition with an {@link OutOfMemoryError}, typically
 * because the application has reached the process limit of its container. If the error
 * reached the code that submitted a task, the task would be lost, and the component that
 * waits for the task would stop permanently. This class is thread-safe.
 */
final class ThreadStarter {

	private static final Logger logger = Loggers.get(ThreadStarter.class);

	private static final Duration RETRY = Duration.ofMillis(200);

	private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

	private final String name;

	private final Loop timer;

	private final Runnable attempt;

	private final AtomicBoolean retrying = new AtomicBoolean();

	private final LogLimiter failureWarning = new LogLimiter();

	/**
	 * Creates a starter.
	 * @param timer the loop for retries, whose thread must already be running
	 * @param attempt starts the threads that are currently needed, and must not block
	 */
	ThreadStarter(String name, Loop timer, Runnable attempt) {
		this.name = name;
		this.timer = timer;
		this.attempt = attempt;
	}

	/**
	 * Starts the threads now if possible, and otherwise as soon as possible.
	 * @throws OutOfMemoryError if the retry cannot be scheduled either
	 */
	void start() {
		// Leave the next attempt to the pending retry, because the JVM prints a warning
		// for every thread that fails to start.
		if (this.retrying.get()) {
			return;
		}
		try {
			this.attempt.run();
		}
		catch (OutOfMemoryError ex) {
			this.timer.scheduleOnce(this.retrying, this::start, RETRY.toNanos());
			if (this.failureWarning.atMostEvery(WARNING_INTERVAL, Clock.SYSTEM.nanoTime())) {
				logger
					.warn("Cannot start a thread for '{}'. Its tasks are delayed until a thread is available, and the "
							+ "library keeps retrying. Check the number of threads in this process and its limits, such as "
							+ "'ulimit -u' or the process limit of the container. Cause: {}", this.name, ex.toString());
			}
		}
	}

}
