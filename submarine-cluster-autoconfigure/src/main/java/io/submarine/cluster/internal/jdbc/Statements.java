package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Executes statements one at a time on one connection, in auto-commit mode and with
 * timeouts. The connection is replaced after a failure. This class is thread-safe.
 */
final class Statements {

	private static final int MAX_ATTEMPTS = 5;

	private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

	/** The content that certainly fits into the buffers of a socket. */
	private static final int BUFFERED_BYTES = 16_384;

	private final ConnectionSource connections;

	private final int timeoutSeconds;

	private final boolean permanent;

	/** Whether a direct session of PostgreSQL enforces the timeout on the server. */
	private final boolean serverTimeout;

	private final Clock clock;

	@GuardedBy("this")
	private @Nullable Session session;

	private volatile @Nullable LogSql sql;

	private volatile boolean direct;

	private volatile boolean outdated;

	private volatile @Nullable Long idleSinceNanos;

	@GuardedBy("this")
	private boolean closed;

	/**
	 * Creates an instance without connecting.
	 * @param permanent whether the connection is used all the time, and is therefore kept
	 * between statements
	 */
	Statements(ConnectionSource connections, int timeoutSeconds, boolean permanent, Clock clock) {
		this(connections, timeoutSeconds, permanent, true, clock);
	}

	private Statements(ConnectionSource connections, int timeoutSeconds, boolean permanent, boolean serverTimeout,
			Clock clock) {
		this.serverTimeout = serverTimeout;
		this.connections = connections;
		this.timeoutSeconds = timeoutSeconds;
		this.permanent = permanent;
		this.clock = clock;
	}

	/**
	 * Creates an instance with a permanent connection that is suitable for {@link #call}.
	 */
	static Statements forAppends(ConnectionSource connections, int timeoutSeconds, Clock clock) {
		return new Statements(connections, timeoutSeconds, true, false, clock);
	}

	/**
	 * Obtains the connection for the next statement, and returns the SQL for its
	 * database.
	 */
	synchronized LogSql connect() throws SQLException {
		if (this.closed) {
			throw new SQLException("The cluster has closed its database connections", "08003");
		}
		if (this.outdated) {
			this.outdated = false;
			disconnect();
		}
		if (this.session == null) {
			Session opened = new Session(this.connections.get(), this.timeoutSeconds);
			try {
				Schema schema = opened.configure();
				if (this.sql == null || !this.sql.schema.equals(schema)) {
					this.sql = new LogSql(schema);
				}
				this.direct = this.permanent && schema.isPostgres() && this.connections.isPrivate()
						&& Postgres.isDirect(opened.connection);
				if (this.direct) {
					Postgres.tune(opened.connection, this.serverTimeout ? this.timeoutSeconds : 0);
				}
			}
			catch (SQLException | RuntimeException ex) {
				opened.close();
				throw ex;
			}
			this.session = opened;
		}
		return Objects.requireNonNull(this.sql);
	}

	/**
	 * Returns whether the last connection was a private session of PostgreSQL.
	 */
	boolean isDirect() {
		return this.direct;
	}

	boolean mayBePostgres() {
		LogSql known = this.sql;
		return known == null || known.schema.isPostgres();
	}

	void execute(String statement) throws SQLException {
		run(statement, Kind.PLAIN, 1, PreparedStatement::executeUpdate);
	}

	/**
	 * Executes a write, and returns whether it has changed a row only if the commit is as
	 * durable as the database can make it.
	 * <p>
	 * A commit that is canceled while it waits for a synchronous standby cannot be rolled
	 * back, so the database reports success although a failover would lose the commit.
	 * Our own timeout must still cancel statements, because each abandoned statement
	 * would otherwise occupy a connection of the database.
	 */
	boolean update(String statement, Object... parameters) throws SQLException {
		return write(statement, MAX_ATTEMPTS, Set.of(), parameters);
	}

