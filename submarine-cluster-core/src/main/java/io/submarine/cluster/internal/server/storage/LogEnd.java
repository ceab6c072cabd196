package io.submarine.cluster.internal.server.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

import io.submarine.cluster.internal.server.storage.LogControl.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that says how far the last log file was written, usually a second ago. Without
 * it, a file that has lost its end would look like one that a crash has cut off. It is
 * not fsynced, because an older or missing one does no harm.
 */
final class LogEnd implements Closeable {

	private static final Logger logger = LoggerFactory.getLogger(LogEnd.class);

	static final String NAME = "end";

	private static final int BYTES = 2 * Long.BYTES + Integer.BYTES;

	private final LogFolder.Handle file;

	private final int serverId;

	private byte[] written = new byte[0];

	/** Replaces the file with an empty one. */
	LogEnd(LogFolder folder, int serverId) throws IOException {
		this.serverId = serverId;
		folder.delete(NAME);
		this.file = folder.create(NAME);
	}

	/** The last log file, and up to where it was on disk; zeros if that is not known. */
	static Part read(LogFolder folder, int serverId) throws IOException {
		try (LogFolder.Handle file = folder.open(NAME)) {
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
			logger.debug("The end of {} could not be noted", last, ex);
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
