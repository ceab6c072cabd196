package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Path;

import com.alipay.sofa.jraft.entity.LogId;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.ServerStartException.Problem;
import io.submarine.cluster.internal.state.ClusterState;

/**
 * Reads the data directory of a stopped server as if it were a backup. Used to restore a
 * cluster in which all server addresses have changed, from files that a server has
 * archived, or from the data directory of an earlier release's database mode.
 */
public final class OldDirectory {

	private OldDirectory() {
	}

	/**
	 * Returns the ID of the last log entry in the given data directory. The servers
	 * compare these IDs to choose the most complete directory to restore.
	 */
	public static LogId end(Path root, String cluster) {
		return read(root, cluster, false, (identity, directory, snapshots) -> directory.lastId());
	}

	/**
	 * Returns the state after the last log entry in the given data directory.
	 * @param databaseMode whether the directory must have been written in database mode
	 * instead of with a server list
	 */
	public static ClusterState state(Path root, String cluster, boolean databaseMode) {
		return read(root, cluster, databaseMode, LogReplay::read);
	}

	private static <T> T read(Path root, String cluster, boolean databaseMode, Reader<T> reader) {
		try {
			// Read the identity first, so that no files are created in a directory that
			// is not a data directory.
			IdentityFile.read(root);
			try (DataDirectory directory = DataDirectory.open(root, 0)) {
				SnapshotFiles snapshots = new SnapshotFiles(cluster);
				IdentityFile identity = directory.checkStopped(cluster, databaseMode, snapshots);
				if (!directory.hasData() || directory.markers().isReplaced()) {
					throw new IOException(
							"the directory contains no data, or only data that a recovery has made obsolete");
				}
				return reader.read(identity, directory, snapshots);
			}
		}
		catch (IOException | ServerStartException ex) {
			throw new ServerStartException(Problem.BACKUP_UNUSABLE,
					"data directory %s cannot be restored: %s".formatted(root, ex.getMessage()), ex);
		}
	}

	private interface Reader<T> {

		T read(IdentityFile identity, DataDirectory directory, SnapshotFiles snapshots) throws IOException;

	}

}
