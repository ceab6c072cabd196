package io.submarine.cluster.internal.server.storage;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import io.submarine.cluster.internal.server.storage.LogControl.Part;
import io.submarine.cluster.internal.server.storage.LogFormat.Frame;
import io.submarine.cluster.internal.server.storage.LogFormat.Stored;
import io.submarine.cluster.internal.server.storage.LogIndex.Position;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft log: entries in {@link LogFile}s, which a {@link LogControl} lists.
 * <ul>
 * <li>An append is one write and one fsync.</li>
 * <li>An entry replaces the one with its index and all after it. So to cut the end of the
 * log changes no file.</li>
 * <li>Every other change is a {@link #roll} to a new file.</li>
 * <li>After a failed write or read, no file is changed any more. The kernel may have
 * dropped the data, and a second fsync would report success without it.</li>
 * </ul>
 * Thread-safe. Changes wait for each other. Reads never wait for a change's disk access.
 */
final class RaftLog implements Closeable {

	private static final Logger logger = LoggerFactory.getLogger(RaftLog.class);

	/** Only whole files are deleted, so this much more than the log may stay on disk. */
	static final long FILE_BYTES = 32L << 20;

	/**
	 * JRaft reads a whole entry to learn its term: on the leader for each round of reads,
	 * on followers for each heartbeat. Those are the last entries, which stay in memory.
	 */
	static final int RECENT = 8;

	/**
	 * A start merges a smaller last file into the next, or restarts would pile them up.
	 */
	private static final int SMALL_FILE = 256 << 10;

	/** A larger frame gets a buffer that is not kept. */
	private static final int MAX_BUFFER = 2 << 20;

	private final LogFolder folder;

	private final int serverId;

	private final long fileBytes;

	/** The files that the control file lists. The last one is being written. */
	private final List<LogFile> files = new ArrayList<>();

	/** The files that the last roll has left out, which threads may still read. */
	private final List<LogFile> obsolete = new ArrayList<>();

	/** The files that nobody reads any more. {@link #tidy} deletes them. */
	private final List<LogFile> unused = new ArrayList<>();

	/** Held while files are deleted, and taken before the lock of the log. */
	private final Object deleting = new Object();

	/** Whether there was a roll since the last {@link #tidy}. */
	private boolean rolled;

	private @Nullable LogEnd end;

	private final NavigableMap<Long, LogEntry> configurations = new TreeMap<>();

	/** The size of the frames in all files that are not deleted yet. */
	private final AtomicLong bytes = new AtomicLong();

	private long lastFileNumber;

	private byte[] buffer = new byte[0];

	/** Whether a change has begun and not ended, because it has failed. */
	private boolean changing;

	private volatile boolean unreadable;

	private boolean closed;

	/** Guards the fields below against readers. Never held during disk access. */
	private final Object memory = new Object();

	private LogIndex index = new LogIndex(1);

	/**
	 * The entries before the last roll. JRaft reads an entry after it has released its
	 * lock, and would stop the node if a snapshot had the entry deleted meanwhile.
	 */
	private LogIndex previous = new LogIndex(1);

	private final @Nullable LogEntry[] recent = new LogEntry[RECENT];

	private RaftLog(LogFolder folder, int serverId, long fileBytes) {
		this.folder = folder;
		this.serverId = serverId;
		this.fileBytes = fileBytes;
	}

	/**
	 * Checks all of a log, and opens it. All its entries are on disk when this returns.
	 * @param serverId the id of the server to which the log must belong
	 * @param create whether a folder without a log gets an empty one
	 * @param fileBytes the size at which the next file begins
	 * @throws ServerStartException if a file is missing or damaged. Nothing has changed
	 */
	static RaftLog open(LogFolder folder, int serverId, boolean create, long fileBytes) throws IOException {
		RaftLog log = new RaftLog(folder, serverId, fileBytes);
		try {
			log.start(create);
			return log;
		}
		catch (IOException | RuntimeException ex) {
			log.closeFiles();
			throw ex;
		}
	}

	private void start(boolean create) throws IOException {
		List<String> names = this.folder.names();
		if (names.contains(LogControl.NAME)) {
			load(LogControl.read(this.folder), names);
		}
		else if (!create || hasFrames(this.folder, names)) {
			throw missing(LogControl.NAME);
		}
		for (String name : names) {
			this.lastFileNumber = Math.max(this.lastFileNumber, LogFile.number(name));
		}
		List<LogEntry> repeated = takeRepeated();
		roll(this.index.from(this.index.first()), repeated);
		retireObsolete();
		delete(takeUnused());
		for (String name : names) {
			long number = LogFile.number(name);
			if (number != 0 && this.files.stream().noneMatch((file) -> file.number() == number)) {
				delete(name);
			}
		}
		this.bytes.set(this.files.stream().mapToLong(LogFile::end).sum());
		this.end = new LogEnd(this.folder, this.serverId);
	}

	/**
	 * Takes the entries that a start writes again out of the index. A killed process may
	 * have left its last frame in the kernel's memory alone, and JRaft would confirm
	 * those entries to a leader.
	 */
	private List<LogEntry> takeRepeated() throws IOException {
		if (isEmpty()) {
			return List.of();
		}
		LogFile last = lastFile();
		if (last.end() < Math.min(SMALL_FILE, this.fileBytes / 4)) {
			last.abandon();
		}
		Deque<LogEntry> entries = new ArrayDeque<>();
		for (long at = this.index.last();; at--) {
			Position position = this.index.find(at);
			if (position == null || position.file() != last || position.offset() < last.end()) {
				this.index.removeAfter(at);
				return List.copyOf(entries);
			}
			entries.addFirst(last.read(at, position.offset(), position.length()));
		}
	}

	/** Whether a folder has no log, or one that never had an entry. */
	static boolean isUnused(LogFolder folder) throws IOException {
		List<String> names = folder.names();
		if (hasFrames(folder, names)) {
			return false;
		}
		if (!names.contains(LogControl.NAME)) {
			return true;
		}
		LogControl control = LogControl.read(folder);
		return control.firstIndex() == 1 && control.files().stream().allMatch((part) -> part.end() == 0);
	}

	private static boolean hasFrames(LogFolder folder, List<String> names) throws IOException {
		for (String name : names) {
			if (LogFile.number(name) != 0) {
				try (LogFolder.Handle file = folder.open(name)) {
					if (file.length() > 0) {
						return true;
					}
				}
			}
		}
		return false;
	}

	private void load(LogControl control, List<String> names) throws IOException {
		if (control.serverId() != this.serverId) {
			throw ServerStartException.damaged(this.folder.path(LogControl.NAME),
					"belongs to the server with id %s, but this one has id %s".formatted(control.serverId(),
							this.serverId),
					null);
		}
		Part noted = names.contains(LogEnd.NAME) ? LogEnd.read(this.folder, this.serverId) : new Part(0, 0);
		if (control.files().stream().allMatch((part) -> part.number() < noted.number())) {
			throw ServerStartException.damaged(this.folder.path(LogControl.NAME),
					"is older than the Raft log: it does not list " + LogFile.name(noted.number()), null);
		}
		for (Part part : control.files()) {
			if (!names.contains(LogFile.name(part.number()))) {
				throw missing(LogFile.name(part.number()));
			}
			LogFile file = LogFile.open(this.folder, this.serverId, part.number());
			this.files.add(file);
			boolean last = this.files.size() == control.files().size();
			long notedEnd = (last && noted.number() == part.number()) ? noted.end() : 0;
			file.scan(Math.max(part.end(), notedEnd), last, (entry) -> load(file, entry));
		}
		long first = control.firstIndex();
		if (this.index.first() > first) {
			throw this.files.get(0).damaged("begins at entry %s instead of %s".formatted(this.index.first(), first));
		}
		this.index = this.index.from(first);
		this.configurations.headMap(first).clear();
	}

	/** The files may begin anywhere, even with entries that were replaced later. */
	private void load(LogFile file, Stored stored) {
		long at = stored.index();
		if (at < this.index.first() || this.index.last() < this.index.first()) {
			this.index = new LogIndex(at);
		}
		else if (at > this.index.last() + 1) {
			throw file.damaged("continues at entry %s after entry %s".formatted(at, this.index.last()));
		}
		this.index.removeAfter(at - 1);
		this.index.add(file, stored);
		while (!this.configurations.isEmpty() && this.configurations.lastKey() >= at) {
			this.configurations.pollLastEntry();
		}
		if (stored.entry().getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
			this.configurations.put(at, stored.entry());
		}
	}

	private ServerStartException missing(String name) {
		return ServerStartException.damaged(this.folder.path(name), "is missing: a part of the Raft log", null);
	}

	/** The configuration entries that the log had when it was opened, in their order. */
	List<LogEntry> configurations() {
		return List.copyOf(this.configurations.values());
	}

	/** The index of the first entry; in an empty log, that of the next. */
	long firstIndex() {
		synchronized (this.memory) {
			return this.index.first();
		}
	}

	/** The index of the last entry; in an empty log, one less than the first index. */
	long lastIndex() {
		synchronized (this.memory) {
			return this.index.last();
		}
	}

	/** The size on disk, with the files that wait for their deletion. Never blocks. */
	long bytes() {
		return this.bytes.get();
	}

	/** The term of the last entry; 0 in an empty log. */
	long lastTerm() throws IOException {
		LogEntry last = isEmpty() ? null : get(lastIndex());
		return (last != null) ? last.getId().getTerm() : 0;
	}

	boolean isEmpty() {
		synchronized (this.memory) {
			return this.index.last() < this.index.first();
		}
	}

	/** An entry of the log, or one that was just removed from its beginning. */
	@Nullable LogEntry get(long at) throws IOException {
		Position position;
		synchronized (this.memory) {
			position = find(at);
			if (position == null) {
				return null;
			}
			LogEntry entry = this.recent[(int) (at % RECENT)];
			if (entry != null && entry.getId().getIndex() == at) {
				return entry;
			}
		}
		try {
			return position.file().read(at, position.offset(), position.length());
		}
		catch (IOException ex) {
			synchronized (this.memory) {
				// The entry was removed meanwhile, and its file deleted.
				if (!position.equals(find(at))) {
					return null;
				}
			}
			this.unreadable = true;
			throw ex;
		}
	}

	private @Nullable Position find(long at) {
		return ((at < this.index.first()) ? this.previous : this.index).find(at);
	}

	/** Adds entries that follow the last one. They are on disk when this returns. */
	synchronized void append(List<LogEntry> entries) throws IOException {
		beginChange();
		long next = lastIndex() + 1;
		for (LogEntry entry : entries) {
			if (entry.getId().getIndex() != next++) {
				throw new IllegalArgumentException(
						"entry %s cannot follow entry %s".formatted(entry.getId().getIndex(), next - 2));
			}
		}
		if (!entries.isEmpty()) {
			if (lastFile().end() >= this.fileBytes) {
				roll(this.index.from(this.index.first()), List.of());
			}
			LogFile file = lastFile();
			Frame frame = encode(entries, file.number(), file.end());
			file.append(frame);
			publish(file, frame);
		}
		this.changing = false;
	}

	/**
	 * Removes the entries after an index. A restart brings them back unless others were
	 * appended in their place. Raft allows that, because no leader knows of the removal
	 * before then.
	 */
	synchronized void removeAfter(long at) throws IOException {
		beginChange();
		if (at < firstIndex() - 1) {
			throw new IllegalArgumentException("the log begins at entry %s, not %s".formatted(firstIndex(), at + 1));
		}
		synchronized (this.memory) {
			this.index.removeAfter(at);
			Arrays.fill(this.recent, null);
		}
		this.changing = false;
	}

	/** Removes the entries before an index, which may be beyond the end. */
	synchronized void removeBefore(long at) throws IOException {
		beginChange();
		if (at > firstIndex()) {
			roll(this.index.from(at), List.of());
		}
		this.changing = false;
	}

	/** Removes all entries. The next one has the given index. */
	synchronized void reset(long next) throws IOException {
		beginChange();
		if (next < 1) {
			throw new IllegalArgumentException("a log cannot begin at entry " + next);
		}
		roll(new LogIndex(next), List.of());
		this.changing = false;
	}

	private void beginChange() throws IOException {
		if (this.closed || this.changing || this.unreadable) {
			throw new IOException(this.closed ? "it is closed" : "it has failed before");
		}
		this.changing = true;
	}

	/**
	 * Continues in a new file, and leaves out the files before that of the first entry. A
	 * crash before the control file is replaced has changed nothing. After that, all that
	 * it lists is on disk.
	 * @param kept the entries that stay
	 * @param repeated follow those, and are written to the new file
	 */
	private void roll(LogIndex kept, List<LogEntry> repeated) throws IOException {
		retireObsolete();
		this.rolled = true;
		Position first = kept.find(kept.first());
		for (LogFile file : this.files) {
			if (first == null || file.number() < first.file().number() || file.end() == 0) {
				this.obsolete.add(file);
			}
		}
		this.files.removeAll(this.obsolete);
		long number = ++this.lastFileNumber;
		Frame frame = repeated.isEmpty() ? null : encode(repeated, number, 0);
		this.files.add(LogFile.create(this.folder, this.serverId, number, frame));
		this.folder.fsync();
		List<Part> parts = this.files.stream().map((file) -> new Part(file.number(), file.end())).toList();
		new LogControl(this.serverId, kept.first(), parts).write(this.folder);
		synchronized (this.memory) {
			this.previous = this.index;
			this.index = kept;
		}
		if (frame != null) {
			publish(lastFile(), frame);
		}
	}

	private Frame encode(List<LogEntry> entries, long file, long offset) {
		Frame frame = LogFormat.encode(entries, LogFormat.salt(this.serverId, file), offset, this.buffer);
		if (frame.length() <= MAX_BUFFER) {
			this.buffer = frame.bytes();
		}
		return frame;
	}

	private void publish(LogFile file, Frame frame) {
		this.bytes.addAndGet(frame.length());
		synchronized (this.memory) {
			for (Stored stored : frame.entries()) {
				this.index.add(file, stored);
				this.recent[(int) (stored.index() % RECENT)] = stored.entry();
			}
		}
	}

	private LogFile lastFile() {
		return this.files.get(this.files.size() - 1);
	}

	/**
	 * Notes where the log ends, and deletes files that were left out before the last
	 * call. Called about once a second. Changes do not wait for the deletion, which takes
	 * milliseconds for each megabyte on some disks.
	 */
	void tidy() {
		synchronized (this.deleting) {
			List<LogFile> taken;
			synchronized (this) {
				if (this.closed || this.changing || this.unreadable) {
					return;
				}
				Objects.requireNonNull(this.end).write(lastFile());
				if (!this.rolled) {
					retireObsolete();
				}
				this.rolled = false;
				taken = takeUnused();
			}
			delete(taken);
		}
	}

	private void retireObsolete() {
		synchronized (this.memory) {
			this.previous = new LogIndex(1);
		}
		this.unused.addAll(this.obsolete);
		this.obsolete.clear();
	}

	private List<LogFile> takeUnused() {
		List<LogFile> taken = List.copyOf(this.unused);
		this.unused.clear();
		return taken;
	}

	private void delete(List<LogFile> taken) {
		for (LogFile file : taken) {
			close(file);
			delete(LogFile.name(file.number()));
			this.bytes.addAndGet(-file.end());
		}
	}

	private void delete(String name) {
		try {
			this.folder.delete(name);
		}
		catch (IOException ex) {
			logger.warn("{} is not needed any more, but could not be deleted: {}. The next start tries again",
					this.folder.path(name), ex.getMessage());
		}
	}

	@Override
	public void close() {
		// Nothing is deleted after this, when the folder may have another log.
		synchronized (this.deleting) {
			synchronized (this) {
				this.rolled = false;
				tidy();
				this.closed = true;
				closeFiles();
			}
		}
	}

	private void closeFiles() {
		this.files.forEach(RaftLog::close);
		this.obsolete.forEach(RaftLog::close);
		this.unused.forEach(RaftLog::close);
		if (this.end != null) {
			close(this.end);
		}
	}

	private static void close(Closeable file) {
		try {
			file.close();
		}
		catch (IOException ex) {
			logger.debug("{} could not be closed. All that counts was fsynced before", file, ex);
		}
	}

}
