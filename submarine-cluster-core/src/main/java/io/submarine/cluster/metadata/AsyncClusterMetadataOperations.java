package io.submarine.cluster.metadata;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;

/**
 * The calls of {@link ClusterMetadataOperations} without blocking. Thread-safe.
 * <p>
 * A future completes within the operation timeout. If it fails, it has the exception of
 * the blocking method, without a wrapper. Dependent stages may block and call the
 * cluster. To cancel a future does not cancel the request.
 */
public interface AsyncClusterMetadataOperations {

	/**
	 * As {@link ClusterMetadataOperations#get}.
	 * @param key the key
	 * @param type the type of the value
	 * @param options the required consistency
	 * @param <T> the type of the value
	 * @return the value; empty if there is no such key
	 */
	default <T> CompletableFuture<Optional<T>> get(String key, Class<T> type, ReadOptions... options) {
		return get(key, ParameterizedTypeReference.<T>forType(type), options);
	}

	/**
	 * As {@link #get(String, Class, ReadOptions...)}, for a generic type such as
	 * {@code List<Note>}.
	 * @param key the key
	 * @param type the type of the value
	 * @param options the required consistency
	 * @param <T> the type of the value
	 * @return the value; empty if there is no such key
	 */
	<T> CompletableFuture<Optional<T>> get(String key, ParameterizedTypeReference<T> type, ReadOptions... options);

	/**
	 * As {@link ClusterMetadataOperations#getEntry}.
	 * @param key the key
	 * @param type the type of the value
	 * @param options the required consistency
	 * @param <T> the type of the value
	 * @return the entry; empty if there is no such key
	 */
	default <T> CompletableFuture<Optional<MetadataEntry<T>>> getEntry(String key, Class<T> type,
			ReadOptions... options) {
		return getEntry(key, ParameterizedTypeReference.<T>forType(type), options);
	}

	/**
	 * As {@link #getEntry(String, Class, ReadOptions...)}, for a generic type such as
	 * {@code List<Note>}.
	 * @param key the key
	 * @param type the type of the value
	 * @param options the required consistency
	 * @param <T> the type of the value
	 * @return the entry; empty if there is no such key
	 */
	<T> CompletableFuture<Optional<MetadataEntry<T>>> getEntry(String key, ParameterizedTypeReference<T> type,
			ReadOptions... options);

	/**
	 * As {@link ClusterMetadataOperations#list}.
	 * @param keyOrPrefix one key, or a prefix that ends with a slash
	 * @param type the type of the values
	 * @param options the required consistency, or a page
	 * @param <T> the type of the values
	 * @return the entries in the order of their keys
	 */
	default <T> CompletableFuture<MetadataList<T>> list(String keyOrPrefix, Class<T> type, ReadOptions... options) {
		return list(keyOrPrefix, ParameterizedTypeReference.<T>forType(type), options);
	}

	/**
	 * As {@link #list(String, Class, ReadOptions...)}, for a generic type such as
	 * {@code List<Note>}.
	 * @param keyOrPrefix one key, or a prefix that ends with a slash
	 * @param type the type of the values
	 * @param options the required consistency, or a page
	 * @param <T> the type of the values
	 * @return the entries in the order of their keys
	 */
	<T> CompletableFuture<MetadataList<T>> list(String keyOrPrefix, ParameterizedTypeReference<T> type,
			ReadOptions... options);

	/**
	 * As {@link ClusterMetadataOperations#put}.
	 * @param key the key
	 * @param value the value
	 * @param options the condition, and how long the entry lives
	 * @param <T> the type of the value
	 * @return the entry as committed
	 */
	<T> CompletableFuture<MetadataEntry<T>> put(String key, T value, WriteOptions... options);

	/**
	 * As {@link ClusterMetadataOperations#putIfAbsent}.
	 * @param key the key
	 * @param value the value
	 * @param options how long the entry lives
	 * @return false if the key has an entry already
	 */
	CompletableFuture<Boolean> putIfAbsent(String key, Object value, WriteOptions... options);

	/**
	 * As {@link ClusterMetadataOperations#update}.
	 * @param key the key
	 * @param type the type of the value
	 * @param change returns the new value for the present one, which may be null
	 * @param options how long the entry lives
	 * @param <T> the type of the value
	 * @return the entry as committed
	 */
	default <T> CompletableFuture<MetadataEntry<T>> update(String key, Class<T> type, Function<@Nullable T, T> change,
			WriteOptions... options) {
		return update(key, ParameterizedTypeReference.<T>forType(type), change, options);
	}

	/**
	 * As {@link #update(String, Class, Function, WriteOptions...)}, for a generic type
	 * such as {@code List<Note>}.
	 * @param key the key
	 * @param type the type of the value
	 * @param change returns the new value for the present one, which may be null
	 * @param options how long the entry lives
	 * @param <T> the type of the value
	 * @return the entry as committed
	 */
	<T> CompletableFuture<MetadataEntry<T>> update(String key, ParameterizedTypeReference<T> type,
			Function<@Nullable T, T> change, WriteOptions... options);

	/**
	 * As {@link ClusterMetadataOperations#delete}.
	 * @param key the key
	 * @param options the condition
	 * @return false if there was no such entry
	 */
	CompletableFuture<Boolean> delete(String key, WriteOptions... options);

	/**
	 * As {@link ClusterMetadataOperations#commit}.
	 * @param transaction the conditions and steps
	 * @return the result of the steps
	 */
	CompletableFuture<TransactionResult> commit(Transaction transaction);

	/**
	 * As {@link ClusterMetadataOperations#watch}, but the listener is never called on the
	 * calling thread.
	 * @param keyOrPrefix the entries to watch
	 * @param type the type of the values
	 * @param listener receives the entries and changes
	 * @param options where to begin, and the executor of the listener
	 * @param <T> the type of the values
	 * @return completes when the present entries are handled
	 */
	default <T> CompletableFuture<Watch> watch(String keyOrPrefix, Class<T> type,
			WatchListener<MetadataChange<T>> listener, WatchOptions... options) {
		return watch(keyOrPrefix, ParameterizedTypeReference.<T>forType(type), listener, options);
	}

	/**
	 * As {@link #watch(String, Class, WatchListener, WatchOptions...)}, for a generic
	 * type such as {@code List<Note>}.
	 * @param keyOrPrefix the entries to watch
	 * @param type the type of the values
	 * @param listener receives the entries and changes
	 * @param options where to begin, and the executor of the listener
	 * @param <T> the type of the values
	 * @return completes when the present entries are handled
	 */
	<T> CompletableFuture<Watch> watch(String keyOrPrefix, ParameterizedTypeReference<T> type,
			WatchListener<MetadataChange<T>> listener, WatchOptions... options);

}
