package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.submarine.cluster.RequestId;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;

/**
 * Operations on the cluster's key-value store, which is intended for small values. Every
 * server stores a copy of all entries, and the data is safe as long as the disks of a
 * majority of the servers are intact. Implemented by {@link ClusterMetadataTemplate}.
 * Implementations are thread-safe.
 * <h2>Keys and values</h2>
 * <p>
 * A key consists of segments separated by {@code /} and must be 1 to 512 bytes long in
 * UTF-8. Keys that start with {@code _cluster/} are reserved for the library. You can
 * read and watch reserved keys, but you cannot write them.
 * <p>
 * Values are serialized by the {@link MetadataSerializer}, which uses JSON by default. A
 * {@code byte[]} is stored unchanged. The size of a value is limited by
 * {@code submarine.cluster.metadata.max-value-size} (64 KiB by default). The default
 * {@link JsonMetadataSerializer} rejects a value that would change when it is serialized
 * and deserialized again. To read generic types such as {@code List<Note>}, use the
 * overloads that accept a {@link ParameterizedTypeReference} instead of a class.
 * <h2>Reads</h2>
 * <p>
 * Reads are linearizable unless you relax this with {@link ReadOptions}. A linearizable
 * read sees every write that was acknowledged to any instance before the read started. If
 * a key does not exist, the result is empty. If no response arrives in time, or if the
 * value cannot be deserialized to the requested type, the read throws a
 * {@link io.submarine.cluster.ReadFailedException}.
 * <h2>Writes</h2>
 * <p>
 * A write returns once a majority of the servers has stored the change on disk. Writes
 * made by the same thread are applied in order. The library retries writes internally,
 * but applies each write at most once. If a write fails, the type of the exception tells
 * you whether the change was applied:
 * <ul>
 * <li>{@link io.submarine.cluster.ConditionFailedException}: the change was not applied
 * because a condition was not met.</li>
 * <li>{@link io.submarine.cluster.NotAppliedException}: the change was not applied, and
 * the exception provides the reason.</li>
 * <li>{@link io.submarine.cluster.OutcomeUnknownException}: no response arrived in time.
 * The change may have been applied, may be applied later, or may never be applied, but it
 * is not applied twice. You can call {@link #retry} to determine the outcome.</li>
 * </ul>
 * <h2>Timeouts and interruption</h2>
 * <p>
 * Each call blocks for at most {@code submarine.cluster.operation-timeout} (5 seconds by
 * default), unless you choose a different timeout with {@link #withTimeout}. If the
 * calling thread is interrupted, the call fails and the thread's interrupt status remains
 * set. For non-blocking variants of the operations, use {@link #async()}.
 * <p>
 * While the application is starting, a call without an explicit timeout first waits up to
 * {@code submarine.cluster.startup-timeout} (2 minutes by default) for the cluster.
 */
public interface ClusterMetadataOperations {

	/**
	 * Returns the value stored under the given key.
	 * @param key the key of the entry
	 * @param type the type to deserialize the value to
	 * @param options options that control the consistency of the read
	 * @param <T> the value type
	 * @return the value, or an empty {@code Optional} if the key does not exist
	 * @throws io.submarine.cluster.ReadFailedException if the read does not complete
	 * within the timeout, or if the value cannot be deserialized to the given type
	 */
	default <T> Optional<T> get(String key, Class<T> type, ReadOptions... options) {
		return get(key, ParameterizedTypeReference.<T>forType(type), options);
	}

	/**
	 * Variant of {@link #get(String, Class, ReadOptions...)} that accepts a generic type,
	 * such as {@code List<Note>}.
	 * @param key the key of the entry
	 * @param type the type to deserialize the value to
	 * @param options options that control the consistency of the read
	 * @param <T> the value type
	 * @return the value, or an empty {@code Optional} if the key does not exist
	 * @throws io.submarine.cluster.ReadFailedException if the read does not complete
	 * within the timeout, or if the value cannot be deserialized to the given type
	 */
	<T> Optional<T> get(String key, ParameterizedTypeReference<T> type, ReadOptions... options);

