package io.submarine.cluster.internal.jdbc;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.internal.outbox.Rows;

/**
 * The statements for one outbox table in the dialect of its database. The table is
 * usually empty when the database collects its statistics, and can have a million rows a
 * moment later. Each statement therefore leaves the planner only one index.
 * <p>
 * All queries return the columns of a row. On a replica, they also return a row of nulls.
 * If the rows may not be durable yet, they also return a row with an empty kind.
 */
final class OutboxSql {

	/** The SQL state of the notice with which a deletion reports that it found no row. */
	static final String NO_ROWS = "02000";

	/**
	 * Settings that last until the end of the transaction, so that they also work behind
	 * PgBouncer. The driver sends them in the same transaction as the next statement.
	 */
	private static final String POSTGRES_PLAN = """
			set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true),
			set_config('enable_sort', 'off', true), set_config('jit', 'off', true),
			set_config('max_parallel_workers_per_gather', '0', true)""";

	/** Without a binary log, InnoDB shows a commit before it has flushed it. */
	private static final String NO_BINARY_LOG = " UNION ALL SELECT NULL, NULL, '', NULL, NULL, NULL FROM DUAL "
			+ "WHERE NOT (@@log_bin AND @@sql_log_bin)";

	private static final String COLUMNS = "id, seq, kind, task, task_group, ";

	private static final String SMALL_CONTENT = "CASE WHEN OCTET_LENGTH(content) <= %s THEN content END"
		.formatted(Rows.MAX_LISTED_BYTES);

	final Schema schema;

	final String insert;

	final String nextKind;

	final String last;

	final String ofKind;

	final String content;

	/** For PostgreSQL, where the keys are arrays. */
	final String withKeys;

	private final String table;

	private final String replica;

	OutboxSql(LogSql dialect, String table) {
		this.schema = dialect.schema;
		this.replica = dialect.replica;
		this.table = table;
		this.insert = "INSERT INTO %s (id, name, kind, task, task_group, content) VALUES (?, ?, ?, ?, ?, ?)"
			.formatted(table);
		// For the operator >, H2 would read all rows of the previous kind.
		String laterKind = (this.schema.isPostgres() || this.schema.isMySql()) ? "kind > ?" : "kind >= CONCAT(?, '0')";
		// H2 only uses an index whose first columns the order names. MariaDB sorts if the
		// order names a constant column whose collation differs from the connection's.
		boolean named = !this.schema.isMySql();
		this.nextKind = query(select("name",
				"name = ? AND %s ORDER BY %skind, seq LIMIT 1".formatted(laterKind, named ? "name, " : "")));
		this.ofKind = query(select("name", "name = ? AND kind = ? AND seq > ? AND seq <= ? ORDER BY %sseq LIMIT ?"
			.formatted(named ? "name, kind, " : "")));
		// H2 returns the first row if the descending order also names the other columns.
		this.last = query(select("name", "name = ? AND kind = ? ORDER BY seq DESC LIMIT 1"));
		// For an equality, PostgreSQL can choose the index whose last column is the ID.
		this.content = query(
				"(SELECT %scontent FROM %s WHERE id BETWEEN ? AND ? ORDER BY id)".formatted(COLUMNS, table));
		this.withKeys = query(byKey("task", "= ANY (?)", "?", "?", "?"),
				byKey("task_group", "= ANY (?)", "?", "?", "?"));
	}

	/** Returns the query with literal values. At least one of the sets has a key. */
	String withKeys(Set<Long> tasks, Set<Long> groups, long after, long last, int limit) {
		return query(Stream.of(Map.entry("task", tasks), Map.entry("task_group", groups))
			.filter((keys) -> !keys.getValue().isEmpty())
			.map((keys) -> byKey(keys.getKey(), "IN (" + join(keys.getValue(), ",") + ")", after, last, limit))
			.toArray(String[]::new));
	}

	/** A condition on the name or the kind would attract another index. */
	private String byKey(String column, String keys, Object after, Object last, Object limit) {
		return select(column.equals("task") ? "submarine_outbox_task" : "submarine_outbox_group",
				"%1$s %2$s AND seq > %3$s AND seq <= %4$s ORDER BY %1$s, seq LIMIT %5$s".formatted(column, keys, after,
						last, limit));
	}

	private String select(String index, String condition) {
		return "(SELECT %s%s FROM %s%s WHERE %s)".formatted(COLUMNS, SMALL_CONTENT, this.table,
				this.schema.isMySql() ? " FORCE INDEX (" + index + ")" : "", condition);
	}

	private String query(String... parts) {
		String rows = String.join(" UNION ALL ", parts);
		String marker = " UNION ALL SELECT NULL, NULL, NULL, NULL, NULL, NULL ";
		if (this.schema.isPostgres()) {
			return "SELECT " + POSTGRES_PLAN + "; " + rows + marker + "WHERE " + this.replica;
		}
		return this.schema.isMySql() ? rows + marker + "FROM DUAL WHERE " + this.replica + NO_BINARY_LOG : rows;
	}

	/**
	 * Returns statements that leave the table unchanged, but make InnoDB flush all
	 * earlier commits. The next call removes a row that a crash has left behind.
	 */
	List<String> flush() {
		return List.of("REPLACE INTO %s (id, name, kind, content) VALUES (0, '', '', '')".formatted(this.table),
				"DELETE FROM %s WHERE id = 0".formatted(this.table));
	}

	/** Sorts the IDs, so that the deletions of two instances cannot deadlock. */
	String delete(List<Long> ids) {
		Set<Long> sorted = new TreeSet<>(ids);
		if (this.schema.isPostgres()) {
			return deleteOnPostgres(sorted);
		}
		return this.schema.isMySql() ? deleteOnMySql(sorted)
				: "DELETE FROM %s WHERE id IN (%s)".formatted(this.table, join(sorted, ","));
	}

	/**
	 * Only the inner commit releases the locks without a further message of the client.
	 * The sorted subquery selects the primary key, and a scan of tuple IDs locks the rows
	 * in the same order in all sessions. Partitions repeat those IDs, so the last
	 * condition checks the ID again, in a form that no index serves.
	 */
	private String deleteOnPostgres(Set<Long> ids) {
		return """
				DO $$ DECLARE ids bigint[] := '{%2$s}'; BEGIN PERFORM %3$s, %4$s;
				DELETE FROM %1$s WHERE ctid = ANY (ARRAY(SELECT ctid FROM %1$s WHERE id = ANY (ids) ORDER BY id))
				AND id + 0 = ANY (ids);
				IF NOT FOUND THEN RAISE INFO SQLSTATE '%5$s'; END IF; COMMIT; END $$""".formatted(this.table,
				join(ids, ","), POSTGRES_PLAN, Postgres.DURABLE_COMMIT, NO_ROWS);
	}

	/**
	 * With {@code IN}, the server may scan the table and wait for the rows of open
	 * transactions. The two comments let MariaDB and MySQL scan the list of IDs.
	 */
	private String deleteOnMySql(Set<Long> ids) {
		return """
				/*M! SET STATEMENT sql_safe_updates = 0 FOR */ DELETE /*+ SET_VAR(sql_safe_updates = OFF) */ o
				FROM (SELECT %2$s) i STRAIGHT_JOIN %1$s o FORCE INDEX (PRIMARY) ON o.id = i.id""".formatted(this.table,
				join(ids, " id UNION ALL SELECT ") + " id");
	}

	private static String join(Set<Long> numbers, String separator) {
		return numbers.stream().map(String::valueOf).collect(Collectors.joining(separator));
	}

}
