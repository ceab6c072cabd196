package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * A connection with the cluster's settings and prepared statements. Closing it restores
 * the settings, because not every pool does so before it gives the connection to the
 * application.
 */
final class Session {

	private static final Logger logger = Loggers.get(Session.class);

	final Connection connection;

	private final int timeoutSeconds;

	private final Map<String, PreparedStatement> prepared = new HashMap<>();

	private final Deque<AutoCloseable> undo = new ArrayDeque<>();

	Session(Connection connection, int timeoutSeconds) {
		this.connection = connection;
		this.timeoutSeconds = timeoutSeconds;
		this.undo.push(connection);
	}

	/**
	 * Applies the settings, and returns the kind of the database.
	 */
	Schema configure() throws SQLException {
		Schema schema = Schema.of(this.connection);
		try {
			int before = this.connection.getNetworkTimeout();
			// The database has one more second to confirm the timeout of a statement.
			this.connection.setNetworkTimeout(Runnable::run, (this.timeoutSeconds + 1) * 1000);
			this.undo.push(() -> this.connection.setNetworkTimeout(Runnable::run, before));
		}
		catch (SQLFeatureNotSupportedException ex) {
			logger.trace("The connection has no network timeout", ex);
		}
		if (!this.connection.getAutoCommit()) {
			this.connection.setAutoCommit(true);
			this.undo.push(() -> this.connection.setAutoCommit(false));
		}
		// A poll must never see a row that is then rolled back. PostgreSQL has no dirty
		// reads.
		if (!schema.isPostgres()
				&& this.connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED) {
			this.connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
			this.undo.push(() -> this.connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED));
		}
		return schema;
	}

	/**
	 * Returns a prepared statement, which is created at its first use.
	 * @param durable whether the statement is a write to PostgreSQL
	 * @param timed whether the driver must cancel the statement after the timeout
	 */
	PreparedStatement prepare(String sql, boolean durable, boolean timed) throws SQLException {
		PreparedStatement statement = this.prepared.get(sql);
		if (statement == null) {
			PreparedStatement created = this.connection.prepareStatement(durable ? Postgres.durable(sql) : sql);
			this.undo.push(created);
			// H2 applies the timeout to the whole connection.
			int before = created.getQueryTimeout();
			created.setQueryTimeout(timed ? this.timeoutSeconds : 0);
			this.undo.push(() -> created.setQueryTimeout(before));
			this.prepared.put(sql, created);
			return created;
		}
		return statement;
	}

	/** Runs work on a plain statement with the timeout, and closes that statement. */
	<T> T withStatement(Statements.Work<Statement, T> work) throws SQLException {
		try (Statement statement = this.connection.createStatement()) {
			int before = statement.getQueryTimeout();
			statement.setQueryTimeout(this.timeoutSeconds);
			try {
				return work.apply(statement);
			}
			finally {
				attempt(() -> statement.setQueryTimeout(before));
			}
		}
	}

	/**
	 * Ends a statement that another thread is executing.
	 */
	void abort() {
		attempt(() -> this.connection.abort(Runnable::run));
	}

	void close() {
		this.undo.forEach(Session::attempt);
	}

	private static void attempt(AutoCloseable step) {
		try {
			step.close();
		}
		catch (Exception ex) {
			logger.trace("Cannot clean up a database connection, which has probably failed", ex);
		}
	}

}
