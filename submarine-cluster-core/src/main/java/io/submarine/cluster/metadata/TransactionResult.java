package io.submarine.cluster.metadata;

import java.util.Optional;

import org.springframework.core.ParameterizedTypeReference;

/**
 * The result of a committed {@link Transaction}. It indicates which branch was executed
 * (the {@code then} steps or the {@code otherwise} steps) and provides the results of
 * those steps. Implementations are immutable.
 */
public interface TransactionResult {

	/**
	 * Returns whether all conditions of the transaction were met.
	 * @return {@code true} if the {@code then} steps were executed, or {@code false} if
	 * the {@code otherwise} steps were executed
	 */
	boolean succeeded();

	/**
	 * Returns the revision of the key-value store after the transaction. If you pass this
	 * revision to {@link ReadOptions#notBefore}, the read sees all changes made by the
	 * transaction.
	 * @return the revision after the transaction
	 */
	long revision();

	/**
	 * Returns the entry that the transaction stored or read under the given key.
	 * @param key the key of the entry
	 * @param type the type to deserialize the value to
	 * @param <T> the value type
	 * @return the entry that was stored or read by the last executed step for this key,
	 * or an empty {@code Optional} if that step found no entry or deleted the entry
	 * @throws IllegalArgumentException if none of the executed steps refers to this key
	 * @throws io.submarine.cluster.ReadFailedException if the value cannot be
	 * deserialized to the given type
	 */
	default <T> Optional<MetadataEntry<T>> entry(String key, Class<T> type) {
		return entry(key, ParameterizedTypeReference.<T>forType(type));
	}

	/**
	 * Variant of {@link #entry(String, Class)} that accepts a generic type, such as
	 * {@code List<Note>}.
	 * @param key the key of the entry
	 * @param type the type to deserialize the value to
	 * @param <T> the value type
	 * @return the entry that was stored or read by the last executed step for this key,
	 * or an empty {@code Optional} if that step found no entry or deleted the entry
	 * @throws IllegalArgumentException if none of the executed steps refers to this key
	 * @throws io.submarine.cluster.ReadFailedException if the value cannot be
	 * deserialized to the given type
	 */
	<T> Optional<MetadataEntry<T>> entry(String key, ParameterizedTypeReference<T> type);

	/**
	 * Returns the entry that a specific step stored or read. Use this method if the
	 * transaction contains several steps for the same key.
	 * @param step the zero-based index of the step within the branch that was executed
	 * @param type the type to deserialize the value to
	 * @param <T> the value type
	 * @return the entry that the step stored or read, or an empty {@code Optional} if the
	 * step found no entry or was neither a put nor a get
	 * @throws IndexOutOfBoundsException if no step with this index was executed
	 * @throws io.submarine.cluster.ReadFailedException if the value cannot be
	 * deserialized to the given type
	 */
	default <T> Optional<MetadataEntry<T>> entry(int step, Class<T> type) {
		return entry(step, ParameterizedTypeReference.<T>forType(type));
	}

	/**
	 * Variant of {@link #entry(int, Class)} that accepts a generic type, such as
	 * {@code List<Note>}.
	 * @param step the zero-based index of the step within the branch that was executed
	 * @param type the type to deserialize the value to
	 * @param <T> the value type
	 * @return the entry that the step stored or read, or an empty {@code Optional} if the
	 * step found no entry or was neither a put nor a get
	 * @throws IndexOutOfBoundsException if no step with this index was executed
	 * @throws io.submarine.cluster.ReadFailedException if the value cannot be
	 * deserialized to the given type
	 */
	<T> Optional<MetadataEntry<T>> entry(int step, ParameterizedTypeReference<T> type);

	/**
	 * Returns whether the transaction deleted the entry with the given key.
	 * @param key the key of the entry
	 * @return {@code true} if an executed step deleted the entry, or {@code false}
	 * otherwise, including if the entry did not exist
	 */
	boolean deleted(String key);

	/**
	 * Returns whether a specific step deleted an entry.
	 * @param step the zero-based index of the step within the branch that was executed
	 * @return {@code true} if the step deleted an entry, or {@code false} otherwise,
	 * including if the entry did not exist
	 * @throws IndexOutOfBoundsException if no step with this index was executed
	 */
	boolean deleted(int step);

}
