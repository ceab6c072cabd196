package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.file.DurableFile;
import io.submarine.cluster.internal.file.LockFile;
import io.submarine.cluster.internal.server.storage.ServerStartException.Problem;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.stats.ServerStats.Disk;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory with a server's files. While it is open, no other server can use it.
 * <p>
 * All files are checked before JRaft opens them. JRaft names no cause when a start fails,
 * and cannot repeat it in the same process. It also treats a server without its files as
 * new. Such a server may vote a second time, or elect a leader that lacks acknowledged
 * changes.
 * <p>
 * A checksum shows that a file is intact, but not that it belongs here. So the vote and
 * the log name the server's id, and a snapshot names its data set.
 */
public final class DataDirectory implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(DataDirectory.class);

	static final String META = "meta";

	static final String LOG = "log";

	static final String SNAPSHOT = "snapshot";

	private static final String BEFORE_MOVE = "before-move";

	private static final String DIVERGED = "diverged";

	private static final String REPLACED = "replaced";

	private final Path root;

	private final LockFile lock;

	private volatile @Nullable RaftLog log;

	private volatile boolean hasData;

	private volatile long lastIndex;

	private volatile long lastTerm;

	private volatile boolean replaced;

	/** What {@link #change} has found or written last. */
	private @Nullable IdentityFile stored;

	private volatile Disk usage = Disk.UNKNOWN;

	private DataDirectory(Path root, LockFile lock) {
		this.root = root;
		this.lock = lock;
	}

	/** Locks a directory, and creates it if it does not exist. */
	public static DataDirectory open(Path root, long minFree) {
		try {
			Files.createDirectories(root);
			long free = Files.getFileStore(root).getUsableSpace();
			if (free < minFree) {
				throw ServerStartException.directoryUnusable(root,
						"%s bytes are free, %s are needed (submarine.cluster.min-free-disk)".formatted(free, minFree),
						null);
			}
			return new DataDirectory(root, lock(root));
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(root, "it cannot be written: " + ex, ex);
		}
	}

	private static LockFile lock(Path root) throws IOException {
		LockFile lock = LockFile.tryLock(root, "lock");
		if (lock == null) {
			throw new ServerStartException(Problem.DIRECTORY_LOCKED,
					"data directory %s is in use by another server".formatted(root), null);
		}
		return lock;
	}

	/** The last term in the files of a directory; 0 if it cannot be read. */
	public static long term(Path root) {
		try {
			return RaftMetaFile.read(root.resolve(META)).term();
		}
		catch (ServerStartException ex) {
			return 0;
		}
	}

	/**
	 * Checks all files, or creates those of a new server.
	 * @param self the server's address in the settings
	 * @param listed the servers in the settings
	 * @param byName whether the settings have a DNS name in place of a list
	 * @param address the server's address, with the port in use
	 * @param snapshots reads the newest snapshot
	 * @return the identity by the files
	 */
	public IdentityFile check(String cluster, ServerAddress self, List<ServerAddress> listed, boolean byName,
			ServerAddress address, SnapshotFiles snapshots) {
		try {
			DataReplacement.complete(this.root);
			DurableFile.deleteTemporary(this.root.resolve(IdentityFile.NAME));
			DurableFile.deleteTemporary(metaFolder().resolve(RaftMetaFile.NAME));
			Files.createDirectories(snapshotFolder());
			if (!Files.exists(this.root.resolve(IdentityFile.NAME))) {
				return create(IdentityFile.create(cluster, address, byName));
			}
			IdentityFile identity = IdentityFile.read(this.root);
			identity.check(this.root, cluster, self, listed, byName);
			refuseIfDiverged();
			checkData(identity, snapshots);
			this.replaced = this.hasData && Files.exists(this.root.resolve(REPLACED));
			if (byName) {
				return atStart(identity.at(address));
			}
			if (self.port() != 0 && !self.equals(identity.server())) {
				logger.warn(
						"The only server of {} has moved from {} to {}. It keeps its entries; leases end, and watches get a gap",
						cluster, identity.server(), self);
				return move(identity, self, snapshots);
			}
			return identity;
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(this.root, "it cannot be written: " + ex, ex);
		}
	}

	/**
	 * An instance keeps its id only once it belongs to a cluster. So the directory of a
	 * first start does no harm in an image.
	 */
	private IdentityFile atStart(IdentityFile instance) {
		if (instance.dataSet() != 0) {
			return instance;
		}
		IdentityFile renewed = instance.renewed();
		replace(renewed, null);
		return renewed;
	}

	/** Checks that vote, log and snapshot belong to the identity and to each other. */
	private void checkData(IdentityFile identity, SnapshotFiles snapshots) throws IOException {
		Path identityFile = this.root.resolve(IdentityFile.NAME);
		Path voteFile = metaFolder().resolve(RaftMetaFile.NAME);
		RaftMetaFile vote = RaftMetaFile.read(metaFolder());
		if (vote.serverId() != identity.id()) {
			throw ServerStartException.damaged(voteFile, "belongs to the server with id %s, but %s has id %s"
				.formatted(vote.serverId(), identityFile, identity.id()), null);
		}
		RaftLog log = log();
		this.lastIndex = log.lastIndex();
		this.hasData = hasLog();
		if (this.hasData && identity.dataSet() == 0) {
			throw ServerStartException.damaged(identityFile,
					"is that of a server without data, but %s or %s has data".formatted(logFolder(), snapshotFolder()),
					null);
		}
		long term = Math.max(snapshots.check(snapshotFolder(), log.firstIndex(), identity.dataSet()), log.lastTerm());
		this.lastTerm = term;
		if (vote.term() < term) {
			throw ServerStartException.damaged(voteFile,
					"is older than the data: it has term %s, the data has term %s".formatted(vote.term(), term), null);
		}
	}

	private IdentityFile create(IdentityFile identity) throws IOException {
		Path vote = metaFolder().resolve(RaftMetaFile.NAME);
		Path used = SnapshotFiles.newest(snapshotFolder());
		if (used == null && Files.exists(vote) && RaftMetaFile.read(metaFolder()).term() > 0) {
			used = vote;
		}
		if (used == null && !RaftLog.isUnused(new DiskLogFolder(Files.createDirectories(logFolder())))) {
			used = logFolder();
		}
		if (used != null) {
			throw ServerStartException.damaged(this.root.resolve(IdentityFile.NAME),
					"is missing, but %s belongs to a server that has been part of a cluster".formatted(used), null);
		}
		// An interrupted first start has left an empty log, under another id.
		Files.deleteIfExists(logFolder().resolve(LogControl.NAME));
		openLog(identity.id(), true);
		RaftMetaFile.first(identity.id()).write(Files.createDirectories(metaFolder()));
		Files.deleteIfExists(this.root.resolve(REPLACED));
		Files.deleteIfExists(this.root.resolve(DIVERGED));
		// Written last: from now on, no other file may be missing.
		identity.write(this.root);
		logger.debug("Created the identity {}", identity);
		return identity;
	}

	/** The Raft log, which is checked and opened at the first call. */
	synchronized RaftLog log() {
		RaftLog open = this.log;
		if (open == null) {
			requireLocked();
		}
		return (open != null) ? open : openLog(IdentityFile.read(this.root).id(), false);
	}

	private RaftLog openLog(int serverId, boolean create) {
		if (!Files.isDirectory(logFolder())) {
			throw ServerStartException.damaged(logFolder(), "is missing: the Raft log", null);
		}
		try {
			RaftLog opened = RaftLog.open(new DiskLogFolder(logFolder()), serverId, create, RaftLog.FILE_BYTES);
			this.log = opened;
			return opened;
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(this.root, "its Raft log cannot be opened: " + ex, ex);
		}
	}

	private void requireLocked() {
		if (!this.lock.isHeld()) {
			throw new IllegalStateException("the server of %s has stopped".formatted(this.root));
		}
	}

	/** Waits for a write to the log that is in flight, and refuses all further ones. */
	public void closeLog() {
		RaftLog open = this.log;
		if (open != null) {
			open.close();
		}
	}

	/**
	 * Makes the stopped server the only voter of a new data set.
	 * @param replaces its own data set, and others
	 * @param withoutLog the state with which it begins if it has no data, and has moved
	 * none aside
	 * @return the state that it has found
	 */
	public ClusterState recover(List<Long> replaces, Supplier<ClusterState> withoutLog) {
		refuseIfDiverged();
		IdentityFile identity = IdentityFile.read(this.root);
		this.hasData = hasLog();
		OldDirectory.Replaced kept = this.hasData ? null : OldDirectory.replaced(this.root, identity);
		ClusterState state = this.hasData ? read(identity, new SnapshotFiles(identity.cluster()))
				: (kept != null) ? kept.state(identity.cluster()) : withoutLog.get();
		IdentityFile recovered = identity.recovered(replaces);
		replace(recovered, state.restored(recovered.dataSet(), Clock.SYSTEM.wallMillis()));
		return state;
	}

	/**
	 * Gives the stopped server a new id, without data, in another data set.
	 * @param givesUpData whether to do that also if it has data, whose files are kept
	 */
	public void turnTo(long dataSet, List<Long> replaces, boolean givesUpData) {
		this.hasData = hasLog();
		if (givesUpData || !this.hasData) {
			replace(IdentityFile.read(this.root).renewed().joining(dataSet, replaces), null);
		}
	}

	private boolean hasLog() {
		return !log().isEmpty() || SnapshotFiles.newest(snapshotFolder()) != null;
	}

	/** A container may get another address at each start, so only one copy is kept. */
	private IdentityFile move(IdentityFile identity, ServerAddress self, SnapshotFiles snapshots) throws IOException {
		IdentityFile moved = identity.moved(self);
		Path old = replaceFiles(moved, read(identity, snapshots).restored(moved.dataSet(), Clock.SYSTEM.wallMillis()));
		Path kept = this.root.resolve(BEFORE_MOVE);
		DataReplacement.delete(kept);
		logKept(Files.move(old, kept));
		return moved;
	}

	private ClusterState read(IdentityFile identity, SnapshotFiles snapshots) {
		try {
			return LogReplay.read(identity, this, snapshots);
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(this.root, "it cannot be read: " + ex, ex);
		}
	}

	private static void logKept(Path old) {
		logger.info("The earlier files of this server are in {}. Delete them when the cluster works", old);
	}

	/**
	 * Replaces all files, and keeps the old ones if they have data. The Raft node must
	 * not run.
	 * @param state with which its data set begins; {@code null} if it has no data set
	 */
	public void replace(IdentityFile identity, @Nullable ClusterState state) {
		boolean hadData = this.hasData;
		Path old = replaceFiles(identity, state);
		if (hadData) {
			logKept(old);
			return;
		}
		try {
			DataReplacement.delete(old);
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(this.root, "it cannot be written: " + ex, ex);
		}
	}

	/** Returns the folder with the old files. */
	private synchronized Path replaceFiles(IdentityFile identity, @Nullable ClusterState state) {
		requireLocked();
		try {
			DataReplacement.prepare(this.root, identity, state);
			closeLog();
			this.log = null;
			Path old = Objects.requireNonNull(DataReplacement.complete(this.root));
			this.hasData = state != null;
			return old;
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(this.root, "it cannot be written: " + ex, ex);
		}
	}

	/** Keeps the server from starting with this data again. */
	public void markDiverged(String reason) throws IOException {
		DurableFile.write(this.root.resolve(DIVERGED),
				"The server does not start while this file exists, because %s.\n".formatted(reason)
					.getBytes(StandardCharsets.UTF_8));
	}

	private void refuseIfDiverged() {
		Path file = this.root.resolve(DIVERGED);
		if (Files.exists(file)) {
			throw new ServerStartException(Problem.DIVERGED,
					"%s: the state of this server differs from that of the majority".formatted(file), null);
		}
	}

	/** Whether a recovery at another server has replaced this data. */
	public boolean isReplaced() {
		return this.replaced;
	}

	/**
	 * Remembers that, also for starts at which the recovered cluster cannot be reached.
	 */
	public void markReplaced() {
		this.replaced = true;
		Path file = this.root.resolve(REPLACED);
		try {
			if (!Files.exists(file)) {
				DurableFile.write(file,
						"The cluster was recovered without this data. It is not used while this file exists.\n"
							.getBytes(StandardCharsets.UTF_8));
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Whether the identity that {@link #check} has found or written is gone. */
	public boolean hasVanished() {
		Path identity = this.root.resolve(IdentityFile.NAME);
		// A replacement moves it here from its folder, maybe between two of these tests.
		return Files.notExists(identity)
				&& Files.notExists(this.root.resolve(DataReplacement.FOLDER).resolve(IdentityFile.NAME))
				&& Files.notExists(identity);
	}

	/** Whether {@link #check} has found a log entry or a snapshot. */
	public boolean hasData() {
		return this.hasData;
	}

	/** The end of the log that {@link #check} has found. */
	public long lastIndex() {
		return this.lastIndex;
	}

	/** The term at the end of the log that {@link #check} has found. */
	public long lastTerm() {
		return this.lastTerm;
	}

	/** The present beginning of the log; 0 while the log is not open. */
	public long firstIndex() {
		RaftLog open = this.log;
		return (open != null) ? open.firstIndex() : 0;
	}

	/** The present end of the log on disk; 0 while the log is not open. */
	public long durableIndex() {
		RaftLog open = this.log;
		return (open != null) ? open.lastIndex() : 0;
	}

	/**
	 * Notes where the log ends, and deletes what a snapshot has replaced. Called about
	 * once a second, in the background.
	 */
	public void tidyLog() {
		RaftLog open = this.log;
		if (open != null) {
			open.tidy();
		}
	}

	/** Stores a changed identity. It is on disk when this returns. */
	public void change(IdentityFile identity) {
		try {
			if (!identity.equals(this.stored) && !identity.equals(IdentityFile.read(this.root))) {
				identity.write(this.root);
				logger.debug("Changed the identity to {}", identity);
			}
			this.stored = identity;
		}
		catch (IOException ex) {
			throw new UncheckedIOException("the server's identity could not be stored", ex);
		}
	}

	/** The sizes that {@link #updateUsage} has read. */
	public Disk usage() {
		return this.usage;
	}

	/** Reads the sizes of the files. Called in the background: the disk may be slow. */
	public void updateUsage() {
		try {
			long free = DiskMonitor.freeSpace(this.root);
			Path snapshot = SnapshotFiles.newest(snapshotFolder());
			Path state = (snapshot != null) ? snapshot.resolve(SnapshotFiles.STATE) : null;
			this.usage = (state == null) ? new Disk(free, logBytes(), 0, null)
					: new Disk(free, logBytes(), Files.size(state), Files.getLastModifiedTime(state).toInstant());
		}
		catch (NoSuchFileException | UncheckedIOException ex) {
			logger.trace("A file was deleted while its size was read", ex);
		}
		catch (IOException | ServerStartException ex) {
			logger.debug("The sizes of the files at {} cannot be read", this.root, ex);
		}
	}

	/** The size of the log on disk; 0 while it is not open. Never blocks. */
	public long logBytes() {
		RaftLog open = this.log;
		return (open != null) ? open.bytes() : 0;
	}

	public Path root() {
		return this.root;
	}

	public Path logFolder() {
		return this.root.resolve(LOG);
	}

	public Path metaFolder() {
		return this.root.resolve(META);
	}

	public Path snapshotFolder() {
		return this.root.resolve(SNAPSHOT);
	}

	/** Closes the log, and unlocks the directory. The Raft node must have stopped. */
	@Override
	public synchronized void close() {
		closeLog();
		try {
			this.lock.close();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
