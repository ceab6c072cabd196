/**
 * Connects the application's JDBC and JPA transactions to the relay in
 * {@code internal.outbox}. {@code OutboxRegistrar} gives each transaction manager a
 * {@code JdbcOutboxTable} for each cluster, which inserts the rows. The relay's SQL is in
 * {@code internal.jdbc}.
 * <p>
 * The code runs on the application's threads. A failed insert is thrown to the caller. A
 * database that cannot have the table never fails the startup, and its transactions have
 * no outbox.
 */
@NullMarked
package io.submarine.cluster.internal.integration.outbox;

import org.jspecify.annotations.NullMarked;
