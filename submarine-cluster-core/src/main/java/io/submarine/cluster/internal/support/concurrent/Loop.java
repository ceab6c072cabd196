package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An event loop that runs tasks one at a time, in the order in which they become due.
 * State that is accessed only by the tasks of one loop needs no locking. If a task throws
 * an exception, the failure is reported and later tasks still run. A loop sleeps while no
 * task is due. Implementations must be thread-safe.
 */
public interface Loop extends Executor {

	/**
	 * Returns the clock that determines when scheduled tasks are due.
	 */
	Clock clock();

	/**
	 * Runs a task as soon as possible. The task is discarded if the loop is closed.
	 */
	@Override
	default void execute(Runnable task) {
		schedule(task, 0);
	}

	/**
	 * Schedules a task to run once after a delay, which is given in nanoseconds.
	 * @return a handle for canceling the task, or {@link Task#DROPPED} if the loop is
	 * closed
	 */
	Task schedule(Runnable task, long delayNanos);

	/**
	 * Variant of {@link #schedule(Runnable, long)} that takes the delay as a
	 * {@link Duration}.
	 */
	default Task schedule(Runnable task, Duration delay) {
		return schedule(task, delay.toNanos());
	}

	/**
	 * Schedules a task unless it is already scheduled. The flag is set from this call
	 * until the task starts. The flag is also cleared if scheduling fails, because the
	 * task could otherwise never be scheduled again.
	 */
	default void scheduleOnce(AtomicBoolean scheduled, Runnable task, long delayNanos) {
		if (scheduled.compareAndSet(false, true)) {
			try {
				schedule(() -> {
					scheduled.set(false);
					task.run();
				}, delayNanos);
			}
			catch (RuntimeException | Error ex) {
				scheduled.set(false);
				throw ex;
			}
		}
	}

	/**
	 * Runs a task as soon as possible and then repeatedly, with a fixed delay between the
	 * end of one execution and the start of the next. The task is repeated even if it
	 * throws an exception.
	 */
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
	 * Closes the loop. Discards the tasks that have not started, interrupts the running
	 * task, and waits up to the given timeout for that task to finish. Does not wait when
	 * called from the running task itself.
	 */
	void close(Duration limit);

	/**
	 * A handle for canceling a scheduled task.
	 */
	@FunctionalInterface
	interface Task {

		/**
		 * The handle of a task that was discarded and will never run.
		 */
		Task DROPPED = () -> {
		};

		/**
		 * Cancels the task and releases the memory that it holds. A task that is already
		 * due may still run.
		 */
		void cancel();

		default boolean isDropped() {
			return equals(DROPPED);
		}

	}

}
