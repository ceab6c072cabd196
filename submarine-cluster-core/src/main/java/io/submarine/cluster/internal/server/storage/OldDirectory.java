package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import com.alipay.sofa.jraft.entity.LogId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Loggers;
import io.submarine.cluster.internal.file.DurableFile;
import io.submarine.cluster.internal.server.storage.ServerStartException.Problem;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads the data directory of a stopped server as if it were a backup. Used to restore a
 * cluster in which all server addresses have changed and, with DNS discovery, to recover
 * from files that an instance has archived.
 */
public final class OldDirectory {

	private static final Logger logger = Loggers.get(OldDirectory.class);

	private static final String OVERRULED = "overruled";

	private OldDirectory() {
	}

	/**
	 * Marks the archive of a data set that an older data set has overruled. A later
	 * recovery would otherwise prefer this archive, because it has the higher data set
	 * ID.
	 */
	static void markOverruled(Path archive) {
		try {
			DurableFile.write(archive.resolve(OVERRULED),
					"These files belong to a second cluster. An automatic recovery does not use them.\n"
						.getBytes(StandardCharsets.UTF_8));
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(archive, "writing to the directory failed with " + ex, ex);
		}
	}

	/**
	 * Finds the newest files that this instance archived because another instance
	 * recovered the cluster. The archived files are needed if that other instance is lost
	 * before its data has been replicated.
	 * @return the archived files, or {@code null} if there are no readable ones
	 */
	public static @Nullable Replaced replaced(Path root, IdentityFile identity) {
		Replaced newest = null;
		try (DirectoryStream<Path> folders = Files.newDirectoryStream(root, DataReplacement.OLD_PREFIX + "*")) {
			for (Path folder : folders) {
				try {
					long dataSet = IdentityFile.read(folder).dataSet();
					// The current data set can have an archive too, if it has overruled
					// the recovery for which the files were archived.
					boolean ancestor = dataSet == identity.dataSet()
							|| (identity.replaces().contains(dataSet) && dataSet < identity.dataSet());
					if (ancestor && !Files.exists(folder.resolve(OVERRULED))
							&& (newest == null || dataSet > newest.dataSet)) {
						newest = new Replaced(folder, dataSet, end(folder, identity.cluster(), true));
					}
				}
				catch (ServerStartException ex) {
					logger.warn(
							"The archived data files in {} cannot be used for a recovery. You can delete them. Cause: {}",
							folder, ex.getMessage());
				}
			}
			return newest;
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(root, "reading the directory failed with " + ex, ex);
		}
	}

	/**
	 * Returns the ID of the last log entry in the given data directory. The servers
	 * compare these IDs to choose the most complete directory to restore.
	 */
	public static LogId end(Path root, String cluster) {
		return end(root, cluster, false);
	}

	private static LogId end(Path root, String cluster, boolean instance) {
		return read(root, cluster, instance, (identity, directory, snapshots) -> {
			RaftLog log = directory.log();
			Path snapshot = SnapshotFiles.newest(directory.snapshotDirectory());
			return (snapshot == null || log.lastIndex() > SnapshotFiles.index(snapshot))
					? new LogId(log.lastIndex(), log.lastTerm()) : new LogId(SnapshotFiles.index(snapshot),
							snapshots.check(directory.snapshotDirectory(), log.firstIndex(), identity.dataSet()));
		});
	}

	public static ClusterState state(Path root, String cluster, boolean dnsDiscovery) {
		return read(root, cluster, dnsDiscovery, LogReplay::read);
	}

	/**
	 * Returns whether the given directory contains the current or archived files of a
	 * server.
	 */
	public static boolean isDataDirectory(Path root) {
		return Files.exists(root.resolve(IdentityFile.NAME));
	}

	private static <T> T read(Path root, String cluster, boolean instance, Reader<T> reader) {
		try {
			// Read the identity first, so that no files are created in a directory that
			// is not a data directory.
			IdentityFile identity = IdentityFile.read(root);
			ServerAddress server = identity.server();
			try (DataDirectory directory = DataDirectory.open(root, 0)) {
				List<ServerAddress> voters = instance ? List.of() : PeerIds.addresses(identity.voters());
				SnapshotFiles snapshots = new SnapshotFiles(cluster);
				directory.check(cluster, server, voters, instance, server, snapshots);
				if (!directory.hasData() || directory.isReplaced()) {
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

	/**
	 * The archived files of a data set that was replaced by a recovery, together with the
	 * ID of their last log entry.
	 */
	public record Replaced(Path folder, long dataSet, LogId end) {

		ClusterState state(String cluster) {
			return read(this.folder, cluster, true, LogReplay::read);
		}

	}

	private interface Reader<T> {

		T read(IdentityFile identity, DataDirectory directory, SnapshotFiles snapshots) throws IOException;

	}

}
