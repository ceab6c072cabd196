package io.submarine.cluster.internal.caller;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Facts about the present thread. */
public final class CallingThread {

	private static final boolean REACTOR = isPresent("reactor.core.scheduler.Schedulers");

	private static final boolean TRANSACTIONS = isPresent(
			"org.springframework.transaction.support.TransactionSynchronizationManager");

	/** The type of locks is in the API, which uses this package. */
	private static final ThreadLocal<@Nullable AutoCloseable> LOCK = new ThreadLocal<>();

	private static final Set<AutoCloseable> HANDED_OVER = Collections
		.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

	private CallingThread() {
	}

	private static boolean isPresent(String type) {
		return ClassUtils.isPresent(type, CallingThread.class.getClassLoader());
	}

	/** Whether Reactor forbids it to block, as on an event loop. */
	public static boolean isNonBlocking() {
		return REACTOR && Schedulers.isInNonBlockingThread();
	}

	/** In {@code afterCompletion}, only the actual transaction still counts as active. */
	public static boolean isInTransaction() {
		return TRANSACTIONS && TransactionSynchronizationManager.isSynchronizationActive()
				&& TransactionSynchronizationManager.isActualTransactionActive();
	}

	/** Notes that this thread has acquired a lock which another one will close. */
	public static void handOver(AutoCloseable lock) {
		HANDED_OVER.add(lock);
	}

	public static boolean isHandedOver(AutoCloseable lock) {
		return HANDED_OVER.contains(lock);
	}

	/** The lock of the innermost job or locked method. */
	public static @Nullable AutoCloseable lock() {
		return LOCK.get();
	}

	/** Sets the {@link #lock()}. Returns the one before, which the caller sets again. */
	public static @Nullable AutoCloseable setLock(@Nullable AutoCloseable lock) {
		AutoCloseable before = LOCK.get();
		if (lock != null) {
			LOCK.set(lock);
		}
		else {
			LOCK.remove();
		}
		return before;
	}

}
