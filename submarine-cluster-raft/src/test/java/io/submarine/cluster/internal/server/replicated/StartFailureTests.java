package io.submarine.cluster.internal.server.replicated;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.CheckedProperties;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.ServerStartException.Problem;
import io.submarine.cluster.testing.Addresses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/**
 * Tests startup failures. A failed startup must release all resources, so that the server
 * can start in the same JVM once the cause is fixed.
 */
@Tag("server")
class StartFailureTests {

	private final ServerAddress address = Addresses.onLoopback(1).get(0);

	private Path directory;

	private JRaftClusterServer server;

	@BeforeEach
	void makeServer(@TempDir Path root) {
		this.directory = root.resolve("data");
		this.server = server("test-server", List.of(this.address), (settings) -> {
		});
	}

	@AfterEach
	void stopServer() {
		this.server.stop();
	}

	private JRaftClusterServer server(String cluster, List<ServerAddress> peers, Consumer<TestSettings> refine) {
		TestSettings settings = new TestSettings(cluster, peers.get(0), peers, this.directory).minFreeDisk(0);
		refine.accept(settings);
		return TestCluster.newServer(settings.build());
	}

	private void runOnce(int puts) {
		this.server.start();
		TestCluster.awaitStatus(this.server, ClusterStatus.AVAILABLE);
		for (int i = 0; i < puts; i++) {
			TestClient.of(this.server).apply(TestClient.put("key/" + i, "value"));
		}
		this.server.stop();
	}

	private ServerStartException failure(Problem problem, JRaftClusterServer failing) {
		ServerStartException caught = catchThrowableOfType(ServerStartException.class, failing::start);
		assertThat(caught.problem()).isEqualTo(problem);
		assertThat(failing.isRunning()).isFalse();
		assertThat(caught.action()).isNotBlank();
		return caught;
	}

	private void assertStartsAgain() {
		this.server.start();
		TestCluster.awaitStatus(this.server, ClusterStatus.AVAILABLE);
	}