	/**
	 * Returns whether a row was inserted, which is not the case if its key exists.
	 */
	boolean insert(String statement, Object... parameters) throws SQLException {
		return write(statement, MAX_ATTEMPTS, Set.of(SqlFailure.DUPLICATE_KEY), parameters);
	}

	/**
	 * Sends an insert once, which changes nothing if it loses a race.
	 */
	boolean tryInsert(String statement, Object... parameters) throws SQLException {
		return write(statement, 1, Set.of(SqlFailure.DUPLICATE_KEY, SqlFailure.ROLLED_BACK), parameters);
	}

	private boolean write(String statement, int attempts, Set<SqlFailure> lostRace, Object[] parameters)
			throws SQLException {
		boolean postgres = connect().schema.isPostgres();
		try {
			return run(statement, postgres ? Kind.DURABLE : Kind.PLAIN, attempts,
					confirmed(postgres, (prepared) -> postgres ? hasResult(prepared) : prepared.executeUpdate() > 0),
					parameters);
		}
		catch (SQLException ex) {
			if (lostRace.contains(SqlFailure.of(ex))) {
				return false;
			}
			throw ex;
		}
	}

	private static boolean hasResult(PreparedStatement query) throws SQLException {
		try (ResultSet result = query.executeQuery()) {
			return result.next();
		}
	}

	/**
	 * Runs work that calls a PostgreSQL procedure once, and checks the procedure's
	 * commits as {@link #update} does. The call is never canceled, because that would
	 * make its commit visible without the standby. The procedure must limit its other
	 * waits, and the network timeout abandons it.
	 */
	<T> T call(String statement, Work<PreparedStatement, T> work, Object... parameters) throws SQLException {
		return run(statement, Kind.PROCEDURE, 1, confirmed(true, work), parameters);
	}

	private <T> Work<PreparedStatement, T> confirmed(boolean postgres, Work<PreparedStatement, T> write) {
		return (prepared) -> {
			long sent = this.clock.nanoTime();
			T result = write.apply(prepared);
			if (postgres) {
				Postgres.checkConfirmed(prepared);
			}
			if (this.clock.nanoTime() - sent >= TimeUnit.SECONDS.toNanos(this.timeoutSeconds)) {
				throw SqlFailure.UNCONFIRMED.exception("it took longer than %s s".formatted(this.timeoutSeconds));
			}
			return result;
		};
	}

	/** Returns whether a query has a result. */
	boolean finds(String statement, Object... parameters) throws SQLException {
		return !query(statement, ResultSet::getRow, parameters).isEmpty();
	}

	<T> List<T> query(String statement, Work<ResultSet, T> mapper, Object... parameters) throws SQLException {
		return run(statement, Kind.PLAIN, MAX_ATTEMPTS, (prepared) -> {
			try (ResultSet result = prepared.executeQuery()) {
				List<T> rows = new ArrayList<>();
				while (result.next()) {
					rows.add(mapper.apply(result));
				}
				return rows;
			}
		}, parameters);
	}

	/** Runs work that executes a prepared query and reads its results. */
	<T> T read(String statement, Work<PreparedStatement, T> work, Object... parameters) throws SQLException {
		return run(statement, Kind.PLAIN, MAX_ATTEMPTS, work, parameters);
	}

	/**
	 * Runs work that executes SQL with literal values. Unlike other statements, that SQL
	 * is not kept for reuse.
	 */
	<T> T withStatement(Work<Statement, T> work) throws SQLException {
		return repeat(MAX_ATTEMPTS, (current) -> current.withStatement(work));
	}

	private <T> T run(String statement, Kind kind, int attempts, Work<PreparedStatement, T> work, Object... parameters)
			throws SQLException {
		return repeat(attempts, (current) -> {
			boolean timed = switch (kind) {
				case PLAIN -> !this.direct || !this.serverTimeout;
				// The server's timeout does not cover a commit's wait for the standby.
				case DURABLE -> true;
				case PROCEDURE -> false;
			};
			PreparedStatement prepared = current.prepare(statement, kind == Kind.DURABLE, timed);
			boolean large = false;
			for (int i = 0; i < parameters.length; i++) {
				large |= parameters[i] instanceof byte[] bytes && bytes.length > BUFFERED_BYTES;
				prepared.setObject(i + 1, parameters[i]);
			}
			return large ? runDetached(current, new FutureTask<>(() -> work.apply(prepared))) : work.apply(prepared);
		});
	}

