package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

import org.jspecify.annotations.Nullable;

/**
 * Work on a connection in auto-commit mode, which the work must not close or keep.
 *
 * @param <T> the type of the result
 */
@FunctionalInterface
interface SqlWork<T extends @Nullable Object> {

	T apply(Connection connection) throws SQLException;

}
