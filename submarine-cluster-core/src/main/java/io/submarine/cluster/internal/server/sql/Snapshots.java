package io.submarine.cluster.internal.server.sql;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

import com.google.protobuf.ByteString;
import org.slf4j.Logger;

import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.sqllog.LogStoreException.Problem;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.sqllog.Seal;
import io.submarine.cluster.internal.state.Chunks;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.SnapshotFormatException;
import io.submarine.cluster.internal.state.SnapshotReader;
import io.submarine.cluster.internal.state.SnapshotWriter;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Stores and loads the snapshots in the database. All methods block, and throw
 * {@link LogStoreException} if a statement fails.
 *
 * @param store the tables
 * @param cluster the name of the cluster, which a snapshot must contain
 * @param formatLevel the highest format level that this instance can load
 */
record Snapshots(LogStore store, String cluster, int formatLevel) {

	private static final Logger logger = Loggers.get(Snapshots.class);

	/** Uploads the state after the given row, and returns whether it was sealed. */
	boolean upload(RowId row, ClusterState state) {
		try (InputStream in = SnapshotWriter.stream(state)) {
			int chunks = 0;
			for (byte[] chunk = in.readNBytes(LogStore.CHUNK_BYTES); chunk.length > 0; chunk = in
				.readNBytes(LogStore.CHUNK_BYTES)) {
				this.store.writeChunk(row, chunks++, ByteString.copyFrom(chunk));
			}
			return this.store.seal(row, chunks);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Reads a snapshot back without holding its data in memory.
	 * @throws IOException if the snapshot is incomplete, corrupt or too new
	 */
	void verify(RowId row) throws IOException {
		SnapshotReader.verify(open(row), this.cluster, this.formatLevel);
	}

	private InputStream open(RowId row) {
		return new Chunks((chunk) -> this.store.readChunk(row, chunk));
	}

	/**
	 * Loads the newest snapshot that is intact. The rows after an older one still exist,
	 * because compaction deletes them only after it has verified a newer one.
	 */
	Loaded loadNewest() {
		String problem = "has no complete snapshot";
		for (Seal seal : this.store.seals()) {
			try {
				return new Loaded(seal, SnapshotReader.read(open(seal.row()), this.cluster, this.formatLevel));
			}
			catch (IOException ex) {
				problem = "has a snapshot at row %s that %s".formatted(seal.row().index(), ex.getMessage());
				if (ex instanceof SnapshotFormatException format && format.isNewer()) {
					throw new UnsuitableInstanceException("The cluster %s. Upgrade this instance.".formatted(problem),
							ex);
				}
				logger.warn("The cluster {}. This instance tries an older snapshot.", problem);
			}
		}
		throw new LogStoreException(Problem.UNAVAILABLE,
				("The cluster %s in the table submarine_snapshot. If the database is being restored, wait until the "
						+ "restore has finished. Otherwise, restore the tables, or stop all instances and empty "
						+ "submarine_log to create a new cluster.")
					.formatted(problem),
				false, null);
	}

	record Loaded(Seal seal, ClusterState state) {
	}

}
