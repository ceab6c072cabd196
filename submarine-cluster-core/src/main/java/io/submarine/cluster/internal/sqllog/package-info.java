/**
 * The tables of database mode, as the rest of the core sees them. Start reading at
 * {@link io.submarine.cluster.internal.sqllog.LogStore}, which the auto-configuration
 * module implements with JDBC. The server that keeps its log in these tables is in
 * {@code internal.server.sql}.
 * <p>
 * All operations block the calling thread, and report a failure with a
 * {@link io.submarine.cluster.internal.sqllog.LogStoreException}.
 */
@NullMarked
package io.submarine.cluster.internal.sqllog;

import org.jspecify.annotations.NullMarked;
