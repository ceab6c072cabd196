package io.submarine.cluster.internal.jdbc;

import java.sql.SQLException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the clusters that have data in the database.
 */
public record StoredClusters(JdbcLogStore store, JdbcEarlierTables earlier) {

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

	static boolean hasLog(Statements statements, String name) throws SQLException {
		return statements.query("SELECT MIN(idx) FROM submarine_log WHERE name = ?", (row) -> row.getLong(1), name)
			.getFirst() != 0;
	}

}
