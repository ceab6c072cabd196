package io.submarine.cluster.internal.server.voters;

import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.ServerStartException;

/**
 * Gives a {@link VoterDriver} access to the data directory, the configured backup and the
 * replicated state. Implementations must be thread-safe.
 */
public interface StorageAccess {

	Data data();

	Store store();

	/**
	 * Writes the identity file. The identity is on disk when this method returns.
	 */
	void storeIdentity(IdentityFile identity);

	/**
	 * Validates the configured backup file, and throws an exception if the file is
	 * corrupt.
	 */
	void checkBackup();

	/**
	 * Logs that the configured backup is not restored, with the given reason.
	 */
	void ignoreBackup(String reason);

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
	 * Stops the Raft node and records in the data directory that a recovery has replaced
	 * its data.
	 */
	void retire();

	/**
	 * Restarts this server with a new server ID, so that it can look for a cluster again.
	 * If the server has received data in the meantime, it keeps that data and its
	 * identity.
	 */
	void restartAsNew();

	/**
	 * The state of the data directory and the Raft node.
	 *
	 * @param stored whether the data directory contained data before the Raft node
	 * started
	 * @param replaced whether a recovery on another server has replaced that data
	 * @param hasEntries whether the Raft log is known to contain log entries
	 */
	record Data(boolean stored, boolean replaced, boolean nodeStarted, boolean hasEntries) {
	}

	/**
	 * A summary of the replicated state. After a restart, that state is empty until a
	 * leader is known.
	 *
	 * @param bootstrapped whether the cluster has started to accept writes
	 * @param neededBytes the size in bytes of the key-value store that a new voter must
	 * be able to hold
	 */
	record Store(boolean bootstrapped, int formatLevel, long neededBytes) {
	}

}
