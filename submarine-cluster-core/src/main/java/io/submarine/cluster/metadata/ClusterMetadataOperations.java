package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.submarine.cluster.RequestId;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;

/**
 * Stores small values under keys, on every server of the cluster. Data survives as long
 * as the disks of a majority of the servers do. Thread-safe.
 * <p>
 * <b>Keys</b> are segments joined by {@code /}, 1 to 512 bytes of UTF-8. Keys that begin
 * with {@code _cluster/} can be read and watched, but not written. <b>Values</b> are
 * stored as JSON by the {@link MetadataSerializer}, with at most 64 KiB each unless
 * configured. A {@code byte[]} is stored unchanged. A value that would not be read back
 * as it is, is refused: see {@link JsonMetadataSerializer}. Each method that takes a
 * class also takes a {@link ParameterizedTypeReference}, for types such as
 * {@code List<Note>}.
 * <p>
 * <b>Reads</b> are linearizable unless an option says otherwise: a read sees every change
 * that was acknowledged anywhere before the read began. A key that does not exist gives
 * an empty result. A {@link io.submarine.cluster.ReadFailedException} means that no
 * answer came in time, or that the value is not of the requested type.
 * <p>
 * <b>Writes</b> return when a majority of the servers has the change on disk. The writes
 * of one thread are applied in order. A write is retried internally, but applied at most
 * once. A write that fails throws
 * <ul>
 * <li>{@link io.submarine.cluster.ConditionFailedException}: not applied, because a
 * condition did not hold</li>
 * <li>{@link io.submarine.cluster.NotAppliedException}: not applied, for the reason that
 * it contains</li>
 * <li>{@link io.submarine.cluster.OutcomeUnknownException}: no answer came in time. The
 * write is applied once, now or later, or not at all; {@link #retry} finds out</li>
 * </ul>
 * Each call blocks for at most the operation timeout, 5 seconds unless configured. An
 * interrupt ends the call, and the thread stays interrupted. {@link #async()} has the
 * same calls without blocking.
 */
public interface ClusterMetadataOperations {

