package io.submarine.cluster.internal.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import javax.sql.DataSource;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.ClusterRow;
import io.submarine.cluster.internal.database.ExpiryReport;
import io.submarine.cluster.internal.database.InstanceRow;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.database.RecentRenewals;
import io.submarine.cluster.internal.database.Registry;
import io.submarine.cluster.internal.database.Registry.Chunk;
import io.submarine.cluster.internal.database.RegistryException;
import io.submarine.cluster.internal.instance.QuorumWait;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * The {@link Registry} for PostgreSQL, MySQL, MariaDB and H2. Backups use a second
 * connection, so that they cannot delay the renewal of the lease. This class is
 * thread-safe.
 */
public final class JdbcRegistry implements Registry {

	/**
	 * The length of the columns that contain names.
	 */
	public static final int MAX_NAME_LENGTH = 255;

	private static final Logger logger = Loggers.get(JdbcRegistry.class);

	private static final int TIMEOUT_SECONDS = 4;

	private static final int BACKUP_TIMEOUT_SECONDS = 30;

	private static final Duration CONNECTION_RETRY_DELAY = Duration.ofMillis(500);

	private final String name;

	private final Access access;

	private final Supplier<DataSource> dataSource;

	private final Runnable migrations;

	private final AtomicReference<@Nullable Connections> connections = new AtomicReference<>();

	private final Duration connectionWait;

	private final RateLimitedLog fallbackLog = new RateLimitedLog(logger);

	private final Clock clock;

	private final VanishedRows vanishedRows;

	private final LogLimiter invalidRowWarning = new LogLimiter();

	private volatile @Nullable DroppedTables droppedTables;

	private volatile @Nullable RowOrigin origin;

	private volatile String schemaFile = Schema.FILES;

	private volatile boolean temporary;

	/**
	 * Creates a registry without connecting to the database.
	 * @param name the value of the column {@code name} in all rows of the cluster
	 * @param dataSource called each time the registry is opened
	 * @param migrations runs the application's database migrations before the tables are
	 * checked. A migration may open this registry again
	 * @param connectionWait how long {@link #open} waits while the database has reached a
	 * connection limit
	 */
	public JdbcRegistry(String name, Access access, Supplier<DataSource> dataSource, Runnable migrations,
			Duration connectionWait, Clock clock) {
		this.connectionWait = connectionWait;
		this.clock = clock;
		this.vanishedRows = new VanishedRows(clock);
		this.name = name;
		this.access = access;
		this.dataSource = dataSource;
		this.migrations = migrations;
	}

	/**
	 * Returns the part of a row's name that the user has configured.
	 */
	static String displayName(String rowName) {
		return rowName.substring(rowName.indexOf('/') + 1);
	}

	@Override
	public void open() {
		if (this.connections.get() != null) {
			return;
		}
		DataSource source = this.dataSource.get();
		long begun = this.clock.nanoTime();
		for (int attempt = 1;; attempt++) {
			try {
				open(connect(source, attempt > 1));
				return;
			}
			catch (SQLException ex) {
				SqlFailure failure = SqlFailure.of(ex);
				if (failure != SqlFailure.CONNECTION_LIMIT
						|| (attempt > 1 && this.clock.nanoTime() - begun >= this.connectionWait.toNanos())) {
					throw new ClusterStartException("Cluster '%s' cannot start in database mode. %s".formatted(
							displayName(this.name), failure.describe(ex)), failure.remedy(this.schemaFile, false), ex);
				}
				if (attempt == 2) {
					logger.warn(
							"The startup of cluster '{}' waits for a database connection for up to {} s "
									+ "(submarine.cluster.startup-timeout). {}",
							displayName(this.name), this.connectionWait.toSeconds(), explain(ex));
				}
				QuorumWait.pauseStartup("for a database connection");
				Scheduler.SYSTEM.park(CONNECTION_RETRY_DELAY);
			}
		}
	}

	private void open(Connections opened) throws SQLException {
		boolean kept = false;
		try {
			Schema schema = prepare(opened);
			DroppedTables dropped = (this.access == Access.CREATE) ? new DroppedTables(this.name, schema, opened.polls,
					this.clock, schema.otherTables(opened.backups) > 0) : null;
			this.origin = new RowOrigin(schema, this.clock);
			kept = this.connections.compareAndSet(null, opened);
			if (kept) {
				this.droppedTables = dropped;
			}
		}
		finally {
			if (!kept) {
				opened.close();
			}
		}
	}

