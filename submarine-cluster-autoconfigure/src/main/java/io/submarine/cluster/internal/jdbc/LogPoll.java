package io.submarine.cluster.internal.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;

import com.google.protobuf.UnsafeByteOperations;
import io.submarine.cluster.internal.sqllog.LogRow;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.RowId;

/**
 * One execution of {@link LogStore#poll}. The result ends at the last row that is certain
 * to be durable, because it or a later row is confirmed.
 */
record LogPoll(String name, long anchor) {

	List<LogRow> execute(Statements statements, LogSql sql) throws SQLException {
		List<Found> found = statements.query(sql.poll, LogPoll::read, LogSql.pollParameters(this.name, this.anchor));
		if (found.isEmpty()) {
			throw SqlFailure.NO_TABLE.exception("submarine_head has no row with the name '%s'".formatted(this.name));
		}
		// Without matching log rows, the outer join returns one row of nulls.
		found.removeIf((each) -> each.index() == 0);
		found.sort(Comparator.comparingLong(Found::index));
		if (!isConfirmedBeyondThePage(statements, found)) {
			while (!found.isEmpty() && !found.getLast().confirmed() && found.getLast().index() > this.anchor) {
				found.removeLast();
			}
		}
		return found.stream().map(Found::row).toList();
	}

	private boolean isConfirmedBeyondThePage(Statements statements, List<Found> found) throws SQLException {
		if (found.size() <= LogStore.POLL_ROWS || found.getLast().confirmed()) {
			return false;
		}
		RowId last = found.getLast().row().id();
		return statements.finds(LogSql.CONFIRMED_FROM, this.name, last.index(), this.name, last.index(), last.tag());
	}

	private static Found read(ResultSet row) throws SQLException {
		if (row.getBoolean(1)) {
			throw SqlFailure.READ_ONLY.exception(LogSql.REPLICA_DETAIL);
		}
		byte[] content = row.getBytes(6);
		return new Found(
				new LogRow(new RowId(row.getLong(2), row.getLong(3)), row.getLong(4), row.getLong(5),
						(content != null) ? UnsafeByteOperations.unsafeWrap(content) : null, row.getInt(7)),
				row.getBoolean(8));
	}

	private record Found(LogRow row, boolean confirmed) {

		long index() {
			return this.row.id().index();
		}

	}

}
