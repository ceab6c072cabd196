package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

import org.slf4j.Logger;

import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.stats.ServerStats.Disk;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Measures a data directory for the statistics. This class is thread-safe.
 */
public final class DiskUsage {

	private static final Logger logger = Loggers.get(DiskUsage.class);

	private final DataDirectory directory;

	private volatile Disk last = Disk.UNKNOWN;

	public DiskUsage(DataDirectory directory) {
		this.directory = directory;
	}

	public Disk last() {
		return this.last;
	}

	/**
	 * Measures the free disk space and the sizes of the Raft log and the newest snapshot.
	 * Called on the background thread because the disk may be slow.
	 */
	public void update() {
		try {
			long free = DiskMonitor.freeSpace(this.directory.root());
			Path snapshot = SnapshotFiles.newest(this.directory.snapshotDirectory());
			Path state = (snapshot != null) ? snapshot.resolve(SnapshotFiles.STATE) : null;
			this.last = (state == null) ? new Disk(free, this.directory.logBytes(), 0, null) : new Disk(free,
					this.directory.logBytes(), Files.size(state), Files.getLastModifiedTime(state).toInstant());
		}
		catch (NoSuchFileException | UncheckedIOException ex) {
			logger.trace("A file was deleted while the disk usage was being measured", ex);
		}
		catch (IOException | ServerStartException ex) {
			logger.debug("Failed to measure the disk usage of data directory {}", this.directory.root(), ex);
		}
	}

}
