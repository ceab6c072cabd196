package io.submarine.cluster.internal.server.voters;

import io.submarine.cluster.internal.server.storage.IdentityFile;
import org.jspecify.annotations.Nullable;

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
	 * Restarts this server with a new server ID and without data, so that it can join the
	 * given data set or, if that is 0, look for a cluster again.
	 * @param reason the reason why the server discards its data, or {@code null} if it
	 * has no data. If the reason is {@code null} but the server has received data in the
	 * meantime, the server keeps that data and its identity
	 */
	void switchDataSet(long dataSet, @Nullable String reason);

	/**
	 * The state of the data directory and the Raft node.
	 *
	 * @param stored whether the data directory contained data before the Raft node
	 * started
	 * @param replaced whether a recovery on another server has replaced that data
	 * @param hasEntries whether the Raft log is known to contain log entries
	 * @param term the term in which the Raft node last followed a leader or was the
	 * leader itself
	 */
	record Data(boolean stored, boolean replaced, boolean nodeStarted, boolean hasEntries, long term) {
	}

	/**
	 * A summary of the replicated state. After a restart, that state is empty until a
	 * leader is known.
	 *
	 * @param bootstrapped whether the cluster has started to accept writes
	 * @param neededBytes the size in bytes of the key-value store that a new voter must
	 * be able to hold
	 * @param bytes the size of all entries, including the transient entries
	 * @param sessions the number of client sessions, of which each instance that writes
	 * has one
	 * @param leavingClients the number of instances without a server that are shutting
	 * down and still use the cluster
	 */
	record Store(boolean bootstrapped, int formatLevel, long neededBytes, long revision, long bytes, int sessions,
			int leavingClients) {
	}

}
