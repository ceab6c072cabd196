package io.submarine.cluster.internal.server.storage;

import java.io.BufferedInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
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

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import io.submarine.cluster.internal.file.DurableFile;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.server.storage.ServerStartException.Problem;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.SnapshotFormatException;
import io.submarine.cluster.internal.state.SnapshotReader;
import io.submarine.cluster.internal.state.SnapshotWriter;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the state of the cluster: a file in each of JRaft's snapshot folders,
 * beside its {@link SnapshotManifest}.
 */
public final class SnapshotFiles {

	/** The file's name in a snapshot's folder. */
	static final String STATE = "state";

	/** The files that JRaft has to copy with a snapshot. */
	public static final List<String> NAMES = List.of(STATE, SnapshotManifest.NAME);

	private static final int BUFFER = 64 * 1024;

	private final String cluster;

	private final int newestLevel;

	/** The state that {@link #check} has read, by its folder. */
	private final Map<Path, ClusterState> checked = new HashMap<>();

	private volatile long bytes;

	public SnapshotFiles(String cluster) {
		this(cluster, FormatLevel.NEWEST);
	}

	/** Creates one that reads the format levels up to the given one. */
	public SnapshotFiles(String cluster, int newestLevel) {
		this.cluster = cluster;
		this.newestLevel = newestLevel;
	}

