package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.submarine.cluster.ReadFailedException;

/**
 * Entries in the order of their keys, all as they were at one revision.
 *
 * @param entries the entries that could be read
 * @param unreadable the keys of the entries whose values are not of the requested type,
 * for example because a newer version of the application wrote them, each with the reason
 * @param more whether further entries follow; always false unless a page was requested
 * @param revision the revision at which the entries were read: a watch that begins after
 * it misses no change
 * @param staleness the time since the server that answered had contact to a leader,
 * including a sleep of its machine; zero unless the read was local
 * @param <T> the type of the values
 */
public record MetadataList<T>(List<MetadataEntry<T>> entries, SortedMap<String, ReadFailedException> unreadable,
		boolean more, long revision, Duration staleness) {

	public MetadataList {
		entries = List.copyOf(entries);
		unreadable = unreadable.isEmpty() ? Collections.emptySortedMap()
				: Collections.unmodifiableSortedMap(new TreeMap<>(unreadable));
	}

	/** Creates a list in which every entry could be read. */
	public MetadataList(List<MetadataEntry<T>> entries, boolean more, long revision, Duration staleness) {
		this(entries, Collections.emptySortedMap(), more, revision, staleness);
	}

	/**
	 * The key {@linkplain ReadOptions#after after} which the next page begins.
	 * @return the last key, whether or not its value could be read; empty if there is no
	 * entry
	 */
	public Optional<String> lastKey() {
		return Stream.concat(this.entries.stream().map(MetadataEntry::key), this.unreadable.keySet().stream())
			.max(Comparator.naturalOrder());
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
