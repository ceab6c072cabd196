package io.submarine.cluster.internal.concurrent;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import org.jspecify.annotations.Nullable;

/** Creates numbered daemon threads of one name. */
public final class DaemonThreads implements ThreadFactory {

	private final String name;

	private final AtomicInteger count = new AtomicInteger();

	/**
	 * Weak, because a factory may outlive an application that is restarted in its JVM.
	 */
	private final WeakReference<ClassLoader> loader;

	private volatile @Nullable Thread newest;

	/** Creates one whose threads have the context class loader of the caller. */
	public DaemonThreads(String name) {
		this(name, new WeakReference<>(Thread.currentThread().getContextClassLoader()));
	}

	private DaemonThreads(String name, WeakReference<ClassLoader> loader) {
		this.name = name;
		this.loader = loader;
	}

	/** A factory like this one, for the next executor. */
	DaemonThreads successor() {
		return new DaemonThreads(this.name, this.loader);
	}

	@Override
	public Thread newThread(Runnable task) {
		Thread thread = new OwnedThread(this, task);
		this.newest = thread;
		return thread;
	}

	/** Creates a single daemon thread with exactly this name, and does not start it. */
	public static Thread create(String name, Runnable task) {
		Thread thread = new Thread(task, name);
		thread.setDaemon(true);
		return thread;
	}

	/**
	 * Waits for the end of a thread, also if the caller is interrupted.
	 * @return whether it has ended
	 */
	public static boolean join(Thread thread, Duration limit) {
		long deadline = Clock.SYSTEM.nanoTime() + limit.toNanos();
		boolean interrupted = false;
		for (long left = limit.toNanos(); left > 0 && thread.isAlive(); left = deadline - Clock.SYSTEM.nanoTime()) {
			try {
				TimeUnit.NANOSECONDS.timedJoin(thread, left);
			}
			catch (InterruptedException ex) {
				interrupted = true;
			}
		}
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
		return !thread.isAlive();
	}

	/**
	 * Runs a task that ends the application. Its thread belongs to no part, so it
	 * outlives them all, and the JVM waits for it.
	 */
	public static void startNonDaemon(String name, Runnable task) {
		Thread thread = new Thread(task, name);
		thread.setDaemon(false);
		thread.start();
	}

	/**
	 * Waits for an executor that was shut down. Interrupts what does not end in time.
	 * Does not wait on one of the executor's own threads, which would wait for its own
	 * end.
	 */
	public static void join(ThreadPoolExecutor executor, Duration limit) {
		if (Thread.currentThread() instanceof OwnedThread thread && thread.owner == executor.getThreadFactory()) {
			return;
		}
		try {
			if (!executor.awaitTermination(limit.toMillis(), TimeUnit.MILLISECONDS)) {
				executor.shutdownNow();
			}
			else if (executor.getThreadFactory() instanceof DaemonThreads threads) {
				// An executor is terminated a moment before its thread has ended.
				Thread last = threads.newest;
				if (last != null) {
					join(last, limit);
				}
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
			// It inherits nothing from the caller that happens to need it first.
			super(null, task, owner.name + "-" + owner.count.incrementAndGet(), 0, false);
			setContextClassLoader(owner.loader.get());
			setDaemon(true);
			this.owner = owner;
		}

	}

}
