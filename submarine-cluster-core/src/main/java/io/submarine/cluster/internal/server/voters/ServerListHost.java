package io.submarine.cluster.internal.server.voters;

import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.ServerStartException;

/**
 * The server of a {@link ServerListVoterDriver}. Declares the operations that are needed
 * only with a server list.
 */
public interface ServerListHost extends NodeAccess, TransportAccess, StorageAccess, StatusAccess {

	/**
	 * Writes a new data set, which is either empty or restored from the backup. Returns
	 * this server's identity as the only voter of that data set.
	 */
	IdentityFile bootstrap(IdentityFile identity);

	/**
	 * Persists whether the cluster is known to have data that this server has not
	 * received yet.
	 */
	void rememberData(boolean known);

	/**
	 * Creates the exception that fails the startup if this server would bootstrap an
	 * empty cluster although the cluster is known to have had data.
	 */
	ServerStartException dataIsKnown();

	/**
	 * Starts an election without waiting for the election timeout. Called when it is
	 * known that no leader is running.
	 */
	void electNow();

	/**
	 * Stops the Raft node and records in the data directory that a recovery has replaced
	 * its data.
	 */
	void retire();

	/**
	 * Logs an error about data that was lost, and counts it for the alert rules.
	 */
	void reportDataLoss(String message);

}
