package io.submarine.cluster.internal.jdbc;

import io.submarine.cluster.internal.sqllog.LogStore;

/**
 * The statements of the log in the dialect of one database.
 */
final class LogSql {

	static final String REPLICA_DETAIL = "the server is a replica or has been set to read-only";

	static final String HEAD = "SELECT 1 FROM submarine_head WHERE name = ?";

	static final String UNLOCKED_HEAD = HEAD + " FOR UPDATE SKIP LOCKED";

	static final String CONTENTS = "SELECT idx, tag, content FROM submarine_log WHERE name = ? AND idx BETWEEN ? AND ?";

	static final String NEWEST_ROW = """
			SELECT idx, tag FROM submarine_log WHERE name = ? AND idx >= ?
				AND EXISTS (SELECT 1 FROM submarine_log WHERE name = ? AND idx = ? AND tag = ?)
			ORDER BY name DESC, idx DESC LIMIT 1""";

	/** Finds a confirmed row from an index on, provided that a row has the given tag. */
	static final String CONFIRMED_FROM = """
			SELECT 1 FROM submarine_log WHERE name = ? AND idx >= ? AND confirmed
			AND EXISTS (SELECT 1 FROM submarine_log WHERE name = ? AND idx = ? AND tag = ?) ORDER BY idx LIMIT 1""";

	static final String CHUNK = "SELECT content FROM submarine_snapshot WHERE name = ? AND idx = ? AND tag = ? AND chunk = ?";

	static final String FIRST_INDEX = "SELECT MIN(idx) FROM %s WHERE name = ? AND idx >= ?";

	private static final String VALID_SEALS = """
			FROM submarine_snapshot s JOIN submarine_log l ON l.name = s.name AND l.idx = s.idx AND l.tag = s.tag
			WHERE s.name = ? AND s.chunk = -1""";

	static final String SEALS = "SELECT s.idx, s.tag, l.time_ms " + VALID_SEALS + " ORDER BY s.idx DESC";

	/**
	 * The condition is part of the statement, because a failover can lose the seal at any
	 * time. MySQL allows a query of the same table only in a derived table.
	 * <p>
	 * The lower bound skips the deleted rows, which stay in the index for as long as an
	 * older transaction is open. The row before that bound must not exist, because a
	 * restore between two steps would otherwise leave a gap in the log.
	 */
	static final String DELETE = "DELETE FROM %s WHERE name = ? AND idx >= ? AND idx < ?"
			+ " AND 1 = (SELECT n FROM (SELECT COUNT(*) n " + VALID_SEALS + " AND s.idx = ? AND s.tag = ?"
			+ " AND NOT EXISTS (SELECT 1 FROM submarine_log WHERE name = ? AND idx = ?)) v)";

	/**
	 * A poll contains the content of its first rows up to 16 KB each, which spares an
	 * instance that keeps up a second statement. Those rows and the later ones can each
	 * use half of the page.
	 */
	private static final int FIRST_ROWS = 64;

	private static final int FIRST_ROW_BYTES = LogStore.PAGE_BYTES / 2 / FIRST_ROWS;

	private static final int LATER_ROW_BYTES = LogStore.PAGE_BYTES / 2 / (LogStore.POLL_ROWS - FIRST_ROWS);

	private static final String INTO_LOG = "INSERT INTO submarine_log (name, idx, tag, writer, time_ms, content) ";

	private static final String INTO_SNAPSHOT = "INSERT INTO submarine_snapshot (name, idx, tag, chunk, content) ";

	final Schema schema;

	final String replica;

	final String insertHead;

	/**
	 * Takes a lock so that appends take turns. The primary key alone keeps the indexes
	 * unique. On PostgreSQL, a procedure does the work. MySQL lets an administrator write
	 * to a replica, so the statement checks for one.
	 */
	final String append;

	final String poll;

	final String insertChunk;

	final String seal;

	final String create;

	LogSql(Schema schema) {
		this.schema = schema;
		String now = schema.isMySql() ? "TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000"
				: "EXTRACT(EPOCH FROM %s) * 1000"
					.formatted(schema.isPostgres() ? "clock_timestamp()" : "CURRENT_TIMESTAMP");
		// Depending on the version, read_only is a number or a word.
		this.replica = schema.isMySql() ? "(CONCAT(@@read_only) NOT IN ('0', 'OFF') OR @@innodb_read_only)"
				: schema.isPostgres() ? "pg_is_in_recovery()" : "FALSE";
		String logConflict = schema.onConflict("name, idx");
		String snapshotConflict = schema.onConflict("name, idx, tag, chunk");
		this.insertHead = "INSERT INTO submarine_head (name) VALUES (?)" + schema.onConflict("name");
		// The rows are sorted by the caller, because MySQL would sort them on disk.
		this.poll = """
				SELECT %s, idx, tag, writer, time_ms, CASE WHEN idx > ?
				AND OCTET_LENGTH(content) <= CASE WHEN idx <= ? THEN %s ELSE %s END THEN content END, OCTET_LENGTH(content), %s
				FROM submarine_head h LEFT JOIN submarine_log l ON l.name = ? AND idx BETWEEN ? AND ?
				WHERE h.name = ?"""
			.formatted(this.replica, FIRST_ROW_BYTES, LATER_ROW_BYTES, schema.isPostgres() ? "confirmed" : "TRUE");
		String row = """
				SELECT MAX(h.name), MAX(idx + 1), ?, ?, %s, ?
				FROM submarine_head h %s submarine_log l ON l.name = h.name WHERE h.name = ? AND idx >= ?
				HAVING SUM(CASE WHEN idx = ? AND tag = ? THEN 1 WHEN writer = ? THEN 2 ELSE 0 END) = 1%s""".formatted(
				now, schema.isMySql() ? "STRAIGHT_JOIN" : "JOIN",
				schema.isMySql() ? " AND NOT %s FOR UPDATE".formatted(this.replica) : "");
		this.append = schema.isPostgres() ? "CALL submarine_append(?, ?, ?, ?, ?, ?, ?, NULL, NULL, NULL, NULL)"
				: INTO_LOG + row;
		this.insertChunk = INTO_SNAPSHOT + "VALUES (?, ?, ?, ?, ?)" + snapshotConflict;
		this.seal = INTO_SNAPSHOT + """
				SELECT name, idx, tag, -1, '' FROM submarine_snapshot WHERE name = ? AND idx = ? AND tag = ?
				GROUP BY name, idx, tag HAVING COUNT(*) = ?""" + snapshotConflict;
		this.create = INTO_LOG + """
				SELECT name, 1, tag, ?, %s, '' FROM submarine_snapshot WHERE name = ? AND idx = 1 AND tag = ?
				AND chunk = -1 AND NOT EXISTS (SELECT 1 FROM submarine_log WHERE name = ?)""".formatted(now)
				+ logConflict;
	}

	static Object[] pollParameters(String name, long anchorIndex) {
		return new Object[] { anchorIndex, anchorIndex + FIRST_ROWS, name, anchorIndex,
				anchorIndex + LogStore.POLL_ROWS, name };
	}

}
