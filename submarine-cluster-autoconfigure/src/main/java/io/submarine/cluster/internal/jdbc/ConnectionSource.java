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
	 * Returns whether the caller may keep the last connection for its next statement.
	 */
	default boolean mayKeep() {
		return true;
	}

	/**
	 * Returns whether the application will never use the last connection, so that the
	 * caller may change its session for good.
	 */
	default boolean isPrivate() {
		return false;
	}

	/**
	 * Closes any connection that this source keeps open.
	 */
	default void reset() {
	}

	/**
	 * Does the same as {@link #reset}, but never waits for the database.
	 */
	default void discard() {
	}

}
