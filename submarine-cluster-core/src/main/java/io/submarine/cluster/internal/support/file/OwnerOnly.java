package io.submarine.cluster.internal.support.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Withdraws the access of other users from existing files, which may have been copied or
 * unpacked with wider permissions. Has no effect without POSIX permissions.
 */
public final class OwnerOnly {

	private OwnerOnly() {
	}

	/**
	 * Restricts a directory and its content, except for the targets of links in it. A
	 * failure is only logged, because some volumes have fixed permissions.
	 */
	public static void restrictTree(Path root) {
		try {
			restrict(root);
			if (Files.isDirectory(root)) {
				RetryingFiles.list(root)
					.stream()
					.filter((child) -> !Files.isSymbolicLink(child))
					.forEach(OwnerOnly::restrictTree);
			}
		}
		catch (IOException ex) {
			Loggers.get(OwnerOnly.class)
				.warn("Cannot restrict {} to its owner, so other users of this machine may be able to read the "
						+ "cluster's data. Make the application's user the owner, or restrict the volume. Cause: {}",
						root, ex.toString());
		}
	}

	/**
	 * Restricts one file or directory.
	 * @throws IOException if that is necessary but not permitted
	 */
	public static void restrict(Path path) throws IOException {
		if (RetryingFiles.isPosix(path)) {
			Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(path);
			if (permissions.removeIf((permission) -> !permission.name().startsWith("OWNER"))) {
				Files.setPosixFilePermissions(path, permissions);
			}
		}
	}

}
