/**
 * The SQL of database mode and of the outbox. {@code JdbcLogStore} is the entry point of
 * database mode, {@code LogSql} holds its statements, and {@code Schema} creates and
 * checks the tables. For the outbox, {@code OutboxDatabase} finds or creates the table,
 * and {@code JdbcRows} reads and deletes its rows.
 * <p>
 * All operations block the calling thread. In database mode, a failure at startup is a
 * {@code ClusterStartException}, and a later failure is a {@code LogStoreException}. Both
 * name the cause and the remedy. HikariCP is optional, and only {@code PrivatePool}
 * refers to it. The drivers are optional too, so {@code Postgres} uses reflection.
 */
@NullMarked
package io.submarine.cluster.internal.jdbc;

import org.jspecify.annotations.NullMarked;
