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
		replacement.run();
		try {
			List<Path> added = newestFirst(root).stream().filter((archive) -> !earlier.contains(archive)).toList();
			if (added.isEmpty()) {
				return;
			}
			String marker = MARKERS.get(content);
			if (marker != null) {
				DurableFile.write(added.get(0).resolve(marker),
						"The name of this file decides which newer archives replace this archive.\n"
							.getBytes(StandardCharsets.UTF_8));
			}
			Content kept = content;
			for (Path archive : earlier) {
				Content older = contentOf(archive);
				if (older.compareTo(kept) > 0) {
					kept = older;
				}
				else {
					RetryingFiles.deleteRecursively(archive);
				}
			}
		}
		catch (IOException ex) {
			logger.warn("Failed to delete old archives (before-...) in {}. Cause: {}", root, ex.toString());
		}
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
