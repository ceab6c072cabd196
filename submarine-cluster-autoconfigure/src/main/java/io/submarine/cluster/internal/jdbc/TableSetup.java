package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Provides the tables and the head row of a cluster at startup. A running instance never
 * replaces them, because that could break the restore or the migration that has removed
 * them.
 */
record TableSetup(String name, boolean createSchema) {

	private static final Logger logger = Loggers.get(TableSetup.class);

	void atStartup(Statements statements, LogSql sql) throws SQLException {
		Schema schema = sql.schema;
		String cluster = JdbcLogStore.displayName(this.name);
		if (provide(statements, sql)) {
			logger.info("Created the missing tables of cluster '{}' in the schema '{}' from {}", cluster,
					statements.withConnection(Schema::name), schema.file());
		}
		List<String> competing = schema.isPostgres() ? Postgres.competingSchemas(statements, this.name, false)
				: List.of();
		if (!competing.isEmpty()) {
			logger.warn("Cluster '{}' may exist twice. {} {}", cluster,
					SqlFailure.COMPETING_TABLES.describe(Postgres.competingTables(competing)),
					SqlFailure.COMPETING_TABLES.remedy(schema.file(), true));
		}
	}

	/**
	 * Returns whether tables were created.
	 */
	private boolean provide(Statements statements, LogSql sql) throws SQLException {
		SupportedDatabases.checkProduct(statements, sql.schema);
		if (statements.withConnection(Connection::isReadOnly)) {
			throw SqlFailure.READ_ONLY.exception("the connection is in read-only mode");
		}
		// MySQL lets an administrator write to a replica.
		if (statements.query("SELECT " + sql.replica, (row) -> row.getBoolean(1)).get(0)) {
			throw SqlFailure.READ_ONLY.exception(LogSql.REPLICA_DETAIL);
		}
		SupportedDatabases.checkBinaryLog(statements, sql.schema);
		boolean creates = this.createSchema && !sql.schema.isComplete(statements);
		if (creates) {
			sql.schema.create(statements, this.name);
		}
		if (this.createSchema) {
			sql.schema.revokeWebAccess(statements);
		}
		sql.schema.checkWritable(statements);
		OutboxSchema.requireCurrent(statements, this.createSchema);
		LogSchema.requireCurrent(statements, sql.schema, this.createSchema);
		// No cluster has an empty name, so this checks the privileges without a lock.
		new LogAppend("", new RowId(0, 0), 0, 0, ByteString.EMPTY, false).execute(statements, sql);
		if (!statements.finds(LogSql.HEAD, this.name)) {
			statements.insert(sql.insertHead, this.name);
		}
		return creates;
	}

}
