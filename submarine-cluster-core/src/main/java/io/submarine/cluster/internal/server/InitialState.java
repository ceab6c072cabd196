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
record InitialState(ServerSettings settings, SnapshotFiles snapshotFiles) {

	private static final Logger logger = Loggers.get(InitialState.class);

	ClusterState load() {
		String cluster = this.settings.cluster();
		Path file = this.settings.restoreFrom();
		if (file == null) {
			return ClusterState.empty(cluster, DefaultLimits.limits());
		}
		ClusterState backup = Files.isDirectory(file) ? OldDirectory.state(file, cluster, false)
				: this.snapshotFiles.readBackup(file);
		logger.info("Restoring cluster '{}' from {}, which contains the data as of {} (revision {})",
				this.settings.displayName(), file, Instant.ofEpochMilli(backup.timeMillis()), backup.revision());
		return backup;
	}

}
