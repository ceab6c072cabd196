package io.submarine.cluster.internal.setup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.file.LockFile;
import io.submarine.cluster.internal.support.file.OwnerOnly;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Chooses the directory in which a server in database mode saves the positions of its
 * event listeners, which are its only files. Instances on one machine take numbered
 * siblings of the same directory.
 */
final class PositionDirectory {

	private static final Logger log = Loggers.get(PositionDirectory.class);

	private PositionDirectory() {
	}

	/**
	 * Locks a directory until the closer runs. Releases that overlap alternate between
	 * two directories, so the free one with the most recent positions is preferred.
	 * @param configured whether the user has chosen the directory
	 * @return the directory, or {@code null} if the default one cannot be written, as in
	 * many containers, whose files would not survive a restart anyway
	 */
	static @Nullable Path claim(Path preferred, boolean configured, ClusterCloser closer) {
		Path parent = Objects.requireNonNull(preferred.toAbsolutePath().getParent());
		List<Path> siblings = Stream.iterate(1, (number) -> number + 1)
			.map((number) -> parent.resolve(preferred.getFileName() + ((number > 1) ? "+" + number : "")))
			.limit(100)
			.sorted(Comparator.comparingLong((Path path) -> path.resolve("listeners").toFile().lastModified())
				.reversed())
			.toList();
		try {
			// The JDK refuses to "create" a link to a directory.
			if (!parent.toFile().isDirectory()) {
				RetryingFiles.createDirectories(parent);
			}
			for (Path directory : siblings) {
				LockFile lock = LockFile.tryLock(parent, directory.getFileName() + ".lock");
				if (lock != null) {
					closer.add(lock);
					OwnerOnly.restrictTree(
							directory.toFile().isDirectory() ? directory : RetryingFiles.createDirectories(directory));
					return directory;
				}
			}
			throw new IOException("%s instances are using it".formatted(siblings.size()));
		}
		catch (IOException ex) {
			if (configured) {
				throw new ClusterStartException("Cannot use the data directory %s. Cause: %s".formatted(preferred, ex),
						"Set submarine.cluster.data-dir to a writable directory, or remove the property.", ex);
			}
			log.debug("The positions of event listeners are not saved, because {} cannot be used", preferred, ex);
			return null;
		}
	}

}
