package io.submarine.cluster.internal.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates and checks the tables.
 *
 * @param file the class path resource that contains the DDL for the database
 * @param url the JDBC URL, which can contain a password
 */
record Schema(String file, String url) {

	static final String FILES = "io/submarine/cluster/jdbc/schema-*.sql";

	/**
	 * The tables in the order of their statements in the DDL files. {@link OutboxSchema}
	 * and {@link LogSchema} are responsible for the columns that earlier releases lack.
	 */
	private static final List<Table> TABLES = List.of(new Table("submarine_head", "name", "name"),
			new Table("submarine_log", "name, idx, tag, writer, time_ms, content", "name, idx"),
			new Table("submarine_snapshot", "name, idx, tag, chunk, content", "name, idx, tag, chunk"),
			new Table("submarine_outbox", "id, name, kind, seq, content", "id"));

	static Schema of(Connection connection) throws SQLException {
		String product = connection.getMetaData().getDatabaseProductName();
		String platform = switch (product) {
			case "PostgreSQL" -> "postgresql";
			case "MySQL", "MariaDB" -> "mysql";
			case "H2" -> "h2";
			default -> throw SupportedDatabases.unsupported(product);
		};
		return new Schema(FILES.replace("*", platform), String.valueOf(connection.getMetaData().getURL()));
	}

	/**
	 * Returns the name of the current schema, which MySQL's drivers call a catalog.
	 */
	static String name(Connection connection) throws SQLException {
		String schema = connection.getSchema();
		return (schema != null) ? schema : String.valueOf(connection.getCatalog());
	}

	boolean isPostgres() {
		return this.file.endsWith("postgresql.sql");
	}

	boolean isMySql() {
		return this.file.endsWith("mysql.sql");
	}

	private boolean exists(Statements statements) throws SQLException {
		for (Table table : TABLES) {
			// MySQL reports a missing table as a missing privilege to some users, and
			// MariaDB's driver would log a warning for the query of a missing table.
			if ((isMySql() && !table.isListedByMySql(statements)) || !table.exists(statements)) {
				return false;
			}
		}
		return true;
	}

	/**
	 * Returns whether the creation of all tables has finished. H2 makes a new table
	 * visible before it adds the primary key. In that state, {@link #create} waits for
	 * the session that is creating the table.
	 */
	boolean isComplete(Statements statements) throws SQLException {
		if (!exists(statements)) {
			return false;
		}
		for (Table table : TABLES) {
			if (this.file.endsWith("h2.sql") && !statements.withConnection(table::hasPrimaryKey)) {
				return false;
			}
		}
		return true;
	}

	/**
	 * Creates the missing tables, unless other instances of the cluster may be using
	 * tables in another schema.
	 */
	void create(Statements statements, String cluster) throws SQLException {
		if (isPostgres()) {
			Postgres.checkBeforeCreation(statements, cluster);
		}
		List<String> ddl = ddl().stream().filter((each) -> each.startsWith("CREATE TABLE")).toList();
		for (int i = 0; i < ddl.size(); i++) {
			try {
				statements.execute(ddl.get(i));
			}
			catch (SQLException ex) {
				// Even with IF NOT EXISTS, the statement can fail if another instance
				// creates the same object at the same time.
				if (!TABLES.get(i).exists(statements)) {
					throw ex;
				}
			}
		}
	}

	/**
	 * Revokes the privileges of the roles through which Supabase serves tables over HTTP.
	 * A restore or an earlier release can have left them on tables that already exist.
	 */
	void revokeWebAccess(Statements statements) throws SQLException {
		if (isPostgres()) {
			statements.execute(ddl().getLast());
		}
	}

	/**
	 * Returns the statements of the file, each of which ends with the first semicolon at
	 * the end of a line that no indented line follows. On PostgreSQL, the revocation is
	 * the last statement.
	 */
	List<String> ddl() {
		return Stream.of(read().replaceAll("(?m)^--.*$", "").strip().split("(?m);$(?!\\R\\t)"))
			.map(String::strip)
			.toList();
	}

	private String read() {
		try (InputStream in = Objects.requireNonNull(Schema.class.getResourceAsStream("/" + this.file), this.file)) {
			return new String(in.readAllBytes(), StandardCharsets.UTF_8);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Tries each kind of change without affecting any row. Otherwise, a missing privilege
	 * could remain unnoticed until the first compaction fails.
	 */
	void checkWritable(Statements statements) throws SQLException {
		for (Table table : TABLES) {
			String insert = "INSERT INTO %1$s (%2$s) SELECT %2$s FROM %1$s WHERE 1 = 0".formatted(table.name(),
					table.columns());
			statements.insert(insert + onConflict(table.key()));
			// On PostgreSQL, the insert has already checked the key.
			if (!isPostgres() && !statements.withConnection(table::hasPrimaryKey)) {
				throw SqlFailure.NO_PRIMARY_KEY.exception(table.name());
			}
		}
		for (Table table : TABLES.subList(1, TABLES.size())) {
			statements.update("DELETE FROM %s WHERE %s".formatted(table.name(), table.absentRow()));
		}
	}

	/**
	 * Returns the suffix of an insert. On PostgreSQL, it makes the statement fail while
	 * the table has no primary key. A restore adds the keys last, and would fail if the
	 * table contained our row as well as the restored row.
	 */
	String onConflict(String key) {
		return isPostgres() ? " ON CONFLICT (%s) DO NOTHING".formatted(key) : "";
	}

	private record Table(String name, String columns, String key) {

		/**
		 * Returns a condition that matches no row, because no cluster has an empty name.
		 * It names the whole key, so that MySQL accepts it with {@code sql_safe_updates},
		 * and does not wait for a neighboring row that an open transaction has inserted.
		 */
		String absentRow() {
			return Stream.of(this.key.split(", "))
				.filter((column) -> !column.equals("name"))
				.map((column) -> " AND " + column + " = 0")
				.collect(Collectors.joining("", "name = ''", ""));
		}

		boolean hasPrimaryKey(Connection connection) throws SQLException {
			DatabaseMetaData database = connection.getMetaData();
			String stored = database.storesUpperCaseIdentifiers() ? this.name.toUpperCase(Locale.ROOT) : this.name;
			try (ResultSet keys = database.getPrimaryKeys(connection.getCatalog(), connection.getSchema(), stored)) {
				return keys.next();
			}
		}

		boolean isListedByMySql(Statements statements) throws SQLException {
			String sql = "SELECT 1 FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = ?";
			return statements.finds(sql, this.name);
		}

		boolean exists(Statements statements) throws SQLException {
			try {
				statements.finds("SELECT %s FROM %s WHERE 1 = 0".formatted(this.columns, this.name));
				return true;
			}
			catch (SQLException ex) {
				if (SqlFailure.of(ex) == SqlFailure.NO_TABLE) {
					return false;
				}
				throw ex;
			}
		}

	}

}
