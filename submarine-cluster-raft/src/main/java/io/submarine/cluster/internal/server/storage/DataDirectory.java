package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.entity.LogId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.ServerStartException.Problem;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.file.DurableFile;
import io.submarine.cluster.internal.support.file.LockFile;
import io.submarine.cluster.internal.support.file.OwnerOnly;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The directory that holds a server's files. The directory is locked while it is open, so
 * no other server can use it.
 * <p>
 * This class validates all files before JRaft opens them, for two reasons. First, JRaft
 * does not report why its startup failed and cannot retry the startup in the same
 * process. Second, JRaft treats a server whose files are missing as a new server. Such a
 * server could vote twice in one term, or help elect a leader that lacks acknowledged
 * writes.
 * <p>
 * A checksum proves that a file is intact, but not that the file belongs in this
 * directory. The vote file and the Raft log therefore record the server ID, and each
 * snapshot records its data set ID.
 */
public final class DataDirectory implements AutoCloseable {

	private static final Logger logger = Loggers.get(DataDirectory.class);

	static final String META = "meta";

	static final String LOG = "log";

	static final String SNAPSHOT = "snapshot";

	private static final String BEFORE_MOVE = "before-move";

	private final Path root;

	private final LockFile lock;

	private final Markers markers;

	private volatile @Nullable RaftLog log;

	private volatile boolean hasData;

	private volatile LogId endAtCheck = new LogId();

	/**
	 * The identity that {@link #change} last read or wrote, cached to avoid reading the
	 * file again.
	 */
	private @Nullable IdentityFile stored;

	private DataDirectory(Path root, LockFile lock) {
		this.root = root;
		this.lock = lock;
		this.markers = new Markers(root);
	}

	/**
	 * Opens and locks a data directory, creating it if necessary. Fails if fewer than
	 * {@code minFree} bytes of disk space are free.
	 */
	public static DataDirectory open(Path root, long minFree) {
		try {
			RetryingFiles.createDirectories(root);
			long free = Files.getFileStore(root).getUsableSpace();
			if (free < minFree) {
				throw ServerStartException.directoryUnusable(root,
						"only %s bytes of disk space are free, but submarine.cluster.min-free-disk requires %s bytes"
							.formatted(free, minFree),
						null);
			}
			LockFile lock = LockFile.tryLock(root, "lock");
			if (lock == null) {
				throw new ServerStartException(Problem.DIRECTORY_LOCKED,
						"data directory %s is in use by another server".formatted(root));
			}
			OwnerOnly.restrictTree(root);
			return new DataDirectory(root, lock);
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(root, "writing to the directory failed with " + ex, ex);
		}
	}

	/**
	 * Returns the Raft term stored in the given data directory, or 0 if the term cannot
	 * be read.
	 */
	public static long term(Path root) {
		try {
			return RaftMetaFile.read(root.resolve(META)).term();
		}
		catch (ServerStartException ex) {
			return 0;
		}
	}

	/**
	 * Validates all files in the directory, or creates the files of a new server if the
	 * directory has no identity file.
	 * @param self the configured address of this server
	 * @param listed the configured server list
	 * @param address the actual address of this server, including the bound port
	 * @param snapshots the reader for the newest snapshot
	 * @return the identity of this server according to its files
	 */
	public IdentityFile check(String cluster, ServerAddress self, List<ServerAddress> listed, ServerAddress address,
			SnapshotFiles snapshots) {
		try {
			finishInterruptedWrites();
			if (!Files.exists(this.root.resolve(IdentityFile.NAME))) {
				return create(IdentityFile.create(cluster, address));
			}
			IdentityFile identity = IdentityFile.read(this.root);
			identity.checkCluster(this.root, cluster, false);
			identity.checkAddresses(this.root, self, listed);
			checkData(identity, snapshots);
			if (identity.hasMovedTo(self)) {
				logger.warn(
						"The address of the only server of cluster '{}' has changed from {} to {}. The entries "
								+ "in the key-value store are kept, but all leases expire and watches report a gap.",
						cluster, identity.server(), self);
				return move(identity, self, snapshots);
			}
			return identity;
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(this.root, "writing to the directory failed with " + ex, ex);
		}
	}

