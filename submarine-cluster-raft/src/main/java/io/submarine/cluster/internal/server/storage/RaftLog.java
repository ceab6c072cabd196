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
import com.alipay.sofa.jraft.entity.LogId;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.storage.LogControl.Part;
import io.submarine.cluster.internal.server.storage.LogFormat.Frame;
import io.submarine.cluster.internal.server.storage.LogFormat.Stored;
import io.submarine.cluster.internal.server.storage.LogIndex.Position;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The persistent Raft log. The log entries are stored in {@link LogFile}s, which are
 * listed in a {@link LogControl} file. The design follows these rules:
 * <ul>
 * <li>An append takes one write and one fsync.</li>
 * <li>A log entry supersedes any previously written entry with the same or a higher
 * index. Truncating the end of the log therefore does not modify any file.</li>
 * <li>Every other modification is performed by a {@link #roll} to a new file.</li>
 * <li>After a failed read or write, no file is modified again. The kernel may have
 * discarded the unwritten data, in which case a second fsync would report success
 * although the data is lost.</li>
 * </ul>
 * This class is thread-safe. Modifications are serialized, and reads never wait for the
 * disk I/O of a modification.
 */
final class RaftLog implements Closeable {

	private static final Logger logger = Loggers.get(RaftLog.class);

	/**
	 * The size at which the log rolls to a new file. Because only whole files are
	 * deleted, up to this many bytes of removed log entries may remain on disk.
	 */
	static final long FILE_BYTES = 32L << 20;

	/**
	 * The number of most recent log entries that are cached in memory. JRaft reads a
	 * whole entry just to find its term, on the leader for each batch of reads and on
	 * followers for each heartbeat. These lookups target the last entries of the log.
	 */
	static final int RECENT = 8;

	/**
	 * If the last log file is smaller than this at startup, its entries are copied into
	 * the new file. Every startup creates a new file, so frequent restarts would
	 * otherwise accumulate many small files.
	 */
	private static final int SMALL_FILE = 256 << 10;

	/**
	 * The maximum size of the reusable encoding buffer. A larger frame uses a temporary
	 * buffer.
	 */
	private static final int MAX_BUFFER = 2 << 20;

	private final LogDirectory folder;

	private final int serverId;

	private final long fileBytes;

	/**
	 * The files listed in the control file. Appends go to the last one.
	 */
	private final List<LogFile> files = new ArrayList<>();

	/**
	 * The files that the last roll removed from the log. They stay open because other
	 * threads may still be reading them.
	 */
	private final List<LogFile> obsolete = new ArrayList<>();

	/**
	 * The removed files that no thread reads anymore. {@link #tidy} deletes them.
	 */
	private final List<LogFile> unused = new ArrayList<>();

	/**
	 * The lock that is held while files are deleted. It must be acquired before the
	 * monitor of this log.
	 */
	private final Object deleting = new Object();

	/**
	 * Whether the log has rolled to a new file since the last call to {@link #tidy}.
	 */
	private boolean rolled;

	private @Nullable LogEnd end;

	private final NavigableMap<Long, LogEntry> configurations = new TreeMap<>();

	/**
	 * The total size in bytes of the frames in all files that have not been deleted yet.
	 */
	private final AtomicLong bytes = new AtomicLong();

	private long lastFileNumber;

	private byte[] buffer = new byte[0];

	/**
	 * Set during each modification and cleared only on success. If the flag is still set
	 * when the next modification starts, the previous one failed and the log rejects all
	 * further modifications.
	 */
	private boolean changing;

	private volatile boolean unreadable;

	private boolean closed;

	/**
	 * The lock for the fields that are shared with reading threads. Never held during
	 * disk I/O.
	 */
	private final Object memory = new Object();

	private LogIndex index = new LogIndex(1);

	/**
	 * The index as it was before the last roll, which keeps recently removed log entries
	 * readable. JRaft reads a log entry after releasing its own lock, and would stop the
	 * node if log compaction had removed the entry in the meantime.
	 */
	@GuardedBy("memory")
	private LogIndex previous = new LogIndex(1);

	@GuardedBy("memory")
	private final @Nullable LogEntry[] recent = new LogEntry[RECENT];

	private RaftLog(LogDirectory folder, int serverId, long fileBytes) {
		this.folder = folder;
		this.serverId = serverId;
		this.fileBytes = fileBytes;
	}

	/**
	 * Validates the entire log and opens it. All log entries are durable when this method
	 * returns.
	 * @param serverId the ID of the server that must own the log
	 * @param create whether to create an empty log if the directory contains none
	 * @param fileBytes the file size at which the log rolls to a new file
	 * @throws ServerStartException if a file is missing or corrupt, in which case no file
	 * has been modified
	 */
	static RaftLog open(LogDirectory folder, int serverId, boolean create, long fileBytes) throws IOException {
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
		List<LogEntry> repeated = takeEntriesToRewrite();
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
	 * Removes the log entries that must be rewritten at startup from the index, and
	 * returns them. If the previous process was killed, its last frame may exist only in
	 * the page cache. Without the rewrite, JRaft would acknowledge those entries to a
	 * leader although they are not durable.
	 */
	private List<LogEntry> takeEntriesToRewrite() throws IOException {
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

	/**
	 * Returns whether the directory contains no log, or a log that has never held an
	 * entry.
	 */
	static boolean isUnused(LogDirectory folder) throws IOException {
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

	private static boolean hasFrames(LogDirectory folder, List<String> names) throws IOException {
		for (String name : names) {
			if (LogFile.number(name) != 0) {
				try (LogDirectory.Handle file = folder.open(name)) {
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
			throw ServerStartException.corrupt(this.folder.path(LogControl.NAME),
					"belongs to the server with ID %s, but this server has the ID %s".formatted(control.serverId(),
							this.serverId));
		}
		Part noted = names.contains(LogEnd.NAME) ? LogEnd.read(this.folder, this.serverId) : new Part(0, 0);
		if (control.files().stream().allMatch((part) -> part.number() < noted.number())) {
			throw ServerStartException.corrupt(this.folder.path(LogControl.NAME),
					"is out of date: it does not list the newer Raft log file " + LogFile.name(noted.number()));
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
			throw this.files.get(0)
				.corrupt("starts at log entry %s instead of log entry %s".formatted(this.index.first(), first));
		}
		this.index = this.index.from(first);
		this.configurations.headMap(first).clear();
	}

	/**
	 * Adds a log entry that was read at startup to the index. The files may start at any
	 * log index, and may contain entries that later entries superseded.
	 */
	private void load(LogFile file, Stored stored) {
		long at = stored.index();
		if (at < this.index.first() || this.index.last() < this.index.first()) {
			this.index = new LogIndex(at);
		}
		else if (at > this.index.last() + 1) {
			throw file.corrupt("has a gap: log entry %s follows log entry %s".formatted(at, this.index.last()));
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
		return ServerStartException.corrupt(this.folder.path(name), "is missing, so the Raft log is incomplete");
	}

	/**
	 * Returns the configuration entries that the log contained when it was opened, in log
	 * order.
	 */
	List<LogEntry> configurations() {
		return List.copyOf(this.configurations.values());
	}

	/**
	 * Returns the index of the first log entry or, if the log is empty, of the next entry
	 * to be appended.
	 */
	long firstIndex() {
		synchronized (this.memory) {
			return this.index.first();
		}
	}

	/**
	 * Returns the index of the last log entry, or {@code firstIndex() - 1} if the log is
	 * empty.
	 */
	long lastIndex() {
		synchronized (this.memory) {
			return this.index.last();
		}
	}

	/**
	 * Returns the size of the log on disk in bytes, including files that are waiting to
	 * be deleted. Never blocks.
	 */
	long bytes() {
		return this.bytes.get();
	}

	/**
	 * Returns the term of the last log entry, or 0 if the log is empty.
	 */
	long lastTerm() throws IOException {
		LogEntry last = isEmpty() ? null : get(lastIndex());
		return (last != null) ? last.getId().getTerm() : 0;
	}

	/**
	 * Returns the ID of the last log entry that continues the given snapshot, or the ID
	 * of the snapshot if there is no such entry. A follower stores a downloaded snapshot
	 * before it discards its log. After a crash between these steps, the log can end
	 * before the snapshot, or contain entries of a deposed leader that conflict with the
	 * snapshot. JRaft discards such a log only when the node starts.
	 * @param snapshot the ID of the last log entry that the snapshot includes
	 */
	LogId endAfter(LogId snapshot) throws IOException {
		if (isEmpty() || lastIndex() <= snapshot.getIndex()) {
			return snapshot;
		}
		LogEntry included = (snapshot.getIndex() >= firstIndex()) ? get(snapshot.getIndex()) : null;
		return (included == null || included.getId().getTerm() == snapshot.getTerm())
				? new LogId(lastIndex(), lastTerm()) : snapshot;
	}

	boolean isEmpty() {
		synchronized (this.memory) {
			return this.index.last() < this.index.first();
		}
	}

	/**
	 * Returns the log entry with the given index, or {@code null} if there is none. An
	 * entry that was just removed from the start of the log may still be returned.
	 */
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
				// The read failed only because the entry was removed concurrently and
				// its file was deleted.
				if (!position.equals(find(at))) {
					return null;
				}
			}
			this.unreadable = true;
			throw ex;
		}
	}

	@GuardedBy("memory")
	private @Nullable Position find(long at) {
		return ((at < this.index.first()) ? this.previous : this.index).find(at);
	}

	/**
	 * Appends log entries, which must directly follow the current last entry. The entries
	 * are durable when this method returns.
	 */
	synchronized void append(List<LogEntry> entries) throws IOException {
		beginChange();
		long next = lastIndex() + 1;
		for (LogEntry entry : entries) {
			if (entry.getId().getIndex() != next++) {
				throw new IllegalArgumentException("log entry %s cannot be appended after log entry %s"
					.formatted(entry.getId().getIndex(), next - 2));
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
	 * Removes the log entries after the given index. The removal is not persisted until
	 * other entries are appended in their place, so the removed entries reappear if the
	 * server restarts before then. This is safe in Raft, because no leader learns of the
	 * removal before the replacement entries are appended.
	 */
	synchronized void removeAfter(long at) throws IOException {
		beginChange();
		if (at < firstIndex() - 1) {
			throw new IllegalArgumentException("the log starts at entry %s, so it cannot be truncated from entry %s"
				.formatted(firstIndex(), at + 1));
		}
		synchronized (this.memory) {
			this.index.removeAfter(at);
			Arrays.fill(this.recent, null);
		}
		this.changing = false;
	}

	/**
	 * Removes the log entries before the given index. The index may be beyond the end of
	 * the log.
	 */
	synchronized void removeBefore(long at) throws IOException {
		beginChange();
		if (at > firstIndex()) {
			roll(this.index.from(at), List.of());
		}
		this.changing = false;
	}

	/**
	 * Removes all log entries. The next appended entry must have the given index.
	 */
	synchronized void reset(long next) throws IOException {
		beginChange();
		if (next < 1) {
			throw new IllegalArgumentException("the first index of the log must be at least 1, but was " + next);
		}
		roll(new LogIndex(next), List.of());
		this.changing = false;
	}

	private void beginChange() throws IOException {
		if (this.closed || this.changing || this.unreadable) {
			throw new IOException(
					this.closed ? "the Raft log is closed" : "an earlier read or write of the Raft log failed");
		}
		this.changing = true;
	}

	/**
	 * Starts a new log file, and removes the files that precede the first retained log
	 * entry from the log. Replacing the control file is the commit point. A crash before
	 * that point leaves the log unchanged, and after that point everything that the
	 * control file lists is durable.
	 * @param kept the index of the log entries to retain
	 * @param repeated log entries that follow the retained ones and are rewritten to the
	 * new file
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
		return this.files.getLast();
	}

	/**
	 * Records the current end of the log, and deletes the files that were removed from
	 * the log before the previous call. Called about once per second. Modifications of
	 * the log do not wait for the deletion, which takes milliseconds per megabyte on some
	 * disks.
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
			logger.warn("Failed to delete the obsolete Raft log file {}. The server will try again at the next "
					+ "startup. Cause: {}", this.folder.path(name), ex.getMessage());
		}
	}

	@Override
	public void close() {
		// Wait for a deletion in progress. No file may be deleted after this method
		// returns, because the directory may then hold a different log.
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
			logger.debug(
					"Failed to close Raft log file {}. No data is lost, because all log entries were already fsynced.",
					file, ex);
		}
	}

}
