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
 * Encodes and decodes the journal file. All numbers are big-endian.
 * <p>
 * The file starts with a header that consists of a magic number that includes the format
 * version, the journal ID, the next sequence number, and a CRC-32C of these fields. The
 * header is followed by records, each of which consists of:
 * <ol>
 * <li>a record header with the payload length, the sequence number, the record kind, and
 * a CRC-32C of these three fields
 * <li>the payload, which is a serialized {@code Operation}
 * <li>a CRC-32C of the record header and the payload
 * <li>a marker byte that shows that the record was written completely
 * </ol>
 * The record header has a separate checksum so that a corrupt length field is not
 * mistaken for a partially written record at the end of the file.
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
	 * Parses the contents of a journal file.
	 * @throws JournalException if the file is corrupt. A partially written last record is
	 * not treated as corruption
	 */
	static Contents read(Path file, ByteBuffer bytes) {
		if (bytes.remaining() < HEADER || bytes.getLong(0) != MAGIC
				|| bytes.getInt(HEADER - 4) != crc(bytes, 0, HEADER - 4)) {
			throw JournalException.corrupt(file, 0,
					"the file does not start with a valid journal header in the format that this release supports");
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

	/**
	 * Returns whether the remaining bytes are a torn write, that is, a last record that
	 * was only partially written.
	 */
	private static boolean isTorn(Path file, ByteBuffer bytes) {
		int at = bytes.position();
		if (bytes.remaining() < RECORD_HEADER) {
			return true;
		}
		if (bytes.getInt(at + RECORD_HEADER - 4) != crc(bytes, at, RECORD_HEADER - 4)) {
			if (isZero(bytes)) {
				return true;
			}
			throw JournalException.corrupt(file, at, "the checksum of a record header does not match");
		}
		long size = RECORD_HEADER + (long) bytes.getInt(at) + RECORD_END;
		if (bytes.remaining() < size) {
			return true;
		}
		return bytes.remaining() == size && bytes.get(at + (int) size - 1) == 0;
	}

	/**
	 * Returns whether all remaining bytes are zero. This can happen after a crash,
	 * because some file systems extend a file before they write the data.
	 */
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
			throw JournalException.corrupt(file, at, "the checksum of a record does not match");
		}
		bytes.position(payload + length + RECORD_END);
		try {
			Operation change = Operation.parseFrom(bytes.duplicate().position(payload).limit(payload + length));
			return new JournalRecord(kind, bytes.getLong(at + 4), (kind != JournalRecord.Kind.SETTLED) ? change : null);
		}
		catch (InvalidProtocolBufferException ex) {
			throw JournalException.corrupt(file, at, "a record cannot be parsed as a submission: " + ex.getMessage());
		}
	}

	/**
	 * The parsed contents of a journal file.
	 *
	 * @param id the journal ID
	 * @param nextNumber the next sequence number at the time the file was created
	 * @param records the complete records, in file order
	 * @param torn the size in bytes of a partially written record at the end of the file,
	 * or 0 if there is none
	 */
	record Contents(UUID id, long nextNumber, List<JournalRecord> records, int torn) {

	}

}