	/**
	 * Validates all files of a stopped server whose data is about to be read, and returns
	 * the identity of that server.
	 */
	IdentityFile checkStopped(String cluster, boolean databaseMode, SnapshotFiles snapshots) throws IOException {
		finishInterruptedWrites();
		IdentityFile identity = IdentityFile.read(this.root);
		identity.checkCluster(this.root, cluster, databaseMode);
		checkData(identity, snapshots);
		return identity;
	}

	private void finishInterruptedWrites() throws IOException {
		fsyncDirectories();
		DataReplacement.complete(this.root);
		DurableFile.deleteTemporary(this.root.resolve(IdentityFile.NAME));
		DurableFile.deleteTemporary(metaDirectory().resolve(RaftMetaFile.NAME));
		if (!Files.isDirectory(snapshotDirectory())) {
			RetryingFiles.createDirectories(snapshotDirectory());
			DurableFile.fsync(this.root);
		}
	}

	/**
	 * Makes the files that are visible at startup durable. If the previous process was
	 * killed between a rename and the fsync of the directory, the rename exists only in
	 * the page cache. The server would rely on that vote, identity or snapshot, and a
	 * later power failure would undo it. The content of a file is not fsynced here,
	 * because it is always fsynced before the rename.
	 */
	private void fsyncDirectories() throws IOException {
		DurableFile.fsync(this.root);
		try (DirectoryStream<Path> directories = Files.newDirectoryStream(this.root, Files::isDirectory)) {
			for (Path directory : directories) {
				DurableFile.fsync(directory);
			}
		}
	}

	/**
	 * Checks that the vote file, the Raft log and the snapshot belong to the given
	 * identity and are consistent with each other.
	 */
	private void checkData(IdentityFile identity, SnapshotFiles snapshots) throws IOException {
		this.markers.failIfDiverged();
		Path identityFile = this.root.resolve(IdentityFile.NAME);
		Path voteFile = metaDirectory().resolve(RaftMetaFile.NAME);
		RaftMetaFile vote = RaftMetaFile.read(metaDirectory());
		if (vote.serverId() != identity.id()) {
			throw ServerStartException.corrupt(voteFile, "belongs to the server with ID %s, but %s contains the ID %s"
				.formatted(vote.serverId(), identityFile, identity.id()));
		}
		RaftLog log = log();
		this.hasData = hasLog();
		if (this.hasData && identity.dataSet() == 0) {
			throw ServerStartException.corrupt(identityFile,
					"describes a server that has no data, but %s or %s contains data".formatted(logDirectory(),
							snapshotDirectory()));
		}
		LogId snapshot = snapshots.check(snapshotDirectory(), log.firstIndex(), identity.dataSet());
		this.endAtCheck = log.endAfter(snapshot);
		long term = Math.max(snapshot.getTerm(), log.lastTerm());
		if (vote.term() < term) {
			throw ServerStartException.corrupt(voteFile,
					"is out of date: the file contains term %s, but the Raft log or the snapshot has reached term %s"
						.formatted(vote.term(), term));
		}
		this.markers.load(this.hasData);
	}

	private IdentityFile create(IdentityFile identity) throws IOException {
		Path vote = metaDirectory().resolve(RaftMetaFile.NAME);
		Path used = SnapshotFiles.newest(snapshotDirectory());
		if (used == null && Files.exists(vote) && RaftMetaFile.read(metaDirectory()).term() > 0) {
			used = vote;
		}
		if (used == null && !RaftLog.isUnused(new DiskLogDirectory(RetryingFiles.createDirectories(logDirectory())))) {
			used = logDirectory();
		}
		if (used != null) {
			throw ServerStartException.corrupt(this.root.resolve(IdentityFile.NAME),
					"is missing, but %s shows that this server has already been part of a cluster".formatted(used));
		}
		// An interrupted first startup may have left an empty log with a different
		// server ID.
		RetryingFiles.deleteIfExists(logDirectory().resolve(LogControl.NAME));
		openLog(identity.id(), true);
		RaftMetaFile.first(identity.id()).write(RetryingFiles.createDirectories(metaDirectory()));
		this.markers.delete();
		// Write the identity file last. Once it exists, any other missing file is an
		// error, so the directories must be durable first.
		DurableFile.fsyncAncestors(this.root);
		DurableFile.fsync(this.root);
		identity.write(this.root);
		logger.debug("Created the server identity {}", identity);
		return identity;
	}

