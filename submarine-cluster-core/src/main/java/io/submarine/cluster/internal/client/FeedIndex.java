package io.submarine.cluster.internal.client;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.FeedItem;

/**
 * A set of readers that finds the readers of a change without visiting the others. This
 * class is not thread-safe.
 */
final class FeedIndex {

	final Set<FeedReader> all = new LinkedHashSet<>();

	final Set<FeedReader> ofEvents = new LinkedHashSet<>();

	private final Set<FeedReader> ofMembers = new LinkedHashSet<>();

	private final Map<String, Set<FeedReader>> byKey = new HashMap<>();

	private final TreeMap<String, Set<FeedReader>> byPrefix = new TreeMap<>();

	void add(FeedReader reader) {
		for (String prefix : reader.selector.prefixes()) {
			mapOf(reader).computeIfAbsent(prefix, (absent) -> new LinkedHashSet<>(2)).add(reader);
		}
		if (reader.request.getEvents()) {
			this.ofEvents.add(reader);
		}
		if (reader.request.getMemberChanges()) {
			this.ofMembers.add(reader);
		}
		this.all.add(reader);
	}

	void remove(FeedReader reader) {
		for (String prefix : reader.selector.prefixes()) {
			mapOf(reader).computeIfPresent(prefix,
					(present, readers) -> (readers.remove(reader) && readers.isEmpty()) ? null : readers);
		}
		this.ofEvents.remove(reader);
		this.ofMembers.remove(reader);
		this.all.remove(reader);
	}

	private Map<String, Set<FeedReader>> mapOf(FeedReader reader) {
		return reader.singleKey ? this.byKey : this.byPrefix;
	}

	/**
	 * Passes each reader of the item's key or kind to the action, once. The action must
	 * still apply the rest of the reader's filter.
	 */
	void find(FeedItem item, Consumer<FeedReader> action) {
		if (item.hasEvent()) {
			this.ofEvents.forEach(action);
		}
		else if (item.hasMember()) {
			this.ofMembers.forEach(action);
		}
		else {
			String key = item.hasPut() ? item.getPut().getKey() : item.getDeletion().getKey();
			this.byKey.getOrDefault(key, Set.of()).forEach(action);
			findPrefixes(key, action);
		}
	}

	/**
	 * Walks backward from the key. If an entry is not a prefix of the key, no earlier
	 * entry can be one unless it is also a prefix of the part that both have in common.
	 */
	private void findPrefixes(String key, Consumer<FeedReader> action) {
		Map.Entry<String, Set<FeedReader>> entry = this.byPrefix.floorEntry(key);
		while (entry != null) {
			String prefix = entry.getKey();
			if (key.startsWith(prefix)) {
				entry.getValue().forEach(action);
				entry = this.byPrefix.lowerEntry(prefix);
			}
			else {
				int common = 0;
				while (prefix.charAt(common) == key.charAt(common)) {
					common++;
				}
				entry = this.byPrefix.floorEntry(key.substring(0, common));
			}
		}
	}

}
