package io.submarine.cluster.internal.client.retry;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.submarine.cluster.internal.protocol.Operation;

/**
 * The bytes of a journal, big-endian. The file begins with a header: a magic number with
 * the version of the format, the journal's id, the next number, and a CRC-32C of these.
 * Records follow. A record has the length of its payload, its number, its kind, a CRC-32C
 * of these three, the payload (an {@code Operation}), a CRC-32C of all before it, and a
 * last byte that says that all was written.
 * <p>
 * The header of a record has its own checksum, so that a damaged length is not mistaken
 * for an incomplete end of the file.
 */
final class JournalFormat {

	static final int HEADER = 8 + 16 + 8 + 4;

	private static final long MAGIC = 0x534d_5251_4a4e_4c01L;

	private static final int RECORD_HEADER = 4 + 8 + 1 + 4;

	private static final int RECORD_END = 4 + 1;

	private static final byte WRITTEN = 0x5a;

	private JournalFormat() {
	}

	static ByteBuffer header(UUID id, long nextNumber) {
		ByteBuffer header = ByteBuffer.allocate(HEADER)
			.putLong(MAGIC)
			.putLong(id.getMostSignificantBits())
			.putLong(id.getLeastSignificantBits())
			.putLong(nextNumber);
		return header.putInt(crc(header, 0, HEADER - 4)).flip();
	}

	static ByteBuffer record(JournalRecord journalled) {
		Operation change = journalled.change();
		ByteString payload = (change != null) ? change.toByteString() : ByteString.EMPTY;
		ByteBuffer bytes = ByteBuffer.allocate(RECORD_HEADER + payload.size() + RECORD_END)
			.putInt(payload.size())
			.putLong(journalled.number())
			.put(journalled.kind().code);
		bytes.putInt(crc(bytes, 0, RECORD_HEADER - 4));
		payload.copyTo(bytes);
		return bytes.putInt(crc(bytes, 0, RECORD_HEADER + payload.size())).put(WRITTEN).flip();
	}

	private static int crc(ByteBuffer bytes, int from, int length) {
		CRC32C crc = new CRC32C();
		crc.update(bytes.duplicate().position(from).limit(from + length));
		return (int) crc.getValue();
	}

	/**
	 * Reads a journal.
	 * @throws JournalException if it is damaged; an incomplete last record is no damage
	 */
	static Contents read(Path file, ByteBuffer bytes) {
		if (bytes.remaining() < HEADER || bytes.getLong(0) != MAGIC
				|| bytes.getInt(HEADER - 4) != crc(bytes, 0, HEADER - 4)) {
			throw JournalException.damaged(file, 0, "it does not begin with the header of a journal of this version");
		}
		UUID id = new UUID(bytes.getLong(8), bytes.getLong(16));
		long nextNumber = bytes.getLong(24);
		List<JournalRecord> records = new ArrayList<>();
		bytes.position(HEADER);
		while (bytes.hasRemaining() && !isTorn(file, bytes)) {
			records.add(next(file, bytes));
		}
		return new Contents(id, nextNumber, records, bytes.remaining());
	}

	/** Whether the rest is a record that was not written completely. */
	private static boolean isTorn(Path file, ByteBuffer bytes) {
		int at = bytes.position();
		if (bytes.remaining() < RECORD_HEADER) {
			return true;
		}
		if (bytes.getInt(at + RECORD_HEADER - 4) != crc(bytes, at, RECORD_HEADER - 4)) {
			if (isZero(bytes)) {
				return true;
			}
			throw JournalException.damaged(file, at, "the checksum of a record header is wrong");
		}
		long size = RECORD_HEADER + (long) bytes.getInt(at) + RECORD_END;
		if (bytes.remaining() < size) {
			return true;
		}
		return bytes.remaining() == size && bytes.get(at + (int) size - 1) == 0;
	}

	/** Some file systems extend a file before they write to it. */
	private static boolean isZero(ByteBuffer bytes) {
		for (int i = bytes.position(); i < bytes.limit(); i++) {
			if (bytes.get(i) != 0) {
				return false;
			}
		}
		return true;
	}

	private static JournalRecord next(Path file, ByteBuffer bytes) {
		int at = bytes.position();
		int length = bytes.getInt(at);
		int payload = at + RECORD_HEADER;
		JournalRecord.Kind kind = JournalRecord.Kind.of(bytes.get(at + 12));
		if (kind == null || bytes.getInt(payload + length) != crc(bytes, at, RECORD_HEADER + length)
				|| bytes.get(payload + length + 4) != WRITTEN) {
			throw JournalException.damaged(file, at, "the checksum of a record is wrong");
		}
		bytes.position(payload + length + RECORD_END);
		try {
			Operation change = Operation.parseFrom(bytes.duplicate().position(payload).limit(payload + length));
			return new JournalRecord(kind, bytes.getLong(at + 4), (kind != JournalRecord.Kind.SETTLED) ? change : null);
		}
		catch (InvalidProtocolBufferException ex) {
			throw JournalException.damaged(file, at, "a record is not a submission: " + ex.getMessage());
		}
	}

	/**
	 * The contents of a journal.
	 *
	 * @param id the journal's id
	 * @param nextNumber the next submission's number when the file was created
	 * @param records the records in order
	 * @param torn the size of an incomplete record at the end
	 */
	record Contents(UUID id, long nextNumber, List<JournalRecord> records, int torn) {

	}

}