	/**
	 * Reads a value.
	 * @param key the key
	 * @param type the type of the value
	 * @param options the required consistency
	 * @param <T> the type of the value
	 * @return the value; empty if there is no such key
	 */
	default <T> Optional<T> get(String key, Class<T> type, ReadOptions... options) {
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
	<T> Optional<T> get(String key, ParameterizedTypeReference<T> type, ReadOptions... options);

	/**
	 * Reads an entry: a value with its version and revisions.
	 * @param key the key
	 * @param type the type of the value
	 * @param options the required consistency
	 * @param <T> the type of the value
	 * @return the entry; empty if there is no such key
	 */
	default <T> Optional<MetadataEntry<T>> getEntry(String key, Class<T> type, ReadOptions... options) {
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
	<T> Optional<MetadataEntry<T>> getEntry(String key, ParameterizedTypeReference<T> type, ReadOptions... options);

	/**
	 * Reads all entries below a prefix, as they were at one revision. Their number is not
	 * limited. An entry whose value is not of the requested type is logged, and is in
	 * {@link MetadataList#unreadable()} instead of among the others.
	 * @param keyOrPrefix {@code "notes/"} for all keys that begin with it, {@code ""} for
	 * all keys but those under {@code _cluster/}, {@code "notes"} for that key only
	 * @param type the type of the values
	 * @param options the required consistency, or a page
	 * @param <T> the type of the values
	 * @return the entries in the order of their keys
	 */
	default <T> MetadataList<T> list(String keyOrPrefix, Class<T> type, ReadOptions... options) {
		return list(keyOrPrefix, ParameterizedTypeReference.<T>forType(type), options);
	}

	/**
	 * As {@link #list(String, Class, ReadOptions...)}, for a generic type such as
	 * {@code List<Note>}.
	 * @param keyOrPrefix {@code "notes/"} for all keys that begin with it, {@code ""} for
	 * all keys but those under {@code _cluster/}, {@code "notes"} for that key only
	 * @param type the type of the values
	 * @param options the required consistency, or a page
	 * @param <T> the type of the values
	 * @return the entries in the order of their keys
	 */
	<T> MetadataList<T> list(String keyOrPrefix, ParameterizedTypeReference<T> type, ReadOptions... options);

	/**
	 * Stores a value. The entry loses its expiry and lease unless an option keeps them.
	 * @param key the key
	 * @param value the value
	 * @param options the condition, and how long the entry lives
	 * @param <T> the type of the value
	 * @return the entry as committed
	 */
	<T> MetadataEntry<T> put(String key, T value, WriteOptions... options);

	/**
	 * Stores a value if the key has no entry.
	 * @param key the key
	 * @param value the value
	 * @param options how long the entry lives
	 * @return false if the key has an entry already. If an earlier call had an unknown
	 * outcome, that call may have stored it
	 */
	boolean putIfAbsent(String key, Object value, WriteOptions... options);

	/**
	 * Computes a new value from the present one and stores it. Tries again if another
	 * writer was faster. If the new value has the same bytes and no option is given,
	 * nothing is written: the entry keeps its version, and no watch is called.
	 * @param key the key
	 * @param type the type of the value
	 * @param change returns the new value for the present one, which is null if there is
	 * no entry; may be called several times
	 * @param options how long the entry lives; by default it keeps its expiry and lease
	 * @param <T> the type of the value
	 * @return the entry as committed
	 * @throws io.submarine.cluster.ConditionFailedException if other writers were faster
	 * in each attempt until the timeout
	 */
	default <T> MetadataEntry<T> update(String key, Class<T> type, Function<@Nullable T, T> change,
			WriteOptions... options) {
		return update(key, ParameterizedTypeReference.<T>forType(type), change, options);
	}

	/**
	 * As {@link #update(String, Class, Function, WriteOptions...)}, for a generic type
	 * such as {@code List<Note>}.
	 * @param key the key
	 * @param type the type of the value
	 * @param change returns the new value for the present one, which is null if there is
	 * no entry; may be called several times
	 * @param options how long the entry lives; by default it keeps its expiry and lease
	 * @param <T> the type of the value
	 * @return the entry as committed
	 */
	<T> MetadataEntry<T> update(String key, ParameterizedTypeReference<T> type, Function<@Nullable T, T> change,
			WriteOptions... options);

	/**
	 * Deletes an entry.
	 * @param key the key
	 * @param options the condition
	 * @return false if there was no such entry
	 */
	boolean delete(String key, WriteOptions... options);

	/**
	 * Applies a transaction.
	 * @param transaction the conditions and steps
	 * @return the result of the steps
	 * @throws io.submarine.cluster.ConditionFailedException if a condition does not hold
	 * and the transaction has no otherwise-step
	 */
	TransactionResult commit(Transaction transaction);

	/**
	 * Calls a listener for each present entry, then for each change. So the listener can
	 * keep a local copy up to date. An entry whose value is not of the requested type is
	 * reported as absent, with {@link MetadataChange#unreadable()}.
	 * <p>
	 * This method calls the listener for the present entries on the calling thread, and
	 * returns when all are handled. Before the application has started, for example in a
	 * constructor, it returns at once. Then the start of the application waits up to 10
	 * seconds until the present entries are handled.
	 * @param keyOrPrefix the entries to watch, as for {@link #list}
	 * @param type the type of the values
	 * @param listener receives the entries and changes
	 * @param options where to begin, and the executor of the listener
	 * @param <T> the type of the values
	 * @return the watch, which ends when it is closed or the application stops
	 */
	default <T> Watch watch(String keyOrPrefix, Class<T> type, WatchListener<MetadataChange<T>> listener,
			WatchOptions... options) {
		return watch(keyOrPrefix, ParameterizedTypeReference.<T>forType(type), listener, options);
	}

	/**
	 * As {@link #watch(String, Class, WatchListener, WatchOptions...)}, for a generic
	 * type such as {@code List<Note>}.
	 * @param keyOrPrefix the entries to watch, as for {@link #list}
	 * @param type the type of the values
	 * @param listener receives the entries and changes
	 * @param options where to begin, and the executor of the listener
	 * @param <T> the type of the values
	 * @return the watch, which ends when it is closed or the application stops
	 */
	<T> Watch watch(String keyOrPrefix, ParameterizedTypeReference<T> type, WatchListener<MetadataChange<T>> listener,
			WatchOptions... options);

	/**
	 * Stores a value in the background. Returns at once, even without a quorum, and
	 * retries until the value is stored. If several values of one key are waiting, only
	 * the newest is stored. Later writes of this process to the same key are applied
	 * later.
	 * @param key the key
	 * @param value the value
	 * @param options how long the entry lives
	 * @return completes with the revision when the value is stored, or with that of the
	 * newer value that has replaced it; fails as that one does, or with
	 * {@code QUEUE_FULL} if too many replaced values wait for newer ones
	 * @throws io.submarine.cluster.NotAppliedException with {@code QUEUE_FULL} if too
	 * many changes are waiting
	 */
	CompletableFuture<Long> submit(String key, Object value, WriteOptions... options);

	/**
	 * Deletes an entry in the background, as {@link #submit} stores one.
	 * @param key the key
	 * @return completes with the revision when the entry is deleted, or as for
	 * {@link #submit} when a newer change has replaced the deletion
	 * @throws io.submarine.cluster.NotAppliedException with {@code QUEUE_FULL} if too
	 * many changes are waiting
	 */
	CompletableFuture<Long> submitDelete(String key);

	/**
	 * Repeats a write whose outcome was unknown, to find out its result. The write is
	 * never applied twice.
	 * @param request the id from the {@link io.submarine.cluster.OutcomeUnknownException}
	 * @return whether the conditions of the write held, and its revision, but not its
	 * entries
	 * @throws io.submarine.cluster.NotAppliedException if the write was not applied and
	 * never will be
	 */
	TransactionResult retry(RequestId request);

	/**
	 * Leases, for entries that are deleted when a process ends.
	 * @return the leases
	 */
	ClusterLeases leases();

	/**
	 * The same operations with another timeout.
	 * @param timeout the maximum time of each call, from 1 ms to 1 hour
	 * @return the operations
	 */
	ClusterMetadataOperations withTimeout(Duration timeout);

	/**
	 * The same operations without blocking.
	 * @return the operations, which return futures
	 */
	AsyncClusterMetadataOperations async();

}
