package io.submarine.cluster.internal.jdbc;

import java.sql.SQLException;
import java.time.Duration;

import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Recreates tables that were dropped while the cluster was running, unless that could
 * break the tool that dropped them. A restore fails if a table already exists, so the
 * schema must have stopped changing. Flyway rejects a schema that has tables but no
 * history, so a schema that has lost all tables of the application stays empty until the
 * first of them has returned. This class is thread-safe.
 */
final class DroppedTables {

	private static final Logger logger = Loggers.get(DroppedTables.class);

	static final Duration QUIET_PERIOD = Duration.ofSeconds(15);

	private final String cluster;

	private final Schema schema;

	private final Statements statements;

	private final Clock clock;

	private final boolean sharedWithApplication;

	private volatile boolean suspected;

	/**
	 * The number of the application's tables since {@link #changedNanos}, or -1 if the
	 * quiet period has not started.
	 */
	private int otherTables = -1;

	private long changedNanos;

	private final LogLimiter failureWarning = new LogLimiter();

	DroppedTables(String cluster, Schema schema, Statements statements, Clock clock, boolean sharedWithApplication) {
		this.cluster = cluster;
		this.schema = schema;
		this.statements = statements;
		this.clock = clock;
		this.sharedWithApplication = sharedWithApplication;
	}

	/**
	 * Records that a statement has not found its table.
	 */
	void suspect() {
		this.suspected = true;
	}

	/**
	 * Checks the tables if one has been missing. A failure is only logged, because the
	 * lease can still be renewed while the backup table is missing.
	 */
	synchronized void recreateIfDue() {
		if (!this.suspected) {
			return;
		}
		try {
			if (this.schema.exists(this.statements)) {
				this.suspected = false;
				this.failureWarning.reset();
				this.otherTables = -1;
			}
			else if (isQuiet()) {
				this.schema.create(this.statements, this.cluster);
				logger.warn(
						"Recreated the tables of cluster '{}', which were dropped while the cluster was running. If "
								+ "other database users need these tables, grant their privileges again.",
						JdbcRegistry.displayName(this.cluster));
			}
		}
		catch (SQLException ex) {
			this.otherTables = -1;
			if (this.failureWarning.once()) {
				logger.warn("Cannot recreate the missing tables of cluster '{}'. {}",
						JdbcRegistry.displayName(this.cluster), SqlFailure.of(ex).describe(ex));
			}
		}
	}

	private boolean isQuiet() throws SQLException {
		int count = this.schema.otherTables(this.statements);
		if (count != this.otherTables || (count == 0 && this.sharedWithApplication)
				|| (this.schema.isPostgres() && Postgres.isBeingChanged(this.statements))) {
			this.otherTables = count;
			this.changedNanos = this.clock.nanoTime();
		}
		return this.clock.nanoTime() - this.changedNanos >= QUIET_PERIOD.toNanos();
	}

}
