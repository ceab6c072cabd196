package io.submarine.cluster.internal.database;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

/**
 * Watches the heartbeats of the other instances. An instance is admitted when its
 * heartbeat has advanced twice within ten seconds. The heartbeats in a database dump do
 * not advance, so a system that was restored from a dump never contacts the instances
 * that the dump lists.
 * <p>
 * Only one thread may call {@link #observe}, but any thread may call the other methods.
 */
final class Admissions {

	private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

	private static final long STOPPED_NANOS = TimeUnit.SECONDS.toNanos(6);

	private static final long ABANDONED_NANOS = TimeUnit.MINUTES.toNanos(1);

	/**
	 * Applies to an instance that this process has never seen running, so that
	 * short-lived processes also delete the rows of their predecessors.
	 */
	private static final long NEVER_SEEN_NANOS = TimeUnit.SECONDS.toNanos(20);

	private volatile Map<Long, Watched> watched = Map.of();

	/**
	 * Records the rows of the other instances.
	 * @param watchedNanos the time since the previous call, without database outages,
	 * during which no instance could have advanced its heartbeat
	 */
	void observe(List<InstanceRow> rows, long nowNanos, long watchedNanos) {
		Map<Long, Watched> before = this.watched;
		Map<Long, Watched> next = new TreeMap<>();
		// Remember a missing row for a short time. After a stale read or a database
		// restore, healthy voters would otherwise stop responding to each other.
		before.forEach((id, instance) -> {
			if (instance.stillNanos < WINDOW_NANOS) {
				next.put(id, instance.unchanged(false, watchedNanos));
			}
		});
		for (InstanceRow row : rows) {
			Watched known = before.get(row.processId());
			next.put(row.processId(),
					(known == null) ? new Watched(row, true, false, null, 0) : (row.heartbeat() > known.row.heartbeat())
							? known.advanced(row, nowNanos) : known.unchanged(true, watchedNanos));
		}
		this.watched = next;
	}

	boolean isAdmitted(long processId) {
		Watched instance = this.watched.get(processId);
		return instance != null && instance.admitted;
	}

	/**
	 * Returns whether an instance may be running, because its heartbeat has not been seen
	 * to stand still for six seconds.
	 */
	boolean mayBeRunning(InstanceRow row) {
		Watched instance = this.watched.get(row.processId());
		return instance == null || instance.stillNanos < STOPPED_NANOS || row.heartbeat() > instance.row.heartbeat();
	}

	List<InstanceRow> admitted() {
		return rows(Watched::admitted);
	}

	/** Returns whether an instance may be running but has not been admitted yet. */
	boolean hasPending() {
		return hasPending(STOPPED_NANOS);
	}

	/**
	 * Returns whether an instance that has not been admitted yet has appeared or advanced
	 * its heartbeat within the given time.
	 */
	boolean hasPending(long nanos) {
		for (Watched instance : this.watched.values()) {
			if (instance.present && !instance.admitted && instance.stillNanos < nanos) {
				return true;
			}
		}
		return false;
	}

	/**
	 * Returns the rows that crashed instances have left behind.
	 */
	List<InstanceRow> abandoned() {
		return rows((instance) -> instance.stillNanos >= ((instance.advancedNanos != null) ? ABANDONED_NANOS
				: NEVER_SEEN_NANOS));
	}

	private List<InstanceRow> rows(Predicate<Watched> condition) {
		return this.watched.values().stream().filter(Watched::present).filter(condition).map(Watched::row).toList();
	}

	private record Watched(InstanceRow row, boolean present, boolean admitted, @Nullable Long advancedNanos,
			long stillNanos) {

		Watched advanced(InstanceRow next, long nowNanos) {
			boolean twice = this.advancedNanos != null && nowNanos - this.advancedNanos <= WINDOW_NANOS;
			return new Watched(next, true, this.admitted || twice, nowNanos, 0);
		}

		Watched unchanged(boolean listed, long nanos) {
			return new Watched(this.row, listed, this.admitted, this.advancedNanos, this.stillNanos + nanos);
		}

	}

}
