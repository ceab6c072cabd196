package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.file.DurableFile;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Replaces all files of a server with the files of a new data set in which that server is
 * the only voter. Used to restore a backup, to recover a cluster, and to change the
 * address of a single server.
 * <p>
 * The replacement is crash-safe. The new files are first written to a staging directory,
 * with the identity file last. Writing the identity file commits the replacement: if the
 * process crashes after that point, the next startup completes it. The old files are
 * moved to an archive directory. All steps take place inside the data directory, because
 * the data directory may be a mount point and must stay locked.
 */
final class DataReplacement {

	private static final Logger logger = Loggers.get(DataReplacement.class);

	static final String FOLDER = "next";

	static final String OLD_PREFIX = "before-";

	/**
	 * The files to move, in groups. Each group is durable before the next one is moved.
	 * The identity file comes last, so its presence in the staging directory shows that
	 * the replacement is unfinished.
	 */
	private static final List<List<String>> GROUPS = List
		.of(List.of(DataDirectory.META, DataDirectory.LOG, DataDirectory.SNAPSHOT), List.of(IdentityFile.NAME));

	/**
	 * The log index of the first snapshot of a new data set. JRaft promotes a new server
	 * to voter when it lags by fewer than 1,000 log entries. With a lower index, an empty
	 * server would be promoted immediately, and writes would block until that server had
	 * downloaded the snapshot.
	 */
	private static final long FIRST_INDEX = 10_000;

	private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
		.withZone(ZoneOffset.UTC);

	private DataReplacement() {
	}

	/**
	 * Writes the new files to the staging directory without touching the old files. If
	 * {@code state} is {@code null}, writes the files of a new server without data.
	 */
	static void prepare(Path root, IdentityFile identity, @Nullable ClusterState state) throws IOException {
		Path next = root.resolve(FOLDER);
		RetryingFiles.deleteRecursively(next);
		try {
			// Within one history, clients and listeners never see the term decrease.
			write(next, identity, state, (state != null) ? Math.max(1, DataDirectory.term(root)) : 0);
		}
		finally {
			// Delete incomplete files. They may have filled the disk, which would make
			// the next startup fail.
			if (!Files.exists(next.resolve(IdentityFile.NAME))) {
				RetryingFiles.deleteRecursively(next);
			}
		}
	}

	private static void write(Path next, IdentityFile identity, @Nullable ClusterState state, long term)
			throws IOException {
		new RaftMetaFile(identity.id(), term, PeerId.emptyPeer())
			.write(RetryingFiles.createDirectories(next.resolve(DataDirectory.META)));
		LogDirectory folder = new DiskLogDirectory(RetryingFiles.createDirectories(next.resolve(DataDirectory.LOG)));
		Path snapshots = RetryingFiles.createDirectories(next.resolve(DataDirectory.SNAPSHOT));
		try (RaftLog log = RaftLog.open(folder, identity.id(), true, RaftLog.FILE_BYTES)) {
			if (state != null) {
				// Start the log after the snapshot index, so that a missing snapshot can
				// be detected later.
				log.reset(FIRST_INDEX + 1);
				new SnapshotFiles(identity.cluster()).writeFirst(state, snapshots, FIRST_INDEX, identity);
			}
		}
		DurableFile.fsync(next);
		DurableFile.fsync(next.resolve(".."));
		logger.debug("Prepared the replacement data files in {}", next);
		identity.write(next);
	}

	/**
	 * Moves the staged files into place if they are complete, and deletes them otherwise.
	 * @return the directory to which the old files were moved, or {@code null} if no
	 * complete replacement was staged
	 */
	static @Nullable Path complete(Path root) throws IOException {
		Path next = root.resolve(FOLDER);
		Path old = null;
		if (Files.exists(next.resolve(IdentityFile.NAME))) {
			old = RetryingFiles.createDirectories(archiveDirectory(root));
			// The old files would be lost together with an archive that is not durable.
			DurableFile.fsync(root);
			for (List<String> group : GROUPS) {
				List<String> staged = group.stream().filter((name) -> Files.exists(next.resolve(name))).toList();
				move(staged, root, old);
				move(staged, next, root);
			}
		}
		RetryingFiles.deleteRecursively(next);
		return old;
	}

	/**
	 * Returns the archive directory for the replaced files. The name is derived from the
	 * staged identity file, so a replacement that resumes after a crash uses the same
	 * directory.
	 */
	static Path archiveDirectory(Path root) throws IOException {
		Path next = root.resolve(FOLDER);
		Instant time = Files.getLastModifiedTime(next.resolve(IdentityFile.NAME)).toInstant();
		return root.resolve(OLD_PREFIX + TIME.format(time) + "-" + IdentityFile.read(next).id());
	}

	private static void move(List<String> names, Path from, Path to) throws IOException {
		for (String name : names) {
			if (Files.exists(from.resolve(name))) {
				RetryingFiles.rename(from.resolve(name), to.resolve(name));
				logger.debug("Moved {} to {}", from.resolve(name), to);
			}
		}
		DurableFile.fsync(to);
		DurableFile.fsync(from);
	}

}
