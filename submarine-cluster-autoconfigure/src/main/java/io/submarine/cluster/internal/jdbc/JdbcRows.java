package io.submarine.cluster.internal.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.submarine.cluster.internal.outbox.Row;
import io.submarine.cluster.internal.outbox.Rows;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Rows} of one outbox in the table {@code submarine_outbox}.
 */
public class JdbcRows implements Rows {

	private final OutboxDatabase database;

	private final String name;

	public JdbcRows(OutboxDatabase database) {
		this.database = database;
		this.name = database.name();
	}

	@Override
	public List<Row> withKeys(Set<Long> tasks, Set<Long> groups, long after, long last, int limit) throws SQLException {
		if (tasks.isEmpty() && groups.isEmpty()) {
			return List.of();
		}
		return this.database.run(List.of(), (statements, sql) -> {
			if (sql.schema.isPostgres()) {
				return query(statements, sql, sql.withKeys, toArray(tasks), after, last, limit, toArray(groups), after,
						last, limit);
			}
			return statements.withStatement((statement) -> {
				statement.execute(sql.withKeys(tasks, groups, after, last, limit));
				return durableRows(statement, sql);
			});
		});
	}

	private static long[] toArray(Set<Long> keys) {
		return keys.stream().mapToLong(Long::longValue).toArray();
	}

	/** Jumps from one kind to the next, because {@code DISTINCT} would read all rows. */
	@Override
	public List<String> kinds() throws SQLException {
		this.database.beginSweep();
		List<String> kinds = new ArrayList<>();
		while (true) {
			String previous = kinds.isEmpty() ? "" : kinds.getLast();
			List<Row> next = query((sql) -> sql.nextKind, this.name, previous);
			if (next.isEmpty()) {
				return kinds;
			}
			kinds.add(next.getFirst().kind());
		}
	}

	@Override
	public long last(String kind) throws SQLException {
		List<Row> rows = query((sql) -> sql.last, this.name, kind);
		return rows.isEmpty() ? 0 : rows.getFirst().seq();
	}

	@Override
	public List<Row> ofKind(String kind, long after, long last, int limit) throws SQLException {
		// A union does not guarantee the order of its parts' rows.
		return query((sql) -> sql.ofKind, this.name, kind, after, last, limit).stream()
			.sorted(Comparator.comparingLong(Row::seq))
			.toList();
	}

	@Override
	public @Nullable ByteString content(long id) throws SQLException {
		List<Row> rows = query((sql) -> sql.content, id, id);
		return rows.isEmpty() ? null : rows.getFirst().content();
	}

	private List<Row> query(Function<OutboxSql, String> query, Object... parameters) throws SQLException {
		return this.database.run(List.of(), (statements, sql) -> query(statements, sql, query.apply(sql), parameters));
	}

	private static List<Row> query(Statements statements, OutboxSql sql, String query, Object... parameters)
			throws SQLException {
		return statements.read(query, (statement) -> {
			statement.execute();
			if (sql.schema.isPostgres()) {
				// The first result belongs to the planner's settings.
				statement.getMoreResults();
			}
			return durableRows(statement, sql);
		}, parameters);
	}

	private static List<Row> durableRows(Statement query, OutboxSql sql) throws SQLException {
		List<Row> rows = read(query.getResultSet());
		if (rows.removeIf((row) -> row.kind().isEmpty()) && !rows.isEmpty()) {
			// Only the query's own connection proves that no crash has happened since.
			try (Statement write = query.getConnection().createStatement()) {
				write.setQueryTimeout(OutboxDatabase.TIMEOUT_SECONDS);
				for (String each : sql.flush()) {
					write.executeUpdate(each);
				}
			}
		}
		return rows;
	}

	private static List<Row> read(ResultSet result) throws SQLException {
		try (result) {
			List<Row> rows = new ArrayList<>();
			while (result.next()) {
				String kind = result.getString(3);
				if (kind == null) {
					throw SqlFailure.READ_ONLY.exception(LogSql.REPLICA_DETAIL);
				}
				byte[] content = result.getBytes(6);
				rows.add(new Row(result.getLong(1), result.getLong(2), kind, result.getLong(4), result.getLong(5),
						(content != null) ? UnsafeByteOperations.unsafeWrap(content) : null));
			}
			return rows;
		}
	}

	@Override
	public boolean delete(List<Long> ids) throws SQLException {
		return !ids.isEmpty() && this.database.run(false, (statements, sql) -> statements.withStatement((statement) -> {
			long sent = this.database.nanoTime();
			int count = statement.executeUpdate(sql.delete(ids));
			// The timeout may have canceled the commit's wait for a replica.
			boolean inTime = this.database.nanoTime() - sent < TimeUnit.SECONDS.toNanos(OutboxDatabase.TIMEOUT_SECONDS);
			return inTime && (sql.schema.isPostgres() ? isConfirmed(statement) : count > 0);
		}));
	}

	private static boolean isConfirmed(Statement deletion) throws SQLException {
		for (SQLWarning warning = deletion.getWarnings(); warning != null; warning = warning.getNextWarning()) {
			if (OutboxSql.NO_ROWS.equals(warning.getSQLState()) || Postgres.mayReportCanceledWait(warning)) {
				return false;
			}
		}
		return true;
	}

	@Override
	public void close() {
		this.database.close();
	}

}