	/**
	 * Writes a state. The files are on disk when this returns.
	 * @param description what JRaft will write about the snapshot
	 * @param dataSet that of this server, which the state of a new cluster does not have
	 * yet
	 */
	public void write(ClusterState state, Path folder, SnapshotMeta description, long dataSet) throws IOException {
		Path file = folder.resolve(STATE);
		Checksum checksum = newChecksum();
		try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE,
				StandardOpenOption.TRUNCATE_EXISTING)) {
			SnapshotWriter.write(state, new CheckedOutputStream(new FsyncingStream(channel), checksum));
		}
		DurableFile.fsync(file);
		this.bytes = Files.size(file);
		new SnapshotManifest(dataSet, description, checksum.getValue()).write(folder);
		DurableFile.fsync(folder);
	}

	/**
	 * The checksum of the file that a state would have. Equal states have equal files.
	 */
	public static int checksum(ClusterState state) {
		Checksum checksum = newChecksum();
		try {
			SnapshotWriter.write(state, new CheckedOutputStream(OutputStream.nullOutputStream(), checksum));
			return (int) checksum.getValue();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Not CRC32C, which the blocks contain: checksums of one kind can cancel out. */
	private static Checksum newChecksum() {
		return new CRC32();
	}

	/** Writes a whole snapshot of JRaft, with which a cluster of one voter begins. */
	void writeFirst(ClusterState state, Path snapshots, long index, IdentityFile voter) throws IOException {
		Path folder = Files.createDirectories(snapshots.resolve(Snapshot.JRAFT_SNAPSHOT_PREFIX + index));
		LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
		table.setMeta(SnapshotMeta.newBuilder()
			.setLastIncludedIndex(index)
			.setLastIncludedTerm(1)
			.addPeers(voter.peer().toString())
			.build());
		NAMES.forEach((name) -> table.addFile(name, LocalFileMeta.getDefaultInstance()));
		Path meta = folder.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE);
		if (!table.saveToFile(meta.toString())) {
			throw new IOException(meta + " could not be written");
		}
		DurableFile.fsync(meta);
		write(state, folder, table.getMeta(), voter.dataSet());
		DurableFile.fsync(snapshots);
	}

	/** Reads a backup, which has the format of a snapshot. */
	public ClusterState readBackup(Path file) {
		try (InputStream in = Files.newInputStream(file)) {
			return SnapshotReader.read(in, this.cluster, this.newestLevel);
		}
		catch (IOException ex) {
			throw new ServerStartException(Problem.BACKUP_UNUSABLE, "backup %s %s".formatted(file,
					(ex instanceof SnapshotFormatException) ? ex.getMessage() : "cannot be read: " + ex), ex);
		}
	}

	/**
	 * Reads the newest snapshot before JRaft does, so that damage is found before
	 * anything is open, and keeps the state for {@link #read}.
	 * @param snapshots the folder of JRaft's snapshot folders
	 * @param firstIndex the first index in the log
	 * @param dataSet the data set to which the snapshot must belong
	 * @return the last term in the snapshot; 0 if there is none
	 */
	long check(Path snapshots, long firstIndex, long dataSet) {
		Path newest = newest(snapshots);
		if (newest == null) {
			if (firstIndex > 1) {
				throw ServerStartException.damaged(snapshots,
						"has no snapshot, but the log begins at index %s".formatted(firstIndex), null);
			}
			return 0;
		}
		SnapshotManifest manifest = SnapshotManifest.read(newest, dataSet);
		if (index(newest) + 1 < firstIndex) {
			throw ServerStartException.damaged(newest,
					"is older than the log, which begins at index %s".formatted(firstIndex), null);
		}
		this.checked.put(newest.toAbsolutePath().normalize(), load(newest, manifest));
		return manifest.description().getLastIncludedTerm();
	}

	/**
	 * Reads the state of a snapshot, also of one that a leader has sent.
	 * @param dataSet the data set to which it must belong
	 * @throws ServerStartException if a file is damaged, or does not belong there
	 */
	public ClusterState read(Path folder, long dataSet) {
		ClusterState state = this.checked.get(folder.toAbsolutePath().normalize());
		this.checked.clear();
		return (state != null) ? state : load(folder, SnapshotManifest.read(folder, dataSet));
	}

	/**
	 * Compares the files of a copy with its manifest, without keeping its state in
	 * memory.
	 * @throws ServerStartException if a file is damaged
	 */
	static void checkCopy(Path folder) {
		SnapshotManifest manifest = SnapshotManifest.readCopy(folder);
		Path file = folder.resolve(STATE);
		try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(file), newChecksum())) {
			in.transferTo(OutputStream.nullOutputStream());
			if (in.getChecksum().getValue() != manifest.stateChecksum()) {
				throw ServerStartException.damaged(file, "does not have the checksum in its manifest", null);
			}
		}
		catch (IOException ex) {
			throw ServerStartException.damaged(file, "cannot be read: " + ex.getMessage(), ex);
		}
	}

	/** The size of the last snapshot that was written or read; 0 if there was none. */
	public long bytes() {
		return this.bytes;
	}

	private ClusterState load(Path folder, SnapshotManifest manifest) {
		Path file = folder.resolve(STATE);
		Checksum checksum = newChecksum();
		try (InputStream in = new BufferedInputStream(new CheckedInputStream(Files.newInputStream(file), checksum),
				BUFFER)) {
			ClusterState state = SnapshotReader.read(in, this.cluster, this.newestLevel);
			if (checksum.getValue() != manifest.stateChecksum()) {
				throw ServerStartException.damaged(file,
						"belongs to another snapshot: it does not agree with " + folder.resolve(SnapshotManifest.NAME),
						null);
			}
			this.bytes = Files.size(file);
			return state;
		}
		catch (IOException ex) {
			if (ex instanceof SnapshotFormatException format && format.isNewer()) {
				throw new ServerStartException(Problem.NEWER_FORMAT, "snapshot %s %s".formatted(file, ex.getMessage()),
						ex);
			}
			throw ServerStartException.damaged(file, "is a snapshot that cannot be read: " + ex.getMessage(), ex);
		}
	}

	/** The folder of the newest snapshot, if there is one. */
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
			throw ServerStartException.damaged(snapshots, "cannot be read: " + ex.getMessage(), ex);
		}
	}

	static long index(Path folder) {
		try {
			return Long.parseLong(folder.getFileName().toString().substring(Snapshot.JRAFT_SNAPSHOT_PREFIX.length()));
		}
		catch (NumberFormatException ex) {
			throw new ServerStartException(Problem.FOREIGN_FILE,
					folder + " was not written by this server, but its name begins like that of a snapshot", ex);
		}
	}

	/**
	 * Fsyncs a file in parts. Appends to the log would wait while the disk writes a whole
	 * snapshot at once.
	 */
	private static final class FsyncingStream extends FilterOutputStream {

		private static final int PART_BYTES = 4 << 20;

		private final FileChannel channel;

		private long unsynced;

		FsyncingStream(FileChannel channel) {
			super(Channels.newOutputStream(channel));
			this.channel = channel;
		}

		@Override
		public void write(byte[] bytes, int offset, int length) throws IOException {
			this.out.write(bytes, offset, length);
			this.unsynced += length;
			if (this.unsynced >= PART_BYTES) {
				this.channel.force(false);
				this.unsynced = 0;
			}
		}

	}

}
