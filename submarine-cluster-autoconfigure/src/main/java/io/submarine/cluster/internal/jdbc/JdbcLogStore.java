package io.submarine.cluster.internal.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLSyntaxErrorException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.instance.QuorumWait;
import io.submarine.cluster.internal.sqllog.LogRow;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.sqllog.Seal;
import io.submarine.cluster.internal.sqllog.Written;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The {@link LogStore} for PostgreSQL, MySQL, MariaDB and H2.
 */
public final class JdbcLogStore implements LogStore {

	/**
	 * The length of the columns that contain names.
	 */
	public static final int MAX_NAME_LENGTH = 255;

	/**
	 * The time after which an append or a poll is canceled. If the database does not
	 * respond, the connection is closed one second later. The procedure
	 * {@code submarine_append} repeats this value.
	 */
	static final int TIMEOUT_SECONDS = 3;

	private static final Logger logger = Loggers.get(JdbcLogStore.class);

	private static final int DELETED_ROWS_PER_STEP = 1000;

	private static final Duration CONNECTION_RETRY_DELAY = Duration.ofMillis(500);

	private final String name;

	private final Supplier<DataSource> dataSource;

	private final Runnable migrations;

	private final Duration startupTimeout;

	private final Clock clock;

	private final TableSetup tables;

	private volatile @Nullable Connections connections;

	private volatile String schemaFile = Schema.FILES;

	private volatile Consumer<String> urlCheck = (url) -> {
	};

	private volatile Maintenance<?> tableCheck = (statements, sql) -> true;

	private volatile boolean started;

	private volatile boolean appendFailed;

	/**
	 * Creates a store without connecting to the database.
	 * @param name the value of the column {@code name} in all rows of the cluster
	 * @param createSchema whether missing tables are created
	 * @param dataSource called each time the store is opened
	 * @param migrations runs the application's database migrations before the tables are
	 * checked. A migration may prepare this store again
	 * @param startupTimeout how long the startup waits while the database has reached a
	 * connection limit
	 */
	public JdbcLogStore(String name, boolean createSchema, Supplier<DataSource> dataSource, Runnable migrations,
			Duration startupTimeout, Clock clock) {
		this.name = name;
		this.dataSource = dataSource;
		this.migrations = migrations;
		this.startupTimeout = startupTimeout;
		this.clock = clock;
		this.tables = new TableSetup(name, createSchema);
	}

	/** Sets the startup check that gets the database's URL. */
	public void checkUrlWith(Consumer<String> check) {
		this.urlCheck = check;
	}

	/** Sets the startup check that runs before any table or row is created. */
	void checkTablesWith(Maintenance<?> check) {
		this.tableCheck = check;
	}

	/**
	 * Returns the part of a row's name that the user has configured.
	 */
	static String displayName(String rowName) {
		return rowName.substring(rowName.indexOf('/') + 1);
	}

	/**
	 * {@inheritDoc} Further calls do nothing until the store is closed.
	 * @throws ClusterStartException if the database cannot be used
	 */
	@Override
	public void prepare() {
		if (this.started) {
			return;
		}
		long begun = this.clock.nanoTime();
		for (int attempt = 1;; attempt++) {
			try {
				start(connections(attempt > 1));
				return;
			}
			catch (SQLException ex) {
				SqlFailure failure = SqlFailure.of(ex);
				if (failure != SqlFailure.CONNECTION_LIMIT
						|| (attempt > 1 && this.clock.nanoTime() - begun >= this.startupTimeout.toNanos())) {
					throw new ClusterStartException("Cluster '%s' cannot start in database mode. %s".formatted(
							displayName(this.name), failure.describe(ex)), failure.remedy(this.schemaFile, false), ex);
				}
				if (attempt == 2) {
					logger.warn(
							"The startup of cluster '{}' waits for a database connection for up to {} s "
									+ "(submarine.cluster.startup-timeout). {}",
							displayName(this.name), this.startupTimeout.toSeconds(), explain(ex));
				}
			}
			finally {
				if (!this.started) {
					close();
				}
			}
			QuorumWait.pauseStartup("for a database connection");
			Scheduler.SYSTEM.park(CONNECTION_RETRY_DELAY);
		}
	}

