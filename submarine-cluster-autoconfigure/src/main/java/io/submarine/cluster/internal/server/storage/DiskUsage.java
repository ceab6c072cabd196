package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.submarine.cluster.internal.stats.ServerStats.Disk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sizes of a server's files, for health and metrics only: {@link DiskMonitor} decides
 * whether a disk is full. One thread at a time updates them, any may read them.
 */
public final class DiskUsage {

	private static final Logger logger = LoggerFactory.getLogger(DiskUsage.class);

	private static final int IDLE_SECONDS = 10;

	private final DataDirectory directory;

	private volatile Disk sizes = Disk.UNKNOWN;

	private long lastIndex;

	private long secondsWithoutWrite;

	public DiskUsage(DataDirectory directory) {
		this.directory = directory;
	}

	/** The sizes that were read last. */
	public Disk sizes() {
		return this.sizes;
	}

	/**
	 * Called once a second, in the background: the disk may be slow. Reads the sizes each
	 * time for a while after a write, which a snapshot and deletions may follow. After
	 * that, it reads them every ten seconds.
	 */
	public void update() {
		long index = this.directory.durableIndex();
		this.secondsWithoutWrite = (index == this.lastIndex) ? this.secondsWithoutWrite + 1 : 0;
		this.lastIndex = index;
		if (this.secondsWithoutWrite < IDLE_SECONDS || this.secondsWithoutWrite % IDLE_SECONDS == 0) {
			read();
		}
	}

	private void read() {
		try {
			long free = DiskMonitor.freeSpace(this.directory.root());
			Path snapshot = SnapshotFiles.newest(this.directory.snapshotFolder());
			Path state = (snapshot != null) ? snapshot.resolve(SnapshotFiles.STATE) : null;
			this.sizes = (state == null) ? new Disk(free, logBytes(), 0, null)
					: new Disk(free, logBytes(), Files.size(state), Files.getLastModifiedTime(state).toInstant());
		}
		catch (NoSuchFileException | UncheckedIOException ex) {
			logger.trace("A file was deleted while its size was read", ex);
		}
		catch (IOException | ServerStartException ex) {
			logger.debug("The sizes of the files at {} cannot be read", this.directory.root(), ex);
		}
	}

	private long logBytes() throws IOException {
		try (Stream<Path> files = Files.list(this.directory.logFolder())) {
			// The log may delete a file meanwhile, whose length is then 0.
			return files.mapToLong((file) -> file.toFile().length()).sum();
		}
	}

}
