package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

import javax.sql.DataSource;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.jdbc.OutboxLocation.State;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * The relay's connection to the database of one outbox, and the table that it finds or
 * creates there. Thread-safe.
 * <p>
 * The application's threads never use this connection or open it. A routing data source
 * would give them the database of their tenant, and the relay only reads the default one.
 */
public final class OutboxDatabase {

	static final int TIMEOUT_SECONDS = 5;

	private static final int DDL_TIMEOUT_SECONDS = 120;

	/** How long a transaction waits for the search for the table, or for its creation. */
	private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(10);

	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

	private static final Logger logger = Loggers.get(OutboxDatabase.class);

	private final DataSource dataSource;

	private final String name;

	private final boolean isolated;

	private final Clock clock;

	private final ThreadFactory threads = new DaemonThreads("cluster-outbox-search");

	private final RateLimitedLog warnings = new RateLimitedLog(logger);

	private final RateLimitedLog fallbackLog = new RateLimitedLog(logger);

	/** The routes that do not lead to the table, with the time of their check. */
	private final Map<String, Long> rejected = new ConcurrentHashMap<>();

	private final AtomicReference<@Nullable FutureTask<?>> search = new AtomicReference<>();

	private volatile @Nullable OutboxRoutes routes;

	private volatile @Nullable OutboxSql lastUsable;

	private volatile @Nullable Setup setup;

	@GuardedBy("this")
	private @Nullable Statements statements;

	/** Whether the table must be looked up before the next statement. */
	@GuardedBy("this")
	private boolean inDoubt = true;

	/** Whether the last lookup has failed, while no table was known. */
	@GuardedBy("this")
	private boolean unreachable;

	@GuardedBy("this")
	private @Nullable SQLException ddlFailure;

	@GuardedBy("this")
	private long nextDdlNanos;

	@GuardedBy("this")
	private long nextReconnectNanos;

	/**
	 * Creates an instance without connecting.
	 * @param name the value of the column {@code name}
	 * @param isolated whether the name belongs to this instance of a test alone. A
	 * dropped table is then created again, because no restore is to be expected
	 */
	public OutboxDatabase(DataSource dataSource, String name, boolean isolated, Clock clock) {
		this.dataSource = dataSource;
		this.name = name;
		this.isolated = isolated;
		this.clock = clock;
		this.nextDdlNanos = clock.nanoTime();
		this.nextReconnectNanos = clock.nanoTime();
	}

	public String name() {
		return this.name;
	}

	long nanoTime() {
		return this.clock.nanoTime();
	}

	/**
	 * Signals that the application's migrations have run. Until then, the table is
	 * neither created nor reported as missing.
	 */
	public void migrated(Setup setup) {
		this.setup = setup;
	}

	public @Nullable Setup setup() {
		return this.setup;
	}

	/** Returns whether the relay competes with the application for few connections. */
	public boolean mayLackConnection() {
		try {
			return !sparesConnection() && !Connections.isHikari(this.dataSource);
		}
		catch (RuntimeException noDefaultTarget) {
			return false;
		}
	}

	private boolean sparesConnection() {
		Setup known = this.setup;
		return known != null && known.sparesConnection();
	}

	/** Returns the statement that inserts a row, after a connection has been accepted. */
	public String insertStatement() {
		return Objects.requireNonNull(this.lastUsable).insert;
	}

	/** Returns whether a connection of the application leads to the relay's table. */
	public boolean isReachedBy(Connection connection) throws SQLException {
		OutboxRoutes known = this.routes;
		if (known != null && known.location.state() == State.UNSUPPORTED) {
			return false;
		}
		String route = OutboxRoutes.routeOf(connection);
		if (known != null && known.accepts(route)) {
			return true;
		}
		Long checked = this.rejected.get(route);
		if (checked != null && nanoTime() - checked < RETRY_NANOS) {
			return false;
		}
		if (known != null && known.confirms(route, connection)) {
			return true;
		}
		// The application may have moved on to another server before the relay.
		awaitSearch(SEARCH_TIMEOUT, known != null && known.location.state() != State.MISSING);
		OutboxRoutes found = this.routes;
		if (found != null && found.confirms(route, connection)) {
			return true;
		}
		if (this.rejected.size() >= OutboxRoutes.MAX_ROUTES) {
			this.rejected.clear();
		}
		this.rejected.put(route, nanoTime());
		return false;
	}

