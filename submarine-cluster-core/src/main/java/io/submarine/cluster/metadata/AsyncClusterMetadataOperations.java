package io.submarine.cluster.metadata;

import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;

/**
 * Non-blocking variants of the {@link ClusterMetadataOperations}, obtained from
 * {@link ClusterMetadataOperations#async()}. Implementations are thread-safe.
 * <p>
 * Each returned future completes within the operation timeout. If an operation fails, its
 * future completes exceptionally with the exception that the blocking method would throw,
 * without wrapping it in another exception. Dependent stages are allowed to block and to
 * call the cluster. Canceling a future does not cancel the underlying request.
 * <p>
 * An instance can have 10,000 pending calls. Further calls fail immediately with a
 * {@link io.submarine.cluster.NotAppliedException} whose reason is {@code QUEUE_FULL}. A
 * later write can overtake a transaction that only reads, and also an update or a
 * compare-and-swap, which may have to read the entry first.
 */
public interface AsyncClusterMetadataOperations {

	/**
	 * Reads the value stored under the given key. This is the asynchronous variant of
	 * {@link ClusterMetadataOperations#get}.
	 * @param key the key of the entry
	 * @param type the type to deserialize the value to
	 * @param options options that control the consistency of the read
	 * @param <T> the value type
	 * @return a future that completes with the value, or with an empty {@code Optional}
	 * if the key does not exist
	 */
	default <T> CompletableFuture<Optional<T>> get(String key, Class<T> type, ReadOptions... options) {
		return get(key, ParameterizedTypeReference.<T>forType(type), options);
	}

	/**
	 * Variant of {@link #get(String, Class, ReadOptions...)} that accepts a generic type,
	 * such as {@code List<Note>}.
	 * @param key the key of the entry
	 * @param type the type to deserialize the value to
	 * @param options options that control the consistency of the read
	 * @param <T> the value type
	 * @return a future that completes with the value, or with an empty {@code Optional}
	 * if the key does not exist
	 */
	<T> CompletableFuture<Optional<T>> get(String key, ParameterizedTypeReference<T> type, ReadOptions... options);

	/**
	 * Reads the entry stored under the given key. This is the asynchronous variant of
	 * {@link ClusterMetadataOperations#getEntry}.
	 * @param key the key of the entry
	 * @param type the type to deserialize the value to
	 * @param options options that control the consistency of the read
	 * @param <T> the value type
	 * @return a future that completes with the entry, or with an empty {@code Optional}
	 * if the key does not exist
	 */
	default <T> CompletableFuture<Optional<MetadataEntry<T>>> getEntry(String key, Class<T> type,
			ReadOptions... options) {
		return getEntry(key, ParameterizedTypeReference.<T>forType(type), options);
	}

	/**
	 * Variant of {@link #getEntry(String, Class, ReadOptions...)} that accepts a generic
	 * type, such as {@code List<Note>}.
	 * @param key the key of the entry
	 * @param type the type to deserialize the value to
	 * @param options options that control the consistency of the read
	 * @param <T> the value type
	 * @return a future that completes with the entry, or with an empty {@code Optional}
	 * if the key does not exist
	 */
	<T> CompletableFuture<Optional<MetadataEntry<T>>> getEntry(String key, ParameterizedTypeReference<T> type,
			ReadOptions... options);

	/**
	 * Reads the entries whose keys start with the given prefix. This is the asynchronous
	 * variant of {@link ClusterMetadataOperations#list}.
	 * @param prefix the text that the keys must start with
	 * @param type the type to deserialize the values to
	 * @param options options that control the consistency of the read or request a single
	 * page
	 * @param <T> the value type
	 * @return a future that completes with the matching entries, sorted by key
	 */
	default <T> CompletableFuture<MetadataList<T>> list(String prefix, Class<T> type, ReadOptions... options) {
		return list(prefix, ParameterizedTypeReference.<T>forType(type), options);
	}

	/**
	 * Variant of {@link #list(String, Class, ReadOptions...)} that accepts a generic
	 * type, such as {@code List<Note>}.
	 * @param prefix the text that the keys must start with
	 * @param type the type to deserialize the values to
	 * @param options options that control the consistency of the read or request a single
	 * page
	 * @param <T> the value type
	 * @return a future that completes with the matching entries, sorted by key
	 */
	<T> CompletableFuture<MetadataList<T>> list(String prefix, ParameterizedTypeReference<T> type,
			ReadOptions... options);

