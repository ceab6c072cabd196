package io.submarine.cluster.internal.integration.cache;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.submarine.cluster.internal.integration.cache.CacheLoads.Load;
import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache;
import org.springframework.cache.support.NoOpCache;
import org.springframework.util.ClassUtils;

/**
 * Decorates a local cache so that evicting or updating an entry also evicts that entry on
 * the other instances.
 * <p>
 * Loading a value after a cache miss must not cause an eviction, or two instances would
 * keep evicting each other's entry forever. However, both {@code @Cacheable} (a load) and
 * {@code @CachePut} (an update) call {@link #put}. To distinguish them, this class relies
 * on Spring requesting the cache from the manager for every annotation and every
 * invocation, which returns a new {@code SharedCache} each time. A put is treated as a
 * load if the only previous call on the same object was a cache miss for the same key,
 * and came from an annotation. Other callers may have changed the data since the miss.
 */
final class SharedCache implements Cache {

	private static final boolean CAFFEINE = Stream
		.of("org.springframework.cache.caffeine.CaffeineCache", "com.github.benmanes.caffeine.cache.Cache")
		.allMatch((name) -> ClassUtils.isPresent(name, SharedCache.class.getClassLoader()));

	final Cache local;

	private final CacheEvictions evictions;

	private final CacheLoads loads;

	private volatile boolean used;

	private final AtomicReference<@Nullable Load> miss = new AtomicReference<>();

	SharedCache(Cache local, CacheEvictions evictions) {
		this.local = local;
		this.evictions = evictions;
		this.loads = new CacheLoads(local, evictions);
	}

	static Cache of(Cache local, CacheEvictions evictions) {
		SharedCache shared = new SharedCache(local, evictions);
		return CAFFEINE ? SharedCaffeineCache.of(shared) : shared;
	}

	static boolean isShared(Cache cache) {
		return cache instanceof SharedCache || (CAFFEINE && cache instanceof SharedCaffeineCache);
	}

	@Override
	public String getName() {
		return this.local.getName();
	}

	@Override
	public Object getNativeCache() {
		return this.local.getNativeCache();
	}

	@Override
	public @Nullable ValueWrapper get(Object key) {
		return found(key, forReading(key).get(key));
	}

