package io.submarine.cluster.internal.support.caller;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Consumer;

/**
 * Tracks the open reactive transactions of this JVM. A reactive transaction is stored in
 * the subscriber's context, which an ordinary method cannot access. Such a method can
 * therefore only find out which transactions it might be part of. Thread-safe.
 */
public final class ReactiveTransactions {

	private static final int MAX_TASKS = 1_000;

	/**
	 * The tasks to run after each transaction. The keys are weak, because Spring does not
	 * report the end of a transaction whose commit is canceled. Guarded by itself.
	 */
	private static final Map<Object, Set<Consumer<Boolean>>> OPEN = new WeakHashMap<>();

	private ReactiveTransactions() {
	}

	public static void opened(Object transaction) {
		synchronized (OPEN) {
			OPEN.put(transaction, new LinkedHashSet<>());
		}
	}

	public static void closed(Object transaction, boolean committed) {
		Set<Consumer<Boolean>> tasks;
		synchronized (OPEN) {
			tasks = OPEN.remove(transaction);
		}
		if (tasks != null) {
			tasks.forEach((task) -> task.accept(committed));
		}
	}

	public static boolean isAnyOpen() {
		synchronized (OPEN) {
			return !OPEN.isEmpty();
		}
	}

	/**
	 * Runs a non-blocking task after each transaction that is open now, and passes it
	 * whether the transaction was committed. Equal tasks run only once for each
	 * transaction.
	 * @param overflow replaces the task for a transaction that has too many tasks
	 */
	public static void afterEach(Consumer<Boolean> task, Consumer<Boolean> overflow) {
		synchronized (OPEN) {
			OPEN.values().forEach((tasks) -> tasks.add((tasks.size() < MAX_TASKS) ? task : overflow));
		}
	}

}
