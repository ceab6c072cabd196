package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * The statements that only PostgreSQL needs.
 */
public final class Postgres {

	/**
	 * The results of a write that override two settings until the commit. Applications
	 * turn off {@code synchronous_commit} for speed, which lets a crash or a failover
	 * lose a write. A higher {@code client_min_messages} would hide a canceled wait for
	 * the standby. Session settings cannot be used, because PgBouncer does not preserve
	 * them.
	 */
	static final String DURABLE_COMMIT = "set_config('client_min_messages', 'warning', true),"
			+ " CASE WHEN current_setting('synchronous_commit') IN ('off', 'local')"
			+ " THEN set_config('synchronous_commit', 'on', true) END";

	private static final boolean HAS_DRIVER = Postgres.class.getResource("/org/postgresql/PGConnection.class") != null;

	private Postgres() {
	}

	/** Returns whether the connection has a dedicated session, unlike with a pooler. */
	static boolean isDirect(Connection connection) throws SQLException {
		return HAS_DRIVER && PostgresDriver.isDirect(connection);
	}

	/**
	 * Returns whether a connection reaches PostgreSQL through a pooler. Blocks for as
	 * long as the database does not answer.
	 */
	public static boolean answersThroughPooler(Connection connection) {
		try {
			return connection.getMetaData().getDatabaseProductName().equals("PostgreSQL") && !isDirect(connection);
		}
		catch (SQLException ex) {
			// The commit reports the broken connection.
			return false;
		}
	}

	/**
	 * Makes a direct session reuse its plans. A plan that was made for a nearly empty log
	 * would scan the whole table after the log has grown, unless such scans are disabled.
	 * A stricter isolation level would fail every append that has waited for its turn.
	 * The server's timeout spares the queries the driver's timer, which wakes a thread
	 * each time.
	 */
	static void tune(Connection connection, int timeoutSeconds) throws SQLException {
		try (Statement statement = connection.createStatement()) {
			statement.execute("SET enable_seqscan = off; SET jit = off; SET plan_cache_mode = force_generic_plan;"
					+ " SET default_transaction_isolation = 'read committed'; SET statement_timeout = "
					+ timeoutSeconds * 1000);
		}
		PostgresDriver.prepareAtOnce(connection);
	}

	/** Turns a write into a query that has a result if the write changes a row. */
	static String durable(String write) {
		return write + " RETURNING " + DURABLE_COMMIT;
	}

	/** Fails if a commit of the executed statement may be missing on the standby. */
	static void checkConfirmed(Statement statement) throws SQLException {
		for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
			if (mayReportCanceledWait(warning)) {
				throw SqlFailure.UNCONFIRMED.exception(String.valueOf(warning.getMessage()));
			}
		}
	}

	/**
	 * The warning about a canceled wait for the standby is localized, and shares its SQL
	 * state with other warnings, such as those about transaction ID wraparound. Only its
	 * source file identifies it.
	 */
	static boolean mayReportCanceledWait(SQLWarning warning) {
		return "01000".equals(warning.getSQLState()) && !(HAS_DRIVER && PostgresDriver.isNotFrom("syncrep", warning));
	}

	/**
	 * Executes DDL in one transaction, so that Supabase's roles never have access to a
	 * new table, and so that the locks do not depend on a further message of this
	 * instance. While {@code ALTER TABLE} waits for an open transaction or a dump, all
	 * other statements on the table wait behind it, so it gives up quickly.
	 */
	static void changeSchema(Statements statements, List<String> ddl) throws SQLException {
		checkNoRestore(statements);
		statements.withStatement((statement) -> statement.execute("""
				DO $schema$ BEGIN PERFORM pg_advisory_xact_lock(hashtext('submarine-cluster-schema'));
				PERFORM set_config('lock_timeout', '500ms', true); %s; COMMIT; END $schema$"""
			.formatted(String.join(";\n", ddl))));
	}

	/** Fails if new tables would compete with other tables, or would break a restore. */
	static void checkBeforeCreation(Statements statements, String cluster) throws SQLException {
		List<String> competing = competingSchemas(statements, cluster, true);
		if (!competing.isEmpty()) {
			throw competingTables(competing);
		}
		checkNoRestore(statements);
	}

	static void checkNoRestore(Statements statements) throws SQLException {
		if (statements.finds(
				"SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'pg_restore'")) {
			throw SqlFailure.RESTORING.exception("pg_restore is connected");
		}
	}

	static SQLException competingTables(List<String> schemas) {
		return SqlFailure.COMPETING_TABLES.exception("schema " + String.join(" and ", schemas));
	}

	/**
	 * Returns the other schemas in which instances of the cluster may keep their tables
	 * by accident. The default search path depends on the user, and PostgreSQL silently
	 * skips the schemas that a user may not use. Only a search path that neither depends
	 * on the user nor lists a schema shows that this schema is meant to be separate.
	 * @param creating whether tables are about to be created in the current schema, where
	 * they would hide the tables of all later schemas in the search path
	 */
	static List<String> competingSchemas(Statements statements, String cluster, boolean creating) throws SQLException {
		String own = creating ? "SELECT oid FROM pg_namespace WHERE nspname = current_schema()"
				: "SELECT relnamespace FROM pg_class WHERE oid = to_regclass('submarine_head')";
		List<Other> others = statements.query("""
				SELECT quote_ident(nspname), nspname = ANY (path), bool_or(relname = 'submarine_head'
					AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT'))
				FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace,
					regexp_split_to_array(replace(current_setting('search_path'), '"', ''), ' *, *') path
				WHERE relname IN ('submarine_head', 'submarine_log', 'submarine_snapshot')
					AND (nspname = ANY (path) OR '$user' = ANY (path)
						OR (SELECT source FROM pg_settings WHERE name = 'search_path') IN ('user', 'database user'))
					AND n.oid NOT IN (%s)
				GROUP BY 1, 2 ORDER BY 1""".formatted(own),
				(row) -> new Other(row.getString(1), row.getBoolean(2), row.getBoolean(3)));
		List<String> competing = new ArrayList<>();
		for (Other other : others) {
			if ((creating && other.inSearchPath()) || !other.readable() || statements
				.finds("SELECT 1 FROM %s.submarine_head WHERE name = ?".formatted(other.name()), cluster)) {
				competing.add(other.name());
			}
		}
		return competing;
	}

	private record Other(String name, boolean inSearchPath, boolean readable) {

	}

}
