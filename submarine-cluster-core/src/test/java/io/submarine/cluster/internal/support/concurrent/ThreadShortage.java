package io.submarine.cluster.internal.support.concurrent;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

import static org.awaitility.Awaitility.await;

/**
 * A thread factory that fails until {@link #end} is called, as the JVM does when a
 * process has reached its thread limit.
 */
public final class ThreadShortage implements ThreadFactory {

	private final AtomicInteger failures = new AtomicInteger();

	private volatile boolean ended;

	@Override
	public Thread newThread(Runnable task) {
		if (this.ended) {
			return DaemonThreads.create("after-shortage", task);
		}
		this.failures.incrementAndGet();
		throw new OutOfMemoryError("unable to create native thread");
	}

	/**
	 * Ends the shortage after at least one retry has failed as well.
	 */
	public void end() {
		await().until(() -> this.failures.get() > 2);
		this.ended = true;
	}

}
