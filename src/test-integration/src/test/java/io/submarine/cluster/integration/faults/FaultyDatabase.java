package io.submarine.cluster.integration.faults;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import io.submarine.cluster.testing.DatabaseServer;
import io.submarine.cluster.testing.MySqlServer;
import io.submarine.cluster.testing.PatroniCluster;
import io.submarine.cluster.testing.PostgresServer;

/**
 * The database of {@link RandomDatabaseFaultsTests}, as its administrator sees it. The
 * instances connect as an ordinary user, whose privileges can be revoked.
 */
abstract class FaultyDatabase implements AutoCloseable {

	private static final int TIMEOUT_MILLIS = 120_000;

	final String password = UUID.randomUUID().toString();

	/** All servers that have been started, with the current primary first. */
	final List<DatabaseServer> servers = new ArrayList<>();

	private final String firstUrl;

	private FaultyDatabase(DatabaseServer primary) {
		this.servers.add(primary);
		this.firstUrl = primary.createDatabase();
	}

	final DatabaseServer primary() {
		return this.servers.get(0);
	}

	final String adminUrl() {
		return this.firstUrl.replaceFirst(":\\d+/", ":" + primary().port() + "/");
	}

	final String applicationUrl() {
		return adminUrl().replaceFirst("\\?.*", "?user=app&password=" + this.password);
	}

	abstract void revoke(String privileges) throws SQLException;

	abstract void grantAll() throws SQLException;

	/**
	 * Makes a standby the primary, and returns the action that disposes of the old
	 * primary.
	 */
	Runnable failOver() {
		throw new UnsupportedOperationException("The database has no standby");
	}

	final void execute(String... statements) throws SQLException {
		try (Connection connection = connect(); Statement statement = connection.createStatement()) {
			for (String sql : statements) {
				statement.execute(sql);
			}
		}
	}

	/** Returns the first column of a query's result. */
	final List<Long> numbers(String query) throws SQLException {
		try (Connection connection = connect();
				Statement statement = connection.createStatement();
				ResultSet rows = statement.executeQuery(query)) {
			List<Long> numbers = new ArrayList<>();
			while (rows.next()) {
				numbers.add(rows.getLong(1));
			}
			return numbers;
		}
	}

	private Connection connect() throws SQLException {
		Connection connection = DriverManager.getConnection(adminUrl());
		connection.setNetworkTimeout(Runnable::run, TIMEOUT_MILLIS);
		return connection;
	}

	@Override
	public final void close() {
		this.servers.forEach(DatabaseServer::close);
	}

	/** A PostgreSQL primary with a synchronous standby. */
	static final class Postgres extends FaultyDatabase {

		private PostgresServer standby;

		Postgres() throws SQLException {
			this(PostgresServer.start());
		}

		Postgres(PostgresServer server) throws SQLException {
			super(server);
			addStandby((PostgresServer) primary());
			execute("CREATE USER app PASSWORD '" + this.password + "'", "GRANT ALL ON SCHEMA public TO app");
		}

		private void addStandby(PostgresServer primary) {
			this.standby = primary.startStandby();
			this.servers.add(this.standby);
		}

		DatabaseServer standby() {
			return this.standby;
		}

		/**
		 * Promotes the standby, gives it a new standby, and leaves the old primary alone.
		 */
		@Override
		Runnable failOver() {
			DatabaseServer old = primary();
			this.standby.promote();
			this.servers.remove(this.standby);
			this.servers.add(0, this.standby);
			addStandby(this.standby);
			return old::close;
		}

		/**
		 * Also gives the user a schema, in which an instance could create other tables.
		 */
		@Override
		void revoke(String privileges) throws SQLException {
			execute("CREATE SCHEMA AUTHORIZATION app",
					"REVOKE " + privileges + " ON ALL TABLES IN SCHEMA public FROM app");
		}

		/** Fails if an instance has created tables in the user's schema. */
		@Override
		void grantAll() throws SQLException {
			execute("GRANT ALL ON ALL TABLES IN SCHEMA public TO app", "DROP SCHEMA app RESTRICT");
		}

	}

	/** PostgreSQL servers whose failovers Patroni decides and performs. */
	static final class Patroni extends FaultyDatabase {

		Patroni() throws SQLException {
			super(new PatroniCluster());
			execute("CREATE USER app PASSWORD '" + this.password + "'", "GRANT ALL ON SCHEMA public TO app");
		}

		@Override
		Runnable failOver() {
			((PatroniCluster) primary()).awaitPrimary();
			return primary()::restart;
		}

		@Override
		void revoke(String privileges) {
			throw new UnsupportedOperationException("Patroni is tested only with failovers");
		}

		@Override
		void grantAll() {
			throw new UnsupportedOperationException("Patroni is tested only with failovers");
		}

	}

	/** A single MariaDB server. */
	static final class MariaDb extends FaultyDatabase {

		MariaDb(MySqlServer server) throws SQLException {
			super(server);
			execute("CREATE USER app IDENTIFIED BY '" + this.password + "'");
			grantAll();
		}

		/** Also closes the user's connections, which would keep their privileges. */
		@Override
		void revoke(String privileges) throws SQLException {
			execute("REVOKE " + privileges + " ON * FROM app", "KILL USER app");
		}

		@Override
		void grantAll() throws SQLException {
			execute("GRANT ALL ON * TO app");
		}

	}

}