	/** Repeats work for as long as the database rolls it back because of a conflict. */
	private <T> T repeat(int attempts, Work<Session, T> work) throws SQLException {
		for (int attempt = 1;; attempt++) {
			try {
				return withSession(work);
			}
			catch (SQLException ex) {
				if (SqlFailure.of(ex) != SqlFailure.ROLLED_BACK || attempt == attempts) {
					throw ex;
				}
				// Victims of a deadlock that return together cause the next one.
				Scheduler.SYSTEM.park(Duration.ofMillis(ThreadLocalRandom.current().nextInt(10 << attempt)));
			}
		}
	}

	/**
	 * Sends a large statement on another thread. The network timeout does not apply to a
	 * write that a frozen database has stopped reading, and with TLS, not even closing
	 * the socket ends it.
	 */
	private synchronized <T> T runDetached(Session current, FutureTask<T> statement) throws SQLException {
		DaemonThreads.create("submarine-cluster-statement", statement).start();
		try {
			return statement.get(this.timeoutSeconds + 1L, TimeUnit.SECONDS);
		}
		catch (ExecutionException ex) {
			throw (ex.getCause() instanceof SQLException cause) ? cause : new SQLException(ex);
		}
		catch (TimeoutException | InterruptedException ex) {
			this.session = null;
			DaemonThreads.create("submarine-cluster-abort", () -> {
				current.abort();
				current.close();
			}).start();
			if (ex instanceof InterruptedException) {
				Thread.currentThread().interrupt();
			}
			throw new SQLTimeoutException("the cluster has stopped waiting for a large write", ex);
		}
	}

	/** Runs work on the connection, which that work must not close or keep. */
	<T extends @Nullable Object> T withConnection(Work<Connection, T> work) throws SQLException {
		return withSession((current) -> work.apply(current.connection));
	}

	private synchronized <T extends @Nullable Object> T withSession(Work<Session, T> work) throws SQLException {
		connect();
		Session current = Objects.requireNonNull(this.session);
		this.idleSinceNanos = null;
		try {
			return work.apply(current);
		}
		catch (SQLException ex) {
			// After a failover, an open connection can still lead to the former primary.
			// After a rotation of the credentials, its user may have lost its privileges.
			SqlFailure failure = SqlFailure.of(ex);
			if (!failure.isRefusal() || failure == SqlFailure.READ_ONLY || failure == SqlFailure.NO_PRIVILEGE) {
				disconnect();
			}
			throw ex;
		}
		finally {
			this.idleSinceNanos = this.clock.nanoTime();
			if (!this.permanent || !this.connections.mayKeep()) {
				release();
			}
		}
	}

	/**
	 * Closes the connection if it has not been used for a while. Never waits.
	 */
	void disconnectIfIdle() {
		Long since = this.idleSinceNanos;
		if (since != null && this.clock.nanoTime() - since >= IDLE_NANOS) {
			this.idleSinceNanos = null;
			DaemonThreads.create("submarine-cluster-disconnect", this::disconnect).start();
		}
	}

	/**
	 * Makes the next statement use a new connection, without waiting for the current one.
	 */
	void reconnectLater() {
		this.outdated = true;
	}

	@GuardedBy("this")
	private void release() {
		Session current = this.session;
		this.session = null;
		if (current != null) {
			current.close();
		}
	}

	synchronized void disconnect() {
		release();
		this.connections.discard();
	}

	synchronized void close() {
		this.closed = true;
		release();
		this.connections.reset();
	}

	private enum Kind {

		PLAIN, DURABLE, PROCEDURE

	}

	/**
	 * A function that uses JDBC.
	 */
	interface Work<S, T extends @Nullable Object> {

		T apply(S source) throws SQLException;

	}

}
