package io.submarine.cluster.testing;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the messages in the bytes that a client sends on one connection to PostgreSQL,
 * MySQL or MariaDB. The protocol is recognized by who speaks first, which is the server
 * only in the protocol of MySQL and MariaDB. This class is thread-safe.
 */
final class ClientMessages {

	/** The first byte of a message to PostgreSQL that has no type. */
	private static final int NO_TYPE = 0;

	private static final int LENGTH_BYTES = 4;

	private final ByteBuffer header = ByteBuffer.allocate(1 + LENGTH_BYTES);

	private boolean started;

	private boolean mySql;

	private boolean awaitsResponse;

	/** MySQL's command follows the header, which can arrive on its own. */
	private boolean awaitsCommand;

	/** The bytes of the current message's body that have not arrived yet. */
	private long remaining;

	/** Records that the server has sent something. */
	synchronized void responded() {
		this.mySql |= !this.started;
		this.awaitsResponse = false;
	}

	/** Records that the client sends something, and returns whether that is a request. */
	synchronized boolean beginsRoundTrip() {
		boolean begins = !this.awaitsResponse;
		this.awaitsResponse = true;
		return begins;
	}

	/** Consumes the client's next bytes, and returns the messages that start in them. */
	synchronized List<Start> startsIn(byte[] bytes) {
		this.started = true;
		List<Start> starts = new ArrayList<>();
		int offset = 0;
		while (offset < bytes.length) {
			if (this.awaitsCommand) {
				this.awaitsCommand = false;
				starts.add(new Start(Math.max(0, offset - LENGTH_BYTES), Byte.toUnsignedInt(bytes[offset])));
			}
			if (this.remaining > 0) {
				int skipped = (int) Math.min(this.remaining, bytes.length - offset);
				this.remaining -= skipped;
				offset += skipped;
				continue;
			}
			if (!this.mySql && this.header.position() == 0) {
				starts.add(new Start(offset, Byte.toUnsignedInt(bytes[offset])));
			}
			addToHeader(bytes[offset++]);
		}
		return starts;
	}

	/**
	 * MySQL's header has a length of three bytes and a sequence number. PostgreSQL's has
	 * a type and a length that counts itself. The messages that open a connection lack
	 * the type, and are so short that they start with a zero.
	 */
	private void addToHeader(byte next) {
		this.header.put(next);
		int lengthOffset = (this.mySql || this.header.get(0) == NO_TYPE) ? 0 : 1;
		if (this.header.position() == lengthOffset + LENGTH_BYTES) {
			int length = this.header.order(this.mySql ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN)
				.getInt(lengthOffset);
			this.remaining = this.mySql ? length & 0xFF_FFFF : (long) length - LENGTH_BYTES;
			this.awaitsCommand = this.mySql && this.remaining > 0;
			this.header.clear();
		}
	}

	/** The position of a message's first byte, and the type of that message. */
	record Start(int offset, int type) {
	}

}
