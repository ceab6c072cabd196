package io.submarine.cluster.internal.support.caller;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the open reactive transactions of this JVM. A reactive transaction is stored in
 * the subscriber's context, which an ordinary method cannot access. Such a method can
 * therefore only find out that it might be part of a transaction, and log a warning.
 * Thread-safe.
 */
public final class ReactiveTransactions {

	private static final Set<Object> OPEN = ConcurrentHashMap.newKeySet();

	private ReactiveTransactions() {
	}

	public static void opened(Object transaction) {
		OPEN.add(transaction);
	}

	public static void closed(Object transaction) {
		OPEN.remove(transaction);
	}

	public static boolean isAnyOpen() {
		return !OPEN.isEmpty();
	}

}
