package io.submarine.cluster.internal.server.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that says how far the last log file was written, usually a second ago. Without
 * it, a file that has lost its end would look like one that a crash has cut off. It is
 * not forced to disk, because an older or missing one does no harm.
 */
final class LogEnd implements Closeable {

	private static final Logger logger = LoggerFactory.getLogger(LogEnd.class);

	static final String NAME = "end";

	private static final int BYTES = 2 * Long.BYTES + Integer.BYTES;

	private final LogFolder.Handle file;

	private byte[] written = new byte[0];

	/** Replaces the file with an empty one. */
	LogEnd(LogFolder folder) throws IOException {
		folder.delete(NAME);
		this.file = folder.create(NAME);
	}

	/** Up to where a log file was on disk; 0 if that is not known. */
	static long read(LogFolder folder, long number) throws IOException {
		try (LogFolder.Handle file = folder.open(NAME)) {
			byte[] content = new byte[BYTES];
			if (file.length() == BYTES) {
				file.read(0, content);
			}
			long end = ByteBuffer.wrap(content).getLong(Long.BYTES);
			return Arrays.equals(content, encode(number, end)) ? end : 0;
		}
	}

	void write(LogFile last) {
		byte[] content = encode(last.number(), last.end());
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

	private static byte[] encode(long number, long end) {
		byte[] content = new byte[BYTES];
		ByteBuffer buffer = ByteBuffer.wrap(content).putLong(number).putLong(end);
		CRC32C checksum = new CRC32C();
		checksum.update(content, 0, buffer.position());
		buffer.putInt((int) checksum.getValue());
		return content;
	}

	@Override
	public void close() throws IOException {
		this.file.close();
	}

}
