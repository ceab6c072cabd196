package io.submarine.cluster.internal.server.replicated;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import io.submarine.cluster.testing.FoldersThatAreNoFiles;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

@Tag("server")
class OneServerTests {

	private static final ServerAddress ANY_PORT = new ServerAddress("127.0.0.1", 0);

	@TempDir
	private Path root;

	private final List<JRaftClusterServer> servers = new ArrayList<>();

	@AfterEach
	void stop() {
		this.servers.forEach(JRaftClusterServer::stop);
	}

	private JRaftClusterServer server(String name) {
		return server(name, () -> {
		});
	}

	private JRaftClusterServer server(String name, Runnable whileItStarts) {
		JRaftClusterServer server = TestCluster
			.newServer(new TestSettings(name, ANY_PORT, List.of(ANY_PORT), this.root.resolve(name)).minFreeDisk(0)
				.customizeNodeOptions((options) -> whileItStarts.run())
				.build());
		this.servers.add(server);
		return server;
	}

	private static JRaftClusterServer started(JRaftClusterServer server) {
		server.start();
		TestCluster.awaitStatus(server, ClusterStatus.AVAILABLE);
		return server;
	}

	@Test
	void dataSurvivesARestartOnAFileSystemThatCannotOpenDirectoriesAsFiles() {
		this.root = FoldersThatAreNoFiles.at(this.root);
		JRaftClusterServer server = started(server("windows"));
		TestClient.of(server).apply(TestClient.put("key", "value"));
		server.stop();
		assertThat(TestClient.of(started(server)).read("key")).isEqualTo("value");
	}

	@Test
	void dataSurvivesRestartsOnRandomPorts() {
		JRaftClusterServer server = server("one");
		for (int i = 0; i < 3; i++) {
			started(server);
			TestClient.of(server).apply(TestClient.put("key/" + i, "v" + i));
			for (int j = 0; j <= i; j++) {
				assertThat(TestClient.of(server).read("key/" + j)).isEqualTo("v" + j);
			}
			server.stop();
		}
	}

	@Test
	void serverOnARandomPortKeepsThatPortWhenItRestartsAfterAFailure() {
		JRaftClusterServer server = started(server("one"));
		ServerAddress before = server.address();
		((ServerCalls) server.local()).parts().failure().report("of the test");
		TestCluster.eventually().until(() -> server.restarts() == 1 && server.failure() == null);
		assertThat(server.address()).isEqualTo(before);
	}

	@Test
	void serverReportsItsLastTermDuringStartupAndAfterShutdown() {
		JRaftClusterServer server = started(server("one"));
		long term = server.view().term();
		server.stop();
		assertThat(server.view().term()).isEqualTo(term).isPositive();
		List<ClusterView> views = new ArrayList<>();
		started(server("one", () -> views.add(this.servers.get(1).view())));
		assertThat(views).extracting(ClusterView::status).containsExactly(ClusterStatus.STARTING);
		assertThat(views).extracting(ClusterView::term).containsExactly(term);
	}

	@Test
	void severalClustersRunInOneProcess() {
		JRaftClusterServer one = started(server("one"));
		JRaftClusterServer two = started(server("two"));
		TestClient.of(one).apply(TestClient.put("a", "one"));
		assertThat(TestClient.of(two).read("a")).isNull();
		assertThat(one.address()).isNotEqualTo(two.address());
	}

	@Test
	void stopLeavesNoThreadNoOpenFileAndNoTemporaryFile() throws IOException {
		Set<String> before = threads();
		JRaftClusterServer server = started(server("one"));
		TestClient.of(server).apply(TestClient.put("a", "v"));
		String address = server.address().toString();
		server.stop();
		Awaitility.await()
			.untilAsserted(
					() -> assertThat(threads()).noneMatch((name) -> name.contains("one@") || name.contains(address)));
		Awaitility.await().pollInSameThread().untilAsserted(() -> assertThat(nonDaemons()).isSubsetOf(before));
		assertThat(openFiles()).noneMatch((file) -> file.startsWith(this.root.toString()));
		try (Stream<Path> files = Files.walk(this.root)) {
			assertThat(files.map(Path::getFileName).map(Path::toString))
				.noneMatch((name) -> name.endsWith(".tmp") || name.equals("temp"));
		}
	}

	private static Set<String> threads() {
		return Thread.getAllStackTraces().keySet().stream().map(Thread::getName).collect(Collectors.toSet());
	}

