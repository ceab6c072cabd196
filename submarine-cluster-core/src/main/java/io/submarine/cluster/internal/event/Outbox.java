package io.submarine.cluster.internal.event;

import io.submarine.cluster.internal.protocol.Operation;

/**
 * Stores cluster operations in the calling thread's database transaction, so that they
 * are applied if that transaction commits, even if the process then crashes. An
 * {@link OutboxRelay} sends the stored operations to the cluster.
 */
public interface Outbox {

	/**
	 * Returns whether the calling thread is in a transaction that can store operations in
	 * this outbox.
	 */
	boolean isAvailable();

	/**
	 * Stores an operation. Requires that the outbox {@linkplain #isAvailable() is
	 * available}.
	 * @throws RuntimeException the data access exception, if the database rejects the row
	 */
	void add(Kind kind, Operation operation);

	/**
	 * The kinds of rows. Each kind is relayed separately, so that one kind cannot block
	 * another. The names are stored in the database.
	 */
	enum Kind {

		/**
		 * Events. The committing thread waits for the relay, because its next event could
		 * otherwise overtake the stored events.
		 */
		EVENT,

		/**
		 * Cache evictions, whose order does not matter.
		 */
		EVICTION,

		/**
		 * Changes of tasks. The committing thread waits for the relay, so that it can
		 * then find its tasks.
		 */
		TASK

	}

}