	/**
	 * Returns the entry stored under the given key. In addition to the value, the entry
	 * contains the version and the revisions, which you can use for conditional writes.
	 * @param key the key of the entry
	 * @param type the type to deserialize the value to
	 * @param options options that control the consistency of the read
	 * @param <T> the value type
	 * @return the entry, or an empty {@code Optional} if the key does not exist
	 * @throws io.submarine.cluster.ReadFailedException if the read does not complete
	 * within the timeout, or if the value cannot be deserialized to the given type
	 */
	default <T> Optional<MetadataEntry<T>> getEntry(String key, Class<T> type, ReadOptions... options) {
		return getEntry(key, ParameterizedTypeReference.<T>forType(type), options);
	}

	/**
	 * Variant of {@link #getEntry(String, Class, ReadOptions...)} that accepts a generic
	 * type, such as {@code List<Note>}.
	 * @param key the key of the entry
	 * @param type the type to deserialize the value to
	 * @param options options that control the consistency of the read
	 * @param <T> the value type
	 * @return the entry, or an empty {@code Optional} if the key does not exist
	 * @throws io.submarine.cluster.ReadFailedException if the read does not complete
	 * within the timeout, or if the value cannot be deserialized to the given type
	 */
	<T> Optional<MetadataEntry<T>> getEntry(String key, ParameterizedTypeReference<T> type, ReadOptions... options);

	/**
	 * Returns the entries whose keys start with the given prefix, as a consistent
	 * snapshot at a single revision. The unpaged lists that an instance reads at the same
	 * time may use an eighth of its heap. To read more, request pages with
	 * {@link ReadOptions#limit} and {@link ReadOptions#after}.
	 * <p>
	 * The prefix is compared character by character, so {@code "notes/1"} also selects
	 * {@code notes/10}. End the prefix with your separator if you do not want that,
	 * especially if you delete the listed keys. Reserved keys are selected only if the
	 * first segment of the prefix is {@code _cluster}.
	 * <p>
	 * If a value under the prefix cannot be deserialized to the requested type, the call
	 * fails, unless you pass {@link ReadOptions#skipUnreadable()}.
	 * @param prefix the text that the keys must start with, or an empty string for all
	 * keys of the application
	 * @param type the type to deserialize the values to
	 * @param options options that control the consistency of the read or request a single
	 * page
	 * @param <T> the value type
	 * @return the matching entries, sorted by key
	 * @throws io.submarine.cluster.ReadFailedException if the read does not complete
	 * within the timeout, if the result is too large, or if a value is unreadable
	 */
	default <T> MetadataList<T> list(String prefix, Class<T> type, ReadOptions... options) {
		return list(prefix, ParameterizedTypeReference.<T>forType(type), options);
	}

	/**
	 * Variant of {@link #list(String, Class, ReadOptions...)} that accepts a generic
	 * type, such as {@code List<Note>}.
	 * @param prefix the text that the keys must start with, or an empty string for all
	 * keys of the application
	 * @param type the type to deserialize the values to
	 * @param options options that control the consistency of the read or request a single
	 * page
	 * @param <T> the value type
	 * @return the matching entries, sorted by key
	 * @throws io.submarine.cluster.ReadFailedException if the read does not complete
	 * within the timeout, if the result is too large, or if a value is unreadable
	 */
	<T> MetadataList<T> list(String prefix, ParameterizedTypeReference<T> type, ReadOptions... options);

	/**
	 * Returns the entries with the given keys, as a consistent snapshot at a single
	 * revision. The result omits missing keys, and contains a repeated key once.
	 * @param keys the keys, at most 256
	 * @param type the type to deserialize the values to
	 * @param options options that control the consistency and the order of the read
	 * @param <T> the value type
	 * @return the entries that exist, sorted by key
	 * @throws io.submarine.cluster.NotAppliedException if there are too many keys
	 * @throws io.submarine.cluster.ReadFailedException if the read times out, if the
	 * entries exceed 8 MiB, or if a value is unreadable
	 */
	default <T> MetadataList<T> getAll(Collection<String> keys, Class<T> type, ReadOptions... options) {
		return getAll(keys, ParameterizedTypeReference.<T>forType(type), options);
	}

