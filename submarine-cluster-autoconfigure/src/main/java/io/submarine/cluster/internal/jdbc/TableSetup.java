package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Provides the tables and the head row of a cluster, at startup and after they were
 * dropped. One thread at a time may use this class.
 */
final class TableSetup {

	static final Duration QUIET_PERIOD = Duration.ofSeconds(15);

	private static final Logger logger = Loggers.get(TableSetup.class);

	private final String name;

	private final boolean createSchema;

	private final Clock clock;

	private boolean sharedWithApplication;

	/**
	 * The number of the application's tables since {@link #changedNanos}, or -1 if the
	 * quiet period has not started.
	 */
	private volatile int otherTables = -1;

	private long changedNanos;

	TableSetup(String name, boolean createSchema, Clock clock) {
		this.name = name;
		this.createSchema = createSchema;
		this.clock = clock;
	}

	void atStartup(Statements statements, LogSql sql) throws SQLException {
		Schema schema = sql.schema;
		String cluster = JdbcLogStore.displayName(this.name);
		if (schema.inMemory()) {
			logger.warn("Cluster '{}' uses an in-memory database, which other processes cannot access. Each process "
					+ "forms a separate cluster, and all data is lost when it exits. Set spring.datasource.url to a "
					+ "database that all instances share.", cluster);
		}
		if (provide(statements, sql)) {
			logger.info("Created the missing tables of cluster '{}' in the schema '{}' from {}", cluster,
					statements.withConnection(Schema::name), schema.file());
		}
		this.sharedWithApplication = schema.otherTables(statements) > 0;
		List<String> competing = schema.isPostgres() ? Postgres.competingSchemas(statements, this.name, false)
				: List.of();
		if (!competing.isEmpty()) {
			logger.warn("Cluster '{}' may exist twice. {} {}", cluster,
					SqlFailure.COMPETING_TABLES.describe(SqlFailure.competingTables(competing)),
					SqlFailure.COMPETING_TABLES.remedy(schema.file(), true));
		}
	}

	/**
	 * Replaces what is missing, unless that could break the tool that has removed it. A
	 * restore fails if a table or a row already exists, so the schema must have stopped
	 * changing. Flyway rejects a schema that has tables but no history, so a schema that
	 * has lost all tables of the application stays empty until one of them has returned.
	 */
	void repair(Statements statements, LogSql sql) throws SQLException {
		boolean complete = sql.schema.isComplete(statements);
		if (!(complete && hasHead(statements)) && (complete || this.createSchema)
				&& !isQuiet(statements, sql.schema, complete)) {
			throw SqlFailure.noTable("the cluster repairs its tables when the schema has not changed for %s s"
				.formatted(QUIET_PERIOD.toSeconds()));
		}
		if (provide(statements, sql)) {
			logger.warn(
					"Recreated the tables of cluster '{}', which were dropped while the cluster was running. If "
							+ "other database users need these tables, grant their privileges again.",
					JdbcLogStore.displayName(this.name));
		}
	}

	/**
	 * Records that the tables are in order, so that a later loss starts a new quiet
	 * period.
	 */
	void found() {
		this.otherTables = -1;
	}

	private boolean isQuiet(Statements statements, Schema schema, boolean complete) throws SQLException {
		int count = schema.otherTables(statements);
		if (count != this.otherTables || (count == 0 && this.sharedWithApplication && !complete)
				|| (schema.isPostgres() && Postgres.isBeingChanged(statements))) {
			this.otherTables = count;
			this.changedNanos = this.clock.nanoTime();
		}
		return this.clock.nanoTime() - this.changedNanos >= QUIET_PERIOD.toNanos();
	}

	/**
	 * Returns whether tables were created.
	 */
	private boolean provide(Statements statements, LogSql sql) throws SQLException {
		if (statements.withConnection(Connection::isReadOnly)) {
			throw SqlFailure.readOnly("the connection is in read-only mode");
		}
		// MySQL lets an administrator write to a replica.
		if (statements.query("SELECT " + sql.replica, (row) -> row.getBoolean(1)).get(0)) {
			throw SqlFailure.readOnly(LogSql.REPLICA_DETAIL);
		}
		boolean creates = this.createSchema && !sql.schema.isComplete(statements);
		if (creates) {
			sql.schema.create(statements, this.name);
		}
		sql.schema.checkWritable(statements);
		// No cluster has an empty name, so this checks the privileges without a lock.
		statements.tryInsert(sql.append, sql.appendParameters("", new RowId(0, 0), 0, 0, new byte[0]));
		if (!hasHead(statements)) {
			statements.insert(sql.insertHead, this.name);
		}
		found();
		return creates;
	}

	private boolean hasHead(Statements statements) throws SQLException {
		return !statements.query(LogSql.HEAD, ResultSet::getRow, this.name).isEmpty();
	}

}
