package io.submarine.cluster.internal.server.storage;

import java.io.Closeable;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.storage.LogFormat.Frame;
import io.submarine.cluster.internal.server.storage.LogFormat.Stored;
import org.jspecify.annotations.Nullable;

/**
 * One file of the Raft log, consisting of frames followed by preallocated zeros. A frame
 * holds the log entries of one append. A frame is written only after the previous frame
 * is durable, and is never overwritten, so a crash can tear only the last frame.
 * <p>
 * Only one thread may append. Any thread may read log entries.
 */
final class LogFile implements Closeable {

	static final String PREFIX = "log-";

	/**
	 * The maximum number of bytes to preallocate at a time. Up to this limit, each
	 * preallocation doubles the file size. The file is extended with zeros in advance so
	 * that the fsync of a frame does not also have to persist a new file length.
	 */
	private static final int MAX_PREALLOCATION = 1 << 20;

	/**
	 * The frame size from which no space is preallocated. For such a frame, writing the
	 * zeros would cost more than fsyncing the new file length.
	 */
	private static final int LARGE_FRAME = 64 << 10;

	/**
	 * The number of frames after a large frame for which preallocation is also skipped.
	 * Under load, small and large frames alternate, and the large frames would consume
	 * the space that was preallocated for the small ones.
	 */
	private static final int FRAMES_WITHOUT_PREALLOCATION = 16;

	private static final byte[] ZEROS = new byte[16 << 10];

	private static final int READ_AHEAD = 256 << 10;

	private final LogDirectory folder;

	private final long number;

	/**
	 * A value derived from the server ID and the file number that is included in the
	 * frame checksums. It ensures that frames of another server or another file are never
	 * accepted.
	 */
	private final long salt;

	private final LogDirectory.Handle file;

	/**
	 * The offset at which the last frame ends.
	 */
	private long end;

	/**
	 * The file length that is known to be durable, including preallocated space.
	 */
	private long syncedLength;

	/**
	 * The number of small frames that must still be appended before preallocation
	 * resumes.
	 */
	private int withoutPreallocation;

	private LogFile(LogDirectory folder, int serverId, long number, LogDirectory.Handle file) {
		this.folder = folder;
		this.number = number;
		this.salt = LogFormat.salt(serverId, number);
		this.file = file;
	}

	/**
	 * Opens an existing log file for reading. Files written before a restart are never
	 * appended to.
	 */
	static LogFile open(LogDirectory folder, int serverId, long number) throws IOException {
		return new LogFile(folder, serverId, number, folder.open(name(number)));
	}

	/**
	 * Creates a log file, optionally with a first frame. The content is durable when this
	 * method returns, but the caller must fsync the directory to make the file name
	 * durable.
	 */
	static LogFile create(LogDirectory folder, int serverId, long number, @Nullable Frame first) throws IOException {
		LogFile created = new LogFile(folder, serverId, number, folder.create(name(number)));
		try {
			if (first != null) {
				created.file.write(0, first.bytes(), first.length());
				created.end = first.length();
			}
			created.file.fsync();
			return created;
		}
		catch (IOException ex) {
			created.close();
			throw ex;
		}
	}

	static String name(long number) {
		return PREFIX + number;
	}

	/**
	 * Returns the file number contained in the given file name, or 0 if it is not the
	 * name of a log file.
	 */
	static long number(String name) {
		return name.matches(PREFIX + "[1-9][0-9]{0,17}") ? Long.parseLong(name.substring(PREFIX.length())) : 0;
	}

	long number() {
		return this.number;
	}

	long end() {
		return this.end;
	}

	/**
	 * Appends a frame. The frame is durable when this method returns.
	 */
	void append(Frame frame) throws IOException {
		long frameEnd = this.end + frame.length();
		if (frame.length() >= LARGE_FRAME) {
			this.withoutPreallocation = FRAMES_WITHOUT_PREALLOCATION;
		}
		else if (this.withoutPreallocation > 0) {
			this.withoutPreallocation--;
		}
		else if (frameEnd > this.syncedLength) {
			preallocate(frameEnd + Math.min(frameEnd, MAX_PREALLOCATION));
		}
		this.file.write(this.end, frame.bytes(), frame.length());
		if (frameEnd <= this.syncedLength) {
			this.file.fsyncContent();
		}
		else {
			this.file.fsync();
		}
		this.end = frameEnd;
	}

	private void preallocate(long wanted) throws IOException {
		long length = Math.max(this.end, this.syncedLength);
		try {
			while (length < wanted) {
				this.file.write(length, ZEROS, ZEROS.length);
				length += ZEROS.length;
			}
		}
		catch (IOException ex) {
			// Ignore the failure, because the disk may still have room for the frame
			// itself. If it does not, writing the frame reports the error.
			return;
		}
		this.file.fsync();
		this.syncedLength = length;
	}

