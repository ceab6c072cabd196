package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Executes statements one at a time, in auto-commit mode and with timeouts. This class is
 * thread-safe.
 */
final class Statements {

	/**
	 * The time that the database has to confirm a query timeout before the connection is
	 * closed.
	 */
	private static final int NETWORK_MARGIN_SECONDS = 1;

	private static final int MAX_ATTEMPTS = 5;

	private final ConnectionSource connections;

	private final int timeoutSeconds;

	private final Clock clock;

	private volatile boolean postgres;

	private boolean closed;

	Statements(ConnectionSource connections, int timeoutSeconds, Clock clock) {
		this.connections = connections;
		this.timeoutSeconds = timeoutSeconds;
		this.clock = clock;
	}

	/**
	 * Selects the SQL dialect. Must be called before the first write.
	 */
	void adaptTo(Schema schema) {
		this.postgres = schema.isPostgres();
	}

	void define(String ddl) throws SQLException {
		execute(ddl, PreparedStatement::executeUpdate);
	}

	/**
	 * Executes a write, and returns the number of affected rows only if the commit is as
	 * durable as the database can make it.
	 * <p>
	 * A commit that is canceled while it waits for a synchronous standby cannot be rolled
	 * back, so the database reports success although a failover would lose the commit.
	 * Our own timeout must still cancel statements, because each abandoned statement
	 * would otherwise occupy a connection of the database.
	 */
	int update(String sql, @Nullable Object... parameters) throws SQLException {
		return execute(this.postgres ? sql + Postgres.DURABLE_COMMIT : sql, (statement) -> {
			long sent = this.clock.nanoTime();
			int rows = this.postgres ? Postgres.executeWrite(statement) : statement.executeUpdate();
			if (this.clock.nanoTime() - sent >= TimeUnit.SECONDS.toNanos(this.timeoutSeconds)) {
				throw SqlFailure.unconfirmed("it took longer than %s s".formatted(this.timeoutSeconds));
			}
			return rows;
		}, parameters);
	}

	/**
	 * Inserts a row, and returns {@code false} if its key already exists. On PostgreSQL,
	 * the statement fails while the table has no primary key. A restore adds the keys
	 * last, and would fail if the table contained our row as well as the restored row.
	 * @param key the columns of the primary key
	 */
	boolean insert(String sql, String key, @Nullable Object... parameters) throws SQLException {
		try {
			return update(this.postgres ? "%s ON CONFLICT (%s) DO NOTHING".formatted(sql, key) : sql, parameters) > 0;
		}
		catch (SQLException ex) {
			if (SqlFailure.of(ex) == SqlFailure.DUPLICATE_KEY) {
				return false;
			}
			throw ex;
		}
	}

	<T> List<T> query(String sql, Work<ResultSet, T> mapper, @Nullable Object... parameters) throws SQLException {
		return execute(sql, (statement) -> {
			try (ResultSet result = statement.executeQuery()) {
				List<T> rows = new ArrayList<>();
				while (result.next()) {
					rows.add(mapper.apply(result));
				}
				return rows;
			}
		}, parameters);
	}

	private <T> T execute(String sql, Work<PreparedStatement, T> work, @Nullable Object... parameters)
			throws SQLException {
		for (int attempt = 1;; attempt++) {
			try {
				return withConnection((connection) -> {
					try (PreparedStatement statement = connection.prepareStatement(sql)) {
						statement.setQueryTimeout(this.timeoutSeconds);
						for (int i = 0; i < parameters.length; i++) {
							statement.setObject(i + 1, parameters[i]);
						}
						return work.apply(statement);
					}
				});
			}
			catch (SQLException ex) {
				// Neither failure has changed a row. A new connection may lead to the new
				// primary.
				SqlFailure failure = SqlFailure.of(ex);
				boolean retry = (failure == SqlFailure.ROLLED_BACK && attempt < MAX_ATTEMPTS)
						|| (failure == SqlFailure.READ_ONLY && attempt == 1);
				if (!retry) {
					throw ex;
				}
			}
		}
	}

	synchronized <T> T withConnection(Work<Connection, T> work) throws SQLException {
		if (this.closed) {
			throw new SQLException("The cluster has closed its database connections");
		}
		try (Connection connection = this.connections.get();
				Borrowed borrowed = new Borrowed(connection, connection.getAutoCommit(), limitWaits(connection))) {
			if (!borrowed.autoCommit()) {
				connection.setAutoCommit(true);
			}
			return work.apply(connection);
		}
		catch (SQLException ex) {
			// After a failover, an open connection can still lead to the former primary.
			// After a rotation of the credentials, its user may have lost its privileges.
			if (SqlFailure.of(ex) == SqlFailure.READ_ONLY || SqlFailure.of(ex) == SqlFailure.NO_PRIVILEGE) {
				this.connections.reset();
			}
			throw ex;
		}
	}

	/**
	 * Sets the network timeout, and returns the previous value or -1 if the connection
	 * does not support the setting.
	 */
	private int limitWaits(Connection connection) throws SQLException {
		try {
			int before = connection.getNetworkTimeout();
			connection.setNetworkTimeout(Runnable::run, (this.timeoutSeconds + NETWORK_MARGIN_SECONDS) * 1000);
			return before;
		}
		catch (SQLFeatureNotSupportedException ex) {
			return -1;
		}
	}

	synchronized void close() {
		this.closed = true;
		this.connections.reset();
	}

	/**
	 * A function that uses JDBC.
	 */
	interface Work<S, T> {

		T apply(S source) throws SQLException;

	}

	/**
	 * Restores the settings of a connection, because not every pool does so before it
	 * gives the connection to the application.
	 */
	private record Borrowed(Connection connection, boolean autoCommit, int networkTimeout) implements AutoCloseable {

		@Override
		public void close() throws SQLException {
			if (!this.autoCommit) {
				this.connection.setAutoCommit(false);
			}
			if (this.networkTimeout >= 0) {
				this.connection.setNetworkTimeout(Runnable::run, this.networkTimeout);
			}
		}

	}

}
