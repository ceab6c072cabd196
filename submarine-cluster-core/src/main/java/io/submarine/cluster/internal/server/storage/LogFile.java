package io.submarine.cluster.internal.server.storage;

import java.io.Closeable;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.submarine.cluster.internal.server.storage.LogFormat.Frame;
import io.submarine.cluster.internal.server.storage.LogFormat.Stored;
import org.jspecify.annotations.Nullable;

/**
 * One file of the Raft log: frames, then preallocated zeros. A frame is written only when
 * the one before it is on disk, and is never overwritten. So a crash can tear only the
 * last one.
 * <p>
 * One thread appends; any thread reads entries.
 */
final class LogFile implements Closeable {

	static final String PREFIX = "log-";

	/**
	 * Space is preallocated with zeros, so that the fsync of a frame changes no length:
	 * as many bytes as the file has, up to this number.
	 */
	private static final int MAX_PREALLOCATION = 1 << 20;

	/** Preallocation would cost such a frame more than an fsync of the length. */
	private static final int LARGE_FRAME = 64 << 10;

	/**
	 * After a large frame, this many get no preallocation either. Under load, small and
	 * large frames alternate, and the large ones would use up the space that was
	 * preallocated for the small ones.
	 */
	private static final int FRAMES_WITHOUT_PREALLOCATION = 16;

	private static final byte[] ZEROS = new byte[16 << 10];

	private static final int READ_AHEAD = 256 << 10;

	private final LogFolder folder;

	private final long number;

	/** Enters the checksums, so that a file of another server or number is never read. */
	private final long salt;

	private final LogFolder.Handle file;

	/** Where the frames end. */
	private long end;

	/** The length of the file that is on disk. */
	private long syncedLength;

	/** How many small frames must follow before preallocation resumes. */
	private int withoutPreallocation;

	private LogFile(LogFolder folder, int serverId, long number, LogFolder.Handle file) {
		this.folder = folder;
		this.number = number;
		this.salt = LogFormat.salt(serverId, number);
		this.file = file;
	}

	/** Opens a file of an earlier run, which is only read. */
	static LogFile open(LogFolder folder, int serverId, long number) throws IOException {
		return new LogFile(folder, serverId, number, folder.open(name(number)));
	}

	/** Creates a file. It is on disk with its frame, if any, but its name is not. */
	static LogFile create(LogFolder folder, int serverId, long number, @Nullable Frame first) throws IOException {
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

	/** The number in the name of a log file; 0 for any other name. */
	static long number(String name) {
		return name.matches(PREFIX + "[1-9][0-9]{0,17}") ? Long.parseLong(name.substring(PREFIX.length())) : 0;
	}

	long number() {
		return this.number;
	}

	long end() {
		return this.end;
	}

	/** Writes a frame at the end. It is on disk when this returns. */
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
			// The disk may still have room for the frame, whose write fails otherwise.
			return;
		}
		this.file.fsync();
		this.syncedLength = length;
	}

	/** Reads an entry, and checks it. */
	LogEntry read(long index, long offset, int length) throws IOException {
		byte[] bytes = new byte[length];
		this.file.read(offset, bytes);
		LogEntry entry = LogFormat.decodeEntry(bytes, offset);
		if (entry == null || entry.getId().getIndex() != index) {
			throw new IOException("%s is damaged at offset %s".formatted(this, offset));
		}
		return entry;
	}

	/**
	 * Reads the frames of an earlier run, and rejects a damaged file. The last frame
	 * after {@code synced} may not be on disk yet, so the file counts as ending before
	 * it.
	 * @param synced up to where the file is known to have been on disk
	 * @param last whether it is the log's last file, which may continue after that
	 * @param entries receives each entry
	 */
	void scan(long synced, boolean last, Consumer<Stored> entries) throws IOException {
		Scanner scanner = new Scanner(this.file.length());
		this.end = synced;
		for (long offset = 0; offset < synced || last;) {
			List<Stored> frame = scanner.frame(offset);
			if (frame == null) {
				if (offset < synced || !scanner.isTornEnd(offset)) {
					throw damaged((scanner.length < synced)
							? "ends at offset %s, but was written up to %s".formatted(scanner.length, synced)
							: "is damaged at offset " + offset);
				}
				break;
			}
			frame.forEach(entries);
			this.end = Math.max(synced, offset);
			offset += scanner.frameLength(offset);
		}
	}

	/** From now on, no frame of this file counts. */
	void abandon() {
		this.end = 0;
	}

	ServerStartException damaged(String problem) {
		return ServerStartException.damaged(this.folder.path(name(this.number)),
				problem + ": entries of the Raft log are lost", null);
	}

	@Override
	public void close() throws IOException {
		this.file.close();
	}

	@Override
	public String toString() {
		return this.folder.path(name(this.number)).toString();
	}

	/** Finds frames in the file, which it reads in large parts. */
	private final class Scanner {

		private final long length;

		private byte[] part = new byte[0];

		private long partOffset;

		Scanner(long length) {
			this.length = length;
		}

		/** The entries of the intact frame at an offset, if there is one. */
		@Nullable List<Stored> frame(long offset) throws IOException {
			int frameLength = frameLength(offset);
			return (frameLength > 0 && offset + frameLength <= this.length)
					? LogFormat.decodeFrame(read(offset, frameLength), offset) : null;
		}

		int frameLength(long offset) throws IOException {
			return isUnwritten(offset) ? 0 : LogFormat.length(read(offset, LogFormat.BLOCK), LogFile.this.salt, offset);
		}

		/**
		 * Whether a crash explains that no intact frame is at an offset: a part of it was
		 * never written, and no frame follows. Anything else is damage.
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

		/** Reads a range unless it is in the present part, and returns where it is. */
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
