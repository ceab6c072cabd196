package io.submarine.cluster.internal.concurrent;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs tasks one at a time, in the order in which they are due. State that is confined to
 * a loop needs no lock. A task that fails is reported, and later tasks still run. A loop
 * sleeps while nothing is due. Thread-safe.
 */
public interface Loop extends Executor {

	/** The clock by which tasks become due. */
	Clock clock();

	/** Runs a task soon. It is dropped if the loop is closed. */
	@Override
	default void execute(Runnable task) {
		schedule(task, 0);
	}

	/**
	 * Runs a task once, after a delay.
	 * @return {@link Task#DROPPED} if the loop is closed
	 */
	Task schedule(Runnable task, long delayNanos);

	/** As {@link #schedule(Runnable, long)}. */
	default Task schedule(Runnable task, Duration delay) {
		return schedule(task, delay.toNanos());
	}

	/** Runs a task now, and again this long after each end, also if it has failed. */
	default void repeat(Runnable task, long delayNanos) {
		execute(new Runnable() {
			@Override
			public void run() {
				try {
					task.run();
				}
				finally {
					schedule(this, delayNanos);
				}
			}
		});
	}

	/**
	 * Drops the tasks that have not begun, interrupts the present one, and waits for its
	 * end, unless that task is the caller.
	 */
	void close(Duration limit);

	/** A task that was scheduled. */
	@FunctionalInterface
	interface Task {

		/** A task that will not run. */
		Task DROPPED = () -> {
		};

		/** Drops the task, which then takes no memory. One that is due may still run. */
		void cancel();

	}

}
