package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Provides connections to one thread at a time.
 */
interface ConnectionSource {

	/**
	 * Returns a connection, which the caller must close.
	 */
	Connection get() throws SQLException;

	/**
	 * Closes any connection that this source keeps open.
	 */
	default void reset() {
	}

}
