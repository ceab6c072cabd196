package io.submarine.cluster.internal.server.storage;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * Defines the binary format of a log file. A file is a sequence of frames, each of which
 * holds the log entries of one append. Numbers are little-endian, and checksums are
 * CRC32C. The following table gives the field sizes in bytes. <pre>
 * frame, padded to 32 bytes                 entry, padded to 8 bytes
 *   4  length, with padding                   4  size, without padding
 *   4  checksum of salt, offset and length    4  checksum of the rest
 *   4  checksum of the rest                   8  index
 *   4  number of entries                      8  term
 *      entries                                1  type
 *                                                data, or a configuration as text
 * </pre>
 * <p>
 * Each log entry has its own checksum because entries are also read individually. All
 * bytes are XORed with a fixed pseudorandom mask. As a result, a block of zeros on disk
 * indicates space that was never written, even if the log entries themselves contain
 * zeros.
 */
final class LogFormat {

	/**
	 * The alignment of frames in bytes. It ensures that a frame header never spans two
	 * disk sectors.
	 */
	static final int BLOCK = 32;

	private static final int FRAME_HEADER = 16;

	private static final int ENTRY_HEADER = 25;

	/**
	 * The XOR mask. The algorithm of {@link Random} is part of the Java specification, so
	 * every JVM generates the same mask from this seed.
	 */
	private static final long[] MASK = LongStream.generate(new Random(0x5375626d6172696eL)::nextLong)
		.limit(512)
		.toArray();

	private LogFormat() {
	}

	/**
	 * Returns the checksum salt that distinguishes the frames of one log file from the
	 * frames of all other files and servers.
	 */
	static long salt(int serverId, long fileNumber) {
		return ((long) serverId << Integer.SIZE) ^ fileNumber;
	}

	/**
	 * Encodes log entries as a frame that will be written at the given file offset.
	 * @param buffer an array that is reused for the encoded bytes if it is large enough
	 */
	static Frame encode(List<LogEntry> entries, long salt, long offset, byte[] buffer) {
		ByteBuffer[] contents = new ByteBuffer[entries.size()];
		long total = FRAME_HEADER;
		for (int i = 0; i < contents.length; i++) {
			contents[i] = content(entries.get(i));
			total += padded(ENTRY_HEADER + (long) contents[i].remaining(), Long.BYTES);
		}
		int length = Math.toIntExact(padded(total, BLOCK));
		byte[] bytes = (length <= buffer.length) ? buffer : new byte[length];
		ByteBuffer frame = wrap(bytes).position(FRAME_HEADER);
		List<Stored> stored = new ArrayList<>(contents.length);
		for (int i = 0; i < contents.length; i++) {
			LogEntry entry = entries.get(i);
			int at = frame.position();
			int size = ENTRY_HEADER + contents[i].remaining();
			frame.putInt(size).putInt(0).putLong(entry.getId().getIndex()).putLong(entry.getId().getTerm());
			frame.put((byte) entry.getType().getNumber()).put(contents[i]);
			frame.putInt(at + 4, checksum(bytes, at + 8, at + size));
			int next = (int) padded(at + size, Long.BYTES);
			Arrays.fill(bytes, at + size, next, (byte) 0);
			frame.position(next);
			stored.add(new Stored(entry, offset + at, next - at));
		}
		Arrays.fill(bytes, frame.position(), length, (byte) 0);
		frame.putInt(0, length).putInt(4, checksum(salt, offset, length)).putInt(12, contents.length);
		frame.putInt(8, checksum(bytes, 12, length));
		applyMask(frame, length, offset);
		return new Frame(bytes, length, stored);
	}

	/**
	 * Returns the length of the frame that starts with the given block, or 0 if the block
	 * does not start with a valid frame header.
	 */
	static int length(byte[] block, long salt, long offset) {
		ByteBuffer header = wrap(Arrays.copyOf(block, Long.BYTES));
		applyMask(header, Long.BYTES, offset);
		int length = header.getInt(0);
		return (length > 0 && length % BLOCK == 0 && header.getInt(4) == checksum(salt, offset, length)) ? length : 0;
	}

