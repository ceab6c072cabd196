package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.List;
import java.util.stream.Stream;

import org.postgresql.PGConnection;
import org.postgresql.PGNotification;
import org.postgresql.util.PSQLWarning;

/**
 * The calls that need PostgreSQL's own JDBC driver. That driver is optional, so
 * {@link Postgres} checks for it before this class is loaded.
 */
final class PostgresDriver {

	private PostgresDriver() {
	}

	/** A pooler such as PgBouncer reports an invented process ID to the driver. */
	static boolean isDirect(Connection connection) throws SQLException {
		try (Statement statement = connection.createStatement();
				ResultSet result = statement.executeQuery("SELECT pg_backend_pid()")) {
			return result.next() && connection.isWrapperFor(PGConnection.class)
					&& connection.unwrap(PGConnection.class).getBackendPID() == result.getInt(1);
		}
	}

	/** Makes a direct connection prepare each statement at its first use. */
	static void prepareAtOnce(Connection connection) throws SQLException {
		connection.unwrap(PGConnection.class).setPrepareThreshold(1);
	}

	/**
	 * Waits on a direct connection, and returns the payloads of the notifications that
	 * have arrived. The result is empty after the timeout.
	 */
	static List<String> awaitNotifications(Connection connection, int millis) throws SQLException {
		PGNotification[] received = connection.unwrap(PGConnection.class).getNotifications(millis);
		return (received != null) ? Stream.of(received).map(PGNotification::getParameter).toList() : List.of();
	}

	/** Returns whether a warning is known to come from another source file. */
	static boolean isNotFrom(String sourceFile, SQLWarning warning) {
		String file = (warning instanceof PSQLWarning detailed) ? detailed.getServerErrorMessage().getFile() : null;
		return file != null && !file.contains(sourceFile);
	}

}
