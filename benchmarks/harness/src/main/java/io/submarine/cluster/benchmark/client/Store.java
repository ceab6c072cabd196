package io.submarine.cluster.benchmark.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A key-value store with watches and locks, as the workloads see it. A system implements
 * the methods for the rows that name it as a peer. Implementations are thread-safe. A
 * blocking implementation returns completed futures.
 */
@FunctionalInterface
public interface Store {

	/** Stores a value durably. */
	CompletableFuture<?> put(String key, Object value);

	/** Reads an existing value linearizably. */
	default <T> CompletableFuture<T> get(String key, Class<T> type) {
		throw new UnsupportedOperationException();
	}

	/** Reads an existing value, which may be stale. */
	default <T> CompletableFuture<T> getLocal(String key, Class<T> type) {
		return get(key, type);
	}

	/** Replaces an existing value atomically. */
	default <T> CompletableFuture<?> update(String key, Class<T> type, UnaryOperator<T> change) {
		throw new UnsupportedOperationException();
	}

	/** Adds 1 to an existing counter. */
	default CompletableFuture<?> increment(String key) {
		return update(key, Long.class, (count) -> count + 1);
	}

	/** Replaces two existing values in one transaction. */
	default CompletableFuture<?> putBoth(String first, String second, Object value) {
		throw new UnsupportedOperationException();
	}

	/** Reads all values under a prefix, which ends with a slash. */
	default <T> CompletableFuture<List<T>> list(String prefix, Class<T> type) {
		throw new UnsupportedOperationException();
	}

	/** Passes each new value of a key to a listener. */
	default <T> AutoCloseable watch(String key, Class<T> type, Consumer<T> listener) throws Exception {
		throw new UnsupportedOperationException();
	}

	/** Stores a value that is being watched. */
	default CompletableFuture<?> putWatched(String key, Object value) {
		return put(key, value);
	}

	/** Acquires a lock, runs the section, and releases the lock. */
	default CompletableFuture<?> withLock(String name, Runnable section) throws Exception {
		throw new UnsupportedOperationException();
	}

	/** Enters a new election, and blocks until this process has won it. */
	default void elect(String name) throws Exception {
		throw new UnsupportedOperationException();
	}

}
