package io.submarine.cluster.internal.jdbc;

import java.sql.Array;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.submarine.cluster.internal.sqllog.LogRow;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.sqllog.Written;

/**
 * One execution of {@link LogStore#append}.
 * <p>
 * On PostgreSQL, the procedure {@code submarine_append} runs only when all of its
 * arguments have arrived, and commits on the server. An instance that freezes at any
 * point therefore never holds the turn.
 */
record LogAppend(String name, RowId anchor, long tag, long writer, ByteString content, boolean announce) {

	private static final String READ_ONLY_TRANSACTION = "25006";

	Written execute(Statements statements, LogSql sql) throws SQLException {
		long index = this.anchor.index();
		if (!sql.schema.isPostgres()) {
			return new Written(statements.tryInsert(sql.append, this.tag, this.writer, this.content.toByteArray(),
					this.name, index, index, this.anchor.tag(), this.writer));
		}
		// Behind a pooler, nobody listens.
		String channel = (this.announce && statements.isDirect()) ? Notifications.channel(this.name) : "";
		return statements.call(sql.append, this::call, this.name, index, this.anchor.tag(), this.tag, this.writer,
				this.content.toByteArray(), channel);
	}

	private Written call(PreparedStatement procedure) throws SQLException {
		try (ResultSet result = procedure.executeQuery()) {
			long index = result.next() ? result.getLong(1) : 0;
			if (index == 0) {
				return new Written(false);
			}
			List<LogRow> rows = new ArrayList<>();
			Array earlier = result.getArray(3);
			if (earlier != null) {
				Long[][] columns = (Long[][]) earlier.getArray();
				byte[][] contents = (byte[][]) result.getArray(4).getArray();
				for (int i = 0; i < columns.length; i++) {
					rows.add(new LogRow(new RowId(columns[i][0], columns[i][1]), columns[i][2], columns[i][3],
							UnsafeByteOperations.unsafeWrap(contents[i])));
				}
			}
			rows.add(new LogRow(new RowId(index, this.tag), this.writer, result.getLong(2), this.content));
			return new Written(true, rows);
		}
	}

	/**
	 * Returns whether the row may exist even if the failure is a refusal. The procedure
	 * has several transactions, and only a read-only session certainly fails in the
	 * first.
	 */
	static boolean mayHaveInserted(LogSql sql, SQLException failure) {
		return sql.schema.isPostgres() && !READ_ONLY_TRANSACTION.equals(failure.getSQLState());
	}

}
