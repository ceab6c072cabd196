package io.submarine.cluster.testing;

import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * Wraps the default file system so that a directory cannot be opened as a file, as is the
 * case on Windows. Like Windows, this file system has no POSIX attributes.
 */
public final class FoldersThatAreNoFiles extends ForwardingFileSystem {

	/**
	 * The same file or folder, and all that is found from there, with this restriction.
	 * @param path a path of the default file system
	 * @return a path of this one
	 */
	public static Path at(Path path) {
		return new FoldersThatAreNoFiles().wrap(path);
	}

	@Override
	void beforeOpen(Path path) throws AccessDeniedException {
		if (Files.isDirectory(path)) {
			throw new AccessDeniedException(path.toString());
		}
	}

	@Override
	public Set<String> supportedFileAttributeViews() {
		return Set.of("basic");
	}

}
