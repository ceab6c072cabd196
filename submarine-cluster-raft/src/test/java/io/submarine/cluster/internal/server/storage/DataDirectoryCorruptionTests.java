package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.CheckedProperties;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.internal.server.replicated.TestClient;
import io.submarine.cluster.internal.server.replicated.TestCluster;
import io.submarine.cluster.internal.state.SnapshotWriter;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.testing.Addresses;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Corrupts each file of a data directory. The server must either fail at startup with a
 * message that names the file, or start with all of its data. The files come from a real
 * server, so new kinds of files are tested automatically.
 */
@Tag("server")
class DataDirectoryCorruptionTests {

	/**
	 * The maximum number of byte positions to corrupt in a file. For longer files, we use
	 * a random sample.
	 */
	private static final int POSITIONS = 256;

	private static final ServerAddress SELF = Addresses.onLoopback(1).get(0);

	/**
	 * The files as they were after each of the server's earlier runs, keyed by their
	 * relative paths.
	 */
	private static List<SortedMap<String, byte[]>> older;

	private static SortedMap<String, byte[]> present;

	/**
	 * The files of a cluster with the same name, address and history, but other values.
	 */
	private static SortedMap<String, byte[]> foreign;

	@TempDir
	private static Path servers;

	@TempDir
	private Path copy;

	private Content expected;

	@BeforeAll
	static void runServers() throws IOException {
		older = List.of(run("own", 1), run("own", 2));
		present = run("own", 3);
		run("foreign", 1);
		run("foreign", 2);
		foreign = run("foreign", 3);
	}

	/**
	 * Runs a server and returns its files. They include a snapshot, and separate log
	 * files with the log entries before and after the snapshot.
	 */
	private static SortedMap<String, byte[]> run(String name, int round) throws IOException {
		try (TestCluster cluster = new TestCluster(servers.resolve(name), List.of(SELF), (settings) -> {
		}, TransportSettings.DEFAULT).start()) {
			JRaftClusterServer server = cluster.leader();
			TestClient client = new TestClient(server.local());
			client.apply(TestClient.put("before/" + round, name));
			server.takeSnapshot().join();
			for (int i = 0; i < 3; i++) {
				client.apply(TestClient.put("after/" + round + "/" + i, name));
			}
		}
		return read(servers.resolve(name).resolve("server-" + SELF.port()));
	}

	private static SortedMap<String, byte[]> read(Path root) throws IOException {
		SortedMap<String, byte[]> files = new TreeMap<>();
		try (Stream<Path> paths = Files.walk(root)) {
			for (Path file : paths.filter(Files::isRegularFile).toList()) {
				files.put(root.relativize(file).toString().replace('\\', '/'), Files.readAllBytes(file));
			}
		}
		return files;
	}

	static Stream<String> files() {
		return present.keySet().stream();
	}

	@Test
	void sampleDataDirectoryContainsEveryKindOfFile() {
		assertThat(files().map(DataDirectoryCorruptionTests::kind)).contains("identity", "meta/raft_meta",
				"log/control", "log/end", "log/log-", "snapshot/snapshot_/state", "snapshot/snapshot_/manifest",
				"snapshot/snapshot_/__raft_snapshot_meta");
	}

	private static String kind(String file) {
		return file.replaceAll("\\d", "");
	}

	@ParameterizedTest
	@MethodSource("files")
	void flippedBitEitherFailsStartupOrLeavesTheDataIntact(String file) {
		byte[] content = present.get(file);
		// JRaft's snapshot metadata file contains no checksum, so we flip each of its
		// bits.
		int bits = file.endsWith(Snapshot.JRAFT_SNAPSHOT_META_FILE) ? Byte.SIZE : 1;
		positions(content, POSITIONS).forEach((at) -> IntStream.range(at, at + bits).forEach((bit) -> {
			byte[] damaged = content.clone();
			damaged[at] ^= (byte) (1 << (bit % Byte.SIZE));
			assertRefusedOrWhole(file, "bit %s of byte %s".formatted(bit % Byte.SIZE, at),
					(files) -> files.put(file, damaged));
		}));
	}

	@ParameterizedTest
	@MethodSource("files")
	void truncatedFileEitherFailsStartupOrLeavesTheDataIntact(String file) {
		byte[] content = present.get(file);
		IntStream.concat(IntStream.of(0), positions(content, POSITIONS / 8))
			.forEach((length) -> assertRefusedOrWhole(file, "cut at " + length,
					(files) -> files.put(file, Arrays.copyOf(content, length))));
	}

	/**
	 * Returns the byte positions to corrupt. Log files are padded with zeros, and only
	 * the first block of that padding is of interest.
	 */
	private static IntStream positions(byte[] content, int count) {
		int used = content.length;
		while (used > 0 && content[used - 1] == 0) {
			used--;
		}
		int length = Math.min(content.length, used + LogFormat.BLOCK);
		return (length <= count) ? IntStream.range(0, length) : new Random(1).ints(count, 0, length);
	}

	@ParameterizedTest
	@MethodSource("files")
	void missingFileEitherFailsStartupOrLeavesTheDataIntact(String file) {
		assertRefusedOrWhole(file, "deleted", (files) -> files.remove(file));
	}

