package io.submarine.cluster.internal.database;

import java.util.List;

/**
 * Decides whether an instance that knows no leader may take over the cluster with a new
 * data set. The result is valid only for the version of the cluster row that was read, so
 * the takeover must be a compare-and-set on that version.
 */
public final class TakeoverRules {

	private TakeoverRules() {
	}

	/**
	 * Applies the rules.
	 * @param log the local log, which must not come from another database
	 * @param leaving whether this instance is shutting down
	 */
	public static Verdict judge(Tables tables, LocalLog log, boolean leaving) {
		ClusterRow row = tables.row();
		if (tables.backup() == null) {
			return Verdict.WAIT;
		}
		LogPosition source = source(tables, log);
		if (isSurvivorOfTwo(row, log) && source.equals(log.position()) && !row.releasedAt().exists()) {
			return Verdict.COMPLETE;
		}
		if (leaving) {
			return Verdict.WAIT;
		}
		if (row.releasedAt().exists() && !row.releasedAt().isAfter(source)) {
			return (row.idleMillis() >= row.lockMillis()) ? Verdict.COMPLETE : Verdict.WAIT;
		}
		if (row.idleMillis() < row.expiryMillis()) {
			return Verdict.WAIT;
		}
		if (!ahead(tables, log).isEmpty()) {
			return Verdict.DEFER;
		}
		return (row.dataSet() == 0 && !source.exists()) ? Verdict.COMPLETE : Verdict.POSSIBLE_LOSS;
	}

	/**
	 * Returns whether every commit and every lock renewal needed this server, and all
	 * locks have expired since it last took part. The idle time keeps an old copy of a
	 * data directory from replacing a running cluster.
	 */
	private static boolean isSurvivorOfTwo(ClusterRow row, LocalLog log) {
		boolean essential = log.inEveryQuorum() && log.position().dataSet() == row.dataSet();
		return essential && log.leaderlessMillis() >= row.lockMillis() && row.idleMillis() >= row.lockMillis();
	}

	/**
	 * Returns the position of the most recent data that this instance can load.
	 */
	static LogPosition source(Tables tables, LocalLog log) {
		LogPosition backup = tables.backup();
		return (backup != null && backup.isAfter(log.position())) ? backup : log.position();
	}

	/**
	 * Returns the running instances that would lose less data in a takeover.
	 */
	public static List<InstanceRow> ahead(Tables tables, LocalLog log) {
		return tables.running()
			.stream()
			.filter((other) -> other.position().isAfter(source(tables, log))
					&& other.position().dataSet() <= tables.row().dataSet())
			.toList();
	}

	public enum Verdict {

		/**
		 * The previous data set may still serve, or its locks may still be held.
		 */
		WAIT,

		/**
		 * Another instance has a more recent log and should take over.
		 */
		DEFER,

		/**
		 * This instance may take over, and its data contains every acknowledged write.
		 */
		COMPLETE,

		/**
		 * This instance may take over, but acknowledged writes may be lost.
		 */
		POSSIBLE_LOSS;

		public boolean allowsTakeover() {
			return this == COMPLETE || this == POSSIBLE_LOSS;
		}

	}

}
