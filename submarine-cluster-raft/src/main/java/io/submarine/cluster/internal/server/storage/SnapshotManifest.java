package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.google.protobuf.InvalidProtocolBufferException;
import io.submarine.cluster.internal.server.CheckedProperties;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.support.file.DurableFile;
import io.submarine.cluster.internal.support.file.RetryingFiles;

/**
 * The file that ties the files of a snapshot to each other and to their data set. JRaft's
 * own snapshot metadata determines where the log continues and which servers are voters,
 * but has no checksum, so the manifest holds a checksummed copy. The manifest is sent to
 * other servers together with the state file.
 *
 * @param dataSet the data set ID of the server that wrote the snapshot
 * @param description JRaft's metadata: the last index and term included in the snapshot,
 * and the voters
 * @param stateChecksum the checksum of the entire state file
 */
record SnapshotManifest(long dataSet, SnapshotMeta description, long stateChecksum) {

	static final String NAME = "manifest";

	private static final int MAX_DESCRIPTION_BYTES = 1 << 20;

	void write(Path folder) throws IOException {
		Map<String, String> properties = new LinkedHashMap<>();
		properties.put("data-set", Long.toString(this.dataSet));
		properties.put("description", Base64.getEncoder().encodeToString(this.description.toByteArray()));
		properties.put("state-crc32", Long.toString(this.stateChecksum));
		CheckedProperties.write(folder.resolve(NAME), properties);
	}

	/**
	 * Writes JRaft's metadata file, in the format that {@link #agreesWith} describes.
	 * JRaft's own code fails if a virus scanner opens the new file before it is renamed.
	 */
	static void writeDescription(Path folder, SnapshotMeta description, Collection<String> files) throws IOException {
		byte[] name = LocalSnapshotPbMeta.getDescriptor().getFullName().getBytes(StandardCharsets.UTF_8);
		byte[] message = encodeDescription(description, files);
		byte[] content = new byte[2 * Integer.BYTES + name.length + message.length];
		ByteBuffer.wrap(content).putInt(name.length).put(name).putInt(message.length).put(message);
		DurableFile.write(folder.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE), content);
	}

	/** Returns JRaft's metadata in the form in which a follower downloads it. */
	static byte[] encodeDescription(SnapshotMeta description, Collection<String> files) {
		LocalSnapshotPbMeta.Builder stored = LocalSnapshotPbMeta.newBuilder().setMeta(description);
		for (String file : files) {
			stored.addFiles(
					LocalSnapshotPbMeta.File.newBuilder().setName(file).setMeta(LocalFileMeta.getDefaultInstance()));
		}
		return stored.build().toByteArray();
	}

	/**
	 * Reads the manifest of a snapshot and checks it against the expected data set ID,
	 * the index in the directory name, and JRaft's metadata file.
	 * @throws ServerStartException if any of them does not match
	 */
	static SnapshotManifest read(Path folder, long dataSet) {
		Path file = folder.resolve(NAME);
		SnapshotManifest manifest = parse(file);
		if (manifest.dataSet != dataSet) {
			throw ServerStartException.corrupt(file,
					("belongs to another cluster: the snapshot has the data set ID %s, but this server has "
							+ "the data set ID %s")
						.formatted(manifest.dataSet, dataSet));
		}
		if (manifest.description.getLastIncludedIndex() != SnapshotFiles.index(folder)) {
			throw ServerStartException.corrupt(file,
					"belongs to another snapshot: the directory name does not match the recorded log index "
							+ manifest.description.getLastIncludedIndex());
		}
		return manifest.checkDescription(folder);
	}

	/**
	 * Reads the manifest of a downloaded snapshot. The download is still in a temporary
	 * directory, so the directory name cannot be checked.
	 */
	static SnapshotManifest readCopy(Path folder) {
		return parse(folder.resolve(NAME)).checkDescription(folder);
	}

	private SnapshotManifest checkDescription(Path folder) {
		Path description = folder.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE);
		try (InputStream in = RetryingFiles.newInputStream(description)) {
			if (!agreesWith(ByteBuffer.wrap(in.readNBytes(MAX_DESCRIPTION_BYTES)))) {
				throw ServerStartException.corrupt(description,
						"is corrupt: the content does not match " + folder.resolve(NAME));
			}
		}
		catch (IOException ex) {
			throw ServerStartException.corrupt(description,
					(ex instanceof NoSuchFileException) ? "is missing" : "cannot be read: " + ex.getMessage(), ex);
		}
		return this;
	}

	private static SnapshotManifest parse(Path file) {
		Map<String, String> properties = CheckedProperties.read(file);
		try {
			return new SnapshotManifest(Long.parseLong(properties.getOrDefault("data-set", "")),
					SnapshotMeta.parseFrom(Base64.getDecoder().decode(properties.getOrDefault("description", ""))),
					Long.parseLong(properties.getOrDefault("state-crc32", "")));
		}
		catch (IllegalArgumentException | InvalidProtocolBufferException ex) {
			throw ServerStartException.corrupt(file, "is corrupt: the content is not a valid snapshot manifest", ex);
		}
	}

	/**
	 * Returns whether JRaft's metadata file matches this manifest. The file consists of a
	 * protobuf message name and the message, each prefixed with its length. It is parsed
	 * here because JRaft's own reader allocates whatever length a corrupt file specifies.
	 */
	private boolean agreesWith(ByteBuffer file) {
		try {
			String name = StandardCharsets.UTF_8.decode(next(file)).toString();
			LocalSnapshotPbMeta stored = LocalSnapshotPbMeta.parseFrom(next(file));
			Set<String> files = stored.getFilesList()
				.stream()
				.filter((listed) -> listed.getMeta().equals(LocalFileMeta.getDefaultInstance()))
				.map(LocalSnapshotPbMeta.File::getName)
				.collect(Collectors.toSet());
			return name.equals(LocalSnapshotPbMeta.getDescriptor().getFullName())
					&& stored.getMeta().equals(this.description) && files.equals(Set.copyOf(SnapshotFiles.NAMES));
		}
		catch (BufferUnderflowException | IndexOutOfBoundsException | InvalidProtocolBufferException ex) {
			return false;
		}
	}

	private static ByteBuffer next(ByteBuffer file) {
		int length = file.getInt();
		ByteBuffer part = file.slice(file.position(), length);
		file.position(file.position() + length);
		return part;
	}

}