	/**
	 * Reads a log entry and verifies its checksum and index.
	 */
	LogEntry read(long index, long offset, int length) throws IOException {
		byte[] bytes = new byte[length];
		this.file.read(offset, bytes);
		LogEntry entry = LogFormat.decodeEntry(bytes, offset);
		if (entry == null || entry.getId().getIndex() != index) {
			throw new IOException("%s is corrupt at offset %s".formatted(this, offset));
		}
		return entry;
	}

	/**
	 * Reads all frames of an existing file at startup, and fails if the file is corrupt.
	 * The last frame beyond {@code synced} may exist only in the page cache, so
	 * {@link #end} is set to the start of that frame.
	 * @param synced the offset up to which the file is known to have been durable
	 * @param last whether this is the last file of the log, which may contain frames
	 * beyond {@code synced}
	 * @param entries called for each log entry
	 */
	void scan(long synced, boolean last, Consumer<Stored> entries) throws IOException {
		Scanner scanner = new Scanner(this.file.length());
		this.end = synced;
		for (long offset = 0; offset < synced || last;) {
			List<Stored> frame = scanner.frame(offset);
			if (frame == null) {
				if (offset < synced || !scanner.isTornEnd(offset)) {
					throw corrupt((scanner.length < synced)
							? "is truncated: the file ends at offset %s but had been written up to offset %s"
								.formatted(scanner.length, synced)
							: "is corrupt at offset " + offset);
				}
				break;
			}
			frame.forEach(entries);
			this.end = Math.max(synced, offset);
			offset += scanner.frameLength(offset);
		}
	}

	/**
	 * Marks the file as empty, so that none of its frames are treated as part of the log.
	 */
	void abandon() {
		this.end = 0;
	}

	ServerStartException corrupt(String problem) {
		return ServerStartException.corrupt(this.folder.path(name(this.number)),
				problem + ", so Raft log entries have been lost");
	}

	@Override
	public void close() throws IOException {
		this.file.close();
	}

	@Override
	public String toString() {
		return this.folder.path(name(this.number)).toString();
	}

	/**
	 * Locates the frames in the file, reading ahead in large chunks.
	 */
	private final class Scanner {

		private final long length;

		private byte[] part = new byte[0];

		private long partOffset;

		Scanner(long length) {
			this.length = length;
		}

		/**
		 * Returns the log entries of the frame at the given offset, or {@code null} if
		 * there is no intact frame at that offset.
		 */
		@Nullable List<Stored> frame(long offset) throws IOException {
			int frameLength = frameLength(offset);
			return (frameLength > 0 && offset + frameLength <= this.length)
					? LogFormat.decodeFrame(read(offset, frameLength), offset) : null;
		}

		int frameLength(long offset) throws IOException {
			return isUnwritten(offset) ? 0 : LogFormat.length(read(offset, LogFormat.BLOCK), LogFile.this.salt, offset);
		}

		/**
		 * Returns whether the absence of an intact frame at the given offset can be
		 * explained by a torn write during a crash. That is the case if part of the frame
		 * was never written and no intact frame follows it. Anything else is corruption.
		 */
		boolean isTornEnd(long offset) throws IOException {
			long frameEnd = offset + Math.max(frameLength(offset), LogFormat.BLOCK);
			boolean torn = frameEnd > this.length;
			for (long block = offset; block < this.length; block += LogFormat.BLOCK) {
				if (isUnwritten(block)) {
					torn |= block < frameEnd;
				}
				else if (frame(block) != null) {
					return false;
				}
			}
			return torn;
		}

		private boolean isUnwritten(long block) throws IOException {
			if (block + LogFormat.BLOCK > this.length) {
				return true;
			}
			int at = load(block, LogFormat.BLOCK);
			return Arrays.equals(this.part, at, at + LogFormat.BLOCK, ZEROS, 0, LogFormat.BLOCK);
		}

		private byte[] read(long offset, int size) throws IOException {
			int at = load(offset, size);
			return Arrays.copyOfRange(this.part, at, at + size);
		}

		/**
		 * Loads the given range of the file into the read-ahead buffer unless it is
		 * already there, and returns the position of the range within the buffer.
		 */
		private int load(long offset, int size) throws IOException {
			if (offset < this.partOffset || offset + size > this.partOffset + this.part.length) {
				this.part = new byte[(int) Math.min(Math.max(size, READ_AHEAD), this.length - offset)];
				this.partOffset = offset;
				LogFile.this.file.read(offset, this.part);
			}
			return (int) (offset - this.partOffset);
		}

	}

}
