package io.submarine.cluster.internal.jdbc;

import java.io.IOException;
import java.sql.ResultSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.instance.QuorumWait;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.sqllog.EarlierTables;
import io.submarine.cluster.internal.state.Chunks;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.SnapshotReader;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;

import com.google.protobuf.ByteString;

/**
 * Imports a cluster from the tables {@code submarine_cluster} and
 * {@code submarine_backup}, using only the columns that all earlier releases have.
 * <p>
 * A server of those releases serves only while it renews a lease in the cluster's row,
 * and every renewal changes the row's version. The last server that stops gracefully
 * stores a final backup and writes the backup's position to {@code released_at}.
 * <p>
 * The import fences the row with a compare-and-set. No server can renew the data set -1,
 * and no earlier release can parse a row whose {@code released_at} is not a position.
 * That column then records where the data comes from, so that a concurrent or repeated
 * import chooses the same source.
 *
 * @param name the value of the column {@code name} in all rows of the cluster
 * @param cluster the name of the cluster in its backups
 */
public record JdbcEarlierTables(JdbcLogStore store, String name, String cluster, Clock clock) implements EarlierTables {

	private static final Logger logger = Loggers.get(JdbcEarlierTables.class);

	private static final long FENCED = -1;

	/** The newest backup is a final backup, which has every write and the logins. */
	private static final String FROM_FINAL_BACKUP = "upgraded";

	/** The row had no data set, so a backup can lack later writes and logouts. */
	private static final String FROM_ANY_BACKUP = "upgraded without a final backup";

	/** The tables lack writes, so only the operator can supply the data. */
	private static final String FROM_FILE = "upgraded from a file";

	/** A log has existed, so the backups are outdated even if that log is dropped. */
	private static final String IMPORTED = "imported";

	@Override
	public @Nullable ClusterState takeOver(@Nullable ClusterState supplied) {
		for (boolean changed = false;; changed = true) {
			Row row = readRow();
			if (row == null || IMPORTED.equals(row.releasedAt())) {
				return null;
			}
			// A stopping server stores its backup first, so the row must be read first.
			String backup = newestBackup();
			String source = row.source(backup);
			if (source.equals(FROM_FILE) && (supplied == null || (changed && !row.fenced()))) {
				throw notStopped();
			}
			if (row.fenced() || staysUnchanged(row, source)) {
				// Unreadable data must fail before the fence, so that the earlier release
				// can still start.
				ClusterState data = (backup == null || source.equals(FROM_FILE)) ? supplied : load(backup);
				if (row.fenced() || fence(row, source)) {
					return (data != null) ? imported(data, row, backup != null ? source : FROM_FILE, supplied != null)
							: null;
				}
			}
		}
	}

	@Override
	public void requireTakenOver() {
		Row row = readRow();
		if (row != null && !row.fenced()) {
			throw new ClusterStartException(
					("Cluster '%s' cannot start, because the database contains both its log and a row of an earlier "
							+ "release in the table submarine_cluster. The two releases would serve different data and "
							+ "grant the same locks.")
						.formatted(displayName()),
					("Stop all instances. To keep the data of this release, delete the row with the name '%s' from "
							+ "submarine_cluster and its rows from submarine_backup. To import the data of the earlier "
							+ "release instead, delete the rows with that name from submarine_log and submarine_snapshot.")
						.formatted(this.name));
		}
		if (row != null && !IMPORTED.equals(row.releasedAt())) {
			fence(row, IMPORTED);
		}
	}

	/** Returns the names of all clusters in these tables that were not imported. */
	List<String> namesToImport() {
		return !exists("submarine_cluster") ? List.of()
				: this.store.maintain(false,
						(statements, sql) -> statements.query(
								"SELECT name FROM submarine_cluster WHERE released_at IS NULL OR released_at <> ?",
								(row) -> row.getString(1), IMPORTED));
	}

	private ClusterStartException notStopped() {
		return new ClusterStartException(
				("Cluster '%s' cannot be upgraded, because an earlier release is still running or has stopped without "
						+ "a final backup. The database may lack its latest writes. A rolling update to this release "
						+ "is not possible, and running instances are not affected by this attempt.")
					.formatted(displayName()),
				"Stop all instances of the earlier release gracefully, and then start this release. If the earlier "
						+ "release has crashed, start it again and stop it gracefully, or set "
						+ "submarine.cluster.restore-from to a backup file or to a copy of its data directory.");
	}

	/**
	 * Waits until no instance of the earlier release can have a lease or trust a lock.
	 * The row's idle time has already passed without a renewal, and a server that stops
	 * while no lock is held sets it to the whole waiting time.
	 */
	private boolean staysUnchanged(Row row, String source) {
		long millis = row.lockMillis() + (source.equals(FROM_FINAL_BACKUP) ? 0 : row.leaseMillis()) - row.idleMillis();
		if (millis <= 0) {
			return true;
		}
		logger.info("The upgrade of cluster '{}' waits {} ms for the locks of the earlier release to expire",
				displayName(), millis);
		long begun = this.clock.nanoTime();
		while (this.clock.nanoTime() - begun < TimeUnit.MILLISECONDS.toNanos(millis)) {
			QuorumWait.pauseStartup("for the locks of the earlier release to expire");
			if (!row.equals(readRow())) {
				return false;
			}
		}
		return true;
	}

