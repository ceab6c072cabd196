package io.submarine.cluster.internal.database;

import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Adds the time during which nobody has renewed the lease to the cluster row. Unlike an
 * expiry timestamp, this measurement excludes database outages. Each addition is a
 * compare-and-set, which proves that the row has not changed during the added time. Only
 * the polling thread may use this class.
 */
final class IdleTime {

	/**
	 * The most time that one statement or one interval between polls adds, so that a
	 * pause of this process or of the database does not count.
	 */
	static final long MAX_STEP_NANOS = TimeUnit.SECONDS.toNanos(2);

	private final Registry registry;

	private final Clock clock;

	private @Nullable ClusterRow watched;

	/**
	 * Whether the current poll has written {@link #watched}. That row is then preferred
	 * to the result of a read, which may come from a lagging replica.
	 */
	private boolean written;

	private long watchedNanos;

	private long stepNanos;

	IdleTime(Registry registry, Clock clock) {
		this.registry = registry;
		this.clock = clock;
	}

	/**
	 * Counts the time since the previous step of the poll.
	 */
	void step() {
		long now = this.clock.nanoTime();
		this.watchedNanos += Math.min(now - this.stepNanos, MAX_STEP_NANOS);
		this.stepNanos = now;
	}

	void addToRow() {
		step();
		ClusterRow row = this.watched;
		long millis = TimeUnit.NANOSECONDS.toMillis(this.watchedNanos);
		// Stop when no rule needs more, because each update makes a takeover retry.
		if (row != null && millis > 0 && row.idleMillis() < row.expiryMillis()) {
			ClusterRow next = row.withIdleTime(millis);
			this.written = this.registry.replaceCluster(row.version(), next);
			this.watched = next;
			this.watchedNanos = 0;
			step();
		}
	}

	/**
	 * Continues with the row that the poll has just read.
	 */
	void watch(ClusterRow row) {
		step();
		if (!this.written) {
			this.watched = row;
			this.watchedNanos = 0;
		}
		this.written = false;
	}

	/**
	 * Discards the time that has not been added, because a poll did not complete.
	 */
	void interrupt() {
		this.watched = null;
		this.written = false;
	}

}
