package io.submarine.cluster.internal.jdbc;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the clusters that have data in the database.
 */
public record StoredClusters(JdbcLogStore store, JdbcEarlierTables earlier) {

	private static final String OTHER_SCHEMAS = """
			SELECT relnamespace::regnamespace::text FROM pg_class
			WHERE relname = 'submarine_log' AND relkind IN ('r', 'p') AND oid <> 'submarine_log'::regclass
				AND has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(oid, 'SELECT')
			ORDER BY 1""";

	/** Returns the matching values of the column {@code name}. */
	public List<String> names(Predicate<String> filter) {
		List<String> heads = this.store.maintain(false,
				(statements, sql) -> statements.query("SELECT name FROM submarine_head", (row) -> row.getString(1)));
		// A head row remains after a failed startup, and after the data is deleted.
		Stream<String> current = heads.stream()
			.filter(filter)
			.filter((name) -> this.store.maintain(false, (statements, sql) -> hasLog(statements, name)));
		return Stream.concat(current, this.earlier.namesToImport().stream().filter(filter)).sorted().toList();
	}

	/**
	 * Returns another readable schema of this PostgreSQL database that contains the
	 * cluster, in the form of an SQL identifier.
	 */
	public Optional<String> otherSchemaWith(String name) {
		return this.store.maintain(false, (statements, sql) -> {
			if (sql.schema.isPostgres()) {
				for (String schema : statements.query(OTHER_SCHEMAS, (row) -> row.getString(1))) {
					if (statements.finds("SELECT 1 FROM " + schema + ".submarine_log WHERE name = ? LIMIT 1", name)) {
						return Optional.of(schema);
					}
				}
			}
			return Optional.empty();
		});
	}

	static boolean hasLog(Statements statements, String name) throws SQLException {
		return statements.query("SELECT MIN(idx) FROM submarine_log WHERE name = ?", (row) -> row.getLong(1), name)
			.getFirst() != 0;
	}

}
