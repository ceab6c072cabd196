package io.submarine.cluster.internal.server;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.state.SnapshotFormatException;
import io.submarine.cluster.internal.state.SnapshotReader;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Provides the initial state for a new cluster, which is the content of the configured
 * backup or, without a backup, an empty state.
 */
public record InitialState(@Nullable Path backup, String cluster, String displayName, int formatLevel,
		DirectoryReader directories) {

	private static final Logger logger = Loggers.get(InitialState.class);

	public ClusterState load() {
		return (this.backup != null) ? read(this.backup, false)
				: ClusterState.empty(this.cluster, DefaultLimits.limits());
	}

	/**
	 * Reads a backup file or a data directory.
	 * @param databaseMode whether a directory must come from an earlier release's
	 * database mode instead of a server list
	 */
	public ClusterState read(Path source, boolean databaseMode) {
		ClusterState state = Files.isDirectory(source) ? this.directories.read(source, this.cluster, databaseMode)
				: readFile(source);
		logger.info("Restoring cluster '{}' from {}, which contains the data as of {} (revision {})", this.displayName,
				source, Instant.ofEpochMilli(state.timeMillis()), state.revision());
		return state;
	}

	/** Reads a backup file, whose data may use at most half of the heap. */
	public ClusterState readFile(Path file) {
		try (InputStream in = RetryingFiles.newInputStream(file)) {
			return SnapshotReader.read(in, this.cluster, this.formatLevel, Runtime.getRuntime().maxMemory() / 2);
		}
		catch (IOException ex) {
			throw new ServerStartException(ServerStartException.Problem.BACKUP_UNUSABLE, "backup %s %s".formatted(file,
					(ex instanceof SnapshotFormatException) ? ex.getMessage() : "cannot be read: " + ex), ex);
		}
	}

	/**
	 * Reads the data directory of a stopped server, which only the Raft module can do.
	 */
	public interface DirectoryReader {

		ClusterState read(Path directory, String cluster, boolean databaseMode);

	}

}
