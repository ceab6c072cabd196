package io.submarine.cluster.internal.integration.outbox;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.event.Outbox.Kind;
import io.submarine.cluster.internal.event.OutboxRelay;
import io.submarine.cluster.internal.event.OutboxRelay.Page;
import io.submarine.cluster.internal.event.OutboxRelay.Row;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The SQL for the rows of one name in {@code submarine_outbox}.
 *
 * @param table the table's name with its schema, because applications with several
 * tenants switch the schema of their connections
 * @param database identifies the database and the user
 * @param name the value of the column {@code name}
 */
record OutboxTable(String table, String database, String name) {

	private static final int TIMEOUT_SECONDS = 5;

	/** The size of a batch, which is well below the limit for a cluster transaction. */
	private static final int MAX_BYTES = 512 << 10;

	/**
	 * Looks up the table in the database's catalog. A query of a missing table would
	 * abort the current transaction on PostgreSQL.
	 */
	static @Nullable OutboxTable find(Connection connection, String name) throws SQLException {
		String sql = switch (connection.getMetaData().getDatabaseProductName()) {
			case "PostgreSQL" -> """
					SELECT relnamespace::regnamespace::text FROM pg_class
					WHERE oid = to_regclass('submarine_outbox') AND has_table_privilege(oid, 'INSERT')""";
			case "MySQL", "MariaDB" -> """
					SELECT CONCAT('`', REPLACE(table_schema, '`', '``'), '`') FROM information_schema.tables
					WHERE table_schema = DATABASE() AND table_name = 'submarine_outbox'""";
			case "H2" -> """
					SELECT QUOTE_IDENT(TABLE_SCHEMA) FROM INFORMATION_SCHEMA.TABLES
					WHERE TABLE_SCHEMA = CURRENT_SCHEMA AND LOWER(TABLE_NAME) = 'submarine_outbox'""";
			default -> null;
		};
		if (sql == null) {
			return null;
		}
		try (PreparedStatement query = prepare(connection, sql); ResultSet row = query.executeQuery()) {
			return row.next() ? new OutboxTable(row.getString(1) + ".submarine_outbox", identify(connection), name)
					: null;
		}
	}

	private static String identify(Connection connection) throws SQLException {
		DatabaseMetaData database = connection.getMetaData();
		// The URL can contain a password, which must not appear in toString().
		return database.getUserName() + "@" + String.valueOf(database.getURL()).replaceFirst("[?;].*", "");
	}

	/**
	 * Returns whether a connection leads to this table. A routing data source can also
	 * return connections to other databases, in which no relay would look for rows.
	 */
	boolean isReachedBy(Connection connection) throws SQLException {
		return this.database.equals(identify(connection));
	}

	void insert(JdbcTemplate jdbc, Kind kind, byte[] content) {
		UUID random = UUID.randomUUID();
		jdbc.update("INSERT INTO " + this.table + " (id, name, kind, content) VALUES (?, ?, ?, ?)",
				random.getMostSignificantBits() ^ random.getLeastSignificantBits(), this.name, kind.name(), content);
	}

	boolean hasRows(Connection connection, Kind kind) throws SQLException {
		try (PreparedStatement query = select(connection, "id", kind, "LIMIT 1");
				ResultSet row = query.executeQuery()) {
			return row.next();
		}
	}

	/**
	 * Relays rows through a connection that has no transaction in progress, and restores
	 * the connection's settings afterward.
	 */
	boolean relay(Connection connection, Kind kind, OutboxRelay relay) throws SQLException, InterruptedException {
		boolean autoCommit = connection.getAutoCommit();
		// In one transaction, a query could return rows that are older than the receipt.
		connection.setAutoCommit(true);
		boolean dirtyReads = connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED;
		try {
			if (dirtyReads) {
				connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
			}
			return relay.relay(new JdbcRows(this, connection, kind));
		}
		finally {
			if (dirtyReads) {
				connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
			}
			connection.setAutoCommit(autoCommit);
		}
	}

	private PreparedStatement select(Connection connection, String columns, Kind kind, String rest)
			throws SQLException {
		PreparedStatement query = prepare(connection,
				"SELECT %s FROM %s WHERE name = ? AND kind = ? %s".formatted(columns, this.table, rest));
		query.setString(1, this.name);
		query.setString(2, kind.name());
		return query;
	}

	private static PreparedStatement prepare(Connection connection, String sql) throws SQLException {
		PreparedStatement statement = connection.prepareStatement(sql);
		// H2 would apply the timeout to all later statements of the connection.
		if (!"H2".equals(connection.getMetaData().getDatabaseProductName())) {
			statement.setQueryTimeout(TIMEOUT_SECONDS);
		}
		return statement;
	}

	private record JdbcRows(OutboxTable outbox, Connection connection, Kind kind) implements OutboxRelay.Rows {

		@Override
		public List<Long> existing(List<Long> ids) throws SQLException {
			String condition = ids.stream().map(String::valueOf).collect(Collectors.joining(",", "AND id IN (", ")"));
			List<Long> existing = new ArrayList<>();
			try (PreparedStatement query = this.outbox.select(this.connection, "id", this.kind, condition);
					ResultSet row = query.executeQuery()) {
				while (row.next()) {
					existing.add(row.getLong(1));
				}
			}
			return existing;
		}

		@Override
		public Page oldest(int limit) throws SQLException {
			List<Row> rows = new ArrayList<>();
			long bytes = 0;
			try (PreparedStatement query = this.outbox.select(this.connection, "id, content", this.kind,
					"ORDER BY seq LIMIT " + limit); ResultSet row = query.executeQuery()) {
				while (bytes < MAX_BYTES && row.next()) {
					ByteString content = ByteString.copyFrom(row.getBytes(2));
					rows.add(new Row(row.getLong(1), content));
					bytes += content.size();
				}
			}
			return new Page(rows, rows.size() < limit && bytes < MAX_BYTES);
		}

		/**
		 * Deletes each row by its key. For a list of IDs, MySQL may scan the table, and
		 * would then wait for the rows of open transactions. The IDs are sorted so that
		 * two relays cannot deadlock.
		 */
		@Override
		public void delete(List<Long> ids) throws SQLException {
			this.connection.setAutoCommit(false);
			try (PreparedStatement delete = prepare(this.connection,
					"DELETE FROM " + this.outbox.table() + " WHERE id = ?")) {
				for (long id : ids.stream().sorted().toList()) {
					delete.setLong(1, id);
					delete.addBatch();
				}
				delete.executeBatch();
				this.connection.commit();
			}
			catch (SQLException ex) {
				this.connection.rollback();
				throw ex;
			}
			finally {
				this.connection.setAutoCommit(true);
			}
		}

	}

}
