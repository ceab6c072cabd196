package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import io.submarine.cluster.testing.PostgresServer;
import io.submarine.cluster.testing.SlowFlushes;
import io.submarine.cluster.testing.TcpProxy;
import io.submarine.cluster.testing.TcpProxy.Latency;

/**
 * A PostgreSQL server with the delays of a network and of a network disk. On loopback and
 * a local disk, round trips and commits cost so little that a benchmark would mostly
 * compare Java code. Each system gets a separate database, with the same delays.
 */
final class DistantPostgres implements AutoCloseable {

	private static final int PROBES = 200;

	/** Prevents the correction on a busy machine from removing the delay. */
	private static final long MAX_CORRECTION_NANOS = 300_000;

	private final SlowFlushes flushes = new SlowFlushes();

	private final PostgresServer server = PostgresServer.start(this.flushes);

	private final List<TcpProxy> proxies = new ArrayList<>();

	private final String adminUrl = this.server.createDatabase();

	private final Duration flushDelay;

	private final Duration measuredDelay;

	private Latency latency = Latency.NONE;

	/**
	 * Starts the server.
	 * @param roundTrip the time to add to each round trip
	 * @param flush the time to add to each flush
	 * @param countStatements whether {@link Link#statements()} will be called, which
	 * makes each statement slightly slower
	 */
	DistantPostgres(Duration roundTrip, Duration flush, boolean countStatements) throws IOException, SQLException {
		execute(this.adminUrl, "ALTER SYSTEM SET max_connections = 1000");
		if (countStatements) {
			execute(this.adminUrl, "ALTER SYSTEM SET shared_preload_libraries = pg_stat_statements");
			execute(this.adminUrl, "CREATE EXTENSION pg_stat_statements");
		}
		this.server.crash();
		this.server.restart();
		this.measuredDelay = calibrate(roundTrip);
		this.flushDelay = flush;
		this.flushes.setDelay(flush);
	}

	/**
	 * Subtracts the time that the proxy itself needs from its delay, and returns the time
	 * that it then adds to a round trip.
	 */
	private Duration calibrate(Duration wanted) throws IOException, SQLException {
		try (TcpProxy proxy = new TcpProxy(this.server.port())) {
			String url = proxy.inFrontOf(this.adminUrl);
			for (int warmUp = 0; warmUp < 10; warmUp++) {
				queryTime(url);
			}
			Duration direct = queryTime(this.adminUrl);
			Duration added = wanted;
			long correction = 0;
			for (int attempt = 0; attempt < 4; attempt++) {
				correction = Math.clamp(correction + added.minus(wanted).toNanos(), 0,
						Math.min(wanted.toNanos(), MAX_CORRECTION_NANOS));
				this.latency = Latency.perRoundTrip(wanted.minusNanos(correction));
				proxy.set(this.latency);
				added = queryTime(url).minus(direct);
			}
			return added;
		}
	}

	private static Duration queryTime(String url) throws SQLException {
		double[] nanos = new double[PROBES];
		try (Connection connection = DriverManager.getConnection(url);
				PreparedStatement query = connection.prepareStatement("SELECT 1")) {
			for (int i = 0; i < nanos.length; i++) {
				long begin = System.nanoTime();
				query.execute();
				nanos[i] = System.nanoTime() - begin;
			}
		}
		return Duration.ofNanos((long) Numbers.median(nanos));
	}

	void delayFlushes(Duration delay) {
		this.flushes.setDelay(delay);
	}

	Link createDatabase() throws IOException {
		TcpProxy proxy = new TcpProxy(this.server.port());
		this.proxies.add(proxy);
		proxy.set(this.latency);
		return new Link(proxy, this.server.createDatabase());
	}

	/** Returns the flushes so far, which all databases share. */
	long flushes() {
		return this.flushes.count();
	}

	/** Returns the process whose descendants serve the connections. */
	ProcessHandle mainProcess() throws SQLException {
		long pid = number(this.adminUrl, "SELECT split_part(pg_read_file('postmaster.pid'), E'\\n', 1)::int");
		return ProcessHandle.of(pid).orElseThrow();
	}

	void forgetStatements() throws SQLException {
		execute(this.adminUrl, "SELECT pg_stat_statements_reset()");
	}

	/** Describes the server and its delays for the heading of a report. */
	String describe() throws SQLException {
		return String.format(Locale.ROOT,
				"PostgreSQL %d, with %.2f ms more for each round trip (measured) and %.2f ms more for each flush",
				number(this.adminUrl, "SHOW server_version_num") / 10_000, this.measuredDelay.toNanos() / 1e6,
				this.flushDelay.toNanos() / 1e6);
	}

	private static void execute(String url, String sql) throws SQLException {
		try (Connection connection = DriverManager.getConnection(url);
				Statement statement = connection.createStatement()) {
			statement.execute(sql);
		}
	}

	private static long number(String url, String sql) throws SQLException {
		try (Connection connection = DriverManager.getConnection(url);
				Statement statement = connection.createStatement();
				ResultSet row = statement.executeQuery(sql)) {
			row.next();
			return row.getLong(1);
		}
	}

	@Override
	public void close() throws IOException {
		try (this.flushes; this.server) {
			for (TcpProxy proxy : this.proxies) {
				proxy.close();
			}
		}
	}

	/** The database of one system, behind a separate proxy. */
	final class Link {

		private final TcpProxy proxy;

		private final String directUrl;

		private Link(TcpProxy proxy, String directUrl) {
			this.proxy = proxy;
			this.directUrl = directUrl;
		}

		/** Returns the JDBC URL whose round trips are delayed and counted. */
		String url() {
			return this.proxy.inFrontOf(this.directUrl);
		}

		long roundTrips() {
			return this.proxy.roundTrips();
		}

		/** Counts the rows of a table, without adding to the round trips. */
		long rows(String table) {
			try {
				return number(this.directUrl, "SELECT count(*) FROM " + table);
			}
			catch (SQLException ex) {
				throw new IllegalStateException("Failed to count the rows of " + table, ex);
			}
		}

		/**
		 * Returns the statements since {@link DistantPostgres#forgetStatements()}, with
		 * the most expensive first. Statements that start alike are added up, because
		 * PostgreSQL counts each length of a list of values separately.
		 */
		List<Executions> statements() throws SQLException {
			try (Connection connection = DriverManager.getConnection(DistantPostgres.this.adminUrl);
					PreparedStatement query = connection.prepareStatement("""
							SELECT left(regexp_replace(regexp_replace(query, '[$-]?\\d+(, *[$-]?\\d+)*', 'N', 'g'),
								'\\s+', ' ', 'g'), 110), sum(calls), sum(rows), sum(total_exec_time)
							FROM pg_stat_statements JOIN pg_database d ON d.oid = dbid
							WHERE datname = ? GROUP BY 1 ORDER BY 4 DESC""")) {
				query.setString(1, this.directUrl.replaceFirst(".*/(\\w+)\\?.*", "$1"));
				List<Executions> statements = new ArrayList<>();
				try (ResultSet row = query.executeQuery()) {
					while (row.next()) {
						statements
							.add(new Executions(row.getString(1), row.getLong(2), row.getLong(3), row.getDouble(4)));
					}
				}
				return statements;
			}
		}

	}

	/** The totals of one SQL statement. Its time includes waits, but not the commit. */
	record Executions(String sql, long calls, long rows, double millis) {
	}

}
