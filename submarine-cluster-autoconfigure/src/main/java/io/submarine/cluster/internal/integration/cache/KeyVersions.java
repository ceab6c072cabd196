package io.submarine.cluster.internal.integration.cache;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;

import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import io.submarine.cluster.internal.support.caller.Frame;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Tells a load whether its value may be older than a local or received change of its key.
 * Keys share slots by their hash, so a change of another key can also discard a value. A
 * null key stands for all keys of a cache. Thread-safe.
 */
final class KeyVersions {

	private static final int SLOTS = 1024;

	/** A version that no key ever has. */
	private static final long OUTDATED = Long.MIN_VALUE;

	private final long origin = Clock.SYSTEM.nanoTime();

	private final AtomicLongArray counts = new AtomicLongArray(SLOTS);

	/** The time of each slot's last change since the origin, or 0 for none. */
	private final AtomicLongArray times = new AtomicLongArray(SLOTS);

	void changed(String cache, @Nullable Object key) {
		this.times.accumulateAndGet(slot(cache, key), Clock.SYSTEM.nanoTime() - this.origin, Math::max);
		discardLoads(cache, key);
	}

	/** Makes the loads that are in progress discard their values. */
	void discardLoads(String cache, @Nullable Object key) {
		this.counts.incrementAndGet(slot(cache, key));
	}

	/** Returns a number that increases by one with each change of the key. */
	long current(String cache, Object key) {
		return this.counts.get(slot(cache, key)) + this.counts.get(slot(cache, null));
	}

	/**
	 * Returns the version that a load sees if it starts now. A transaction may read from
	 * a snapshot, which is as old as the transaction.
	 */
	long ofLoad(String cache, Object key) {
		long version = current(cache, key);
		Frame transaction = CurrentTransaction.frame();
		long changed = Math.max(this.times.get(slot(cache, key)), this.times.get(slot(cache, null)));
		return (transaction != null && changed > 0 && changed >= transaction.begunNanos() - this.origin) ? OUTDATED
				: version;
	}

	private static int slot(String cache, @Nullable Object key) {
		return Math.floorMod(Objects.hash(cache, key), SLOTS);
	}

}