	/**
	 * Decodes the log entries of a frame, or returns {@code null} if the frame is not
	 * intact. The returned entries are backed by the given array.
	 */
	static @Nullable List<Stored> decodeFrame(byte[] bytes, long offset) {
		ByteBuffer frame = wrap(bytes);
		applyMask(frame, bytes.length, offset);
		if (frame.getInt(8) != checksum(bytes, 12, bytes.length)) {
			return null;
		}
		List<Stored> entries = new ArrayList<>();
		for (int at = FRAME_HEADER; entries.size() < frame.getInt(12);) {
			LogEntry entry = entry(bytes, at);
			if (entry == null) {
				return null;
			}
			int length = (int) padded(frame.getInt(at), Long.BYTES);
			entries.add(new Stored(entry, offset + at, length));
			at += length;
		}
		return entries.isEmpty() ? null : entries;
	}

	/**
	 * Decodes a single log entry, or returns {@code null} if it is not intact. The
	 * returned entry is backed by the given array.
	 */
	static @Nullable LogEntry decodeEntry(byte[] bytes, long offset) {
		applyMask(wrap(bytes), bytes.length, offset);
		return entry(bytes, 0);
	}

	private static @Nullable LogEntry entry(byte[] bytes, int at) {
		ByteBuffer buffer = wrap(bytes);
		int left = bytes.length - at;
		int size = (left >= ENTRY_HEADER) ? buffer.getInt(at) : 0;
		if (size < ENTRY_HEADER || size > left || buffer.getInt(at + 4) != checksum(bytes, at + 8, at + size)) {
			return null;
		}
		LogEntry entry = new LogEntry(EntryType.forNumber(buffer.get(at + 24)));
		entry.setId(new LogId(buffer.getLong(at + 8), buffer.getLong(at + 16)));
		ByteBuffer content = buffer.slice(at + ENTRY_HEADER, size - ENTRY_HEADER);
		if (entry.getType() != EntryType.ENTRY_TYPE_CONFIGURATION) {
			entry.setData(content);
			return entry;
		}
		String[] lines = StandardCharsets.UTF_8.decode(content).toString().split("\n", -1);
		entry.setPeers(peers(lines[0]));
		entry.setOldPeers(peers(lines[1]));
		entry.setLearners(peers(lines[2]));
		entry.setOldLearners(peers(lines[3]));
		return entry;
	}

	private static ByteBuffer content(LogEntry entry) {
		if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
			return StandardCharsets.UTF_8.encode(String.join("\n", line(entry.getPeers()), line(entry.getOldPeers()),
					line(entry.getLearners()), line(entry.getOldLearners())));
		}
		return ((entry.getData() != null) ? entry.getData() : LogEntry.EMPTY_DATA).duplicate();
	}

	private static String line(@Nullable List<PeerId> peers) {
		return (peers != null) ? peers.stream().map(PeerId::toString).collect(Collectors.joining(",")) : "";
	}

	/**
	 * Parses a comma-separated list of peers. Returns {@code null} for an empty list, as
	 * JRaft expects.
	 */
	private static @Nullable List<PeerId> peers(String line) {
		return line.isEmpty() ? null : Arrays.stream(line.split(",")).map(JRaftUtils::getPeerId).toList();
	}

	/**
	 * XORs the bytes with the mask in place. The same operation both masks and unmasks.
	 */
	private static void applyMask(ByteBuffer bytes, int length, long offset) {
		int word = (int) (offset / Long.BYTES % MASK.length);
		for (int at = 0; at < length; at += Long.BYTES) {
			bytes.putLong(at, bytes.getLong(at) ^ MASK[word++ & (MASK.length - 1)]);
		}
	}

	private static int checksum(long salt, long offset, int length) {
		byte[] place = wrap(new byte[20]).putLong(salt).putLong(offset).putInt(length).array();
		return checksum(place, 0, place.length);
	}

	private static int checksum(byte[] bytes, int from, int to) {
		CRC32C checksum = new CRC32C();
		checksum.update(bytes, from, to - from);
		return (int) checksum.getValue();
	}

	private static long padded(long size, int unit) {
		return (size + unit - 1) / unit * unit;
	}

	private static ByteBuffer wrap(byte[] bytes) {
		return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
	}

	/**
	 * An encoded frame, stored in the first {@code length} bytes of {@code bytes}.
	 */
	@SuppressWarnings("ArrayRecordComponent") // Never compared; too large to copy.
	record Frame(byte[] bytes, int length, List<Stored> entries) {
	}

	/**
	 * A log entry together with its offset and length in the log file.
	 */
	record Stored(LogEntry entry, long offset, int length) {

		long index() {
			return this.entry.getId().getIndex();
		}

	}

}
