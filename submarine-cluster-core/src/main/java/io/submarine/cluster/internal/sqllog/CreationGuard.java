package io.submarine.cluster.internal.sqllog;

import io.submarine.cluster.ClusterStartException;

/**
 * Prevents a starting instance from creating a cluster whose data exists elsewhere, or is
 * about to be restored. All methods block, and throw {@link LogStoreException} if a
 * statement fails.
 */
public interface CreationGuard {

	/** Allows every creation. */
	CreationGuard NONE = new CreationGuard() {
	};

	/**
	 * Called before a log is created from any source.
	 * @throws ClusterStartException if the new cluster would be a second one
	 */
	default void checkCreation() {
	}

	/**
	 * Called in addition if there is no data to start from.
	 * @throws ClusterStartException if the new cluster would leave data behind
	 */
	default void checkEmptyCreation() {
	}

	/**
	 * Shows starting instances for a moment that this instance is running. Called
	 * repeatedly while the database lacks the data that this instance has served.
	 */
	default void signalMissingData() {
	}

}
