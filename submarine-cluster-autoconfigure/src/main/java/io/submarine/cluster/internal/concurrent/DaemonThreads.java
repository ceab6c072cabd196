package io.submarine.cluster.internal.concurrent;

import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates numbered daemon threads of one name. */
public final class DaemonThreads implements ThreadFactory {

	private final String name;

	private final AtomicInteger count = new AtomicInteger();

	public DaemonThreads(String name) {
		this.name = name;
	}

	@Override
	public Thread newThread(Runnable task) {
		return new OwnedThread(this, task);
	}

	/**
	 * Waits for an executor that was shut down. Interrupts what does not end in time.
	 * Does not wait on one of the executor's own threads, which would wait for its own
	 * end.
	 */
	static void join(ThreadPoolExecutor executor, Duration limit) {
		if (Thread.currentThread() instanceof OwnedThread thread && thread.owner == executor.getThreadFactory()) {
			return;
		}
		try {
			if (!executor.awaitTermination(limit.toMillis(), TimeUnit.MILLISECONDS)) {
				executor.shutdownNow();
			}
		}
		catch (InterruptedException ex) {
			executor.shutdownNow();
			Thread.currentThread().interrupt();
		}
	}

	private static final class OwnedThread extends Thread {

		private final DaemonThreads owner;

		OwnedThread(DaemonThreads owner, Runnable task) {
			super(task, owner.name + "-" + owner.count.incrementAndGet());
			setDaemon(true);
			this.owner = owner;
		}

	}

}
