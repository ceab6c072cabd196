package io.submarine.cluster.metadata;

import java.util.Optional;

import io.submarine.cluster.ReadFailedException;

/**
 * A change to an entry, as delivered to a {@link WatchListener}.
 * <p>
 * An empty {@code entry} does not always mean that the key was deleted. The entry is also
 * empty if the new value cannot be deserialized. A listener that maintains a local copy
 * should remove the old value in both cases. A listener that takes other actions on
 * deletion must check {@code unreadable} first.
 *
 * @param key the key of the entry
 * @param entry the entry after the change, or an empty {@code Optional} if the entry was
 * deleted, has expired, or cannot be deserialized
 * @param revision the revision that uniquely identifies the change. As an exception, if a
 * watch has missed changes and reloads the entries, all deletions that it detects carry
 * the revision of that reload
 * @param unreadable the exception that explains why the new value cannot be deserialized
 * to the watched type, or an empty {@code Optional} if the value was deserialized or the
 * entry no longer exists
 * @param <T> the value type
 */
public record MetadataChange<T>(String key, Optional<MetadataEntry<T>> entry, long revision,
		Optional<ReadFailedException> unreadable) {

	/**
	 * Creates a change without a deserialization error, that is, either a deletion or a
	 * write whose value was deserialized successfully.
	 */
	public MetadataChange(String key, Optional<MetadataEntry<T>> entry, long revision) {
		this(key, entry, revision, Optional.empty());
	}

	/**
	 * Returns the value of the entry after the change.
	 * @return the new value, or an empty {@code Optional} if the entry was deleted, has
	 * expired, or cannot be deserialized
	 */
	public Optional<T> value() {
		return this.entry.map(MetadataEntry::value);
	}

}