	private static Set<String> nonDaemons() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> !thread.isDaemon())
			.map(Thread::getName)
			.collect(Collectors.toSet());
	}

	/**
	 * Lists the open files on systems with {@code /proc}. On other systems, we rely on a
	 * leaked file making the next startup fail.
	 */
	private static List<String> openFiles() throws IOException {
		Path open = Path.of("/proc/self/fd");
		List<String> targets = new ArrayList<>();
		if (Files.isDirectory(open)) {
			try (Stream<Path> links = Files.list(open)) {
				links.forEach((link) -> {
					try {
						targets.add(Files.readSymbolicLink(link).toString());
					}
					catch (IOException ex) {
						// The file was closed after it was listed.
					}
				});
			}
		}
		return targets;
	}

	@Test
	void listenerReceivesStatusChangesInOrderEvenIfAnotherListenerThrows() {
		JRaftClusterServer server = server("one");
		List<ClusterStatus> statuses = new CopyOnWriteArrayList<>();
		server.addListener((before, now) -> statuses.add(now.status()));
		server.addListener((before, now) -> {
			throw new IllegalStateException("thrown by a test");
		});
		started(server);
		server.stop();
		assertThat(server.view().status()).isEqualTo(ClusterStatus.STOPPED);
		Awaitility.await()
			.untilAsserted(
					() -> assertThat(statuses).contains(ClusterStatus.AVAILABLE).endsWith(ClusterStatus.STOPPED));
	}

	@Test
	void inProcessCallsAreRejectedWhileTheServerIsStopped() {
		JRaftClusterServer server = server("one");
		TestClient client = TestClient.of(server);
		assertThat(client.call(TestClient.get("a", Query.Consistency.LOCAL)).getRefusal().getCode())
			.isEqualTo(Refusal.Code.UNAVAILABLE);
		assertThat(server.local().localReadRefusal()).isNotNull();
		started(server);
		client.apply(TestClient.put("a", "v"));
		assertThat(server.local().localReadRefusal()).isNull();
		assertThat(server.local().localGet("a")).isNotNull();
		server.stop();
		assertThat(TestClient.await(client.submit(TestClient.put("a", "v"))).getRefusal().getCode())
			.isEqualTo(Refusal.Code.UNAVAILABLE);
	}

	@Test
	void exposedRaftNodeIsReadOnlyAndHidesTheStateMachineAndTheStorage() {
		JRaftClusterServer server = server("one");
		Node node = server.node();
		assertThatIllegalStateException().isThrownBy(node::getGroupId).withMessageContaining("not running");
		started(server);
		assertThat(node.getGroupId()).isEqualTo("one");
		assertThat(node.isLeader()).isTrue();
		assertThatExceptionOfType(UnsupportedOperationException.class).isThrownBy(() -> node.apply(new Task()))
			.withMessageContaining("ClusterMetadataTemplate");
		assertThatExceptionOfType(UnsupportedOperationException.class).isThrownBy(node::shutdown);
		assertThat(node.getOptions().getFsm()).isNull();
		assertThat(node.getOptions().getServiceFactory()).isNotInstanceOf(RaftStorageFactory.class);
		assertThat(Set.of(node)).contains(server.node());
		assertThat(node.toString()).startsWith("handle to ");
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void customizerThatEnablesLeaseBasedReadsCausesAWarning(CapturedOutput output) {
		JRaftClusterServer server = TestCluster
			.newServer(new TestSettings("one", ANY_PORT, List.of(ANY_PORT), this.root).minFreeDisk(0)
				.customizeNodeOptions(
						(options) -> options.getRaftOptions().setReadOnlyOptions(ReadOnlyOption.ReadOnlyLeaseBased))
				.build());
		this.servers.add(server);
		started(server);
		assertThat(output).contains("readOnlyOptions to ReadOnlyLeaseBased, which has no effect");
	}

	@Test
	void logEntryThatCannotBeAppliedTakesTheServerOutOfService() {
		JRaftClusterServer server = started(server("one"));
		TestClient.of(server).apply(TestClient.put("a", "before"));
		long applied = server.view().appliedIndex();
		write(server, new byte[] { 1, 2, 3, -1, -1, -1 });
		TestCluster.awaitStatus(server, ClusterStatus.UNAVAILABLE);
		assertThat(server.view().detail()).contains("could not be applied", "will not restart");
		assertThat(server.view().appliedIndex()).isEqualTo(applied);
		assertThat(server.isRunning()).isTrue();
		assertRefused(TestClient.await(TestClient.of(server).submit(TestClient.put("a", "after"))));
		assertRefused(TestClient.of(server).call(TestClient.get("a", Query.Consistency.LINEARIZABLE)));
		assertRefused(TestClient.of(server).call(TestClient.get("a", Query.Consistency.LOCAL)));
		TestReader reader = TestReader.open(server, "", 1);
		Awaitility.await().until(() -> reader.failure() != null);
	}

	@Test
	void logOfANewerReleaseTakesTheServerOutOfService() {
		JRaftClusterServer server = started(server("one"));
		write(server, CommandBatch.newBuilder()
			.addCommands(
					Command.newBuilder().setConfigure(Configure.newBuilder().setFormatLevel(FormatLevel.NEWEST + 1)))
			.build()
			.toByteArray());
		TestCluster.awaitStatus(server, ClusterStatus.UNAVAILABLE);
		assertThat(server.view().detail()).contains("requires a newer release than this server is running");
	}

	private static void write(JRaftClusterServer server, byte[] entry) {
		server.currentNode().apply(new Task(ByteBuffer.wrap(entry), null));
	}

	private static void assertRefused(CallReply reply) {
		assertThat(reply.getRefusal().getCode()).isEqualTo(Refusal.Code.UNAVAILABLE);
		assertThat(reply.getRefusal().getMessage()).contains("could not be applied");
	}

	/**
	 * If the change feed did not fail, its reader would wait forever instead of switching
	 * to another server.
	 */
	@Test
	void changeFeedOpenedDuringShutdownFailsInsteadOfHanging() throws InterruptedException {
		JRaftClusterServer server = server("one");
		started(server);
		List<TestReader> readers = new ArrayList<>();
		CountDownLatch opening = new CountDownLatch(1);
		Thread reading = new Thread(() -> {
			while (server.isRunning()) {
				readers.add(TestReader.open(server, "", 1));
				opening.countDown();
				LockSupport.parkNanos(50_000);
			}
		});
		reading.start();
		opening.await();
		server.stop();
		reading.join();
		Awaitility.await().until(() -> readers.stream().allMatch((reader) -> reader.failure() != null));
		assertThat(readers).isNotEmpty();
	}

}