	@ParameterizedTest
	@MethodSource("files")
	void fileFromAnEarlierRunOrAnotherClusterEitherFailsStartupOrLeavesTheDataIntact(String file) {
		Stream.concat(older.stream(), Stream.of(foreign))
			.flatMap((directory) -> directory.entrySet().stream())
			.filter((other) -> kind(other.getKey()).equals(kind(file)))
			.forEach((other) -> assertRefusedOrWhole(file, "replaced by another " + other.getKey(),
					(files) -> files.put(file, other.getValue())));
	}

	@ParameterizedTest
	@ValueSource(strings = { "meta", "log", "snapshot" })
	void startupFailsIfASubdirectoryIsMissingOrComesFromAnotherCluster(String folder) {
		assertRefused(folder, (files) -> replace(files, folder, Map.of()));
		assertRefused(folder, (files) -> replace(files, folder, foreign));
	}

	@Test
	void startupFailsIfThereIsAGapBetweenTheSnapshotAndTheLog() {
		assertRefused("snapshot", (files) -> replace(files, "snapshot", older.get(0)));
	}

	@Test
	void startupFailsIfASnapshotDirectoryIsNamedAfterTheWrongLogIndex() {
		assertRefused("snapshot/snapshot_1000", (files) -> present
			.forEach((file, content) -> files.put(file.replaceFirst("snapshot_\\d+", "snapshot_1000"), content)));
	}

	@ParameterizedTest
	@ValueSource(strings = { "meta", "log", "snapshot" })
	void dataDirectoryWithOnlyOneSubdirectoryLeftIsRejectedInsteadOfTreatedAsEmpty(String folder) {
		assertRefused(folder, (files) -> files.keySet().removeIf((file) -> !file.startsWith(folder + "/")));
		assertThat(this.copy.resolve("identity")).doesNotExist();
	}

	@Test
	void startupFailsWithAnIdentityFileFromBeforeTheServerJoined() {
		Map<String, String> identity = CheckedProperties.decode(this.copy, present.get("identity"));
		identity.putAll(Map.of("data-set", "0", "voters", ""));
		assertRefused("identity", (files) -> files.put("identity", CheckedProperties.encode(identity)));
	}

	@Test
	void serverGetsANewIdIfItsFirstStartupCrashedBeforeWritingTheIdentityFile() throws IOException {
		IdentityFile first = open().identity();
		Files.delete(this.copy.resolve("identity"));
		IdentityFile second = open().identity();
		assertThat(second.id()).isNotEqualTo(first.id());
		assertThat(open().identity()).isEqualTo(second);
	}

	@Test
	void serverThatDiscardsItsDataSetRestartsWithANewIdAndNoArchive() throws IOException {
		IdentityFile first = open().identity();
		try (DataDirectory directory = DataDirectory.open(this.copy, 0)) {
			directory.renewIfEmpty();
		}
		assertThat(open().identity().id()).isNotEqualTo(first.id());
		assertThat(read(this.copy).keySet()).noneMatch((file) -> file.startsWith("before-"));
	}

	private static void replace(Map<String, byte[]> files, String folder, Map<String, byte[]> source) {
		files.keySet().removeIf((file) -> file.startsWith(folder + "/"));
		source.forEach((file, content) -> {
			if (file.startsWith(folder + "/")) {
				files.put(file, content);
			}
		});
	}

	private void assertRefused(String file, Consumer<Map<String, byte[]>> change) {
		assertThatExceptionOfType(ServerStartException.class).isThrownBy(() -> openWith(change))
			.withMessageContaining(this.copy.resolve(file).toString());
	}

	private void assertRefusedOrWhole(String file, String what, Consumer<Map<String, byte[]>> change) {
		if (this.expected == null) {
			this.expected = openWith((files) -> {
			});
			assertThat(this.expected.state()).contains("before/1", "after/3/2");
		}
		try {
			assertThat(openWith(change)).as("%s: %s", file, what).isEqualTo(this.expected);
		}
		catch (ServerStartException ex) {
			assertThat(ex).as("%s: %s", file, what).hasMessageContaining(this.copy.resolve(file).toString());
		}
	}

	private Content openWith(Consumer<Map<String, byte[]>> change) {
		Map<String, byte[]> files = new TreeMap<>(present);
		change.accept(files);
		try {
			RetryingFiles.deleteRecursively(this.copy);
			for (Map.Entry<String, byte[]> file : files.entrySet()) {
				Path path = this.copy.resolve(file.getKey());
				Files.createDirectories(path.getParent());
				Files.write(path, file.getValue());
			}
			return open();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Runs the startup checks on the directory, and reads what JRaft would read at
	 * startup.
	 */
	private Content open() throws IOException {
		try (DataDirectory directory = DataDirectory.open(this.copy, 0)) {
			SnapshotFiles snapshots = new SnapshotFiles(TestCluster.NAME);
			IdentityFile identity = directory.check(TestCluster.NAME, SELF, List.of(SELF), SELF, snapshots);
			Path snapshot = SnapshotFiles.newest(directory.snapshotDirectory());
			LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
			if (snapshot != null) {
				table.loadFromFile(snapshot.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE).toString());
			}
			byte[] state = SnapshotWriter.stream(LogReplay.read(identity, directory, snapshots)).readAllBytes();
			return new Content(identity, RaftMetaFile.read(directory.metaDirectory()), directory.lastIndex(),
					table.getMeta(), table.listFiles().stream().sorted().toList(),
					new String(state, StandardCharsets.ISO_8859_1));
		}
	}

	private record Content(IdentityFile identity, RaftMetaFile vote, long lastIndex, SnapshotMeta description,
			List<String> snapshotFiles, String state) {
	}

}