	/**
	 * The asynchronous variant of {@link ClusterMetadataOperations#getAll}.
	 * @param keys the keys, at most 256
	 * @param type the type to deserialize the values to
	 * @param options options that control the consistency and the order of the read
	 * @param <T> the value type
	 * @return a future with the entries that exist, sorted by key
	 */
	default <T> CompletableFuture<MetadataList<T>> getAll(Collection<String> keys, Class<T> type,
			ReadOptions... options) {
		return getAll(keys, ParameterizedTypeReference.<T>forType(type), options);
	}

	/**
	 * Variant of {@link #getAll(Collection, Class, ReadOptions...)} that accepts a
	 * generic type.
	 * @param keys the keys, at most 256
	 * @param type the type to deserialize the values to
	 * @param options options that control the consistency and the order of the read
	 * @param <T> the value type
	 * @return a future with the entries that exist, sorted by key
	 */
	<T> CompletableFuture<MetadataList<T>> getAll(Collection<String> keys, ParameterizedTypeReference<T> type,
			ReadOptions... options);

	/**
	 * The asynchronous variant of {@link ClusterMetadataOperations#listKeys}.
	 * @param prefix the prefix, interpreted in the same way as by {@link #list}
	 * @param options options that control the consistency, the order or the page
	 * @return a future with the matching keys
	 */
	CompletableFuture<MetadataKeys> listKeys(String prefix, ReadOptions... options);

	/**
	 * The asynchronous variant of {@link ClusterMetadataOperations#count}.
	 * @param prefix the prefix, interpreted in the same way as by {@link #list}
	 * @param options options that control the consistency of the read
	 * @return a future with the number of entries
	 */
	CompletableFuture<Long> count(String prefix, ReadOptions... options);

	/**
	 * Stores a value under the given key. This is the asynchronous variant of
	 * {@link ClusterMetadataOperations#put}.
	 * @param key the key of the entry
	 * @param value the value to store
	 * @param options an optional condition, and an optional time to live or lease for the
	 * entry
	 * @param <T> the value type
	 * @return a future that completes with the committed entry
	 */
	<T> CompletableFuture<MetadataEntry<T>> put(String key, T value, WriteOptions... options);

	/**
	 * Stores a value only if the key does not exist yet. This is the asynchronous variant
	 * of {@link ClusterMetadataOperations#putIfAbsent}.
	 * @param key the key of the entry
	 * @param value the value to store
	 * @param options an optional time to live or lease for the entry; conditions are not
	 * allowed
	 * @return a future that completes with {@code true} if the entry was created, or with
	 * {@code false} if the key already exists
	 */
	CompletableFuture<Boolean> putIfAbsent(String key, Object value, WriteOptions... options);

	/**
	 * Atomically replaces the value of an entry with a value computed from the current
	 * one. This is the asynchronous variant of {@link ClusterMetadataOperations#update}.
	 * @param key the key of the entry
	 * @param type the type to deserialize the current value to
	 * @param change a function that receives the current value, or {@code null} if the
	 * entry does not exist, and returns the new value. The function may be called several
	 * times and must not return {@code null}
	 * @param options an optional time to live or lease; by default, the entry keeps its
	 * expiration time and lease. Conditions are not allowed
	 * @param <T> the value type
	 * @return a future that completes with the committed entry
	 */
	default <T> CompletableFuture<MetadataEntry<T>> update(String key, Class<T> type, Function<@Nullable T, T> change,
			WriteOptions... options) {
		return update(key, ParameterizedTypeReference.<T>forType(type), change, options);
	}

	/**
	 * Variant of {@link #update(String, Class, Function, WriteOptions...)} that accepts a
	 * generic type, such as {@code List<Note>}.
	 * @param key the key of the entry
	 * @param type the type to deserialize the current value to
	 * @param change a function that receives the current value, or {@code null} if the
	 * entry does not exist, and returns the new value. The function may be called several
	 * times and must not return {@code null}
	 * @param options an optional time to live or lease; by default, the entry keeps its
	 * expiration time and lease. Conditions are not allowed
	 * @param <T> the value type
	 * @return a future that completes with the committed entry
	 */
	<T> CompletableFuture<MetadataEntry<T>> update(String key, ParameterizedTypeReference<T> type,
			Function<@Nullable T, T> change, WriteOptions... options);

	/**
	 * Atomically adds 1 to a counter. See
	 * {@link #increment(String, long, WriteOptions...)} for details.
	 * @param key the key of the counter
	 * @param options an optional time to live or lease, which applies only if this call
	 * creates the entry; conditions are not allowed
	 * @return a future that completes with the new value
	 * @throws IllegalArgumentException if the options contain a condition
	 */
	default CompletableFuture<Long> increment(String key, WriteOptions... options) {
		return increment(key, 1, options);
	}

