package io.submarine.cluster.internal.setup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.file.LockFile;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import org.slf4j.Logger;

/**
 * A data directory that is deleted at shutdown. If the process is killed instead, the
 * next process deletes the directory, so that a crash loop does not fill the disk.
 */
final class TemporaryDirectory implements Closeable {

	private static final Logger logger = Loggers.get(TemporaryDirectory.class);

	private static final String PREFIX = "submarine-cluster-";

	private static final String CLAIM = "claim";

	/**
	 * Is created after the claim has been locked, so that no process deletes a directory
	 * that another process has only just created.
	 */
	private static final String DATA = "temporary-data";

	private final Path root;

	private final LockFile claim;

	private TemporaryDirectory(Path root, LockFile claim) {
		this.root = root;
		this.claim = claim;
	}

	static TemporaryDirectory create(Path parent) throws IOException {
		Path root = Files.createTempDirectory(parent, PREFIX);
		deleteAbandoned(parent, Files.getOwner(root));
		LockFile claim = LockFile.tryLock(root, CLAIM);
		if (claim == null) {
			throw new IOException("Another process has locked the new directory " + root);
		}
		RetryingFiles.createDirectories(root.resolve(DATA));
		return new TemporaryDirectory(root, claim);
	}

	private static void deleteAbandoned(Path parent, UserPrincipal user) {
		try (DirectoryStream<Path> directories = Files.newDirectoryStream(parent, PREFIX + "*")) {
			for (Path other : directories) {
				if (Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS) && Files.exists(other.resolve(DATA))
						&& Files.getOwner(other).equals(user)) {
					LockFile claim = LockFile.tryLock(other, CLAIM);
					if (claim != null) {
						new TemporaryDirectory(other, claim).close();
					}
				}
			}
		}
		catch (IOException | DirectoryIteratorException ex) {
			// Another process may be deleting the same directory.
			logger.debug("Failed to delete abandoned data directories in {}. The next startup will retry.", parent, ex);
		}
	}

	Path path() {
		return this.root.resolve(DATA);
	}

	@Override
	public void close() throws IOException {
		try (this.claim) {
			RetryingFiles.deleteRecursively(path());
		}
		// Windows cannot delete the file of a lock that is held.
		RetryingFiles.deleteRecursively(this.root);
	}

}
