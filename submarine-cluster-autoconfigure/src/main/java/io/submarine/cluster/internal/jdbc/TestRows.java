package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

import javax.sql.DataSource;

import org.slf4j.Logger;

import io.submarine.cluster.internal.support.concurrent.Loggers;

/** Deletes the data of a cluster that has lasted for one test. */
public final class TestRows {

	private static final Logger logger = Loggers.get(TestRows.class);

	private static final List<String> TABLES = List.of("submarine_log", "submarine_snapshot", "submarine_outbox",
			"submarine_head");

	private TestRows() {
	}

	/**
	 * Deletes the rows after all instances have ended, and only logs a failure.
	 * @param name the random name of the cluster, which is part of the name of each row
	 */
	public static void delete(DataSource source, String name) {
		try (Connection connection = source.getConnection()) {
			connection.setAutoCommit(true);
			for (String table : TABLES) {
				// With sql_safe_updates, MySQL rejects a DELETE that cannot use a key.
				try (PreparedStatement delete = connection
					.prepareStatement("DELETE FROM " + table + " WHERE name = ?")) {
					for (String key : keysIn(connection, table, name)) {
						delete.setString(1, key);
						delete.executeUpdate();
					}
				}
			}
		}
		catch (SQLException ex) {
			// The test may already have stopped its database, or have dropped the tables.
			logger.warn("Cannot delete the rows of the test cluster '{}' from the tables {}. Cause: {}", name, TABLES,
					ex.getMessage());
		}
	}

	private static List<String> keysIn(Connection connection, String table, String name) throws SQLException {
		List<String> keys = new ArrayList<>();
		try (PreparedStatement query = connection
			.prepareStatement("SELECT DISTINCT name FROM " + table + " WHERE name LIKE ?")) {
			query.setString(1, "%" + name + "%");
			try (ResultSet row = query.executeQuery()) {
				while (row.next()) {
					keys.add(row.getString(1));
				}
			}
		}
		return keys;
	}

}