	/**
	 * Atomically adds a number to a counter. This is the asynchronous variant of
	 * {@link ClusterMetadataOperations#increment(String, long, WriteOptions...)}.
	 * @param key the key of the counter
	 * @param delta the number to add, which may be negative
	 * @param options an optional time to live or lease, which applies only if this call
	 * creates the entry; conditions are not allowed
	 * @return a future that completes with the new value
	 * @throws IllegalArgumentException if the options contain a condition
	 */
	CompletableFuture<Long> increment(String key, long delta, WriteOptions... options);

	/**
	 * Deletes the entry with the given key. This is the asynchronous variant of
	 * {@link ClusterMetadataOperations#delete}.
	 * @param key the key of the entry
	 * @param options an optional condition; a time to live or lease is not allowed
	 * @return a future that completes with {@code true} if the entry was deleted, or with
	 * {@code false} if the key did not exist
	 */
	CompletableFuture<Boolean> delete(String key, WriteOptions... options);

	/**
	 * Commits a transaction. This is the asynchronous variant of
	 * {@link ClusterMetadataOperations#commit}.
	 * @param transaction the transaction to commit
	 * @return a future that completes with the results of the executed steps
	 */
	CompletableFuture<TransactionResult> commit(Transaction transaction);

	/**
	 * Watches all keys that start with a prefix. To watch a single key, use
	 * {@link #watchKey(String, Class, WatchListener, WatchOptions...) watchKey}. This is
	 * the asynchronous variant of {@link ClusterMetadataOperations#watch}. Unlike the
	 * blocking variant, it never calls the listener on the calling thread.
	 * @param prefix the prefix to watch
	 * @param type the type to deserialize the values to
	 * @param listener the listener that receives the existing entries and subsequent
	 * changes
	 * @param options options that control where the watch starts and which executor calls
	 * the listener
	 * @param <T> the value type
	 * @return a future that completes with the watch when the blocking variant would
	 * return, which is normally after the listener has processed the existing entries
	 */
	default <T> CompletableFuture<Watch> watch(String prefix, Class<T> type, WatchListener<MetadataChange<T>> listener,
			WatchOptions... options) {
		return watch(prefix, ParameterizedTypeReference.<T>forType(type), listener, options);
	}

	/**
	 * Variant of {@link #watch(String, Class, WatchListener, WatchOptions...)} that
	 * accepts a generic type, such as {@code List<Note>}.
	 * @param prefix the prefix to watch
	 * @param type the type to deserialize the values to
	 * @param listener the listener that receives the existing entries and subsequent
	 * changes
	 * @param options options that control where the watch starts and which executor calls
	 * the listener
	 * @param <T> the value type
	 * @return a future that completes with the watch when the blocking variant would
	 * return, which is normally after the listener has processed the existing entries
	 */
	<T> CompletableFuture<Watch> watch(String prefix, ParameterizedTypeReference<T> type,
			WatchListener<MetadataChange<T>> listener, WatchOptions... options);

	/**
	 * Watches a single key, and ignores longer keys that start with it. In all other
	 * respects, this method behaves like
	 * {@link #watch(String, Class, WatchListener, WatchOptions...) watch}.
	 * @param key the key to watch, which does not have to exist
	 * @param type the type to deserialize the values to
	 * @param listener the listener that receives the existing entry and subsequent
	 * changes
	 * @param options options that control where the watch starts and which executor calls
	 * the listener
	 * @param <T> the value type
	 * @return a future that completes with the watch when the blocking variant would
	 * return, which is normally after the listener has processed the existing entry
	 */
	default <T> CompletableFuture<Watch> watchKey(String key, Class<T> type, WatchListener<MetadataChange<T>> listener,
			WatchOptions... options) {
		return watchKey(key, ParameterizedTypeReference.<T>forType(type), listener, options);
	}

	/**
	 * Variant of {@link #watchKey(String, Class, WatchListener, WatchOptions...)} that
	 * accepts a generic type, such as {@code List<Note>}.
	 * @param key the key to watch, which does not have to exist
	 * @param type the type to deserialize the values to
	 * @param listener the listener that receives the existing entry and subsequent
	 * changes
	 * @param options options that control where the watch starts and which executor calls
	 * the listener
	 * @param <T> the value type
	 * @return a future that completes with the watch when the blocking variant would
	 * return, which is normally after the listener has processed the existing entry
	 */
	<T> CompletableFuture<Watch> watchKey(String key, ParameterizedTypeReference<T> type,
			WatchListener<MetadataChange<T>> listener, WatchOptions... options);

}
