package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import io.submarine.cluster.internal.server.CheckedProperties;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.support.file.RetryingFiles;

/**
 * Remembers across restarts that another server lets holders trust their locks for longer
 * than this server does. Without this file, a recovery after a restart could grant a lock
 * that its previous holder still trusts. The file exists only if the servers have had
 * different heartbeat timeouts. This class is not thread-safe.
 */
public final class LockTrustFile {

	private static final String MILLIS = "millis";

	private final Path file;

	private final long millisAtStart;

	private long storedMillis;

	/**
	 * Reads the file from the given data directory, if it exists.
	 * @throws ServerStartException if the file is corrupt
	 */
	public LockTrustFile(Path directory) {
		this.file = directory.resolve("lock-trust");
		this.millisAtStart = Files.exists(this.file)
				? Long.parseLong(CheckedProperties.read(this.file).getOrDefault(MILLIS, "0")) : 0;
		this.storedMillis = this.millisAtStart;
	}

	/**
	 * Returns the time that was stored at startup, or 0. May be called on any thread.
	 */
	public long millisAtStart() {
		return this.millisAtStart;
	}

	/**
	 * Stores the given time if it has changed. A time of 0 deletes the file.
	 */
	public void store(long millis) throws IOException {
		if (millis == this.storedMillis) {
			return;
		}
		if (millis == 0) {
			RetryingFiles.deleteIfExists(this.file);
		}
		else {
			CheckedProperties.write(this.file, Map.of(MILLIS, Long.toString(millis)));
		}
		this.storedMillis = millis;
	}

}
