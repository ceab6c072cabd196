package io.submarine.cluster.metadata;

import java.util.Optional;

import io.submarine.cluster.ReadFailedException;

/**
 * A change of an entry, as a watch reports it.
 *
 * @param key the key of the entry
 * @param entry the entry as stored; empty if it was deleted, has expired, or is
 * unreadable
 * @param revision the unique revision of the change. If a watch has missed deletions and
 * reads the entries again, these deletions have the revision of that read
 * @param unreadable why the new value is not of the watched type; empty if it is, or if
 * there is none. A copy of the entries must drop its old value, as for a deletion. A
 * listener that acts on deletions must check this first
 * @param <T> the type of the value
 */
public record MetadataChange<T>(String key, Optional<MetadataEntry<T>> entry, long revision,
		Optional<ReadFailedException> unreadable) {

	/** Creates a change whose value, if it has one, could be read. */
	public MetadataChange(String key, Optional<MetadataEntry<T>> entry, long revision) {
		this(key, entry, revision, Optional.empty());
	}

	/**
	 * The new value.
	 * @return the value; empty if the entry was deleted, has expired, or is unreadable
	 */
	public Optional<T> value() {
		return this.entry.map(MetadataEntry::value);
	}

}
