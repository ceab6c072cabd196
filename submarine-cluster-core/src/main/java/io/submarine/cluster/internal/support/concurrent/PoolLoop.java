package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A {@link Loop} that has no dedicated thread and runs its tasks one at a time on the
 * threads of a shared pool.
 */
final class PoolLoop implements Loop {

	private final String name;

	private final Scheduler scheduler;

	private final SerialExecutor serial;

	private volatile boolean closed;

	PoolLoop(String name, Scheduler scheduler, Executor pool) {
		this.name = name;
		this.scheduler = scheduler;
		this.serial = new SerialExecutor(pool);
	}

	@Override
	public Clock clock() {
		return this.scheduler.clock();
	}

	@Override
	public void execute(Runnable task) {
		this.serial.execute(() -> {
			try {
				if (!this.closed) {
					task.run();
				}
			}
			catch (Throwable ex) {
				ThreadLoop.log(this.name, ex);
			}
		});
	}

	@Override
	public Task schedule(Runnable task, long delayNanos) {
		if (this.closed) {
			return Task.DROPPED;
		}
		if (delayNanos > 0) {
			return this.scheduler.schedule(task, Duration.ofNanos(delayNanos), this);
		}
		// A task that is due need not wake the timer's thread.
		AtomicBoolean canceled = new AtomicBoolean();
		execute(() -> {
			if (!canceled.get()) {
				task.run();
			}
		});
		return () -> canceled.set(true);
	}

	@Override
	public void close(Duration limit) {
		this.closed = true;
	}

}
