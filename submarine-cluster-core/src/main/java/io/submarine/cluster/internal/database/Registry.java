package io.submarine.cluster.internal.database;

import java.util.List;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one cluster in the application's database.
 * <p>
 * Implementations must be thread-safe. Each statement commits on its own, so that a
 * paused process holds no row locks. Every operation blocks for a bounded time, and
 * throws a {@link RegistryException} if it fails. Reads may be stale, but updates must
 * evaluate their conditions against the current rows. Transferring or deleting backups
 * must not delay the other operations.
 * <p>
 * Only a write that returns normally is durable. A write that has failed can be visible
 * to reads and still be lost in a failover, unless a later write succeeds.
 */
public interface Registry {

	/**
	 * Prepares the registry for use, on the thread that starts the cluster. Does nothing
	 * if the registry is open. An exception fails the startup.
	 */
	void open();

	/**
	 * Closes the connections. The registry can be opened again.
	 */
	void close();

	/**
	 * Returns whether the tables are expected to disappear when the application stops, so
	 * that their loss is not an error. Does not access the database.
	 */
	boolean isTemporary();

	@Nullable ClusterRow readCluster();

	/**
	 * Inserts the cluster row, and returns {@code false} if it already exists or if it
	 * has only just disappeared, so that a restore may be about to insert it.
	 */
	boolean insertCluster(ClusterRow row);

	/**
	 * Replaces the cluster row if it has the expected version, and returns whether it
	 * did.
	 */
	boolean replaceCluster(long expectedVersion, ClusterRow row);

	/**
	 * Renews a lease if the cluster row names the given data set, and returns whether it
	 * did. The update sets the version, clears the idle time and the release, and raises
	 * the lease, the lock time, their {@linkplain RecentRenewals recent values}, the
	 * revision and the renewal time to at least the given values.
	 */
	boolean renew(long dataSet, long version, long leaseMillis, long lockMillis, long revision, long renewedMillis);

	/**
	 * Returns whether the database may have been restored since the last renewal, so that
	 * the cluster row may lack later renewals. Also returns {@code true} if the row does
	 * not have the given version, or if the database cannot tell.
	 */
	boolean mayBeRestored(long version);

	List<InstanceRow> readInstances();

	/**
	 * Updates the row of an instance, or inserts the row if it is missing. A row that has
	 * only just disappeared may be left to a later call.
	 */
	void writeInstance(InstanceRow row);

	void deleteInstance(long processId);

	/**
	 * Returns the highest position for which the last chunk and all earlier chunks exist,
	 * or {@link LogPosition#NONE}.
	 */
	LogPosition newestBackup();

	/**
	 * Inserts a chunk of a backup. Does nothing if the chunk already exists.
	 * @param number the number of the chunk, starting at 0
	 */
	void writeChunk(LogPosition backup, int number, Chunk chunk);

	@Nullable Chunk readChunk(LogPosition backup, int number);

	/**
	 * Deletes all chunks with a lower position than the given one.
	 * @param except a backup that is kept, or {@link LogPosition#NONE}
	 */
	void deleteBackupsBefore(LogPosition backup, LogPosition except);

	/**
	 * Deletes the backups that have a lower position than the given one and no last
	 * chunk, except for the newest of them, which may still be being uploaded.
	 */
	void deleteAbandonedBackups(LogPosition before);

	/**
	 * A part of a backup, with at most {@link #MAX_BYTES} bytes. The last chunk may be
	 * empty.
	 */
	record Chunk(ByteString content, boolean last) {

		/**
		 * Fits into a MySQL packet of 1 MiB even if the driver encodes each byte as two.
		 */
		public static final int MAX_BYTES = 500 * 1024;

	}

}
