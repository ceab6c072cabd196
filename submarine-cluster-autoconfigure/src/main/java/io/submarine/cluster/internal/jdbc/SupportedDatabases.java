package io.submarine.cluster.internal.jdbc;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

import io.submarine.cluster.ClusterStartException;

/**
 * Refuses the servers and settings that accept our statements, but with which the cluster
 * would lose writes or report writes that it can still lose.
 */
final class SupportedDatabases {

	/**
	 * The products that drivers report as PostgreSQL or MySQL, by a part of their
	 * version. They have their own rules for locks, visibility and clocks.
	 */
	private static final Map<String, String> LOOKALIKES = Map.of("CockroachDB", "CockroachDB", "-YB-", "YugabyteDB",
			"-TiDB", "TiDB", "-Vitess", "Vitess", "-PlanetScale", "Vitess");

	private SupportedDatabases() {
	}

	static ClusterStartException unsupported(String product) {
		return new ClusterStartException(
				"Database mode does not support %s. It supports PostgreSQL, MySQL, MariaDB and H2.".formatted(product),
				"Annotate a DataSource bean for a supported database with @ClusterDataSource, or set "
						+ "submarine.server.addr to a server list.");
	}

	static void checkProduct(Statements statements, Schema schema) throws SQLException {
		if (!schema.isPostgres() && !schema.isMySql()) {
			return;
		}
		// CockroachDB names itself only in the function. Vitess can pass the function on
		// to a MySQL server, but names itself at the login.
		String version = statements.query("SELECT version()", (row) -> row.getString(1)).get(0) + " "
				+ statements.withConnection((connection) -> connection.getMetaData().getDatabaseProductVersion());
		LOOKALIKES.forEach((marker, product) -> {
			if (version.contains(marker)) {
				throw unsupported(product);
			}
		});
	}

	/**
	 * Requires a binary log of rows on MySQL and MariaDB. Without one, InnoDB shows a
	 * commit before it has flushed it. A replica that repeats the append as a statement
	 * evaluates its own {@code read_only} and clock.
	 */
	static void checkBinaryLog(Statements statements, Schema schema) throws SQLException {
		if (!schema.isMySql()) {
			return;
		}
		// A query of the variables would fail once MySQL removes binlog_format.
		Map<String, String> variables = new HashMap<>();
		statements
			.query("SHOW VARIABLES WHERE Variable_name IN ('log_bin', 'sql_log_bin', 'binlog_format')",
					(row) -> Map.entry(row.getString(1), row.getString(2)))
			.forEach((variable) -> variables.put(variable.getKey(), variable.getValue()));
		if ("OFF".equals(variables.get("log_bin"))) {
			throw withoutBinaryLog("log_bin", "Start the database server with log_bin and sync_binlog=1");
		}
		if ("OFF".equals(variables.get("sql_log_bin"))) {
			throw withoutBinaryLog("sql_log_bin", "Remove sql_log_bin from the settings of the DataSource");
		}
		if ("STATEMENT".equals(variables.get("binlog_format"))) {
			throw new ClusterStartException(
					"Database mode does not support binlog_format=STATEMENT, because replicas would skip the cluster's "
							+ "writes, and a failover would lose all data.",
					"Set binlog_format to ROW or MIXED on the database server, or set submarine.server.addr to a "
							+ "server list.");
		}
	}

	private static ClusterStartException withoutBinaryLog(String variable, String remedy) {
		return new ClusterStartException(
				("Database mode requires the binary log of MySQL and MariaDB, but %s is OFF. Without that log, an "
						+ "instance can read a write that a crash of the database then removes.")
					.formatted(variable),
				remedy + ", or set submarine.server.addr to a server list.");
	}

}