	private boolean fence(Row row, String mark) {
		String update = "UPDATE submarine_cluster SET data_set = ?, version = ?, released_at = ? WHERE name = ? AND version = ?";
		return this.store.maintain(true, (statements, sql) -> statements.update(update, FENCED,
				Scheduler.SYSTEM.newRandom().nextLong(), mark, this.name, row.version()));
	}

	private ClusterState imported(ClusterState data, Row row, String source, boolean supplied) {
		if (source.equals(FROM_FINAL_BACKUP)) {
			logger.info("Cluster '{}' is importing the final backup of an earlier release with all acknowledged writes",
					displayName());
		}
		else {
			logger.warn(
					"Cluster '{}' is importing {}, because the earlier release has left no final backup. Later writes "
							+ "are lost, and users have to log in again if their sessions were stored in the cluster.",
					displayName(), source.equals(FROM_FILE) ? "the data from submarine.cluster.restore-from"
							: "the newest backup in the table submarine_backup");
		}
		if (supplied && !source.equals(FROM_FILE)) {
			// The earlier releases ignore the property as well, so it may be a leftover.
			logger.warn("Cluster '{}' ignores submarine.cluster.restore-from, because the database already contains "
					+ "its data. Remove the property.", displayName());
		}
		// A cluster makes less than one change per microsecond of its last lease.
		long unreachedRevision = row.revision() + 1000 * row.leaseMillis() + 1;
		return data.restored(0, this.clock.wallMillis(), source.equals(FROM_FINAL_BACKUP))
			.startingAt(unreachedRevision);
	}

	private @Nullable Row readRow() {
		return !exists("submarine_cluster") ? null : first("""
				SELECT data_set, version, lease_ms, lock_ms, idle_ms, released_at, revision
				FROM submarine_cluster WHERE name = ?""", (row) -> new Row(row.getLong(1), row.getLong(2),
				row.getLong(3), row.getLong(4), row.getLong(5), row.getString(6), row.getLong(7)), this.name);
	}

	/** Returns the position of the newest complete backup. */
	private @Nullable String newestBackup() {
		return !exists("submarine_backup") ? null : first("""
				SELECT log_position FROM submarine_backup WHERE name = ? GROUP BY log_position
				HAVING COUNT(*) = MAX(chunk) + 1 AND MAX(CASE WHEN last_chunk THEN 1 ELSE 0 END) = 1
				ORDER BY log_position DESC""", (row) -> row.getString(1), this.name);
	}

	private ClusterState load(String backup) {
		try {
			return SnapshotReader.read(new Chunks((chunk) -> readChunk(backup, chunk)), this.cluster,
					FormatLevel.NEWEST);
		}
		catch (IOException ex) {
			throw new ClusterStartException(
					"Cluster '%s' cannot be upgraded, because the newest backup in the table submarine_backup %s."
						.formatted(displayName(), ex.getMessage()),
					("Start the earlier release with its data directory and stop it gracefully, so that it stores a "
							+ "new backup. Alternatively, delete the rows with the name '%s' from submarine_backup, "
							+ "and set submarine.cluster.restore-from to a backup file.")
						.formatted(this.name),
					ex);
		}
	}

	/** A deleted chunk ends the stream early, which the snapshot's checksums reveal. */
	private @Nullable ByteString readChunk(String backup, int chunk) {
		return first("SELECT content FROM submarine_backup WHERE name = ? AND log_position = ? AND chunk = ?",
				(row) -> ByteString.copyFrom(row.getBytes(1)), this.name, backup, chunk);
	}

	/**
	 * Asks the catalog, because the query of a missing table would put an error into the
	 * log of the database or of its driver at every startup.
	 */
	private boolean exists(String table) {
		return this.store.maintain(false, (statements, sql) -> statements
			.finds(sql.schema.isPostgres() ? "SELECT 1 WHERE to_regclass(?) IS NOT NULL"
					: "SELECT 1 FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_SCHEMA = SCHEMA() AND LOWER(TABLE_NAME) = ?",
					table));
	}

	private <T> @Nullable T first(String sql, Statements.Work<ResultSet, T> mapper, Object... parameters) {
		List<T> rows = this.store.maintain(false, (statements, dialect) -> statements.query(sql, mapper, parameters));
		return rows.isEmpty() ? null : rows.get(0);
	}

	private String displayName() {
		return JdbcLogStore.displayName(this.name);
	}

	private record Row(long dataSet, long version, long leaseMillis, long lockMillis, long idleMillis,
			@Nullable String releasedAt, long revision) {

		boolean fenced() {
			return this.dataSet == FENCED;
		}

		/** Positions have a fixed number of digits, so they compare as text. */
		String source(@Nullable String newest) {
			if (fenced()) {
				return Objects.requireNonNullElse(this.releasedAt, FROM_FILE);
			}
			if (this.releasedAt != null && newest != null && newest.compareTo(this.releasedAt) >= 0) {
				return FROM_FINAL_BACKUP;
			}
			return (this.dataSet == 0) ? FROM_ANY_BACKUP : FROM_FILE;
		}

	}

}
