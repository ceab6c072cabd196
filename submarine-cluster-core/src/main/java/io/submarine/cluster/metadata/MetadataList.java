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
 * The result of a list operation: a consistent snapshot of entries at a single revision,
 * sorted by key in the requested order.
 *
 * @param entries the entries whose values were deserialized successfully
 * @param unreadable the keys that were {@linkplain ReadOptions#skipUnreadable() skipped}
 * because their values cannot be deserialized to the requested type, each mapped to the
 * cause
 * @param more whether more entries follow this page; always {@code false} unless a page
 * was requested
 * @param revision the revision at which the entries were read. A watch that starts after
 * this revision does not miss any change
 * @param staleness for a local read, the time since the responding server was last in
 * contact with a Raft leader, including any time that its machine was suspended; zero for
 * a linearizable read
 * @param <T> the value type
 */
public record MetadataList<T>(List<MetadataEntry<T>> entries, SortedMap<String, ReadFailedException> unreadable,
		boolean more, long revision, Duration staleness) {

	public MetadataList {
		entries = List.copyOf(entries);
		unreadable = unreadable.isEmpty() ? Collections.emptySortedMap()
				: Collections.unmodifiableSortedMap(new TreeMap<>(unreadable));
	}

	/**
	 * Creates a list that has no unreadable entries.
	 */
	public MetadataList(List<MetadataEntry<T>> entries, boolean more, long revision, Duration staleness) {
		this(entries, Collections.emptySortedMap(), more, revision, staleness);
	}

	/**
	 * Returns the last key of this list, taking unreadable entries into account. To
	 * request the next page, pass this key to {@link ReadOptions#after}.
	 * @return the last key, or an empty {@code Optional} if there are neither readable
	 * nor unreadable entries
	 */
	public Optional<String> lastKey() {
		// The map of unreadable keys is sorted in the same direction as the entries.
		Comparator<? super String> order = this.unreadable.comparator();
		Stream<String> last = this.entries.stream().skip(Math.max(0, this.entries.size() - 1)).map(MetadataEntry::key);
		return Stream.concat(last, this.unreadable.keySet().stream()).max((order != null) ? order : String::compareTo);
	}

	Optional<MetadataEntry<T>> first() {
		return this.entries.isEmpty() ? Optional.empty() : Optional.of(this.entries.get(0));
	}

	/**
	 * Returns only the values of the entries.
	 * @return the values, in the order of their entries
	 */
	public List<T> values() {
		return this.entries.stream().map(MetadataEntry::value).toList();
	}

}
