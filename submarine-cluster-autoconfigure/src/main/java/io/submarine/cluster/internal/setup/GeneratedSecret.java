package io.submarine.cluster.internal.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.submarine.cluster.internal.support.file.DurableFile;
import io.submarine.cluster.internal.support.file.LockFile;
import io.submarine.cluster.internal.support.file.OwnerOnly;
import io.submarine.cluster.internal.support.file.RetryingFiles;

/**
 * The secret of instances that have none configured. It is stored in a file that only its
 * owner can read, so the processes of one user can connect to each other, and other users
 * of the machine cannot.
 */
final class GeneratedSecret {

	private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	private static final int ATTEMPTS = 3_000;

	private GeneratedSecret() {
	}

	/**
	 * Returns the file, and creates it if necessary. A lock ensures that processes that
	 * start together do not replace each other's secret.
	 */
	static Path in(Path directory) throws IOException {
		Path file = directory.resolve("secret");
		// The JDK refuses to "create" a link to a directory.
		if (!Files.isDirectory(directory)) {
			RetryingFiles.createDirectories(directory);
		}
		for (int attempt = 0; !Files.exists(file); attempt++) {
			try (LockFile lock = LockFile.tryLock(directory, "secret.lock")) {
				if (lock != null && !Files.exists(file)) {
					byte[] secret = new byte[32];
					new SecureRandom().nextBytes(secret);
					DurableFile.write(file, Base64.getEncoder().encode(secret));
				}
				else if (attempt == ATTEMPTS) {
					throw new IOException("Another process does not finish creating " + file);
				}
			}
			LockSupport.parkNanos(PAUSE_NANOS);
		}
		// This also fails for a file that another user has placed in a shared directory.
		OwnerOnly.restrict(file);
		return file;
	}

}