	/**
	 * Creates the sources of the connections.
	 * @param limited whether an earlier attempt has failed because of a connection limit
	 */
	private Connections connect(DataSource source, boolean limited) {
		if (isHikari(source)) {
			return new Connections(privateSource(source, "submarine-cluster-lease", limited),
					privateSource(source, "submarine-cluster-backup", limited), this.clock);
		}
		logger.atLevel(limited ? Level.DEBUG : Level.WARN)
			.log("Cluster '{}' shares the connections of its DataSource ({}), because only a Hikari pool can be "
					+ "copied. If the application uses all connections for longer than submarine.cluster.database.lease, "
					+ "the cluster pauses and all locks are lost. Use HikariCP, or make sure that the cluster has a "
					+ "dedicated DataSource bean with @ClusterDataSource.", displayName(this.name),
					source.getClass().getName());
		return new Connections(source::getConnection, source::getConnection, this.clock);
	}

	private ConnectionSource privateSource(DataSource source, String pool, boolean limited) {
		return new FallbackSource(new PrivatePool(source, pool, this.clock), limited, this.fallbackLog, this.clock);
	}

	private static boolean isHikari(DataSource source) {
		try {
			Class.forName("com.zaxxer.hikari.util.Credentials", false, JdbcRegistry.class.getClassLoader());
			return PrivatePool.canCopy(source);
		}
		catch (ClassNotFoundException | SQLException ex) {
			return false;
		}
	}

	private Schema prepare(Connections opened) throws SQLException {
		Schema schema = opened.polls.withConnection(Schema::of);
		opened.polls.adaptTo(schema);
		opened.backups.adaptTo(schema);
		this.schemaFile = schema.file();
		this.temporary = schema.inMemory();
		if (schema.inMemory()) {
			logger
				.warn("Cluster '{}' uses an in-memory database, which other processes cannot access. Each process forms "
						+ "a separate cluster, and all data is lost when it exits. Set spring.datasource.url to a database "
						+ "that all instances share.", displayName(this.name));
		}
		if (this.access == Access.READ) {
			// A client can start before the first server has created the tables.
			return schema;
		}
		// Flyway rejects a schema that already contains other tables. A migration can
		// also drop our tables or grant the privileges for them.
		this.migrations.run();
		// This also opens the second connection while the password is known to be valid.
		boolean creates = this.access == Access.CREATE && !schema.isComplete(opened.backups);
		if (creates) {
			schema.create(opened.backups, this.name);
		}
		schema.checkWritable(opened.backups);
		if (creates) {
			logger.info("Created the missing tables of cluster '{}' in the schema '{}' from {}", displayName(this.name),
					opened.backups.withConnection(Schema::name), schema.file());
		}
		List<String> competing = schema.isPostgres() ? Postgres.competingSchemas(opened.backups, this.name, false)
				: List.of();
		if (!competing.isEmpty()) {
			logger.warn("Cluster '{}' may exist twice. {}", displayName(this.name),
					explain(SqlFailure.competingTables(competing)));
		}
		return schema;
	}

	@Override
	public boolean isTemporary() {
		return this.temporary;
	}

	@Override
	public void close() {
		Connections opened = this.connections.getAndSet(null);
		if (opened != null) {
			opened.close();
		}
	}

	@Override
	public @Nullable ClusterRow readCluster() {
		List<ClusterRow> rows = call((open) -> open.polls.query(
				"SELECT " + Schema.CLUSTER_COLUMNS + " FROM submarine_cluster WHERE name = ?", JdbcRegistry::clusterRow,
				this.name));
		if (rows.size() > 1) {
			throw new RegistryException(
					explain(SqlFailure.noPrimaryKey(
							"submarine_cluster contains %s rows with the name '%s'".formatted(rows.size(), this.name))),
					null);
		}
		if (rows.isEmpty()) {
			return null;
		}
		this.vanishedRows.found(this.name);
		return rows.get(0);
	}

	private static ClusterRow clusterRow(ResultSet row) throws SQLException {
		return new ClusterRow(
				row.getLong("data_set"), row.getLong("version"), row.getLong("lease_ms"), row.getLong("lock_ms"),
				row.getLong("idle_ms"), position(row.getString("released_at")), row.getLong("revision"),
				row.getString("secret"), row.getLong("renewed_ms"), new RecentRenewals(row.getLong("recent_id"),
						row.getLong("recent_lease_ms"), row.getLong("recent_lock_ms")),
				position(row.getString("sessions_at")));
	}

