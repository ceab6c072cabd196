package io.submarine.cluster.internal.integration.outbox;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Objects;

import javax.sql.DataSource;

import io.submarine.cluster.internal.jdbc.JdbcRows;
import io.submarine.cluster.internal.jdbc.OutboxDatabase;
import io.submarine.cluster.internal.outbox.OutboxTable;
import io.submarine.cluster.internal.outbox.Row;

import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Adds the side of the application's transactions to the rows that the relay reads.
 */
public final class JdbcOutboxTable extends JdbcRows implements OutboxTable {

	private static final String[] GENERATED = { "seq" };

	private final OutboxDatabase database;

	private final DataSource dataSource;

	private final JdbcTemplate jdbc;

	private final Runnable migrations;

	/**
	 * Creates a table without connecting.
	 * @param migrations runs before each transaction's first row, which can precede the
	 * start of the application context
	 */
	public JdbcOutboxTable(OutboxDatabase database, DataSource dataSource, Runnable migrations) {
		super(database);
		this.database = database;
		this.dataSource = dataSource;
		this.jdbc = new JdbcTemplate(dataSource);
		this.migrations = migrations;
	}

	@Override
	public boolean acceptsRows() {
		if (!(TransactionSynchronizationManager.getResource(this.dataSource) instanceof ConnectionHolder holder)) {
			return false;
		}
		this.migrations.run();
		try {
			return this.database.isReachedBy(holder.getConnection());
		}
		catch (SQLException ex) {
			// Without the outbox, the events of this failed transaction could be sent.
			String task = "Looking for the table submarine_outbox";
			DataAccessException translated = this.jdbc.getExceptionTranslator().translate(task, null, ex);
			throw (translated != null) ? translated : new UncategorizedSQLException(task, null, ex);
		}
	}

	@Override
	public long insert(Row row) {
		String sql = this.database.insertStatement();
		byte[] content = Objects.requireNonNull(row.content()).toByteArray();
		return Objects.requireNonNull(this.jdbc.execute(
				(Connection connection) -> connection.prepareStatement(sql, GENERATED), (PreparedStatement insert) -> {
					insert.setLong(1, row.id());
					insert.setString(2, this.database.name());
					insert.setString(3, row.kind());
					setKey(insert, 4, row.task());
					setKey(insert, 5, row.group());
					insert.setBytes(6, content);
					insert.executeUpdate();
					try (ResultSet generated = insert.getGeneratedKeys()) {
						generated.next();
						return generated.getLong(1);
					}
				}));
	}

	private static void setKey(PreparedStatement insert, int index, long key) throws SQLException {
		if (key != 0) {
			insert.setLong(index, key);
		}
		else {
			insert.setNull(index, Types.BIGINT);
		}
	}

}
