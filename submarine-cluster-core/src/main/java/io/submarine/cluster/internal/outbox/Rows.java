package io.submarine.cluster.internal.outbox;

import java.sql.SQLException;
import java.util.List;
import java.util.Set;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one outbox, as its relay sees them. Only one thread at a time calls these
 * methods.
 * <p>
 * Each query sees all rows that were committed before it, and no rows that a rollback or
 * a crash can still remove. No method waits for an open transaction, or takes longer
 * because of rows that it does not return. If the table does not exist, there are no
 * rows. A failed statement is never retried, because the relay must learn that the
 * database may have failed over.
 */
public interface Rows {

	/** The size above which queries omit the content of a row. */
	int MAX_LISTED_BYTES = 16 << 10;

	/**
	 * Returns the rows that have one of the given keys, from one snapshot of the table.
	 * The result has no order, and can contain a row twice.
	 * @param tasks the keys in the task column, which may be empty
	 * @param groups the keys in the group column, which may be empty
	 * @param after the exclusive lower bound of {@code seq}
	 * @param last the inclusive upper bound of {@code seq}
	 * @param limit the number of rows for each of the two columns. These are the first
	 * rows in the order of the key and {@code seq}.
	 */
	List<Row> withKeys(Set<Long> tasks, Set<Long> groups, long after, long last, int limit) throws SQLException;

	/** Returns the kinds that have rows. */
	List<String> kinds() throws SQLException;

	/** Returns the highest {@code seq} of a kind, or 0 if it has no rows. */
	long last(String kind) throws SQLException;

	/**
	 * Returns the first rows of a kind, in the order of {@code seq}.
	 * @param after the exclusive lower bound of {@code seq}
	 * @param last the inclusive upper bound of {@code seq}
	 */
	List<Row> ofKind(String kind, long after, long last, int limit) throws SQLException;

	/** Returns the content of a row, or {@code null} if the row has been deleted. */
	@Nullable ByteString content(long id) throws SQLException;

	/**
	 * Deletes up to 1,000 rows, some of which may no longer exist. The database releases
	 * its locks even if this process freezes.
	 * @return whether a failover cannot bring any of these rows back. That requires that
	 * the statement has removed a row, and that its commit has caused no warning.
	 */
	boolean delete(List<Long> ids) throws SQLException;

	/** Closes the connection. A later call reconnects. */
	default void close() {
	}

}