	private Path only(Path folder, String pattern) throws IOException {
		try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, pattern)) {
			return files.iterator().next();
		}
	}

	@Test
	void startupFailsIfThePortIsInUse() throws IOException {
		try (ServerSocket taken = new ServerSocket(this.address.port(), 1, InetAddress.getLoopbackAddress())) {
			assertThat(taken.isBound()).isTrue();
			assertThat(failure(Problem.PORT_UNAVAILABLE, this.server)).hasMessageContaining(this.address.toString());
		}
		assertStartsAgain();
	}

	@Test
	void startupFailsIfTheBindAddressBelongsToAnotherMachine() {
		JRaftClusterServer elsewhere = server("test-server", List.of(this.address),
				(settings) -> settings.bind(new ServerAddress("192.0.2.1", this.address.port())));
		assertThat(failure(Problem.PORT_UNAVAILABLE, elsewhere)).hasMessageContaining("192.0.2.1");
		assertStartsAgain();
	}

	@Test
	void startupFailsIfARunningServerHasLockedTheDataDirectory() {
		assertStartsAgain();
		JRaftClusterServer second = server("test-server", Addresses.onLoopback(1), (settings) -> {
		});
		assertThat(failure(Problem.DIRECTORY_LOCKED, second)).hasMessageContaining(this.directory.toString());
		TestClient.of(this.server).apply(TestClient.put("a", "still works"));
	}

	@Test
	void startupFailsIfTheDataDirectoryIsARegularFile() throws IOException {
		Files.writeString(this.directory, "not a directory");
		assertThat(failure(Problem.DIRECTORY_UNUSABLE, this.server)).hasMessageContaining(this.directory.toString());
		Files.delete(this.directory);
		assertStartsAgain();
	}

	@Test
	void startupFailsIfFreeDiskSpaceIsBelowTheMinimum() {
		JRaftClusterServer greedy = server("test-server", List.of(this.address),
				(settings) -> settings.minFreeDisk(Long.MAX_VALUE));
		assertThat(failure(Problem.DIRECTORY_UNUSABLE, greedy)).hasMessageContaining("submarine.cluster.min-free-disk");
		assertStartsAgain();
	}

	@Test
	void startupFailsIfTheDataBelongsToAnotherCluster() {
		runOnce(0);
		assertThat(failure(Problem.WRONG_IDENTITY, server("other", List.of(this.address), (settings) -> {
		}))).hasMessageContaining("'test-server'", "'other'");
		assertStartsAgain();
	}

	@Test
	void startupFailsIfTheDataBelongsToAnotherListedServer() {
		runOnce(0);
		ServerAddress other = Addresses.onLoopback(1).get(0);
		assertThat(failure(Problem.WRONG_IDENTITY, server("test-server", List.of(other, this.address), (settings) -> {
		}))).hasMessageContaining(this.address.toString());
		assertStartsAgain();
	}

	@Test
	void startupFailsIfTheStoredHostNameDiffersInLetterCase() throws IOException {
		JRaftClusterServer named = server("test-server", List.of(new ServerAddress("localhost", this.address.port())),
				(settings) -> {
				});
		named.start();
		named.stop();
		Path identity = this.directory.resolve("identity");
		Map<String, String> properties = CheckedProperties.read(identity);
		properties.replaceAll((name, value) -> value.replace("localhost", "LocalHost"));
		CheckedProperties.write(identity, properties);
		assertThat(failure(Problem.WRONG_IDENTITY, named)).hasMessageContaining("'LocalHost:", "'localhost:");
	}

	@Test
	void startupFailsIfTheIdentityFileIsMissing() throws IOException {
		runOnce(1);
		Files.delete(this.directory.resolve("identity"));
		assertDamaged("identity");
	}

	@Test
	void startupFailsIfTheIdentityFileIsCorrupt() throws IOException {
		runOnce(1);
		flip(this.directory.resolve("identity"), 10);
		assertDamaged("identity");
	}

	@Test
	void startupFailsIfTheRaftMetadataFileIsMissing() throws IOException {
		runOnce(1);
		Files.delete(this.directory.resolve("meta/raft_meta"));
		assertDamaged("raft_meta");
	}

	@Test
	void startupFailsIfTheRaftMetadataFileIsCorrupt() throws IOException {
		runOnce(1);
		flip(this.directory.resolve("meta/raft_meta"), 5);
		assertDamaged("raft_meta");
	}

	@Test
	void startupFailsIfTheLogDirectoryIsMissing() throws IOException {
		runOnce(1);
		Files.move(this.directory.resolve("log"), this.directory.resolve("gone"));
		assertDamaged("log");
		assertThat(this.directory.resolve("log")).doesNotExist();
	}

	@Test
	void startupFailsIfTheLogDirectoryWasEmptied() throws IOException {
		runOnce(1);
		try (DirectoryStream<Path> files = Files.newDirectoryStream(this.directory.resolve("log"))) {
			for (Path file : files) {
				Files.delete(file);
			}
		}
		assertDamaged("control");
	}

	@Test
	void startupFailsIfALogFileIsMissing() throws IOException {
		runOnce(1);
		Files.delete(lastLogFile());
		assertDamaged("is missing, so the Raft log is incomplete");
	}

	@Test
	void startupFailsIfALogFileWasEmptied() throws IOException {
		runOnce(10);
		Files.write(lastLogFile(), new byte[0]);
		assertDamaged("ends at offset 0");
	}

	@Test
	void startupFailsIfTheMiddleOfTheLastLogFileIsCorrupt() throws IOException {
		runOnce(20);
		flip(lastLogFile(), 1_000);
		assertDamaged(lastLogFile() + " is corrupt at offset");
	}

	@Test
	void startupFailsIfAnOlderLogFileIsCorrupt() throws IOException {
		assertStartsAgain();
		// Make the log file large, because the server merges a small file into the next
		// one at startup.
		for (int i = 0; i < 6; i++) {
			TestClient.of(this.server).apply(TestClient.put("large", "x".repeat(60_000)));
		}
		this.server.stop();
		Path older = lastLogFile();
		runOnce(1);
		assertThat(lastLogFile()).isNotEqualTo(older);
		flip(older, 1_000);
		assertDamaged(older + " is corrupt at offset");
	}

	@Test
	void startupFailsIfTheDataDirectoryHasAnUnknownFormatVersion() throws IOException {
		runOnce(1);
		Path identity = this.directory.resolve("identity");
		Map<String, String> properties = CheckedProperties.read(identity);
		properties.put("format", "99");
		CheckedProperties.write(identity, properties);
		assertThat(failure(Problem.WRONG_IDENTITY, this.server)).hasMessageContaining("format version '99'");
	}

	private Path lastLogFile() {
		String files = CheckedProperties.read(this.directory.resolve("log/control")).get("files");
		return this.directory.resolve("log/log-" + files.replaceAll(".*,|:\\d+$", ""));
	}

	@Test
	void straySnapshotCopyIsReportedAsAForeignFileInsteadOfCorruption() throws IOException {
		runOnce(1);
		Path copy = Files.createDirectory(this.directory.resolve("snapshot/snapshot_1.bak"));
		assertThat(failure(Problem.FOREIGN_FILE, this.server)).hasMessageStartingWith(copy.toString());
		Files.delete(copy);
		assertStartsAgain();
		assertThat(TestClient.of(this.server).read("key/0")).isEqualTo("value");
	}

	@Test
	void startupFailsIfTheSnapshotIsCorrupt() throws IOException {
		runOnce(1);
		assertStartsAgain();
		TestClient.await(this.server.takeSnapshot());
		this.server.stop();
		Path state = only(this.directory.resolve("snapshot"), "snapshot_*").resolve("state");
		flip(state, (int) Files.size(state) / 2);
		assertDamaged("state");
	}

	private void assertDamaged(String file) {
		assertThat(failure(Problem.DAMAGED, this.server)).hasMessageContaining(file);
		// A second attempt fails in the same way, which shows that the first attempt
		// created no file and left no lock behind.
		assertThat(failure(Problem.DAMAGED, this.server)).hasMessageContaining(file);
	}

	@Test
	void tornWriteAtTheEndOfTheLogIsRepairedAtStartup() throws IOException {
		runOnce(50);
		byte[] content = Files.readAllBytes(lastLogFile());
		// The second sector of a frame has reached the disk, and its first one has not.
		int end = (int) ByteBuffer.wrap(Files.readAllBytes(this.directory.resolve("log/end"))).getLong(Long.BYTES);
		byte[] torn = Arrays.copyOf(content, Math.max(content.length, end + 1024));
		System.arraycopy(content, 0, torn, end + 512, 512);
		Files.write(lastLogFile(), torn);
		assertStartsAgain();
		assertThat(TestClient.of(this.server).read("key/49")).isEqualTo("value");
	}

	private static void flip(Path file, int at) throws IOException {
		byte[] content = Files.readAllBytes(file);
		content[at] ^= 0x55;
		Files.write(file, content);
	}

}
