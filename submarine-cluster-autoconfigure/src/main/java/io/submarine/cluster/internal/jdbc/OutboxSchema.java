package io.submarine.cluster.internal.jdbc;

import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

import io.submarine.cluster.internal.jdbc.OutboxLocation.State;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Creates or upgrades the table {@code submarine_outbox} with the statements of the
 * schema file. Several instances can do so at the same time.
 * <p>
 * While {@code ALTER TABLE} waits for an open transaction or a dump, all other statements
 * on the table wait behind it. An upgrade therefore gives up after a second at most.
 */
final class OutboxSchema {

	static final String MISSING_KEYS = "it lacks the columns task and task_group, or their indexes";

	private static final String MYSQL_LOCK = "LEFT(CONCAT('submarine-outbox:', DATABASE()), 64)";

	/** H2 alters a table by copying it, and has no named locks. */
	private static final Object H2_LOCK = new Object();

	private OutboxSchema() {
	}

	/**
	 * Upgrades the table in database mode, and fails if only a migration can do that.
	 * {@link OutboxDatabase} repeats an upgrade that has failed for another reason.
	 */
	static void requireCurrent(Statements statements, boolean mayChange) throws SQLException {
		if (statements.withConnection(OutboxLocation::find).state() != State.OUTDATED) {
			return;
		}
		if (!mayChange) {
			throw SqlFailure.OUTDATED_OUTBOX.exception(MISSING_KEYS);
		}
		try {
			apply(statements);
		}
		catch (SQLException ex) {
			if (SqlFailure.of(ex) == SqlFailure.NO_PRIVILEGE) {
				throw SqlFailure.OUTDATED_OUTBOX.exception("the database user may not add the missing columns", ex);
			}
			Loggers.get(OutboxSchema.class).debug("The upgrade of submarine_outbox is postponed", ex);
		}
	}

	static void apply(Statements statements) throws SQLException {
		Schema schema = statements.connect().schema;
		List<String> ddl = schema.ddl().stream().filter((each) -> each.contains("submarine_outbox")).toList();
		if (schema.isPostgres()) {
			Postgres.changeSchema(statements, ddl);
		}
		else if (schema.isMySql()) {
			statements.withStatement((statement) -> applyToMySql(statement, ddl));
		}
		else {
			synchronized (H2_LOCK) {
				statements.withStatement((statement) -> execute(statement, ddl));
			}
		}
	}

	private static boolean applyToMySql(Statement statement, List<String> ddl) throws SQLException {
		statement.execute(
				"SET @submarine_outbox_lock = GET_LOCK(%s, 20), @submarine_outbox_wait = @@lock_wait_timeout, lock_wait_timeout = 1"
					.formatted(MYSQL_LOCK));
		try {
			return execute(statement, ddl);
		}
		finally {
			// The connection may return to the application's pool.
			statement
				.execute("SET @submarine_outbox_lock = RELEASE_LOCK(%s), lock_wait_timeout = @submarine_outbox_wait"
					.formatted(MYSQL_LOCK));
		}
	}

	private static boolean execute(Statement statement, List<String> ddl) throws SQLException {
		for (String each : ddl) {
			statement.execute(each);
		}
		return true;
	}

}