	/**
	 * Looks for the table on another thread, and waits for the result. Concurrent callers
	 * share one search.
	 */
	public void awaitSearch(Duration timeout, boolean reconnect) {
		FutureTask<?> created = new FutureTask<>(() -> search(reconnect));
		FutureTask<?> current = Objects.requireNonNull(
				this.search.updateAndGet((running) -> (running == null || running.isDone()) ? created : running));
		if (current.equals(created)) {
			DaemonThreads.start("the search for the outbox", this.threads, created);
		}
		await(current, timeout);
	}

	private void await(FutureTask<?> search, Duration timeout) {
		// An interrupted transaction must still use the outbox.
		boolean interrupted = Thread.interrupted();
		try {
			search.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
		}
		catch (InterruptedException ex) {
			interrupted = true;
		}
		catch (ExecutionException | TimeoutException ex) {
			logger.debug("Failed to find the table of the outbox '{}'", this.name, ex);
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

	private synchronized boolean search(boolean reconnect) throws SQLException {
		if (reconnect && this.statements != null && nanoTime() - this.nextReconnectNanos >= 0) {
			this.nextReconnectNanos = nanoTime() + RETRY_NANOS;
			this.statements.reconnectLater();
		}
		return lookUp().isUsable();
	}

	/** Lets the next statement look for a missing table even after a failure. */
	synchronized void beginSweep() {
		this.unreachable = false;
	}

	/**
	 * Runs work on the table.
	 * @param withoutTable the result if there is no table, and therefore no rows
	 */
	synchronized <T> T run(T withoutTable, Work<T> work) throws SQLException {
		OutboxSql sql = usableTable();
		if (sql == null) {
			return withoutTable;
		}
		try {
			return work.apply(statements(), sql);
		}
		catch (SQLException ex) {
			this.inDoubt = true;
			if (SqlFailure.of(ex) == SqlFailure.NO_TABLE) {
				lookUp();
				return withoutTable;
			}
			throw ex;
		}
	}

	@GuardedBy("this")
	private @Nullable OutboxSql usableTable() throws SQLException {
		OutboxRoutes known = this.routes;
		if (this.unreachable || (known != null && known.location.state() == State.UNSUPPORTED)) {
			return null;
		}
		if (known != null && known.sql != null && !this.inDoubt) {
			return known.sql;
		}
		OutboxLocation found;
		try {
			found = lookUp();
		}
		catch (SQLException ex) {
			// An application without the table must not depend on its database.
			if (this.lastUsable != null || (known == null && !this.isolated)) {
				throw ex;
			}
			logger.debug("Failed to look for the table of the outbox '{}'", this.name, ex);
			this.unreachable = true;
			return null;
		}
		if (!found.isUsable() && mayHaveRows(found)) {
			SQLException failure = failureOf(found);
			// The connection may still lead to a former primary.
			if (found.state() != State.OUTDATED) {
				statements().disconnect();
			}
			throw new SQLException(explain(failure), failure.getSQLState(), failure);
		}
		return found.isUsable() ? this.lastUsable : null;
	}

	/** A transaction manager for a replica has no rows, and must not fail any call. */
	@GuardedBy("this")
	private boolean mayHaveRows(OutboxLocation table) throws SQLException {
		if (table.schema().isEmpty()) {
			return false;
		}
		try {
			return this.lastUsable != null
					|| statements().finds("SELECT 1 FROM " + table.table() + " WHERE name = ? LIMIT 1", this.name);
		}
		catch (SQLException ex) {
			if (SqlFailure.of(ex) == SqlFailure.NO_PRIVILEGE) {
				return false;
			}
			throw ex;
		}
	}

	@GuardedBy("this")
	private OutboxLocation lookUp() throws SQLException {
		OutboxLocation found = find();
		Setup allowed = this.setup;
		if (allowed != null && allowed.createsTable() && isDdlDue(found)) {
			found = create(found);
		}
		// A demoted primary or a former user says nothing about the application's
		// connections, whose transactions must continue.
		boolean onlyTheRelay = this.lastUsable != null
				&& (found.state() == State.READ_ONLY || found.state() == State.DENIED);
		OutboxRoutes known = this.routes;
		if (!onlyTheRelay && (known == null || !known.location.equals(found))) {
			publish(found);
		}
		if (allowed != null && !found.isUsable() && found.state() != State.UNSUPPORTED
				&& found.state() != State.READ_ONLY && this.statements != null) {
			this.warnings.warn(("The outbox '%s' is not available. Inside transactions, tasks are refused, and events "
					+ "can be lost in a crash. %s")
				.formatted(this.name, explain(failureOf(found))));
		}
		this.inDoubt = !found.isUsable();
		this.unreachable = false;
		return found;
	}

	@GuardedBy("this")
	private void publish(OutboxLocation found) throws SQLException {
		if (found.isUsable()) {
			OutboxSql sql = new OutboxSql(statements().connect(), found.table());
			String route = statements().withConnection(OutboxRoutes::routeOf);
			this.lastUsable = sql;
			this.routes = new OutboxRoutes(found, sql, route);
		}
		else {
			this.routes = new OutboxRoutes(found, null, "");
		}
		this.rejected.clear();
	}

	@GuardedBy("this")
	private OutboxLocation find() throws SQLException {
		try {
			if (this.routes == null) {
				SupportedDatabases.checkProduct(statements(), statements().connect().schema);
			}
			return statements().withConnection(OutboxLocation::find);
		}
		catch (ClusterStartException ex) {
			return unsupported(ex);
		}
		catch (SQLException ex) {
			// Other products use PostgreSQL's driver, but lack its catalog or settings.
			if (this.routes == null && ex.getErrorCode() == 0 && String.valueOf(ex.getSQLState()).matches("(42|0A).*")
					&& SqlFailure.of(ex) != SqlFailure.NO_PRIVILEGE) {
				return unsupported(ex);
			}
			throw ex;
		}
		catch (RuntimeException ex) {
			if (this.lastUsable != null) {
				throw new SQLException(ex);
			}
			// A routing data source may have no default target, or none yet.
			logger.debug("The DataSource of the outbox '{}' provides no connection", this.name, ex);
			disconnect();
			return OutboxLocation.MISSING;
		}
	}

	@GuardedBy("this")
	private OutboxLocation unsupported(Exception cause) {
		logger.info("The transactions of '{}' have no outbox, because it requires PostgreSQL, MySQL, MariaDB or H2",
				this.name);
		logger.debug("The database of the outbox is not supported", cause);
		disconnect();
		return OutboxLocation.UNSUPPORTED;
	}

	/**
	 * A table that disappears later is not replaced, because that could break the restore
	 * or the migration that has removed it.
	 */
	@GuardedBy("this")
	private boolean isDdlDue(OutboxLocation table) {
		return (table.state() == State.MISSING || table.state() == State.OUTDATED) && this.statements != null
				&& (this.lastUsable == null || this.isolated) && nanoTime() - this.nextDdlNanos >= 0
				&& (this.ddlFailure == null || SqlFailure.of(this.ddlFailure) != SqlFailure.NO_PRIVILEGE);
	}

	@GuardedBy("this")
	private OutboxLocation create(OutboxLocation before) throws SQLException {
		// The database or the pool may not allow a second connection.
		disconnect();
		Statements ddl = new Statements(source(), DDL_TIMEOUT_SECONDS, false, this.clock);
		try {
			OutboxSchema.apply(ddl);
			this.ddlFailure = null;
			logger.info("{} the table submarine_outbox in the schema '{}'",
					(before.state() == State.MISSING) ? "Created" : "Upgraded", ddl.withConnection(Schema::name));
		}
		catch (SQLException ex) {
			// Another instance may have been faster.
			this.ddlFailure = ex;
		}
		finally {
			ddl.close();
		}
		OutboxLocation found = find();
		this.nextDdlNanos = nanoTime() + (found.isUsable() ? 0 : RETRY_NANOS);
		return found;
	}

	@GuardedBy("this")
	private SQLException failureOf(OutboxLocation table) {
		String attempt = (this.ddlFailure != null)
				? ", and the library failed to change that: " + String.valueOf(this.ddlFailure.getMessage()) : "";
		return switch (table.state()) {
			case OUTDATED -> SqlFailure.OUTDATED_OUTBOX.exception(OutboxSchema.MISSING_KEYS + attempt);
			case READ_ONLY -> SqlFailure.READ_ONLY.exception(LogSql.REPLICA_DETAIL);
			case DENIED -> SqlFailure.NO_PRIVILEGE.exception("on " + table.table());
			default -> SqlFailure.NO_TABLE.exception("the database has no table submarine_outbox" + attempt);
		};
	}

	@GuardedBy("this")
	private String explain(SQLException cause) throws SQLException {
		SqlFailure failure = SqlFailure.of(cause);
		OutboxSql sql = this.lastUsable;
		String file = (sql != null) ? sql.schema.file() : statements().withConnection(Schema::of).file();
		String grant = "SELECT, INSERT and DELETE on submarine_outbox.";
		return failure.describe(cause) + " " + switch (failure) {
			case NO_TABLE ->
				"Run the file %s from the jar submarine-cluster-autoconfigure, and grant %s".formatted(file, grant);
			case NO_PRIVILEGE -> "Grant " + grant;
			case READ_ONLY -> "Connect the transaction manager to the writable primary database.";
			default -> failure.remedy(file, true);
		};
	}

	@GuardedBy("this")
	private Statements statements() {
		if (this.statements == null) {
			this.statements = new Statements(source(), TIMEOUT_SECONDS, true, this.clock);
		}
		return this.statements;
	}

	private ConnectionSource source() {
		if (Connections.isHikari(this.dataSource)) {
			return new FallbackSource(new PrivatePool(this.dataSource, "submarine-cluster-outbox", this.clock), false,
					this.fallbackLog, this.clock);
		}
		return new ConnectionSource() {

			@Override
			public Connection get() throws SQLException {
				return Objects.requireNonNull(OutboxDatabase.this.dataSource.getConnection());
			}

			@Override
			public boolean mayKeep() {
				return sparesConnection();
			}

		};
	}

	/** Closes the connection. A later call reconnects. */
	void close() {
		FutureTask<?> running = this.search.get();
		if (running != null) {
			await(running, SEARCH_TIMEOUT);
		}
		synchronized (this) {
			disconnect();
		}
	}

	@GuardedBy("this")
	private void disconnect() {
		if (this.statements != null) {
			this.statements.close();
			this.statements = null;
		}
	}

	/**
	 * The settings that are known once the application's migrations have run.
	 *
	 * @param createsTable whether the table is created or upgraded
	 * @param sparesConnection whether the relay may keep a connection of a data source
	 * that it cannot copy. Otherwise, it borrows one for each statement
	 */
	public record Setup(boolean createsTable, boolean sparesConnection) {
	}

	/** Work with the relay's connection, and the SQL for its table. */
	interface Work<T> {

		T apply(Statements statements, OutboxSql sql) throws SQLException;

	}

}