	@Override
	public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
		return found(key, forReading(key).get(key, type));
	}

	@Override
	public @Nullable CompletableFuture<?> retrieve(Object key) {
		Load load = this.used ? null : this.loads.beginMiss(key);
		CompletableFuture<?> lookup = found(key, forReading(key).retrieve(key));
		// A cache that looks up values asynchronously reports a miss through the future.
		return (lookup == null) ? null : lookup.thenApply((value) -> {
			if (value == null) {
				this.miss.set(load);
			}
			return value;
		});
	}

	/**
	 * Turns the read into a miss while this instance may lack evictions. The value that
	 * is then loaded can be cached as usual, because the overdue evictions still arrive.
	 */
	private Cache forReading(Object key) {
		if (this.evictions.isFirstReadUnderLock(getName(), key) || this.evictions.isBehind()) {
			CacheEvictions.locally(() -> this.local.evictIfPresent(key));
		}
		return forTransaction(key);
	}

	/**
	 * Bypasses the cache for a key that the current transaction has changed. Other
	 * threads must not see its value yet, and it must not see theirs.
	 */
	private Cache forTransaction(Object key) {
		return PendingCorrections.hasChanged(getName(), key) ? new NoOpCache(getName()) : this.local;
	}

	private <T> @Nullable T found(Object key, @Nullable T value) {
		Load load = (value == null && !this.used) ? this.loads.beginMiss(key) : null;
		if (value == null && (load == null || !load.annotated())) {
			this.evictions.missed(getName(), key);
		}
		this.miss.set(load);
		this.used = true;
		return value;
	}

	@Override
	public <T> @Nullable T get(Object key, Callable<T> loader) {
		AtomicReference<@Nullable Load> load = new AtomicReference<>();
		T value = forReading(key).get(key, () -> {
			load.set(this.loads.beginLoad(key));
			return loader.call();
		});
		this.loads.endLoad(load.get());
		return value;
	}

	@Override
	public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
		AtomicReference<@Nullable Load> load = new AtomicReference<>();
		return forReading(key).retrieve(key, () -> {
			load.set(this.loads.beginLoad(key));
			return loader.get();
		}).whenComplete((value, failure) -> this.loads.endLoad(load.get()));
	}

	@Override
	public void put(Object key, @Nullable Object value) {
		this.used = true;
		Load load = this.miss.getAndSet(null);
		if (load != null && load.annotated() && load.key().equals(key)) {
			forTransaction(key).put(key, value);
			this.loads.endLoad(load);
		}
		else if (CurrentTransaction.frame() != null && !CacheEvictions.isLocalOnly()) {
			putAfterCommit(key, value, (load != null && load.key().equals(key)) ? load : this.loads.beginLoad(key));
			this.evictions.send(getName(), key);
		}
		else {
			beforeChange(key, () -> holds(key, value));
			this.local.put(key, value);
			if (load != null && load.key().equals(key)) {
				// The value may have been loaded. This put accounts for one change.
				this.loads.evictIfChanged(new Load(key, load.version() + 1, false));
			}
			this.evictions.send(getName(), key);
		}
	}

	/**
	 * Caches a transaction's value once it is committed, unless the key changes again.
	 */
	private void putAfterCommit(Object key, @Nullable Object value, Load since) {
		// This put accounts for one change.
		Load expected = new Load(key, since.version() + 1, false);
		PendingCorrections.once((committed) -> {
			if (committed && expected.version() == this.evictions.versions.current(getName(), key)) {
				CacheEvictions.locally(() -> this.local.put(key, value));
				this.loads.evictIfChanged(expected);
			}
		});
		beforeChange(key, () -> holds(key, value));
		CacheEvictions.locally(() -> this.local.evictIfPresent(key));
	}

	@Override
	public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
		// The miss that started the load was seen either by this thread, or by this
		// object if the value was loaded asynchronously.
		Load first = this.miss.getAndSet(null);
		Long missed = this.evictions.takeMiss(getName(), key);
		Load seen = (first != null && first.key().equals(key)) ? first : this.loads.beginLoad(key);
		ValueWrapper present = forTransaction(key).putIfAbsent(key, value);
		this.loads.endLoad((present != null) ? null : (missed != null) ? new Load(key, missed, false) : seen);
		return present;
	}

	@Override
	public void evict(Object key) {
		beforeChange(key, () -> false);
		this.local.evict(key);
		this.evictions.send(getName(), key);
	}

	@Override
	public boolean evictIfPresent(Object key) {
		beforeChange(key, () -> false);
		boolean present = this.local.evictIfPresent(key);
		this.evictions.send(getName(), key);
		return present;
	}

	@Override
	public void clear() {
		beforeChange(null, () -> false);
		this.local.clear();
		this.evictions.send(Eviction.ofAll(getName()));
	}

	@Override
	public boolean invalidate() {
		beforeChange(null, () -> false);
		boolean present = this.local.invalidate();
		this.evictions.send(Eviction.ofAll(getName()));
		return present;
	}

	/**
	 * Prevents concurrent loads on this instance from caching a stale value when a key is
	 * changed. Loads that are in progress may have read the old value, and so may loads
	 * that other threads start before the current transaction commits. After the
	 * transaction, the local entry is therefore evicted, unless the transaction committed
	 * and the cache still holds the value that was put.
	 */
	private void beforeChange(@Nullable Object key, BooleanSupplier current) {
		if (CacheEvictions.isLocalOnly()) {
			return;
		}
		this.evictions.versions.changed(getName(), key);
		PendingCorrections.changed(getName(), key);
		PendingCorrections.locally((committed) -> {
			this.evictions.versions.changed(getName(), key);
			if (!(committed && current.getAsBoolean())) {
				CacheEvictions.locally((key != null) ? () -> this.local.evictIfPresent(key) : this.local::invalidate);
			}
		});
	}

	@SuppressWarnings("ReferenceEquality") // An equal value comes from another caller.
	private boolean holds(Object key, @Nullable Object value) {
		ValueWrapper present = this.local.get(key);
		return present != null && present.get() == value;
	}

}
