package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.internal.file.DurableFile;
import io.submarine.cluster.internal.state.ClusterState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces all files of a server by those of a new data set, in which it is the only
 * voter: for a restore, a recovery, and a single server with a new address.
 * <p>
 * The new files are written to a folder of their own, the identity last. From then on the
 * replacement counts, and a start after a crash completes it. The old files are kept. All
 * this happens within the data directory, which may be a mount point, and stays locked.
 */
final class DataReplacement {

	private static final Logger logger = LoggerFactory.getLogger(DataReplacement.class);

	static final String FOLDER = "next";

	static final String OLD_PREFIX = "before-";

	/** The identity is moved last: while it is in the folder, there is work left. */
	static final List<String> FILES = List.of(DataDirectory.META, DataDirectory.LOG, DataDirectory.SNAPSHOT,
			IdentityFile.NAME);

	/**
	 * JRaft gives a vote to a server that lacks less than 1,000 entries. With a lower
	 * index, writes would wait until new servers have copied the snapshot.
	 */
	private static final long FIRST_INDEX = 10_000;

	private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
		.withZone(ZoneOffset.UTC);

	private DataReplacement() {
	}

	/**
	 * Writes the new files, and leaves the old ones as they are. Without a state, they
	 * are those of a new server.
	 */
	static void prepare(Path root, IdentityFile identity, @Nullable ClusterState state) throws IOException {
		Path next = root.resolve(FOLDER);
		delete(next);
		try {
			write(next, identity, state);
		}
		finally {
			// Incomplete files may have filled the disk, which would fail the next start.
			if (!Files.exists(next.resolve(IdentityFile.NAME))) {
				delete(next);
			}
		}
	}

	private static void write(Path next, IdentityFile identity, @Nullable ClusterState state) throws IOException {
		new RaftMetaFile(identity.id(), (state != null) ? 1 : 0, PeerId.emptyPeer())
			.write(Files.createDirectories(next.resolve(DataDirectory.META)));
		LogFolder folder = new DiskLogFolder(Files.createDirectory(next.resolve(DataDirectory.LOG)));
		Path snapshots = Files.createDirectory(next.resolve(DataDirectory.SNAPSHOT));
		try (RaftLog log = RaftLog.open(folder, identity.id(), true, RaftLog.FILE_BYTES)) {
			if (state != null) {
				// From then on, the log shows it if the snapshot is missing.
				log.reset(FIRST_INDEX + 1);
				new SnapshotFiles(identity.cluster()).writeFirst(state, snapshots, FIRST_INDEX, identity);
			}
		}
		DurableFile.fsync(next);
		DurableFile.fsync(next.resolve(".."));
		logger.debug("Prepared new files in {}", next);
		identity.write(next);
	}

	/**
	 * Moves prepared files into place, and deletes incomplete ones.
	 * @return the folder with the old files; {@code null} if nothing was prepared
	 */
	static @Nullable Path complete(Path root) throws IOException {
		Path next = root.resolve(FOLDER);
		Path old = null;
		if (Files.exists(next.resolve(IdentityFile.NAME))) {
			old = Files.createDirectories(oldFolder(root));
			for (String name : FILES) {
				if (Files.exists(next.resolve(name))) {
					move(name, root, old);
					move(name, next, root);
				}
			}
		}
		delete(next);
		return old;
	}

	/** Has the same name after a crash. */
	static Path oldFolder(Path root) throws IOException {
		Path next = root.resolve(FOLDER);
		Instant time = Files.getLastModifiedTime(next.resolve(IdentityFile.NAME)).toInstant();
		return root.resolve(OLD_PREFIX + TIME.format(time) + "-" + IdentityFile.read(next).id());
	}

	private static void move(String name, Path from, Path to) throws IOException {
		if (Files.exists(from.resolve(name))) {
			Files.move(from.resolve(name), to.resolve(name), StandardCopyOption.ATOMIC_MOVE);
			DurableFile.fsync(to);
			DurableFile.fsync(from);
			logger.debug("Moved {} to {}", from.resolve(name), to);
		}
	}

	static void delete(Path folder) throws IOException {
		if (Files.exists(folder)) {
			try (Stream<Path> files = Files.walk(folder)) {
				for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
					Files.delete(file);
				}
			}
		}
	}

}