	/**
	 * Returns the Raft log. The first call validates and opens the log.
	 */
	synchronized RaftLog log() {
		RaftLog open = this.log;
		if (open == null) {
			requireLocked();
		}
		return (open != null) ? open : openLog(IdentityFile.read(this.root).id(), false);
	}

	private RaftLog openLog(int serverId, boolean create) {
		if (!Files.isDirectory(logDirectory())) {
			throw ServerStartException.corrupt(logDirectory(), "is missing, so the Raft log is lost");
		}
		try {
			RaftLog opened = RaftLog.open(new DiskLogDirectory(logDirectory()), serverId, create, RaftLog.FILE_BYTES);
			this.log = opened;
			return opened;
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(this.root, "opening the Raft log failed with " + ex, ex);
		}
	}

	private void requireLocked() {
		if (!this.lock.isHeld()) {
			throw new IllegalStateException("the server that used data directory %s has stopped".formatted(this.root));
		}
	}

	/**
	 * Closes the Raft log. Waits for a write that is in progress, and rejects all later
	 * writes.
	 */
	public void closeLog() {
		RaftLog open = this.log;
		if (open != null) {
			open.close();
		}
	}

	/**
	 * Rewrites the files of the stopped server so that it becomes the only voter of a new
	 * data set. The new data set starts from the server's own data.
	 * @param replaces the IDs of the data sets that the new data set replaces, including
	 * this server's current one
	 * @param withoutLog supplies the initial state if the server has no data
	 * @return the state from which the new data set was created
	 */
	public ClusterState recover(List<Long> replaces, Supplier<ClusterState> withoutLog) {
		this.markers.failIfDiverged();
		IdentityFile identity = IdentityFile.read(this.root);
		this.hasData = hasLog();
		ClusterState state = this.hasData ? read(identity, new SnapshotFiles(identity.cluster())) : withoutLog.get();
		IdentityFile recovered = identity.recovered(replaces);
		replace(recovered, state.restored(recovered.dataSet(), Clock.SYSTEM.wallMillis()));
		return state;
	}

	/**
	 * Gives the stopped server a new server ID, so that it can join another cluster. Does
	 * nothing if the server has data.
	 */
	public void renewIfEmpty() {
		this.hasData = hasLog();
		if (!this.hasData) {
			replace(IdentityFile.read(this.root).renewed(), null);
		}
	}

	private boolean hasLog() {
		return !log().isEmpty() || SnapshotFiles.newest(snapshotDirectory()) != null;
	}

	/**
	 * Converts the data of a single server whose address has changed into a new data set.
	 * Only the most recent copy of the old files is kept, because a container may get a
	 * new address at every startup and the copies would fill the disk.
	 */
	private IdentityFile move(IdentityFile identity, ServerAddress self, SnapshotFiles snapshots) throws IOException {
		IdentityFile moved = identity.moved(self);
		// The log of the only server contains every acknowledged write.
		Path old = replaceFiles(moved,
				read(identity, snapshots).restored(moved.dataSet(), Clock.SYSTEM.wallMillis(), true));
		Path kept = this.root.resolve(BEFORE_MOVE);
		RetryingFiles.deleteRecursively(kept);
		logKept(RetryingFiles.rename(old, kept));
		return moved;
	}

	private ClusterState read(IdentityFile identity, SnapshotFiles snapshots) {
		try {
			return LogReplay.read(identity, this, snapshots);
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(this.root, "reading the directory failed with " + ex, ex);
		}
	}

