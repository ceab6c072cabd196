/**
 * The SQL of database mode. {@code JdbcLogStore} is the entry point, and {@code Schema}
 * creates and checks the tables.
 * <p>
 * All operations block the calling thread, which is never a Raft thread. A failure at
 * startup is a {@code ClusterStartException}, and a later failure is a
 * {@code RegistryException}. Both name the cause and the remedy. HikariCP is optional,
 * and only {@code PrivatePool} refers to it.
 */
@NullMarked
package io.submarine.cluster.internal.jdbc;

import org.jspecify.annotations.NullMarked;
