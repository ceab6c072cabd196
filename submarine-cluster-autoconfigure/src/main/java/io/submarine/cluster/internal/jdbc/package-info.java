/**
 * The SQL of database mode. {@code JdbcLogStore} is the entry point, {@code LogSql} holds
 * its statements, and {@code Schema} creates and checks the tables.
 * <p>
 * All operations block the calling thread. A failure at startup is a
 * {@code ClusterStartException}, and a later failure is a {@code LogStoreException}. Both
 * name the cause and the remedy. HikariCP is optional, and only {@code PrivatePool}
 * refers to it. The drivers are optional too, so {@code Postgres} uses reflection.
 */
@NullMarked
package io.submarine.cluster.internal.jdbc;

import org.jspecify.annotations.NullMarked;
