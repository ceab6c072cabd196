package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import com.alipay.sofa.jraft.entity.LogId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.storage.ServerStartException.Problem;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the files of a stopped server like a backup: for a cluster whose addresses have
 * all changed, and for an instance that has moved its files aside.
 */
public final class OldDirectory {

	private static final Logger logger = LoggerFactory.getLogger(OldDirectory.class);

	private OldDirectory() {
	}

	/**
	 * The newest files that an instance has moved aside because another one has recovered
	 * the cluster. They are needed if that one is lost before anybody has copied its
	 * data.
	 * @return {@code null} if there are none that can be read
	 */
	public static @Nullable Replaced replaced(Path root, IdentityFile identity) {
		Replaced newest = null;
		try (DirectoryStream<Path> folders = Files.newDirectoryStream(root, DataReplacement.OLD_PREFIX + "*")) {
			for (Path folder : folders) {
				try {
					long dataSet = IdentityFile.read(folder).dataSet();
					if (identity.replaces().contains(dataSet) && (newest == null || dataSet > newest.dataSet)) {
						newest = new Replaced(folder, dataSet, end(folder, identity.cluster(), true));
					}
				}
				catch (ServerStartException ex) {
					logger.warn("The earlier files in {} are of no use for a recovery, and can be deleted: {}", folder,
							ex.getMessage());
				}
			}
			return newest;
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(root, "it cannot be read: " + ex, ex);
		}
	}

	/** Its last log entry, by which the most complete directory is chosen. */
	public static LogId end(Path root, String cluster) {
		return end(root, cluster, false);
	}

	private static LogId end(Path root, String cluster, boolean instance) {
		return read(root, cluster, instance, (identity, directory, snapshots) -> {
			RaftLog log = directory.log();
			Path snapshot = SnapshotFiles.newest(directory.snapshotFolder());
			return (snapshot == null || log.lastIndex() > SnapshotFiles.index(snapshot))
					? new LogId(log.lastIndex(), log.lastTerm()) : new LogId(SnapshotFiles.index(snapshot),
							snapshots.check(directory.snapshotFolder(), log.firstIndex(), identity.dataSet()));
		});
	}

	public static ClusterState state(Path root, String cluster) {
		return read(root, cluster, false, LogReplay::read);
	}

	private static <T> T read(Path root, String cluster, boolean instance, Reader<T> reader) {
		try {
			// First, so that no file is created in any other directory.
			IdentityFile identity = IdentityFile.read(root);
			ServerAddress server = identity.server();
			try (DataDirectory directory = DataDirectory.open(root, 0)) {
				List<ServerAddress> voters = instance ? List.of() : PeerIds.addresses(identity.voters());
				SnapshotFiles snapshots = new SnapshotFiles(cluster);
				directory.check(cluster, server, voters, instance, server, snapshots);
				if (!directory.hasData() || directory.isReplaced()) {
					throw new IOException("it has no data, or only data from before a recovery");
				}
				return reader.read(identity, directory, snapshots);
			}
		}
		catch (IOException | ServerStartException ex) {
			throw new ServerStartException(Problem.BACKUP_UNUSABLE,
					"data directory %s cannot be restored: %s".formatted(root, ex.getMessage()), ex);
		}
	}

	/** Files of a data set that a recovery has replaced, and their last log entry. */
	public record Replaced(Path folder, long dataSet, LogId end) {

		ClusterState state(String cluster) {
			return read(this.folder, cluster, true, LogReplay::read);
		}

	}

	private interface Reader<T> {

		T read(IdentityFile identity, DataDirectory directory, SnapshotFiles snapshots) throws IOException;

	}

}
