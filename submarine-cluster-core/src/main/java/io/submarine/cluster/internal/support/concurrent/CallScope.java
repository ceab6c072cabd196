package io.submarine.cluster.internal.support.concurrent;

import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Attaches objects to a thread until the current HTTP request, run or callback returns.
 * Otherwise, they would affect the unrelated work that a pooled thread performs next.
 * Scopes can be nested, and an object that is attached outside any scope stays until it
 * is detached. A scope allocates nothing, because every task of the library has one.
 */
public final class CallScope {

	/** Numbers the attachments, so that a scope can tell which ones are its own. */
	private static final AtomicLong ATTACHMENTS = new AtomicLong();

	/** The map is concurrent, because any thread can detach an object. */
	private static final ThreadLocal<NavigableMap<Long, Object>> ATTACHED = new ThreadLocal<>();

	private CallScope() {
	}

	/** Runs a task in a new scope. */
	public static void run(Runnable task) {
		long scope = begin();
		try {
			task.run();
		}
		finally {
			end(scope);
		}
	}

	/** Begins a scope, which the same thread must pass to {@link #end}. */
	public static long begin() {
		return ATTACHMENTS.get();
	}

	/** Detaches everything that the thread has attached since the scope began. */
	public static void end(long scope) {
		NavigableMap<Long, Object> attached = (ATTACHMENTS.get() != scope) ? ATTACHED.get() : null;
		if (attached != null && !attached.isEmpty()) {
			attached.tailMap(scope, false).clear();
		}
	}

	/**
	 * Attaches an object to the current thread.
	 * @return an action that undoes this call, and that any thread can run
	 */
	public static Runnable attach(Object value) {
		if (ATTACHED.get() == null) {
			ATTACHED.set(new ConcurrentSkipListMap<>());
		}
		NavigableMap<Long, Object> attached = ATTACHED.get();
		long number = ATTACHMENTS.incrementAndGet();
		attached.put(number, value);
		return () -> attached.remove(number);
	}

	/** Returns the thread's objects of a type, starting with the oldest. */
	public static <T> List<T> attached(Class<T> type) {
		NavigableMap<Long, Object> attached = ATTACHED.get();
		return (attached == null || attached.isEmpty()) ? List.of()
				: attached.values().stream().filter(type::isInstance).map(type::cast).toList();
	}

}
