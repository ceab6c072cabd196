package io.submarine.cluster.internal.jdbc;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * Delays the insertion of rows that existed earlier. The dumps of MySQL, MariaDB and H2
 * create a table and fill it a moment later, and their restore aborts if we have inserted
 * a row with the same key in between. This class is thread-safe.
 */
final class VanishedRows {

	static final Duration DELAY = Duration.ofSeconds(1);

	private final Clock clock;

	private final Set<Object> existing = new HashSet<>();

	private final Map<Object, Long> missingSince = new HashMap<>();

	VanishedRows(Clock clock) {
		this.clock = clock;
	}

	synchronized void found(Object key) {
		this.existing.add(key);
		this.missingSince.remove(key);
	}

	/**
	 * Records that a row is missing, and returns whether it may be inserted now.
	 */
	synchronized boolean mayInsert(Object key) {
		long now = this.clock.nanoTime();
		return !this.existing.contains(key)
				|| now - this.missingSince.computeIfAbsent(key, (missing) -> now) >= DELAY.toNanos();
	}

}
