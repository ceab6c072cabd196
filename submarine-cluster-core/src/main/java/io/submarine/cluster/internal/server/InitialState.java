package io.submarine.cluster.internal.server;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

import io.submarine.cluster.internal.server.storage.OldDirectory;
import io.submarine.cluster.internal.server.storage.SnapshotFiles;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Provides the initial state for a new cluster, which is the content of the configured
 * backup or, without a backup, an empty state.
 */
public record InitialState(@Nullable Path backup, String cluster, String displayName, SnapshotFiles snapshotFiles) {

	private static final Logger logger = Loggers.get(InitialState.class);

	public ClusterState load() {
		return (this.backup != null)
				? readBackup(this.backup, this.cluster, this.displayName, this.snapshotFiles, false)
				: ClusterState.empty(this.cluster, DefaultLimits.limits());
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
