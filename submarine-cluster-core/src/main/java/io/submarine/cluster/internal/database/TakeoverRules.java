package io.submarine.cluster.internal.database;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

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
		if (isSurvivorOfTwo(row, log) && source.equals(log.position())) {
			return Verdict.CONTINUE;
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
		boolean complete = (row.dataSet() == 0 && !source.exists()) || isMostRecentOfQuorum(tables, log);
		return complete ? Verdict.COMPLETE : Verdict.POSSIBLE_LOSS;
	}

	/**
	 * Returns whether the log is at least as recent as the logs of a quorum were after
	 * the lease had expired. The log then contains every acknowledged write, by the
	 * election restriction in section 5.4.1 of the Raft paper. One of two voters does not
	 * need a confirmation, because every commit needed its log. An only voter cannot
	 * confirm itself, because it needs a takeover only if its files may be an old copy.
	 */
	private static boolean isMostRecentOfQuorum(Tables tables, LocalLog log) {
		ClusterRow row = tables.row();
		List<Integer> confirming = tables.running()
			.stream()
			.filter((other) -> other.expiry().renewal() == row.lastRenewal())
			.filter((other) -> other.position().dataSet() == row.dataSet() && !other.position().isAfter(log.position()))
			.map((other) -> other.expiry().serverId())
			.toList();
		return !log.onlyVoter() && !row.releasedAt().exists() && log.position().dataSet() == row.dataSet()
				&& source(tables, log).equals(log.position()) && (log.inEveryQuorum() || log.isQuorumWith(confirming));
	}

	/**
	 * Returns whether the data set stops serving as soon as this server stops its Raft
	 * node, so that the server can continue alone without waiting for any lease. The
	 * database then acts as a third voter that only breaks the tie. An old copy of a data
	 * directory could wrongly describe a running cluster that way.
	 */
	private static boolean isSurvivorOfTwo(ClusterRow row, LocalLog log) {
		return log.isOneOfTwo() && log.caughtUp() && log.position().dataSet() == row.dataSet()
				&& !row.releasedAt().exists();
	}

	/**
	 * Returns the position of the most recent data that this instance can load.
	 */
	static LogPosition source(Tables tables, LocalLog log) {
		LogPosition backup = tables.backup();
		return (backup != null && backup.isAfter(log.position())) ? backup : log.position();
	}

	/**
	 * Returns the running instances that would lose less data in a takeover. A log is
	 * preferred to a backup with the same position, because only a log can be shown to be
	 * complete.
	 */
	public static List<InstanceRow> ahead(Tables tables, LocalLog log) {
		return tables.running()
			.stream()
			.filter((other) -> other.position().isAfter(log.position())
					&& !source(tables, log).isAfter(other.position())
					&& other.position().dataSet() <= tables.row().dataSet())
			.toList();
	}

	/**
	 * Returns whether a takeover has to wait although no server is left. That is the case
	 * after a release, or if two renewals in a row are missing. A server that is running
	 * without a quorum does not renew, but it publishes the position of its log. The rows
	 * of crashed servers and of instances without data contain no position.
	 * @param needsRepair whether this instance cannot take over even after the waiting
	 * time
	 */
	static boolean waitsWithoutServers(Tables tables, boolean needsRepair) {
		ClusterRow row = tables.row();
		long twoRenewalsMillis = 2
				* TimeUnit.NANOSECONDS.toMillis(DatabaseSettings.intervalNanos(Duration.ofMillis(row.leaseMillis())));
		boolean released = row.releasedAt().exists();
		boolean waits = needsRepair || row.idleMillis() < (released ? row.lockMillis() : row.expiryMillis());
		return waits && (released || row.idleMillis() >= twoRenewalsMillis)
				&& tables.running().stream().noneMatch((other) -> other.position().exists());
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
		 * This instance may continue the history, including its leases, once it has
		 * stopped its Raft node. That is safe at any time, but useful only if the other
		 * voter is lost.
		 */
		CONTINUE,

		/**
		 * This instance may take over, and its data contains every acknowledged write.
		 */
		COMPLETE,

		/**
		 * This instance may take over, but acknowledged writes may be lost.
		 */
		POSSIBLE_LOSS;

		public boolean allowsTakeover() {
			return this != WAIT && this != DEFER;
		}

	}

}
