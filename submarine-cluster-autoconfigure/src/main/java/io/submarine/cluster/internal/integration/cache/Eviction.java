package io.submarine.cluster.internal.integration.cache;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

import io.submarine.cluster.event.ClusterEventType;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.DirectFieldAccessor;
import org.springframework.cache.interceptor.SimpleKey;

/**
 * Tells other instances what to remove from a cache. A key is sent only if it has a
 * supported type, so that receivers can reconstruct an equal key without loading a class
 * named by the sender. For any other key, or a key that is too long, the entire cache is
 * cleared.
 *
 * @param cache the name of the cache
 * @param key the parts of the key, each with a type prefix as in {@code long:7}, or null
 * to clear all entries
 * @param composite whether the parts form a {@link SimpleKey}
 */
record Eviction(String cache, @Nullable List<String> key, boolean composite) {

	private static final int MAX_KEY_LENGTH = 500;

	private static final List<KeyType> TYPES = List.of(new KeyType("string:", String.class, (text) -> text),
			new KeyType("long:", Long.class, Long::valueOf), new KeyType("int:", Integer.class, Integer::valueOf),
			new KeyType("boolean:", Boolean.class, Boolean::valueOf),
			new KeyType("uuid:", UUID.class, UUID::fromString));

	static Eviction ofAll(String cache) {
		return new Eviction(cache, null, false);
	}

	static Eviction of(String cache, Object key) {
		boolean composite = key.getClass() == SimpleKey.class;
		List<String> parts = new ArrayList<>();
		for (Object part : composite ? partsOf(key) : new Object[] { key }) {
			Optional<KeyType> type = TYPES.stream().filter((known) -> known.type().isInstance(part)).findAny();
			if (type.isEmpty()) {
				return ofAll(cache);
			}
			parts.add(type.get().prefix() + part);
		}
		Eviction eviction = new Eviction(cache, parts, composite);
		return (eviction.length() <= MAX_KEY_LENGTH) ? eviction : ofAll(cache);
	}

	/**
	 * Reads the parts of a {@link SimpleKey} from its private field, because Spring
	 * provides no accessor. If the field is missing, returns the key itself, which is
	 * then treated as an unsupported key type.
	 */
	private static Object[] partsOf(Object simpleKey) {
		DirectFieldAccessor fields = new DirectFieldAccessor(simpleKey);
		return (fields.isReadableProperty("params") && fields.getPropertyValue("params") instanceof Object[] parts)
				? parts : new Object[] { simpleKey };
	}

	/**
	 * Returns the approximate number of characters that this eviction occupies in an
	 * event.
	 */
	int length() {
		return toString().length();
	}

	/**
	 * Reconstructs the cache key. Returns null if the eviction applies to all entries.
	 */
	@Nullable Object toKey() {
		if (this.key == null) {
			return null;
		}
		Object[] parts = this.key.stream().map(Eviction::parse).toArray();
		return this.composite ? new SimpleKey(parts) : parts[0];
	}

	private static Object parse(String part) {
		KeyType type = TYPES.stream().filter((known) -> part.startsWith(known.prefix())).findAny().orElseThrow();
		return type.parser().apply(part.substring(type.prefix().length()));
	}

	private record KeyType(String prefix, Class<?> type, Function<String, Object> parser) {
	}

	/**
	 * The cluster event that carries a batch of evictions. The sender is a random ID that
	 * lets an instance ignore its own batches. Unlike a member ID, the sender ID changes
	 * with every application restart.
	 */
	@ClusterEventType("cluster.cache-evictions")
	record Batch(String sender, List<Eviction> evictions) {
	}

}
