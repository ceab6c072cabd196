package io.submarine.cluster.internal.server.storage;

import java.io.BufferedInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import java.util.zip.Checksum;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.ServerStartException.Problem;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.SnapshotFormatException;
import io.submarine.cluster.internal.state.SnapshotReader;
import io.submarine.cluster.internal.state.SnapshotWriter;
import io.submarine.cluster.internal.support.file.DurableFile;
import io.submarine.cluster.internal.support.file.FileSync;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads snapshots of the cluster state. Each of JRaft's snapshot directories
 * holds one state file and its {@link SnapshotManifest}.
 */
public final class SnapshotFiles {

	/**
	 * The name of the state file in a snapshot directory.
	 */
	static final String STATE = "state";

	/**
	 * The names of the files that JRaft must transfer when it sends a snapshot to another
	 * server.
	 */
	public static final List<String> NAMES = List.of(STATE, SnapshotManifest.NAME);

	private static final int BUFFER = 64 * 1024;

	private final String cluster;

	private final int newestLevel;

	/**
	 * The state that {@link #check} loaded, keyed by snapshot directory and cached for
	 * {@link #read}.
	 */
	private final Map<Path, ClusterState> checked = new HashMap<>();

	private volatile long bytes;

	public SnapshotFiles(String cluster) {
		this(cluster, FormatLevel.NEWEST);
	}

	/**
	 * Creates a reader and writer for snapshots that accepts format levels up to
	 * {@code newestLevel}.
	 */
	public SnapshotFiles(String cluster, int newestLevel) {
		this.cluster = cluster;
		this.newestLevel = newestLevel;
	}

	/**
	 * Writes the state file and the manifest of a snapshot. Both files are durable when
	 * this method returns.
	 * @param description the metadata that JRaft will store for the snapshot
	 * @param dataSet this server's data set ID, passed separately because the state of a
	 * new cluster does not contain it yet
	 */
	public void write(ClusterState state, Path folder, SnapshotMeta description, long dataSet) throws IOException {
		Path file = folder.resolve(STATE);
		Checksum checksum = newChecksum();
		try (FileChannel channel = RetryingFiles.openChannel(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE,
				StandardOpenOption.TRUNCATE_EXISTING); FileSync sync = new FileSync(file)) {
			SnapshotWriter.write(state, new CheckedOutputStream(new FsyncingStream(channel, sync), checksum));
			sync.fsync();
		}
		this.bytes = Files.size(file);
		// Writing the manifest fsyncs the directory, which also makes the name of the
		// state file durable.
		new SnapshotManifest(dataSet, description, checksum.getValue()).write(folder);
	}

	/**
	 * Creates the checksum for a whole state file. It deliberately uses CRC32, because
	 * the blocks in the file embed CRC32C checksums, and nested checksums of the same
	 * type can cancel each other out.
	 */
	private static Checksum newChecksum() {
		return new CRC32();
	}

	/**
	 * Writes a complete JRaft snapshot, including JRaft's metadata, that serves as the
	 * initial state of a cluster with a single voter.
	 */
	void writeFirst(ClusterState state, Path snapshots, long index, IdentityFile voter) throws IOException {
		Path folder = RetryingFiles.createDirectories(snapshots.resolve(Snapshot.JRAFT_SNAPSHOT_PREFIX + index));
		SnapshotMeta description = SnapshotMeta.newBuilder()
			.setLastIncludedIndex(index)
			.setLastIncludedTerm(1)
			.addPeers(voter.peer().toString())
			.build();
		SnapshotManifest.writeDescription(folder, description, NAMES);
		write(state, folder, description, voter.dataSet());
		DurableFile.fsync(snapshots);
	}

	/**
	 * Validates and loads the newest snapshot before JRaft does, so that corruption is
	 * detected before the Raft node starts. The loaded state is cached for {@link #read}.
	 * @param snapshots the parent directory of JRaft's snapshot directories
	 * @param firstIndex the first index in the Raft log
	 * @param dataSet the ID of the data set to which the snapshot must belong
	 * @return the ID of the last log entry that the snapshot includes, which has the
	 * index 0 if there is no snapshot
	 */
	LogId check(Path snapshots, long firstIndex, long dataSet) {
		Path newest = newest(snapshots);
		if (newest == null) {
			if (firstIndex > 1) {
				throw ServerStartException.corrupt(snapshots,
						"contains no snapshot, but the Raft log starts at index %s, so the earlier data is missing"
							.formatted(firstIndex));
			}
			return new LogId();
		}
		SnapshotManifest manifest = SnapshotManifest.read(newest, dataSet);
		if (index(newest) + 1 < firstIndex) {
			throw ServerStartException.corrupt(newest,
					"is too old for the Raft log, which starts at index %s, so the log entries in between are missing"
						.formatted(firstIndex));
		}
		this.checked.put(newest.toAbsolutePath().normalize(), load(newest, manifest, null));
		return lastIncluded(manifest.description());
	}

