package io.submarine.cluster.internal.server;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

import io.submarine.cluster.internal.server.storage.OldDirectory;
import io.submarine.cluster.internal.server.storage.SnapshotFiles;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Provides the initial state for a new cluster, which is the content of the configured
 * backup or, without a backup, an empty state.
 */
public record InitialState(ServerSettings settings, SnapshotFiles snapshotFiles) {

	private static final Logger logger = Loggers.get(InitialState.class);

	ClusterState load() {
		Path file = this.settings.restoreFrom();
		return (file != null)
				? readBackup(file, this.settings.cluster(), this.settings.displayName(), this.snapshotFiles, false)
				: ClusterState.empty(this.settings.cluster(), DefaultLimits.limits());
	}

	/**
	 * Reads a backup file or a data directory.
	 * @param databaseMode whether a directory must come from an earlier release's
	 * database mode instead of a server list
	 */
	public static ClusterState readBackup(Path file, String cluster, String displayName, SnapshotFiles snapshotFiles,
			boolean databaseMode) {
		ClusterState backup = Files.isDirectory(file) ? OldDirectory.state(file, cluster, databaseMode)
				: snapshotFiles.readBackup(file);
		logger.info("Restoring cluster '{}' from {}, which contains the data as of {} (revision {})", displayName, file,
				Instant.ofEpochMilli(backup.timeMillis()), backup.revision());
		return backup;
	}

}