	private void start(Connections opened) throws SQLException {
		Schema schema = opened.maintenance.withConnection(Schema::of);
		this.schemaFile = schema.file();
		this.urlCheck.accept(schema.url());
		// Flyway rejects a schema that already contains other tables. A migration can
		// also drop our tables or grant the privileges for them.
		this.migrations.run();
		LogSql sql = opened.maintenance.connect();
		this.tableCheck.apply(opened.maintenance, sql);
		this.tables.atStartup(opened.maintenance, sql);
		// The connections are taken before the application can exhaust its pool.
		opened.writes.withConnection(Schema::of);
		opened.reads.withConnection(Schema::of);
		if (opened.areShared()) {
			logger.info("Cluster '{}' keeps two connections of the application's DataSource, and borrows a third one "
					+ "for snapshots, because only a Hikari pool can be copied.", displayName(this.name));
		}
		this.started = true;
	}

	@Override
	public Written append(RowId anchor, long tag, long writer, ByteString content, boolean announce) {
		Statements writes = connections().writes;
		boolean blocked = this.appendFailed && call(writes, false, (sql) -> isHeadLocked(writes, sql));
		return call(writes, true, (sql) -> {
			this.appendFailed = true;
			try {
				Written written = new LogAppend(this.name, anchor, tag, writer, content, announce).execute(writes, sql);
				this.appendFailed = false;
				return written;
			}
			catch (SQLException ex) {
				if (LogAppend.mayHaveInserted(sql, ex)) {
					throw new LogStoreException(SqlFailure.of(ex).problem(), explain(ex), true, ex);
				}
				throw (blocked && SqlFailure.of(ex) == SqlFailure.TIMEOUT)
						? SqlFailure.HEAD_LOCKED.exception(String.valueOf(ex.getMessage()), ex) : ex;
			}
		});
	}

	/**
	 * Returns whether another session holds the head row on MySQL, where the timeout of
	 * an append does not name its cause.
	 */
	private boolean isHeadLocked(Statements writes, LogSql sql) throws SQLException {
		this.appendFailed = false;
		try {
			return sql.schema.isMySql() && !writes.finds(LogSql.UNLOCKED_HEAD, this.name);
		}
		catch (SQLSyntaxErrorException ex) {
			// MySQL demands a privilege for this query that the append does not need.
			return false;
		}
	}

	@Override
	public List<LogRow> poll(long anchorIndex) {
		Connections opened = connections();
		opened.maintenance.disconnectIfIdle();
		return call(opened.reads, false, (sql) -> new LogPoll(this.name, anchorIndex).execute(opened.reads, sql));
	}

	@Override
	public Map<RowId, ByteString> contents(long firstIndex, long lastIndex) {
		Statements reads = connections().reads;
		return call(reads, false,
				(sql) -> reads.query(LogSql.CONTENTS,
						(row) -> Map.entry(rowId(row), UnsafeByteOperations.unsafeWrap(row.getBytes(3))), this.name,
						firstIndex, lastIndex))
			.stream()
			.collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
	}

	@Override
	public @Nullable RowId newestRow(RowId anchor) {
		Statements writes = connections().writes;
		List<RowId> rows = call(writes, false, (sql) -> writes.query(LogSql.NEWEST_ROW, JdbcLogStore::rowId, this.name,
				anchor.index(), this.name, anchor.index(), anchor.tag()));
		return rows.isEmpty() ? null : rows.getFirst();
	}

	private static RowId rowId(ResultSet row) throws SQLException {
		return new RowId(row.getLong(1), row.getLong(2));
	}

	@Override
	public @Nullable ByteString readChunk(RowId row, int chunk) {
		List<byte[]> rows = maintain(false, (statements, sql) -> statements.query(LogSql.CHUNK,
				(found) -> found.getBytes(1), this.name, row.index(), row.tag(), chunk));
		return rows.isEmpty() ? null : UnsafeByteOperations.unsafeWrap(rows.getFirst());
	}

	@Override
	public long firstIndex() {
		return maintain(false, (statements, sql) -> firstIndex(statements, "submarine_log", 0));
	}

	private long firstIndex(Statements statements, String table, long atLeast) throws SQLException {
		return statements.query(LogSql.FIRST_INDEX.formatted(table), (row) -> row.getLong(1), this.name, atLeast)
			.getFirst();
	}

	@Override
	public List<Seal> seals() {
		return maintain(false, (statements, sql) -> statements.query(LogSql.SEALS,
				(row) -> new Seal(rowId(row), row.getLong(3)), this.name));
	}

