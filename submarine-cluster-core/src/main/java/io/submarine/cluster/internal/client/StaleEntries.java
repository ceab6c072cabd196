package io.submarine.cluster.internal.client;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The keys whose latest value an open watch could not deserialize, so that the
 * application's copy of them is stale. This class is thread-safe.
 */
public final class StaleEntries {

	private final Map<Object, Set<String>> byWatch = new ConcurrentHashMap<>();

	public void add(Object watch, String key) {
		this.byWatch.computeIfAbsent(watch, (absent) -> ConcurrentHashMap.newKeySet()).add(key);
	}

	public void remove(Object watch, String key) {
		this.byWatch.computeIfPresent(watch, (present, keys) -> (keys.remove(key) && keys.isEmpty()) ? null : keys);
	}

	public void removeAll(Object watch) {
		this.byWatch.remove(watch);
	}

	/** Returns up to the given number of keys, in no particular order. */
	public List<String> keys(int limit) {
		return this.byWatch.values().stream().flatMap(Set::stream).distinct().limit(limit).toList();
	}

}
