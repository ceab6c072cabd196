package io.submarine.cluster.internal.integration.cache;

import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.AbstractCacheInvoker;

/**
 * Keeps a value out of a local cache if its key has changed while it was being loaded.
 */
record CacheLoads(Cache local, CacheEvictions evictions) {

	private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

	Load beginLoad(Object key) {
		return new Load(key, this.evictions.versions.ofLoad(this.local.getName(), key), false);
	}

	/** Must be called by the cache, whose caller may be one of Spring's annotations. */
	Load beginMiss(Object key) {
		boolean annotated = STACK.walk((frames) -> frames.map(StackWalker.StackFrame::getDeclaringClass)
			.skip(1)
			.dropWhile(Cache.class::isAssignableFrom)
			.limit(1)
			.anyMatch(AbstractCacheInvoker.class::isAssignableFrom));
		return new Load(key, this.evictions.versions.ofLoad(this.local.getName(), key), annotated);
	}

	/**
	 * Evicts a newly loaded value if its key was changed during the load, because the
	 * value may be stale.
	 */
	void endLoad(@Nullable Load load) {
		if (load != null) {
			evictIfChanged(load);
			this.evictions.loaded(this.local.getName(), load.key());
			// Check again after the transaction, because a transaction-aware cache does
			// not store the value until the commit. After a rollback, the value may
			// contain changes that were never committed.
			PendingCorrections.locally((committed) -> {
				if (committed) {
					evictIfChanged(load);
				}
				else {
					CacheEvictions.locally(() -> this.local.evictIfPresent(load.key()));
				}
			});
		}
	}

	void evictIfChanged(Load load) {
		if (load.version() != this.evictions.versions.current(this.local.getName(), load.key())) {
			CacheEvictions.locally(() -> this.local.evictIfPresent(load.key()));
		}
	}

	/**
	 * A value that is being loaded.
	 *
	 * @param version the version of the key when the load began
	 * @param annotated whether the load follows a miss of an annotated method
	 */
	record Load(Object key, long version, boolean annotated) {
	}

}