	static LogId lastIncluded(SnapshotMeta description) {
		return new LogId(description.getLastIncludedIndex(), description.getLastIncludedTerm());
	}

	/**
	 * Reads the state from a snapshot that was written locally or received from a leader.
	 * @param dataSet the ID of the data set to which the snapshot must belong
	 * @throws ServerStartException if a file is corrupt or belongs to another snapshot or
	 * data set
	 */
	public ClusterState read(Path folder, long dataSet) {
		return read(folder, dataSet, null);
	}

	/**
	 * Like {@link #read(Path, long)}, but needs no additional memory for the data that
	 * the previous state already contains.
	 */
	public ClusterState read(Path folder, long dataSet, @Nullable ClusterState previous) {
		ClusterState state = this.checked.get(folder.toAbsolutePath().normalize());
		this.checked.clear();
		return (state != null) ? state : load(folder, SnapshotManifest.read(folder, dataSet), previous);
	}

	/**
	 * Verifies the files of a downloaded snapshot against its manifest, without loading
	 * the state into memory.
	 * @throws ServerStartException if a file is corrupt
	 */
	static void checkCopy(Path folder) {
		SnapshotManifest manifest = SnapshotManifest.readCopy(folder);
		Path file = folder.resolve(STATE);
		try (CheckedInputStream in = new CheckedInputStream(RetryingFiles.newInputStream(file), newChecksum())) {
			in.transferTo(OutputStream.nullOutputStream());
			if (in.getChecksum().getValue() != manifest.stateChecksum()) {
				throw ServerStartException.corrupt(file, "does not match the checksum in the snapshot's manifest");
			}
		}
		catch (IOException ex) {
			throw ServerStartException.corrupt(file, "cannot be read: " + ex.getMessage(), ex);
		}
	}

	/**
	 * Returns the size in bytes of the last snapshot that was written or read, or 0 if
	 * there has been none.
	 */
	public long bytes() {
		return this.bytes;
	}

	private ClusterState load(Path folder, SnapshotManifest manifest, @Nullable ClusterState previous) {
		Path file = folder.resolve(STATE);
		Checksum checksum = newChecksum();
		try (InputStream in = new BufferedInputStream(
				new CheckedInputStream(RetryingFiles.newInputStream(file), checksum), BUFFER)) {
			ClusterState state = SnapshotReader.readReplacing(previous, in, this.cluster, this.newestLevel);
			if (checksum.getValue() != manifest.stateChecksum()) {
				throw ServerStartException.corrupt(file, "belongs to another snapshot: its checksum does not match "
						+ folder.resolve(SnapshotManifest.NAME));
			}
			this.bytes = Files.size(file);
			return state;
		}
		catch (IOException ex) {
			if (ex instanceof SnapshotFormatException format && format.isNewer()) {
				throw new ServerStartException(Problem.NEWER_FORMAT, "snapshot %s %s".formatted(file, ex.getMessage()),
						ex);
			}
			String subject = (ex instanceof SnapshotFormatException) ? "it " : "";
			throw ServerStartException.corrupt(file, "cannot be read as a snapshot: " + subject + ex.getMessage(), ex);
		}
	}

	/**
	 * Returns the directory of the newest snapshot, or {@code null} if there is no
	 * snapshot.
	 */
	static @Nullable Path newest(Path snapshots) {
		try (DirectoryStream<Path> folders = Files.newDirectoryStream(snapshots,
				Snapshot.JRAFT_SNAPSHOT_PREFIX + "*")) {
			Path newest = null;
			long newestIndex = Long.MIN_VALUE;
			for (Path folder : folders) {
				if (index(folder) > newestIndex) {
					newest = folder;
					newestIndex = index(folder);
				}
			}
			return newest;
		}
		catch (IOException ex) {
			throw ServerStartException.corrupt(snapshots, "cannot be read: " + ex.getMessage(), ex);
		}
	}

	static long index(Path folder) {
		try {
			return Long.parseLong(folder.getFileName().toString().substring(Snapshot.JRAFT_SNAPSHOT_PREFIX.length()));
		}
		catch (NumberFormatException ex) {
			throw new ServerStartException(Problem.FOREIGN_FILE,
					folder + " was not written by this server, but its name starts with the prefix that is reserved "
							+ "for snapshots",
					ex);
		}
	}

	/**
	 * An output stream that fsyncs the file after every few megabytes. If the whole
	 * snapshot were flushed at once, appends to the Raft log would have to wait until the
	 * disk had written all of it.
	 */
	private static final class FsyncingStream extends FilterOutputStream {

		private static final int PART_BYTES = 4 << 20;

		private final FileSync sync;

		private long unsynced;

		FsyncingStream(FileChannel channel, FileSync sync) {
			super(Channels.newOutputStream(channel));
			this.sync = sync;
		}

		@Override
		public void write(byte[] bytes, int offset, int length) throws IOException {
			this.out.write(bytes, offset, length);
			this.unsynced += length;
			if (this.unsynced >= PART_BYTES) {
				this.sync.fsyncContent();
				this.unsynced = 0;
			}
		}

	}

}
