package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A {@link Loop} decorator that runs a recovery task after any other task has failed. A
 * task that throws halfway may not have scheduled its successor, so the component would
 * wait forever although its loop is still running. The recovery task lets the component
 * resume its work. The failure itself is reported by the underlying loop.
 */
public final class RecoveringLoop implements Loop {

	private static final long FIRST_PAUSE = Duration.ofMillis(100).toNanos();

	private static final long MAX_PAUSE = Duration.ofSeconds(10).toNanos();

	private final Loop loop;

	private final Runnable recovery;

	private final AtomicBoolean planned = new AtomicBoolean();

	// The next two fields are accessed only on the loop.

	private long pause;

	private long failedAt;

	/**
	 * Creates the decorator.
	 * @param recovery the task that restores the component's state. It runs on the loop,
	 * and runs again if it fails
	 */
	public RecoveringLoop(Loop loop, Runnable recovery) {
		this.loop = loop;
		this.recovery = recovery;
	}

	@Override
	public Clock clock() {
		return this.loop.clock();
	}

	@Override
	public void execute(Runnable task) {
		this.loop.execute(() -> run(task));
	}

	@Override
	public Task schedule(Runnable task, long delayNanos) {
		return this.loop.schedule(() -> run(task), delayNanos);
	}

	private void run(Runnable task) {
		try {
			task.run();
		}
		catch (RuntimeException | Error ex) {
			planRecovery();
			throw ex;
		}
	}

	/**
	 * Schedules the recovery. The delay doubles while failures continue, so that a
	 * permanent failure does not flood the log.
	 */
	private void planRecovery() {
		if (!this.planned.get()) {
			long now = clock().nanoTime();
			boolean repeated = this.pause != 0 && now - this.failedAt < 2 * MAX_PAUSE;
			this.pause = repeated ? Math.min(2 * this.pause, MAX_PAUSE) : FIRST_PAUSE;
			this.failedAt = now;
			scheduleOnce(this.planned, this.recovery, this.pause);
		}
	}

	@Override
	public void close(Duration limit) {
		this.loop.close(limit);
	}

}
