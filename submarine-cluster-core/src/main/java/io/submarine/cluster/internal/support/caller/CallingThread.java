package io.submarine.cluster.internal.support.caller;

import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

import org.springframework.util.ClassUtils;

/**
 * Provides information about the current thread: whether it may block, and which cluster
 * lock it is running under.
 */
public final class CallingThread {

	private static final boolean REACTOR = ClassUtils.isPresent("reactor.core.scheduler.Schedulers",
			CallingThread.class.getClassLoader());

	/**
	 * The lock under which the current thread runs. Declared as {@code AutoCloseable} to
	 * avoid a package cycle: the lock type belongs to the public API, which depends on
	 * this package.
	 */
	private static final ScopedValue<AutoCloseable> LOCK = ScopedValue.newInstance();

	private static final ScopedValue<Object> TASK = ScopedValue.newInstance();

	private static final ThreadLocal<Boolean> REQUEST = new ThreadLocal<>();

	private CallingThread() {
	}

	/**
	 * Returns whether Reactor marks the current thread as non-blocking, as it does for
	 * event loop threads.
	 */
	public static boolean isNonBlocking() {
		return REACTOR && Schedulers.isInNonBlockingThread();
	}

	/**
	 * Returns whether the current thread is known to be handling an HTTP request.
	 */
	public static boolean handlesRequest() {
		return REQUEST.get() != null;
	}

	/**
	 * Sets the result of {@link #handlesRequest()} on the current thread. Returns the
	 * previous value, which the caller must restore afterward.
	 */
	public static boolean setHandlesRequest(boolean handles) {
		boolean before = handlesRequest();
		if (handles) {
			REQUEST.set(true);
		}
		else {
			REQUEST.remove();
		}
		return before;
	}

	/**
	 * Returns the lock of the innermost job or locked method that is running on the
	 * current thread, or {@code null} if there is none.
	 */
	public static @Nullable AutoCloseable lock() {
		return LOCK.isBound() ? LOCK.get() : null;
	}

	/**
	 * Returns the scope of a locked method, in which {@link #lock()} returns the lock.
	 */
	public static ScopedValue.Carrier withLock(AutoCloseable lock) {
		return ScopedValue.where(LOCK, lock);
	}

	/** Returns the context of the task or job that the thread is running. */
	public static @Nullable Object task() {
		return TASK.isBound() ? TASK.get() : null;
	}

	/** Returns the scope of a run of a task or a job. */
	public static ScopedValue.Carrier withTask(Object task, AutoCloseable lock) {
		return withLock(lock).where(TASK, task);
	}

}
