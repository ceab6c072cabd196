package io.submarine.cluster.internal.server.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

import io.submarine.cluster.internal.server.storage.LogControl.Part;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * The file that records how far the last log file has been written. The recorded offset
 * is usually about a second old. Without it, a log file that has lost acknowledged data
 * at its end could not be distinguished from one whose last write was torn by a crash.
 * This file is not fsynced, because an outdated or missing record is harmless.
 */
final class LogEnd implements Closeable {

	private static final Logger logger = Loggers.get(LogEnd.class);

	static final String NAME = "end";

	private static final int BYTES = 2 * Long.BYTES + Integer.BYTES;

	private final LogDirectory.Handle file;

	private final int serverId;

	private byte[] written = new byte[0];

	/**
	 * Creates a new, empty end file, replacing any existing one.
	 */
	LogEnd(LogDirectory folder, int serverId) throws IOException {
		this.serverId = serverId;
		folder.delete(NAME);
		this.file = folder.create(NAME);
	}

	/**
	 * Returns the number of the last log file and the offset up to which it was durable.
	 * Both values are 0 if the end file holds no valid record.
	 */
	static Part read(LogDirectory folder, int serverId) throws IOException {
		try (LogDirectory.Handle file = folder.open(NAME)) {
			byte[] content = new byte[BYTES];
			if (file.length() == BYTES) {
				file.read(0, content);
			}
			ByteBuffer buffer = ByteBuffer.wrap(content);
			Part noted = new Part(buffer.getLong(0), buffer.getLong(Long.BYTES));
			return Arrays.equals(content, encode(serverId, noted.number(), noted.end())) ? noted : new Part(0, 0);
		}
	}

	void write(LogFile last) {
		byte[] content = encode(this.serverId, last.number(), last.end());
		try {
			if (!Arrays.equals(content, this.written)) {
				this.file.write(0, content, BYTES);
				this.written = content;
			}
		}
		catch (IOException ex) {
			logger.debug("Failed to record the end offset of Raft log file {}", last, ex);
		}
	}

	private static byte[] encode(int serverId, long number, long end) {
		byte[] content = new byte[BYTES];
		ByteBuffer buffer = ByteBuffer.wrap(content).putLong(number).putLong(end);
		CRC32C checksum = new CRC32C();
		checksum.update(content, 0, buffer.position());
		buffer.putInt((int) checksum.getValue() ^ serverId);
		return content;
	}

	@Override
	public void close() throws IOException {
		this.file.close();
	}

}