	@Override
	public boolean insertCluster(ClusterRow row) {
		return this.vanishedRows.mayInsert(this.name) && call((open) -> open.polls.insert(
				"INSERT INTO submarine_cluster (" + Schema.CLUSTER_COLUMNS
						+ ") VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, NULL, ?)",
				Schema.CLUSTER_KEY, row.dataSet(), row.version(), row.leaseMillis(), row.lockMillis(), row.idleMillis(),
				text(row.releasedAt()), row.revision(), row.secret(), row.renewedMillis(), row.recent().id(),
				row.recent().leaseMillis(), row.recent().lockMillis(), text(row.sessionsAt()), this.name));
	}

	@Override
	public boolean replaceCluster(long expectedVersion, ClusterRow row) {
		String sql = """
				UPDATE submarine_cluster
				SET data_set = ?, version = ?, lease_ms = ?, lock_ms = ?, idle_ms = ?, released_at = ?,
					revision = ?, secret = ?, renewed_ms = ?, recent_id = ?, recent_lease_ms = ?, recent_lock_ms = ?,
					sessions_at = ?, origin = %s
				WHERE name = ? AND version = ?""";
		return call((open) -> open.polls.update(sql.formatted(origin().preserved()), row.dataSet(), row.version(),
				row.leaseMillis(), row.lockMillis(), row.idleMillis(), text(row.releasedAt()), row.revision(),
				row.secret(), row.renewedMillis(), row.recent().id(), row.recent().leaseMillis(),
				row.recent().lockMillis(), text(row.sessionsAt()), this.name, expectedVersion) > 0);
	}

	@Override
	public boolean renew(long dataSet, long version, long leaseMillis, long lockMillis, long revision,
			long renewedMillis) {
		String sql = """
				UPDATE submarine_cluster
				SET version = ?, idle_ms = 0, released_at = NULL, lease_ms = GREATEST(lease_ms, ?),
					lock_ms = GREATEST(lock_ms, ?), revision = GREATEST(revision, ?),
					renewed_ms = GREATEST(renewed_ms, ?), recent_lease_ms = GREATEST(recent_lease_ms, ?),
					recent_lock_ms = GREATEST(recent_lock_ms, ?), origin = %s
				WHERE name = ? AND data_set = ?""";
		return call((open) -> open.polls.update(sql.formatted(origin().renewed(open.polls)), version, leaseMillis,
				lockMillis, revision, renewedMillis, leaseMillis, lockMillis, this.name, dataSet) > 0);
	}

	@Override
	public boolean mayBeRestored(long version) {
		return call((open) -> open.polls.query(
				"SELECT 1 FROM submarine_cluster WHERE name = ? AND version = ? AND " + origin().matches(open.polls),
				ResultSet::getRow, this.name, version))
			.isEmpty();
	}

	private RowOrigin origin() {
		return Objects.requireNonNull(this.origin);
	}

	@Override
	public List<InstanceRow> readInstances() {
		return call((open) -> open.polls.query(
				"SELECT " + Schema.INSTANCE_COLUMNS + " FROM submarine_instance WHERE name = ? ORDER BY process_id",
				this::instanceRow, this.name))
			.stream()
			.flatMap(Optional::stream)
			.toList();
	}

	/**
	 * Skips an invalid row, as an anonymized dump contains it. A running instance would
	 * correct its row with the next heartbeat.
	 */
	private Optional<InstanceRow> instanceRow(ResultSet row) throws SQLException {
		long processId = row.getLong("process_id");
		String movedTo = row.getString("moved_to");
		try {
			return Optional.of(new InstanceRow(processId, ServerAddress.parse(row.getString("address")),
					row.getString("host_name"), row.getLong("heartbeat"), position(row.getString("log_position")),
					new ExpiryReport(row.getInt("server_id"), row.getLong("expired_renewal")),
					(movedTo != null) ? ServerAddress.parse(movedTo) : null));
		}
		catch (IllegalArgumentException ex) {
			if (this.invalidRowWarning.onceFor(processId)) {
				logger.warn(
						"Cluster '{}' ignores the invalid row with process_id {} in the table submarine_instance. "
								+ "You can delete that row. Cause: {}",
						displayName(this.name), processId, ex.getMessage());
			}
			return Optional.empty();
		}
	}

	@Override
	public void writeInstance(InstanceRow row) {
		String update = """
				UPDATE submarine_instance SET address = ?, host_name = ?, heartbeat = ?, log_position = ?,
					server_id = ?, expired_renewal = ?, moved_to = ?
				WHERE name = ? AND process_id = ?""";
		String insert = "INSERT INTO submarine_instance (" + Schema.INSTANCE_COLUMNS
				+ ") VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)";
		ServerAddress movedTo = row.movedTo();
		@Nullable Object[] values = { row.address().toString(), row.hostName(), row.heartbeat(), row.position().toString(),
				row.expiry().serverId(), row.expiry().renewal(), (movedTo != null) ? movedTo.toString() : null,
				this.name, row.processId() };
		if (call((open) -> open.polls.update(update, values) > 0 || (this.vanishedRows.mayInsert(row.processId())
				&& open.polls.insert(insert, Schema.INSTANCE_KEY, values)))) {
			this.vanishedRows.found(row.processId());
		}
	}

