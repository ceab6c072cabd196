package io.submarine.cluster.benchmark.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * A system under test, as its client sees it. Thread-safe. Methods do not block. A future
 * completes when the operation is done, or exceptionally when the system has stopped
 * retrying.
 */
public interface Target {

	/**
	 * Stores a value, on the disks of a majority.
	 * @param key the key
	 * @param value the value
	 * @return completes when acknowledged
	 */
	CompletableFuture<?> put(String key, byte[] value);

	/**
	 * Reads a value linearizably.
	 * @param key the key
	 * @return completes with the answer
	 */
	CompletableFuture<?> read(String key);

	/**
	 * Reads the value that the server has applied.
	 * @param key the key
	 * @return completes with the answer
	 */
	CompletableFuture<?> localRead(String key);

	/**
	 * Stores two keys in one transaction, on the condition that the first exists.
	 * @param key the first key; the second has a suffix
	 * @param value both values
	 * @return completes when acknowledged
	 */
	CompletableFuture<?> transaction(String key, byte[] value);

	/**
	 * Adds 1 to a counter with an operation that the servers execute.
	 * @param key the key
	 * @return completes when acknowledged
	 */
	default CompletableFuture<?> increment(String key) {
		throw new UnsupportedOperationException("This system does not support increment");
	}

	/**
	 * Adds 1 to a counter with a compare-and-swap loop.
	 * @param key the key
	 * @return completes when acknowledged
	 */
	default CompletableFuture<?> update(String key) {
		throw new UnsupportedOperationException("This system does not support update");
	}

	/**
	 * Watches a key through one server. The key's values are numbers, eight bytes each.
	 * @param server the server, host:port
	 * @param key the key
	 * @param onNumber called with each number that the server shows, on any thread
	 * @return ends the watch when closed
	 */
	Watch watch(String server, String key, LongConsumer onNumber);

	/** An open watch. */
	interface Watch extends AutoCloseable {

		@Override
		void close();

	}

}
