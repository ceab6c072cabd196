package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file with the index of the last entry in the Raft log, written about once a second.
 * RocksDB does not notice when its newest write-ahead file is missing. A server that has
 * lost acknowledged changes in this way could elect a leader without them.
 * <p>
 * The index in the file is never higher than that of the last entry on disk. The file is
 * not forced to disk, because an older index or a missing file does no harm. Thread-safe.
 */
public final class LogEnd {

	private static final Logger logger = LoggerFactory.getLogger(LogEnd.class);

	static final String NAME = "log-end";

	private static final int BYTES = Long.BYTES + Integer.BYTES;

	private final Path file;

	/** The index of the last entry; negative until it is known. */
	private volatile long reached = -1;

	private long noted = -1;

	public LogEnd(Path directory) {
		this.file = directory.resolve(NAME);
	}

	/** The index in the file; 0 if the file is missing or damaged. */
	long read() {
		try {
			ByteBuffer note = ByteBuffer.wrap(Files.exists(this.file) ? Files.readAllBytes(this.file) : new byte[0]);
			return (note.remaining() == BYTES && note.equals(note(note.getLong(0)))) ? note.getLong(0) : 0;
		}
		catch (IOException ex) {
			throw ServerStartException.damaged(this.file, "cannot be read: " + ex.getMessage(), ex);
		}
	}

	/** Entries up to this index are on disk. */
	void reached(long index) {
		this.reached = index;
	}

	/** The index of the last entry on disk; 0 until this run has written one. */
	public long index() {
		return Math.max(0, this.reached);
	}

	/** Writes the file if the index has changed. */
	public synchronized void note() {
		try {
			write(this.reached, false);
		}
		catch (IOException ex) {
			logger.debug("The index of the last log entry could not be written", ex);
		}
	}

	/** Entries after this index are about to be deleted intentionally. */
	synchronized void cut(long index) {
		this.reached = index;
		try {
			write(index, true);
		}
		catch (IOException ex) {
			throw new UncheckedIOException("the new index of the last log entry could not be written", ex);
		}
	}

	private void write(long index, boolean force) throws IOException {
		if (index < 0 || index == this.noted) {
			return;
		}
		try (FileChannel channel = FileChannel.open(this.file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
			channel.write(note(index), 0);
			if (force) {
				channel.force(true);
			}
		}
		this.noted = index;
	}

	private static ByteBuffer note(long index) {
		ByteBuffer note = ByteBuffer.allocate(BYTES).putLong(index);
		CRC32C checksum = new CRC32C();
		checksum.update(note.array(), 0, Long.BYTES);
		return note.putInt((int) checksum.getValue()).flip();
	}

}
