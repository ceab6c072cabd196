/**
 * The transactional outbox, which stores events and cache evictions in the table
 * {@code submarine_outbox} as part of the application's transaction. {@code Outboxes}
 * gives each transaction manager a {@code JdbcOutbox} for each cluster. An
 * {@code OutboxTable} contains the SQL, and the core's {@code OutboxRelay} sends the
 * rows.
 * <p>
 * The committing thread relays its events through the connection that it still holds, so
 * it never waits for the connection pool. A background thread relays evictions, and every
 * five seconds also the rows that a failure or a crash has left behind. A failed insert
 * is thrown to the caller. Failures after the commit are logged, and the rows remain.
 */
@NullMarked
package io.submarine.cluster.internal.integration.outbox;

import org.jspecify.annotations.NullMarked;
