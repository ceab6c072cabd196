package io.submarine.cluster.internal.support.concurrent;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import org.jspecify.annotations.Nullable;

import com.google.common.util.concurrent.Uninterruptibles;

/**
 * A thread factory that creates daemon threads whose names consist of a common prefix and
 * a sequence number. This class also provides utilities for starting threads and waiting
 * for them.
 */
public final class DaemonThreads implements ThreadFactory {

	private static final ScopedValue<Boolean> ENGINE = ScopedValue.newInstance();

	private final String name;

	private final boolean engine;

	private final AtomicInteger count = new AtomicInteger();

	/**
	 * The context class loader for new threads. The reference is weak to avoid a class
	 * loader leak, because a factory can outlive an application that is restarted within
	 * the same JVM.
	 */
	private final WeakReference<ClassLoader> loader;

	private volatile @Nullable Thread newest;

	/**
	 * Creates a factory for engine threads, which use the context class loader of the
	 * thread that calls this constructor.
	 */
	public DaemonThreads(String name) {
		this(name, true, new WeakReference<>(Thread.currentThread().getContextClassLoader()));
	}

	private DaemonThreads(String name, boolean engine, WeakReference<ClassLoader> loader) {
		this.name = name;
		this.engine = engine;
		this.loader = loader;
	}

	/**
	 * Creates a factory for threads that may run application code, whose log messages
	 * must not be redirected to the {@link LogQueue}.
	 */
	public static DaemonThreads forApplication(String name) {
		return new DaemonThreads(name, false, new WeakReference<>(Thread.currentThread().getContextClassLoader()));
	}

	/**
	 * Wraps the main task of a thread, so that the thread is treated as an engine thread.
	 */
	public static Runnable asEngine(Runnable task) {
		return () -> ScopedValue.where(ENGINE, true).run(task);
	}

	/**
	 * Returns whether the current thread runs only the library and its dependencies.
	 */
	public static boolean isEngineThread() {
		return ENGINE.isBound();
	}

	/**
	 * Returns a new factory with the same name prefix and class loader, for an executor
	 * that replaces the current one.
	 */
	DaemonThreads successor() {
		return new DaemonThreads(this.name, this.engine, this.loader);
	}

	String name() {
		return this.name;
	}

	@Override
	public Thread newThread(Runnable task) {
		Thread thread = new OwnedThread(this, this.engine ? asEngine(task) : task);
		this.newest = thread;
		return thread;
	}

	/**
	 * Creates an unstarted daemon thread with the given name, without appending a
	 * sequence number.
	 */
	public static Thread create(String name, Runnable task) {
		Thread thread = new Thread(task, name);
		thread.setDaemon(true);
		return thread;
	}

	/**
	 * Waits for a thread to exit or for the timeout to elapse. If the calling thread is
	 * interrupted, it continues to wait, and its interrupt status is restored afterward.
	 * @return whether the thread has exited
	 */
	public static boolean join(Thread thread, Duration limit) {
		Uninterruptibles.joinUninterruptibly(thread, limit);
		return !thread.isAlive();
	}

	/**
	 * Starts a non-daemon thread for a task that shuts down the application. No component
	 * owns the thread, so it keeps running while the components are closed, and the JVM
	 * waits for it to finish.
	 */
	public static void startNonDaemon(String name, Runnable task) {
		start(name, (same) -> {
			Thread thread = new Thread(same, name);
			thread.setDaemon(false);
			return thread;
		}, task);
	}

	/**
	 * Runs a task on a new thread from the given factory. If the JVM cannot create a
	 * thread, this method returns and the start is retried in the background.
	 * @param name the purpose of the thread, for the warning about a failed start
	 */
	public static void start(String name, ThreadFactory factory, Runnable task) {
		new ThreadStarter(name, ThreadLoop.TIMER, () -> factory.newThread(task).start()).start();
	}

	/**
	 * Waits for an executor that has been shut down to terminate, and interrupts its
	 * tasks if they do not finish within the timeout. Returns immediately when called on
	 * one of the executor's own threads, which would otherwise wait for itself.
	 * @return the tasks that the executor has not started and never will
	 */
	public static List<Runnable> join(ExecutorService executor, Duration limit) {
		ThreadFactory factory = (executor instanceof ThreadPoolExecutor pool) ? pool.getThreadFactory() : null;
		if (Thread.currentThread() instanceof OwnedThread thread && thread.owner.equals(factory)) {
			return List.of();
		}
		try {
			if (!executor.awaitTermination(limit.toMillis(), TimeUnit.MILLISECONDS)) {
				return executor.shutdownNow();
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return executor.shutdownNow();
		}
		// An executor reports termination shortly before its last thread has exited.
		Thread last = (factory instanceof DaemonThreads threads) ? threads.newest : null;
		if (last != null) {
			join(last, limit);
		}
		return List.of();
	}

	private static final class OwnedThread extends Thread {

		private final DaemonThreads owner;

		OwnedThread(DaemonThreads owner, Runnable task) {
			// Do not inherit thread-local values or the class loader from whichever
			// thread happens to trigger the creation of this thread.
			super(null, task, owner.name + "-" + owner.count.incrementAndGet(), 0, false);
			setContextClassLoader(owner.loader.get());
			setDaemon(true);
			this.owner = owner;
		}

	}

}