	@Override
	public void deleteInstance(long processId) {
		call((open) -> open.polls.update("DELETE FROM submarine_instance WHERE name = ? AND process_id = ?", this.name,
				processId));
	}

	@Override
	public LogPosition newestBackup() {
		String sql = """
				SELECT log_position FROM submarine_backup WHERE name = ? GROUP BY log_position
				HAVING COUNT(*) = MAX(chunk) + 1 AND MAX(CASE WHEN last_chunk THEN 1 ELSE 0 END) = 1""";
		List<LogPosition> complete = call(
				(open) -> open.polls.query(sql, (row) -> position(row.getString(1)), this.name));
		return complete.isEmpty() ? LogPosition.NONE : Collections.max(complete);
	}

	@Override
	public void writeChunk(LogPosition backup, int number, Chunk chunk) {
		call((open) -> open.backups.insert(
				"INSERT INTO submarine_backup (" + Schema.BACKUP_COLUMNS + ") VALUES (?, ?, ?, ?, ?)",
				Schema.BACKUP_KEY, chunk.content().toByteArray(), chunk.last(), this.name, backup.toString(), number));
	}

	@Override
	public @Nullable Chunk readChunk(LogPosition backup, int number) {
		List<Chunk> rows = call((open) -> open.backups.query(
				"SELECT content, last_chunk FROM submarine_backup WHERE name = ? AND log_position = ? AND chunk = ?",
				(row) -> new Chunk(ByteString.copyFrom(row.getBytes(1)), row.getBoolean(2)), this.name,
				backup.toString(), number));
		return rows.isEmpty() ? null : rows.get(0);
	}

	@Override
	public void deleteBackupsBefore(LogPosition backup, LogPosition except) {
		call((open) -> open.backups.update(
				"DELETE FROM submarine_backup WHERE name = ? AND log_position < ? AND log_position <> ?", this.name,
				backup.toString(), except.toString()));
	}

	@Override
	public void deleteAbandonedBackups(LogPosition before) {
		// MySQL allows a limit, and a query of the same table, only in a derived table.
		String sql = """
				DELETE FROM submarine_backup WHERE name = ? AND log_position IN (SELECT log_position FROM (
					SELECT log_position FROM submarine_backup WHERE name = ? AND log_position < ?
					GROUP BY log_position HAVING MAX(CASE WHEN last_chunk THEN 1 ELSE 0 END) = 0
					ORDER BY log_position DESC LIMIT 1000 OFFSET 1) abandoned)""";
		call((open) -> open.backups.update(sql, this.name, this.name, before.toString()));
	}

	private <T> T call(Statements.Work<Connections, T> work) {
		Connections opened = this.connections.get();
		if (opened == null) {
			throw new RegistryException("The cluster is not connected to its database.", null);
		}
		DroppedTables dropped = this.droppedTables;
		try {
			if (dropped != null) {
				dropped.recreateIfDue();
			}
			return work.apply(opened);
		}
		catch (SQLException ex) {
			if (dropped != null && SqlFailure.of(ex) == SqlFailure.NO_TABLE) {
				dropped.suspect();
			}
			throw new RegistryException(explain(ex), ex);
		}
		catch (RuntimeException ex) {
			throw new RegistryException("The DataSource failed, or a row of the cluster is invalid (%s).".formatted(ex),
					ex);
		}
	}

	private String explain(SQLException ex) {
		SqlFailure failure = SqlFailure.of(ex);
		return failure.describe(ex) + " " + failure.remedy(this.schemaFile, this.access != Access.READ);
	}

	private static LogPosition position(@Nullable String text) {
		return (text != null) ? LogPosition.parse(text) : LogPosition.NONE;
	}

	private static @Nullable String text(LogPosition position) {
		return position.exists() ? position.toString() : null;
	}

	/**
	 * Whether an instance only reads the tables, also writes them, or even creates them.
	 */
	public enum Access {

		READ, WRITE, CREATE

	}

	private record Connections(Statements polls, Statements backups) {

		Connections(ConnectionSource polls, ConnectionSource backups, Clock clock) {
			this(new Statements(polls, TIMEOUT_SECONDS, clock), new Statements(backups, BACKUP_TIMEOUT_SECONDS, clock));
		}

		void close() {
			this.polls.close();
			this.backups.close();
		}

	}

}
