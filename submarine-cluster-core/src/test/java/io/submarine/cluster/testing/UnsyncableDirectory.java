package io.submarine.cluster.testing;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Set;

/** A POSIX file system on which one directory cannot be opened for an fsync. */
public final class UnsyncableDirectory extends ForwardingFileSystem {

	private final Path directory;

	private UnsyncableDirectory(Path directory) {
		this.directory = directory;
	}

	public static Path at(Path directory) throws IOException {
		return new UnsyncableDirectory(directory.toRealPath()).wrap(directory.toRealPath());
	}

	@Override
	void beforeOpen(Path path) throws AccessDeniedException {
		if (path.normalize().equals(this.directory)) {
			throw new AccessDeniedException(path.toString());
		}
	}

	@Override
	public Set<String> supportedFileAttributeViews() {
		return Set.of("basic", "posix");
	}

}