	@Override
	public void writeChunk(RowId row, int chunk, ByteString content) {
		maintain(true, (statements, sql) -> statements.insert(sql.insertChunk, this.name, row.index(), row.tag(), chunk,
				content.toByteArray()));
	}

	@Override
	public boolean seal(RowId row, int chunks) {
		return maintain(true,
				(statements, sql) -> statements.insert(sql.seal, this.name, row.index(), row.tag(), chunks));
	}

	@Override
	public boolean create(long tag, long writer) {
		return maintain(true, (statements, sql) -> statements.insert(sql.create, writer, this.name, tag, this.name));
	}

	/**
	 * {@inheritDoc} The log goes first, which invalidates the seals before their chunks
	 * disappear. Uploads that were never sealed are deleted like all other snapshots.
	 */
	@Override
	public void deleteBelow(RowId sealed) {
		maintain(true, (statements, sql) -> deleteBelow(statements, "submarine_log", DELETED_ROWS_PER_STEP, sealed)
				&& deleteBelow(statements, "submarine_snapshot", 1, sealed));
	}

	/**
	 * Returns whether the table has no rows below the seal anymore.
	 */
	private boolean deleteBelow(Statements statements, String table, int step, RowId sealed) throws SQLException {
		long first = firstIndex(statements, table, 0);
		while (first != 0 && first < sealed.index()) {
			statements.update(LogSql.DELETE.formatted(table), this.name, first, Math.min(first + step, sealed.index()),
					this.name, sealed.index(), sealed.tag(), this.name, first - 1);
			long next = firstIndex(statements, table, first);
			if (next == first) {
				return false;
			}
			first = next;
		}
		return first != 0;
	}

	@Override
	public void announce(long writer, long index) {
		Statements writes = connections().writes;
		if (writes.isDirect()) {
			call(writes, false, (sql) -> writes.finds("SELECT pg_notify(?, ?)", Notifications.channel(this.name),
					writer + " " + index));
		}
	}

	@Override
	public void reconnect() {
		connections().reconnectLater();
	}

	@Override
	public void listen(long writer, LongConsumer onAnnounced) {
		connections().listen(this.name, writer, onAnnounced);
	}

	@Override
	public boolean isListening() {
		Connections opened = this.connections;
		return opened != null && opened.isListening();
	}

	/**
	 * Runs work on the connection for snapshots.
	 * @throws LogStoreException if the work throws an {@link SQLException}
	 */
	<T> T maintain(boolean writes, Maintenance<T> work) {
		Statements statements = connections().maintenance;
		return call(statements, writes, (sql) -> work.apply(statements, sql));
	}

	private <T> T call(Statements statements, boolean writes, Statements.Work<LogSql, T> work) {
		boolean sent = false;
		try {
			LogSql sql = statements.connect();
			sent = writes;
			return work.apply(sql);
		}
		catch (SQLException ex) {
			throw translate(ex, sent);
		}
		catch (LogStoreException ex) {
			throw ex;
		}
		catch (RuntimeException ex) {
			statements.disconnect();
			throw translate(new SQLException(ex), sent);
		}
	}

	private LogStoreException translate(SQLException ex, boolean sent) {
		SqlFailure failure = SqlFailure.of(ex);
		return new LogStoreException(failure.problem(), explain(ex), sent && !failure.isRefusal(), ex);
	}

	private String explain(SQLException ex) {
		SqlFailure failure = SqlFailure.of(ex);
		return failure.describe(ex) + " " + failure.remedy(this.schemaFile, true);
	}

	private Connections connections() {
		return connections(false);
	}

	private Connections connections(boolean limited) {
		Connections opened = this.connections;
		if (opened != null) {
			return opened;
		}
		// The supplier can create beans, so it must not run under our lock.
		DataSource source = this.dataSource.get();
		synchronized (this) {
			if (this.connections == null) {
				this.connections = new Connections(source, limited, this.clock);
			}
			return this.connections;
		}
	}

	@Override
	public void close() {
		Connections opened;
		synchronized (this) {
			opened = this.connections;
			this.connections = null;
			this.started = false;
		}
		if (opened != null) {
			opened.close();
		}
	}

	/** Work with the statements of one connection, and the SQL for its database. */
	interface Maintenance<T> {

		T apply(Statements statements, LogSql sql) throws SQLException;

	}

}
