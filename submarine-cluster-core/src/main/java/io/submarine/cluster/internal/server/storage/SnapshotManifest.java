package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.google.protobuf.InvalidProtocolBufferException;

/**
 * The file that binds the parts of a snapshot to each other and to their cluster. JRaft's
 * own description decides where the log continues and who votes, but has no checksum. The
 * manifest is copied to other servers with the state.
 *
 * @param dataSet the data set of the server that has written the snapshot
 * @param description the last index and term of the snapshot, and the voters
 * @param stateChecksum the checksum of the whole file with the state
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
	 * Reads the manifest of a snapshot, and compares it with the data set, the name of
	 * the folder and JRaft's description.
	 * @throws ServerStartException if they do not agree
	 */
	static SnapshotManifest read(Path folder, long dataSet) {
		Path file = folder.resolve(NAME);
		SnapshotManifest manifest = parse(file);
		if (manifest.dataSet != dataSet) {
			throw ServerStartException.damaged(file,
					"belongs to another cluster: it has data set %s, this server has %s".formatted(manifest.dataSet,
							dataSet),
					null);
		}
		if (manifest.description.getLastIncludedIndex() != SnapshotFiles.index(folder)) {
			throw ServerStartException.damaged(file,
					"belongs to another snapshot: it has index " + manifest.description.getLastIncludedIndex(), null);
		}
		return checkDescription(manifest, folder);
	}

	/** Reads the manifest of a copy whose folder has no name yet. */
	static SnapshotManifest readCopy(Path folder) {
		return checkDescription(parse(folder.resolve(NAME)), folder);
	}

	private static SnapshotManifest checkDescription(SnapshotManifest manifest, Path folder) {
		Path file = folder.resolve(NAME);
		Path description = folder.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE);
		try (InputStream in = Files.newInputStream(description)) {
			if (!manifest.agreesWith(ByteBuffer.wrap(in.readNBytes(MAX_DESCRIPTION_BYTES)))) {
				throw ServerStartException.damaged(description, "is damaged: it does not agree with " + file, null);
			}
		}
		catch (IOException ex) {
			throw ServerStartException.damaged(description,
					(ex instanceof NoSuchFileException) ? "is missing" : "cannot be read: " + ex.getMessage(), ex);
		}
		return manifest;
	}

	private static SnapshotManifest parse(Path file) {
		Map<String, String> properties = CheckedProperties.read(file);
		try {
			return new SnapshotManifest(Long.parseLong(properties.getOrDefault("data-set", "")),
					SnapshotMeta.parseFrom(Base64.getDecoder().decode(properties.getOrDefault("description", ""))),
					Long.parseLong(properties.getOrDefault("state-crc32", "")));
		}
		catch (IllegalArgumentException | InvalidProtocolBufferException ex) {
			throw ServerStartException.damaged(file, "is damaged: it does not describe a snapshot", ex);
		}
	}

	/**
	 * JRaft's file is the name of a message and the message, each after its length. Its
	 * own reader allocates whatever length a damaged file claims.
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