	/**
	 * Variant of {@link #getAll(Collection, Class, ReadOptions...)} that accepts a
	 * generic type.
	 * @param keys the keys, at most 256
	 * @param type the type to deserialize the values to
	 * @param options options that control the consistency and the order of the read
	 * @param <T> the value type
	 * @return the entries that exist, sorted by key
	 */
	<T> MetadataList<T> getAll(Collection<String> keys, ParameterizedTypeReference<T> type, ReadOptions... options);

	/**
	 * Returns the keys that start with the given prefix at a single revision, without
	 * transferring their values.
	 * @param prefix the prefix, interpreted in the same way as by {@link #list}
	 * @param options options that control the consistency, the order or the page
	 * @return the matching keys
	 * @throws io.submarine.cluster.ReadFailedException if the read times out, or if no
	 * page was requested and the result exceeds 10,000 keys or 1 MiB
	 */
	MetadataKeys listKeys(String prefix, ReadOptions... options);

	/**
	 * Counts the entries whose keys start with the given prefix. The server does not
	 * visit the entries, so their number is not limited.
	 * @param prefix the prefix, interpreted in the same way as by {@link #list}
	 * @param options options that control the consistency of the read
	 * @return the number of entries
	 */
	long count(String prefix, ReadOptions... options);

	/**
	 * Stores a value under the given key, creating the entry or replacing its current
	 * value.
	 * <p>
	 * If the existing entry has an expiration time or is attached to a lease, this method
	 * removes both by default. To retain them, pass {@link WriteOptions#keepExpiry()} or
	 * a condition on the entry's revision or version. With such a condition, the entry
	 * also keeps the JSON properties that the value's class does not know, as it does in
	 * {@link #update(String, Class, Function, WriteOptions...) update}.
	 * @param key the key of the entry
	 * @param value the value to store
	 * @param options an optional condition, and an optional time to live or lease for the
	 * entry
	 * @param <T> the value type
	 * @return the committed entry
	 * @throws io.submarine.cluster.ConditionFailedException if the given condition is not
	 * met
	 * @throws io.submarine.cluster.NotAppliedException if the change was not applied
	 * @throws io.submarine.cluster.OutcomeUnknownException if the change may have been
	 * applied
	 */
	<T> MetadataEntry<T> put(String key, T value, WriteOptions... options);

	/**
	 * Stores a value under the given key only if the key does not exist yet.
	 * <p>
	 * If you call this method again after an
	 * {@link io.submarine.cluster.OutcomeUnknownException}, a result of {@code false} can
	 * mean that your own earlier call created the entry.
	 * @param key the key of the entry
	 * @param value the value to store
	 * @param options an optional time to live or lease for the entry; conditions are not
	 * allowed
	 * @return {@code true} if the entry was created, or {@code false} if the key already
	 * exists
	 * @throws io.submarine.cluster.NotAppliedException if the change was not applied
	 * @throws io.submarine.cluster.OutcomeUnknownException if the change may have been
	 * applied
	 */
	boolean putIfAbsent(String key, Object value, WriteOptions... options);

