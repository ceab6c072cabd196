package io.submarine.cluster.internal.integration.cache;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache;
import org.springframework.cache.caffeine.CaffeineCache;

/**
 * Gives a {@link SharedCache} the class of its local cache, because applications cast a
 * cache to {@link CaffeineCache} to read its statistics or keys. A proxy cannot do that,
 * because {@link CaffeineCache#getNativeCache()} is final.
 */
final class SharedCaffeineCache extends CaffeineCache {

	private final SharedCache shared;

	private SharedCaffeineCache(CaffeineCache local, SharedCache shared) {
		super(local.getName(), local.getNativeCache(), local.isAllowNullValues());
		this.shared = shared;
	}

	/** Returns the given cache unchanged if it decorates another provider's cache. */
	static Cache of(SharedCache shared) {
		return (shared.local instanceof CaffeineCache local) ? new SharedCaffeineCache(local, shared) : shared;
	}

	@Override
	public @Nullable ValueWrapper get(Object key) {
		return this.shared.get(key);
	}

	@Override
	public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
		return this.shared.get(key, type);
	}

	@Override
	public <T> @Nullable T get(Object key, Callable<T> loader) {
		return this.shared.get(key, loader);
	}

	@Override
	public @Nullable CompletableFuture<?> retrieve(Object key) {
		return this.shared.retrieve(key);
	}

	@Override
	public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
		return this.shared.retrieve(key, loader);
	}

	@Override
	public void put(Object key, @Nullable Object value) {
		this.shared.put(key, value);
	}

	@Override
	public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
		return this.shared.putIfAbsent(key, value);
	}

	@Override
	public void evict(Object key) {
		this.shared.evict(key);
	}

	@Override
	public boolean evictIfPresent(Object key) {
		return this.shared.evictIfPresent(key);
	}

	@Override
	public void clear() {
		this.shared.clear();
	}

	@Override
	public boolean invalidate() {
		return this.shared.invalidate();
	}

}
