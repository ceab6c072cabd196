package io.submarine.cluster.internal.setup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.slf4j.Logger;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.file.LockFile;
import io.submarine.cluster.internal.support.file.RetryingFiles;

/**
 * Reserves a cluster's name for one in-memory database, with a file lock like that of
 * {@link DataDirectoryChoice}. The instances of one JVM that use the same database do
 * form a cluster, so they share the lock.
 */
final class InMemoryClaim implements AutoCloseable {

	private static final Logger log = Loggers.get(InMemoryClaim.class);

	@GuardedBy("InMemoryClaim.class")
	private static final Map<Path, Holders> held = new HashMap<>();

	private final Path file;

	InMemoryClaim(Path file) {
		this.file = file.toAbsolutePath().normalize();
	}

	/** Returns {@code false} if a running instance uses another in-memory database. */
	boolean acquire(String url) {
		synchronized (InMemoryClaim.class) {
			try {
				Holders holders = held.get(this.file);
				if (holders == null) {
					Path parent = Objects.requireNonNull(this.file.getParent());
					// The JDK refuses to "create" a link to a directory.
					LockFile lock = LockFile.tryLock(
							parent.toFile().isDirectory() ? parent : RetryingFiles.createDirectories(parent),
							String.valueOf(this.file.getFileName()));
					if (lock == null) {
						return false;
					}
					holders = new Holders(url, lock, new HashSet<>());
					held.put(this.file, holders);
				}
				if (!holders.url().equals(url)) {
					return false;
				}
				holders.claims().add(this);
			}
			catch (IOException ex) {
				// Database mode must work in a container without a writable directory.
				log.debug("Cannot lock {}, so a second in-memory database is not detected", this.file, ex);
			}
			return true;
		}
	}

	@Override
	public void close() throws IOException {
		synchronized (InMemoryClaim.class) {
			Holders holders = held.get(this.file);
			if (holders != null && holders.claims().remove(this) && holders.claims().isEmpty()) {
				held.remove(this.file);
				holders.lock().close();
			}
		}
	}

	private record Holders(String url, LockFile lock, Set<InMemoryClaim> claims) {
	}

}