	/**
	 * Atomically replaces the value of an entry with a value computed from the current
	 * one. The function may first receive an outdated value. Its result or exception is
	 * then discarded, and it is applied again to the newer value, so the function should
	 * be free of side effects.
	 * <p>
	 * Updates of the same key on this instance run one at a time, in arrival order, so
	 * the function must not block or update the same key. After repeated conflicts with
	 * other writers, the call backs off for a random time. All waiting counts toward the
	 * timeout. If the call does not get its turn in time, it throws a
	 * {@code NotAppliedException} with the reason {@code QUEUE_FULL}. For counters, use
	 * {@link #increment(String, long, WriteOptions...) increment}, which never conflicts.
	 * <p>
	 * JSON properties that the type does not know are kept, also in nested objects. If it
	 * is unclear which element of a collection they belong to, the call throws a
	 * {@code NotAppliedException} with the reason {@code INVALID_REQUEST}. An element is
	 * recognized by its {@code id} property, or else by its content. A changed element
	 * without an {@code id} must keep its index and a property value that no other
	 * element has. Unlike a conditional {@code put}, this method also keeps unknown
	 * properties within the type arguments of a generic class of your own, such as
	 * {@code Box<Note>}.
	 * <p>
	 * If the new value serializes to the same bytes as the current value and no option is
	 * given, nothing is written. In that case, the entry keeps its version and watches
	 * are not notified.
	 * @param key the key of the entry
	 * @param type the type to deserialize the current value to
	 * @param change a function that receives the current value, or {@code null} if the
	 * entry does not exist, and returns the new value. The function may be called several
	 * times and must not return {@code null}
	 * @param options an optional time to live or lease; by default, the entry keeps its
	 * expiration time and lease. Conditions are not allowed
	 * @param <T> the value type
	 * @return the committed entry
	 * @throws io.submarine.cluster.ConditionFailedException if concurrent writes
	 * invalidated every attempt until the timeout expired
	 * @throws io.submarine.cluster.ReadFailedException if the current value cannot be
	 * read or deserialized, in which case nothing was changed
	 * @throws io.submarine.cluster.NotAppliedException if the change was not applied
	 * @throws io.submarine.cluster.OutcomeUnknownException if the change may have been
	 * applied
	 */
	default <T> MetadataEntry<T> update(String key, Class<T> type, Function<@Nullable T, T> change,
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
	 * @return the committed entry
	 * @throws io.submarine.cluster.ConditionFailedException if concurrent writes
	 * invalidated every attempt until the timeout expired
	 * @throws io.submarine.cluster.ReadFailedException if the current value cannot be
	 * read or deserialized, in which case nothing was changed
	 * @throws io.submarine.cluster.NotAppliedException if the change was not applied
	 * @throws io.submarine.cluster.OutcomeUnknownException if the change may have been
	 * applied
	 */
	<T> MetadataEntry<T> update(String key, ParameterizedTypeReference<T> type, Function<@Nullable T, T> change,
			WriteOptions... options);

	/**
	 * Atomically adds 1 to a counter. See
	 * {@link #increment(String, long, WriteOptions...)} for details.
	 * @param key the key of the counter
	 * @param options an optional time to live or lease, which applies only if this call
	 * creates the entry; conditions are not allowed
	 * @return the new value
	 * @throws io.submarine.cluster.NotAppliedException if the change was not applied. The
	 * reason is {@code INVALID_REQUEST} if the current value is not a 64-bit integer, or
	 * if the result would overflow
	 * @throws io.submarine.cluster.OutcomeUnknownException if the change may have been
	 * applied. Calling this method again could count twice, so use {@link #retry} instead
	 * @throws IllegalArgumentException if the options contain a condition
	 */
	default long increment(String key, WriteOptions... options) {
		return increment(key, 1, options);
	}

	/**
	 * Atomically adds a number to a counter. The servers perform the addition, so
	 * concurrent increments never conflict. If this method returns, the increment was
	 * applied exactly once.
	 * <p>
	 * If the key does not exist, or its time to live has elapsed, a new counter starts at
	 * 0. An existing counter always keeps its expiration time and lease, so
	 * {@link WriteOptions#expireAfter} defines a fixed time window that starts with the
	 * first increment.
	 * <p>
	 * The counter is stored as decimal text, regardless of the
	 * {@link MetadataSerializer}. With the default serializer, you can read, watch and
	 * overwrite it as a {@code Long}. The call is rejected if another serializer would
	 * read that text as a different number.
	 * @param key the key of the counter
	 * @param delta the number to add, which may be negative
	 * @param options an optional time to live or lease, which applies only if this call
	 * creates the entry; conditions are not allowed
	 * @return the new value
	 * @throws io.submarine.cluster.NotAppliedException if the change was not applied. The
	 * reason is {@code INVALID_REQUEST} if the current value is not a 64-bit integer, or
	 * if the result would overflow
	 * @throws io.submarine.cluster.OutcomeUnknownException if the change may have been
	 * applied. Calling this method again could count twice, so use {@link #retry} instead
	 * @throws IllegalArgumentException if the options contain a condition
	 */
	long increment(String key, long delta, WriteOptions... options);

	/**
	 * Deletes the entry with the given key.
	 * @param key the key of the entry
	 * @param options an optional condition; a time to live or lease is not allowed
	 * @return {@code true} if the entry was deleted, or {@code false} if the key did not
	 * exist
	 * @throws io.submarine.cluster.ConditionFailedException if the given condition is not
	 * met
	 * @throws io.submarine.cluster.NotAppliedException if the change was not applied
	 * @throws io.submarine.cluster.OutcomeUnknownException if the change may have been
	 * applied
	 */
	boolean delete(String key, WriteOptions... options);

	/**
	 * Commits a transaction, which evaluates its conditions and executes its steps
	 * atomically.
	 * <p>
	 * If the transaction has at least one {@code otherwise} step, an unmet condition does
	 * not cause an exception. Check {@link TransactionResult#succeeded()} in that case.
	 * <p>
	 * A transaction whose steps only read is a linearizable read and writes nothing to
	 * the log. It sees the earlier writes of this instance, including pending ones.
	 * @param transaction the transaction to commit
	 * @return the results of the executed steps
	 * @throws io.submarine.cluster.ConditionFailedException if a condition is not met and
	 * the transaction has no {@code otherwise} steps
	 * @throws io.submarine.cluster.NotAppliedException if the change was not applied
	 * @throws io.submarine.cluster.OutcomeUnknownException if the change may have been
	 * applied
	 */
	TransactionResult commit(Transaction transaction);

	/**
	 * Watches all keys that start with a prefix. To watch a single key, use
	 * {@link #watchKey(String, Class, WatchListener, WatchOptions...) watchKey}. By
	 * default, the listener first receives every existing entry and then every subsequent
	 * change, which allows it to maintain an up-to-date local copy.
	 * <p>
	 * If an existing entry cannot be deserialized to the requested type, this method
	 * closes the watch and throws a {@link io.submarine.cluster.ReadFailedException}, or
	 * the startup of the application fails. If a later value cannot be deserialized,
	 * {@link MetadataChange#value()} throws that exception, and the cluster's health is
	 * {@code OUT_OF_SERVICE} until the entry is readable or deleted.
	 * <p>
	 * The existing entries are delivered on the calling thread, and this method returns
	 * after the listener has processed all of them. If you call this method before the
	 * application has started, for example in a bean's constructor, it returns
	 * immediately instead. Application startup then waits up to 10 seconds for the
	 * listener to process the existing entries.
	 * @param prefix the prefix to watch, interpreted in the same way as by {@link #list}
	 * @param type the type to deserialize the values to
	 * @param listener the listener that receives the existing entries and subsequent
	 * changes
	 * @param options options that control where the watch starts and which executor calls
	 * the listener
	 * @param <T> the value type
	 * @return the watch, which remains active until it is closed or the application shuts
	 * down
	 */
	default <T> Watch watch(String prefix, Class<T> type, WatchListener<MetadataChange<T>> listener,
			WatchOptions... options) {
		return watch(prefix, ParameterizedTypeReference.<T>forType(type), listener, options);
	}

	/**
	 * Variant of {@link #watch(String, Class, WatchListener, WatchOptions...)} that
	 * accepts a generic type, such as {@code List<Note>}.
	 * @param prefix the prefix to watch, interpreted in the same way as by {@link #list}
	 * @param type the type to deserialize the values to
	 * @param listener the listener that receives the existing entries and subsequent
	 * changes
	 * @param options options that control where the watch starts and which executor calls
	 * the listener
	 * @param <T> the value type
	 * @return the watch, which remains active until it is closed or the application shuts
	 * down
	 */
	<T> Watch watch(String prefix, ParameterizedTypeReference<T> type, WatchListener<MetadataChange<T>> listener,
			WatchOptions... options);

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
	 * @return the watch, which remains active until it is closed or the application shuts
	 * down
	 */
	default <T> Watch watchKey(String key, Class<T> type, WatchListener<MetadataChange<T>> listener,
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
	 * @return the watch, which remains active until it is closed or the application shuts
	 * down
	 */
	<T> Watch watchKey(String key, ParameterizedTypeReference<T> type, WatchListener<MetadataChange<T>> listener,
			WatchOptions... options);

	/**
	 * Submits a value to be stored in the background. This method adds the write to the
	 * retry queue of this instance and returns without waiting for the cluster, even if
	 * there is no quorum. The queue retries the write until the value is stored. If the
	 * cluster rejects the write, for example because the key-value store is full, the
	 * returned future fails.
	 * <p>
	 * If several submissions for the same key are waiting, only the newest value is
	 * stored, and the older submissions are <em>superseded</em>. The future of a
	 * superseded submission has the same outcome as the future of the newer submission.
	 * However, if too many superseded submissions are waiting for their outcome, the
	 * oldest ones fail with the reason {@code QUEUE_FULL}.
	 * <p>
	 * Writes that this instance later makes to the same key are applied after the
	 * submission. Their wait counts toward their timeout.
	 * <p>
	 * The future fails with an {@code OutcomeUnknownException} if the submission has been
	 * sent and this instance then cannot reach the cluster for more than 30 seconds. At
	 * shutdown, the application waits for up to 5 seconds for the queue. The remaining
	 * futures then fail with a {@code NotAppliedException}, or with an
	 * {@code OutcomeUnknownException} if the submission has been sent.
	 * @param key the key of the entry
	 * @param value the value to store
	 * @param options an optional time to live or lease for the entry; conditions are not
	 * allowed
	 * @return a future that completes with the revision at which the value, or the newer
	 * change that superseded it, was committed
	 * @throws io.submarine.cluster.NotAppliedException with the reason {@code QUEUE_FULL}
	 * if the retry queue is full
	 */
	CompletableFuture<Long> submit(String key, Object value, WriteOptions... options);

	/**
	 * Submits the deletion of an entry to be applied in the background. The deletion is
	 * queued, retried and superseded in the same way as a value passed to
	 * {@link #submit}.
	 * @param key the key of the entry
	 * @return a future that completes with the revision at which the deletion, or the
	 * newer change that superseded it, was committed
	 * @throws io.submarine.cluster.NotAppliedException with the reason {@code QUEUE_FULL}
	 * if the retry queue is full
	 */
	CompletableFuture<Long> submitDelete(String key);

	/**
	 * Retries a write that failed with an
	 * {@link io.submarine.cluster.OutcomeUnknownException} in order to determine its
	 * outcome. The write is never applied twice. If the original attempt was applied,
	 * this method returns the result of that attempt. Otherwise, the write is applied
	 * now, unless this instance has sent newer writes, including the library's own
	 * writes. In that case, the write is canceled so that it cannot overwrite them. You
	 * can call this method repeatedly, but only on the instance that made the write.
	 * <p>
	 * The outcome can remain unknown if this instance could not reach the cluster for
	 * more than 30 seconds, or if 1,024 writes were waiting or have timed out since then.
	 * The instance also discards the oldest results of timed-out writes when those
	 * results exceed 1/64 of its heap.
	 * @param request the request ID obtained from
	 * {@link io.submarine.cluster.OutcomeUnknownException#request()}
	 * @return a result that provides the revision of the write and indicates whether its
	 * conditions were met. The result does not contain the affected entries or the value
	 * of a counter
	 * @throws io.submarine.cluster.NotAppliedException if the write was not applied and
	 * never will be
	 * @throws io.submarine.cluster.OutcomeUnknownException if the outcome is still
	 * unknown
	 */
	TransactionResult retry(RequestId request);

	/**
	 * Returns the operations for managing leases. You can use a lease to have entries
	 * deleted automatically when the instance that created them stops or crashes.
	 * @return the lease operations
	 */
	ClusterLeases leases();

	/**
	 * Returns a variant of these operations that uses the given timeout. This object is
	 * not modified.
	 * @param timeout the maximum duration of each call, from 1 ms to 1 hour
	 * @return operations that use the given timeout
	 * @throws IllegalArgumentException if the timeout is out of range
	 */
	ClusterMetadataOperations withTimeout(Duration timeout);

	/**
	 * Returns non-blocking variants of these operations, which provide their results as
	 * futures.
	 * @return the asynchronous operations
	 */
	AsyncClusterMetadataOperations async();

}
