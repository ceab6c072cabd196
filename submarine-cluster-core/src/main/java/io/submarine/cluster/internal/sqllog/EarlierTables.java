package io.submarine.cluster.internal.sqllog;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.state.ClusterState;

/**
 * The tables of the releases in which Raft held the data and the database held only a
 * backup. Both methods block, and throw {@link LogStoreException} if a statement fails.
 */
public interface EarlierTables {

	/**
	 * Prevents the earlier releases from ever serving this cluster again, and returns
	 * their data. Called before a log is created, and again if that was interrupted.
	 * @param supplied the content of the backup that the operator has configured, which
	 * replaces the data in the tables unless they hold all writes, or {@code null}
	 * @return the initial state of the new cluster with the history ID 0, or {@code null}
	 * if the tables hold no such cluster
	 * @throws ClusterStartException if an earlier release may be running, or may have
	 * newer data than the tables
	 */
	@Nullable ClusterState takeOver(@Nullable ClusterState supplied);

	/**
	 * Checks that no earlier release can serve this cluster beside an existing log, and
	 * records that the log exists. The outdated data is then not imported again if the
	 * log is dropped.
	 * @throws ClusterStartException if the tables hold a cluster that was not taken over
	 */
	void requireTakenOver();

}
