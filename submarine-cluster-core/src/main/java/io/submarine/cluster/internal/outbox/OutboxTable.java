package io.submarine.cluster.internal.outbox;

/**
 * The table in which the transactions of one transaction manager store their rows. The
 * application's threads call the methods of this interface, within a writable transaction
 * of that manager.
 */
public interface OutboxTable extends Rows {

	/**
	 * Returns whether the table exists, and the connection of the calling thread's
	 * transaction leads to the database that the relay reads. The caller asks once for
	 * each transaction.
	 */
	boolean acceptsRows();

	/**
	 * Inserts a row in the calling thread's transaction, in one round trip.
	 * @param row the row with its content, whose {@code seq} is ignored
	 * @return the {@code seq} that the table has assigned
	 * @throws RuntimeException the data access exception, if the database rejects the row
	 */
	long insert(Row row);

}
