package io.submarine.cluster.internal.jdbc;

import java.sql.SQLException;

/**
 * Provides the procedure {@code submarine_append} and the column {@code confirmed}, with
 * which instances share a flush on PostgreSQL. Several instances can do so at the same
 * time.
 */
final class LogSchema {

	private static final String MISSING = "it lacks the column confirmed, or the procedure submarine_append";

	private static final String CURRENT = """
			SELECT 1 FROM pg_attribute WHERE attrelid = to_regclass('submarine_log') AND attname = 'confirmed'
			AND to_regprocedure(
			'submarine_append(varchar, bigint, bigint, bigint, bigint, bytea, text, bigint, bigint, bigint[], bytea[])')
			IS NOT NULL""";

	private LogSchema() {
	}

	/** Adds what is missing, and fails if only a migration can do that. */
	static void requireCurrent(Statements statements, Schema schema, boolean mayChange) throws SQLException {
		if (!schema.isPostgres() || statements.finds(CURRENT)) {
			return;
		}
		if (!mayChange) {
			throw SqlFailure.OUTDATED_LOG.exception(MISSING);
		}
		try {
			Postgres.changeSchema(statements, schema.ddl()
				.stream()
				.filter((each) -> each.matches("(?s)(ALTER TABLE submarine_log|CREATE OR REPLACE PROCEDURE) .*"))
				.toList());
		}
		catch (SQLException ex) {
			throw (SqlFailure.of(ex) == SqlFailure.NO_PRIVILEGE)
					? SqlFailure.OUTDATED_LOG.exception(MISSING + ", which the database user may not add", ex) : ex;
		}
	}

}
