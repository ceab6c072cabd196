package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;

/**
 * What a connection sees of the table {@code submarine_outbox}. Two connections with
 * equal usable locations reach the same table, whatever their URLs and users are.
 *
 * @param state whether the table can be used
 * @param schema the schema of the table as an SQL identifier, or an empty string if the
 * table does not exist
 * @param server identifies the running database server, and changes when it restarts
 */
record OutboxLocation(State state, String schema, String server) {

	static final OutboxLocation UNSUPPORTED = new OutboxLocation(State.UNSUPPORTED, "", "");

	static final OutboxLocation MISSING = new OutboxLocation(State.MISSING, "", "");

	/** Does not name the schema in {@code to_regclass}, which can fail the statement. */
	private static final String POSTGRES = """
			SELECT relnamespace::regnamespace::text,
			EXTRACT(EPOCH FROM pg_postmaster_start_time())::text || '/' || current_database(),
			EXISTS (SELECT 1 FROM pg_class i
				WHERE i.relname = 'submarine_outbox_group' AND i.relnamespace = c.relnamespace),
			has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')
				AND has_table_privilege(c.oid, 'INSERT') AND has_table_privilege(c.oid, 'DELETE'),
			current_setting('transaction_read_only') = 'on'
			FROM (SELECT CAST(? AS text) wanted) w LEFT JOIN pg_class c ON relname = 'submarine_outbox'
			AND CASE WHEN wanted = '' THEN c.oid = to_regclass('submarine_outbox')
				ELSE relnamespace::regnamespace::text = wanted END""";

	private static final String H2 = """
			SELECT QUOTE_IDENT(MAX(t.TABLE_SCHEMA)), '', BOOL_OR(LOWER(INDEX_NAME) = 'submarine_outbox_group'), TRUE, FALSE
			FROM INFORMATION_SCHEMA.TABLES t LEFT JOIN INFORMATION_SCHEMA.INDEXES i
				ON i.TABLE_SCHEMA = t.TABLE_SCHEMA AND i.TABLE_NAME = t.TABLE_NAME
			WHERE LOWER(t.TABLE_NAME) = 'submarine_outbox'
			AND QUOTE_IDENT(t.TABLE_SCHEMA) = COALESCE(NULLIF(?, ''), QUOTE_IDENT(CURRENT_SCHEMA))""";

	/** Looks for the table in the default schema of a connection. */
	static OutboxLocation find(Connection connection) throws SQLException {
		return find(connection, "");
	}

	/**
	 * Looks for the table in the database's catalog. A query of a missing table would
	 * abort the connection's transaction on PostgreSQL.
	 */
	static OutboxLocation find(Connection connection, String schema) throws SQLException {
		Schema dialect = Schema.of(connection);
		String sql = dialect.isPostgres() ? POSTGRES : H2;
		String wanted = schema;
		if (dialect.isMySql()) {
			sql = forMySql(dialect);
			wanted = schema.replaceAll("^`|`$", "").replace("``", "`");
		}
		try (PreparedStatement query = connection.prepareStatement(sql)) {
			query.setString(1, wanted);
			try (ResultSet row = query.executeQuery()) {
				row.next();
				String found = row.getString(1);
				State state = (row.getBoolean(5) || connection.isReadOnly()) ? State.READ_ONLY
						: (found == null) ? State.MISSING
								: !row.getBoolean(4) ? State.DENIED : row.getBoolean(3) ? State.USABLE : State.OUTDATED;
				return new OutboxLocation(state, Objects.requireNonNullElse(found, ""),
						(dialect.isPostgres() || dialect.isMySql()) ? row.getString(2) : dialect.url());
			}
		}
	}

	/** The end of a UUID is chosen when the server starts. */
	private static String forMySql(Schema dialect) {
		return """
				SELECT CONCAT('`', REPLACE(MAX(table_schema), '`', '``'), '`'), CONCAT(@@hostname, RIGHT(UUID(), 18)),
				MAX(index_name = 'submarine_outbox_group'), TRUE, %s
				FROM information_schema.statistics WHERE table_name = 'submarine_outbox'
				AND table_schema = COALESCE(NULLIF(?, ''), DATABASE())""".formatted(new LogSql(dialect).replica);
	}

	boolean isUsable() {
		return this.state == State.USABLE;
	}

	/**
	 * Returns the name of the table with its schema, because applications with several
	 * tenants switch the schema of their connections.
	 */
	String table() {
		return this.schema + ".submarine_outbox";
	}

	enum State {

		USABLE, MISSING,

		/** The table lacks the keys, or the index that is created last. */
		OUTDATED,

		/** The user lacks a privilege on the table. */
		DENIED,

		/** The server is a replica, or the connection may not write. */
		READ_ONLY,

		/** The database product cannot have an outbox. */
		UNSUPPORTED

	}

}
