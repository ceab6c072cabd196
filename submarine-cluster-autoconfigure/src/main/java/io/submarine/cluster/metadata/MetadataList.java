package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Entries in the order of their keys, all as they were at one revision.
 *
 * @param entries the entries
 * @param more whether further entries follow; always false unless a page was requested
 * @param revision the revision at which the entries were read: a watch that begins after
 * it misses no change
 * @param staleness the time since the server that answered had contact to a leader,
 * including a sleep of its machine; zero unless the read was local
 * @param <T> the type of the values
 */
public record MetadataList<T>(List<MetadataEntry<T>> entries, boolean more, long revision, Duration staleness) {

	public MetadataList {
		entries = List.copyOf(entries);
	}

	Optional<MetadataEntry<T>> first() {
		return this.entries.isEmpty() ? Optional.empty() : Optional.of(this.entries.get(0));
	}

	/**
	 * The values without their keys.
	 * @return the values in the order of their keys
	 */
	public List<T> values() {
		return this.entries.stream().map(MetadataEntry::value).toList();
	}

}