	private static void logKept(Path old) {
		logger.info("The previous data files of this server were archived in {}. You can delete that "
				+ "directory once the cluster is working.", old);
	}

	/**
	 * Replaces all files of the server. The old files are archived if they contain data,
	 * and deleted otherwise. The Raft node must not be running.
	 * @param state the initial state of the new data set, or {@code null} to create the
	 * files of a server without data
	 */
	public void replace(IdentityFile identity, @Nullable ClusterState state) {
		boolean hadData = this.hasData;
		try {
			Path old = replaceFiles(identity, state);
			if (hadData) {
				logKept(old);
			}
			else {
				RetryingFiles.deleteRecursively(old);
			}
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(this.root, "writing to the directory failed with " + ex, ex);
		}
	}

	/**
	 * Replaces all files of the server and returns the directory to which the old files
	 * were moved.
	 */
	private synchronized Path replaceFiles(IdentityFile identity, @Nullable ClusterState state) throws IOException {
		requireLocked();
		DataReplacement.prepare(this.root, identity, state);
		closeLog();
		this.log = null;
		Path old = Objects.requireNonNull(DataReplacement.complete(this.root));
		this.hasData = state != null;
		return old;
	}

	/**
	 * Returns whether the identity file that {@link #check} found or created has since
	 * been deleted or moved.
	 */
	public boolean hasVanished() {
		Path identity = this.root.resolve(IdentityFile.NAME);
		// A concurrent DataReplacement may move the file from its staging directory into
		// place between two of these checks, so the final location is checked twice.
		return Files.notExists(identity)
				&& Files.notExists(this.root.resolve(DataReplacement.FOLDER).resolve(IdentityFile.NAME))
				&& Files.notExists(identity);
	}

	/**
	 * Returns whether {@link #check} found a log entry or a snapshot.
	 */
	public boolean hasData() {
		return this.hasData;
	}

	/**
	 * Returns the last index in the Raft log or the snapshot at the time of
	 * {@link #check}.
	 */
	public long lastIndex() {
		return this.endAtCheck.getIndex();
	}

	/** Returns the ID of the log entry at {@link #lastIndex()}. */
	LogId lastId() {
		return this.endAtCheck;
	}

	/**
	 * Returns the current first index of the Raft log, or 0 if the log has not been
	 * opened.
	 */
	public long firstIndex() {
		RaftLog open = this.log;
		return (open != null) ? open.firstIndex() : 0;
	}

	/**
	 * Returns the index of the last log entry that is durable on disk, or 0 if the log
	 * has not been opened.
	 */
	public long durableIndex() {
		RaftLog open = this.log;
		return (open != null) ? open.lastIndex() : 0;
	}

	/**
	 * Records the current end of the Raft log and deletes log files that a snapshot has
	 * made obsolete. Called about once per second on the background thread.
	 */
	public void tidyLog() {
		RaftLog open = this.log;
		if (open != null) {
			open.tidy();
		}
	}

	/**
	 * Stores the given identity if it differs from the stored one. The identity is
	 * durable when this method returns.
	 */
	public void change(IdentityFile identity) {
		try {
			if (!identity.equals(this.stored) && !identity.equals(IdentityFile.read(this.root))) {
				identity.write(this.root);
				logger.debug("Changed the server identity to {}", identity);
			}
			this.stored = identity;
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Failed to write the server's identity file", ex);
		}
	}

	/**
	 * Returns the size of the Raft log on disk in bytes, or 0 if the log has not been
	 * opened. Never blocks.
	 */
	public long logBytes() {
		RaftLog open = this.log;
		return (open != null) ? open.bytes() : 0;
	}

	public Markers markers() {
		return this.markers;
	}

	public Path root() {
		return this.root;
	}

	public Path logDirectory() {
		return this.root.resolve(LOG);
	}

	public Path metaDirectory() {
		return this.root.resolve(META);
	}

	public Path snapshotDirectory() {
		return this.root.resolve(SNAPSHOT);
	}

	/**
	 * Closes the Raft log and unlocks the directory. The Raft node must already be
	 * stopped.
	 */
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
