package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.file.DurableFile;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import org.slf4j.Logger;

/**
 * Limits the archives in a data directory. In database mode, takeovers and empty
 * databases are routine, and their archives would fill the disk. An archive is deleted as
 * soon as there is a newer one whose {@link Content} is at least as valuable, so at most
 * three archives remain, including the newest.
 */
public final class Archives {

	private static final Logger logger = Loggers.get(Archives.class);

	private static final Map<Content, String> MARKERS = new EnumMap<>(
			Map.of(Content.NO_APPLICATION_DATA, "no-application-data", Content.ONLY_COPY, "only-copy"));

	/**
	 * The prefix of a marker in the data directory that waits for its archive.
	 */
	private static final String PENDING = "next-";

	private static final String DISPLACED = "displaced";

	private Archives() {
	}

	/**
	 * Returns whether a state contains entries of the application that a restore would
	 * bring back.
	 */
	public static boolean hasApplicationData(ClusterState state) {
		return state.persistentEntries()
			.anyMatch((entry) -> !Keys.isReserved(entry.getKey()) && !Keys.recordsRuns(entry.getKey()));
	}

	/**
	 * Replaces the files of a server, and then deletes the archives that are displaced.
	 * @param content describes the files that are replaced
	 * @param replacement replaces the files, and creates at most one archive
	 */
	public static void add(Path root, Content content, Runnable replacement) {
		List<Path> earlier = newestFirst(root);
		writeMarker(root, content);
		replacement.run();
		try {
			discardMarker(root);
			if (earlier.containsAll(newestFirst(root))) {
				return;
			}
			Content kept = content;
			for (Path archive : earlier) {
				Content older = contentOf(archive);
				if (older.compareTo(kept) > 0) {
					kept = older;
				}
				else {
					delete(root, archive);
				}
			}
		}
		catch (IOException ex) {
			logger.warn("Failed to delete old archives (before-...) in {}. Cause: {}", root, ex.toString());
		}
	}

	/**
	 * Writes the marker for the next archive. If the marker were written after the
	 * replacement, a crash could leave the only copy of the data in an unmarked archive,
	 * which the next routine archive would displace.
	 */
	private static void writeMarker(Path root, Content content) {
		String marker = MARKERS.get(content);
		try {
			discardMarker(root);
			if (marker != null) {
				DurableFile.write(root.resolve(PENDING + marker),
						"The name of this file decides which newer archives replace this archive.\n"
							.getBytes(StandardCharsets.UTF_8));
			}
		}
		catch (IOException ex) {
			logger.warn("Failed to record the content of the next archive (before-...) in {}. If you need that "
					+ "archive, copy it before a newer archive replaces it. Cause: {}", root, ex.toString());
		}
	}

	/**
	 * Moves the pending marker, if any, into a new archive. The caller must fsync both
	 * directories.
	 */
	static void moveMarker(Path root, Path archive) throws IOException {
		for (String marker : MARKERS.values()) {
			if (Files.exists(root.resolve(PENDING + marker))) {
				RetryingFiles.rename(root.resolve(PENDING + marker), archive.resolve(marker));
			}
		}
	}

	/**
	 * Deletes the pending marker of a replacement that has created no archive.
	 */
	static void discardMarker(Path root) throws IOException {
		for (String marker : MARKERS.values()) {
			DurableFile.delete(root.resolve(PENDING + marker));
		}
	}

	/**
	 * Renames an archive before deleting it. After a crash, a partly deleted archive
	 * would otherwise appear to be the newest one, and could displace an intact archive.
	 */
	private static void delete(Path root, Path archive) throws IOException {
		Path displaced = root.resolve(DISPLACED);
		RetryingFiles.deleteRecursively(displaced);
		RetryingFiles.rename(archive, displaced);
		DurableFile.fsync(root);
		RetryingFiles.deleteRecursively(displaced);
	}

	private static Content contentOf(Path archive) {
		return MARKERS.entrySet()
			.stream()
			.filter((marker) -> Files.exists(archive.resolve(marker.getValue())))
			.map(Map.Entry::getKey)
			.findFirst()
			.orElse(Content.APPLICATION_DATA);
	}

	private static List<Path> newestFirst(Path root) {
		try (Stream<Path> files = Files.list(root)) {
			return files.filter(
					(file) -> file.getFileName().toString().matches(DataReplacement.OLD_PREFIX + "\\d{8}T\\d{6}Z-\\d+"))
				.sorted(Comparator.comparingLong((Path file) -> file.toFile().lastModified()).reversed())
				.toList();
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(root, "reading the directory failed with " + ex, ex);
		}
	}

	/**
	 * What an archive contains, from the least to the most valuable.
	 */
	public enum Content {

		NO_APPLICATION_DATA,

		/**
		 * Application data with which the cluster has continued, at least in part.
		 */
		APPLICATION_DATA,

		/**
		 * Application data that the database does not know.
		 */
		ONLY_COPY

	}

}
