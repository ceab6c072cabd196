package io.submarine.cluster.metadata;

import java.util.Optional;

import org.springframework.core.ParameterizedTypeReference;

/** What a transaction did. Immutable. */
public interface TransactionResult {

	/**
	 * Whether all conditions held.
	 * @return true if the then-steps were applied, false if the otherwise-steps were
	 */
	boolean succeeded();

	/**
	 * The revision of the cluster after the transaction.
	 * @return the revision; a read {@link ReadOptions#notBefore not before} it sees all
	 * changes of the transaction
	 */
	long revision();

	/**
	 * Returns an entry that the transaction stored or read.
	 * @param key the key of the entry
	 * @param type the type of the value
	 * @param <T> the type of the value
	 * @return the entry as the last step with this key stored or found it; empty if that
	 * step found no entry or deleted it
	 * @throws IllegalArgumentException if no step that was applied has this key
	 * @throws io.submarine.cluster.ReadFailedException if the value is not of that type
	 */
	default <T> Optional<MetadataEntry<T>> entry(String key, Class<T> type) {
		return entry(key, ParameterizedTypeReference.<T>forType(type));
	}

	/**
	 * As {@link #entry(String, Class)}, for a generic type such as {@code List<Note>}.
	 * @param key the key of the entry
	 * @param type the type of the value
	 * @param <T> the type of the value
	 * @return the entry as the last step with this key stored or found it; empty if that
	 * step found no entry or deleted it
	 */
	<T> Optional<MetadataEntry<T>> entry(String key, ParameterizedTypeReference<T> type);

	/**
	 * Returns the entry that one step stored or read, for a transaction with several
	 * steps for one key.
	 * @param step the number of the step among those that were applied, from 0
	 * @param type the type of the value
	 * @param <T> the type of the value
	 * @return the entry as that step stored or found it; empty if it found none
	 * @throws IndexOutOfBoundsException if fewer steps were applied
	 * @throws io.submarine.cluster.ReadFailedException if the value is not of that type
	 */
	default <T> Optional<MetadataEntry<T>> entry(int step, Class<T> type) {
		return entry(step, ParameterizedTypeReference.<T>forType(type));
	}

	/**
	 * As {@link #entry(int, Class)}, for a generic type such as {@code List<Note>}.
	 * @param step the number of the step among those that were applied, from 0
	 * @param type the type of the value
	 * @param <T> the type of the value
	 * @return the entry as that step stored or found it; empty if it found none
	 */
	<T> Optional<MetadataEntry<T>> entry(int step, ParameterizedTypeReference<T> type);

	/**
	 * Whether the transaction deleted an entry.
	 * @param key the key of the entry
	 * @return false also if there was no such entry
	 */
	boolean deleted(String key);

	/**
	 * Whether one step deleted an entry.
	 * @param step the number of the step among those that were applied, from 0
	 * @return false also if there was no such entry
	 * @throws IndexOutOfBoundsException if fewer steps were applied
	 */
	boolean deleted(int step);

}
