package io.submarine.cluster.internal.server.replicated;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.stats.ServerObserver;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.transport.NetworkConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that a server takes itself out of service when one of its components hangs or
 * fails, and that it rejoins afterwards.
 */
@Tag("server")
class DegradedServerTests {

	private static final Duration STALL_TIMEOUT = Duration.ofSeconds(4);

	private static final Duration MIN_STALL_TIMEOUT = Duration.ofSeconds(2);

	private final InjectedFaults faults = new InjectedFaults();

	@TempDir
	private Path root;

	private TestCluster cluster;

	private JRaftClusterServer leaderOf(int servers) {
		return leaderOf(servers, STALL_TIMEOUT);
	}

	private JRaftClusterServer leaderOf(int servers, Duration stallTimeout) {
		this.cluster = new TestCluster(this.root, servers,
				(settings) -> settings.stallTimeout(stallTimeout).customizeNodeOptions(this.faults::install));
		return this.cluster.start().leader();
	}

	@AfterEach
	void stop() {
		this.faults.heal();
		this.cluster.close();
	}

	@ParameterizedTest
	@CsvSource({ "appendEntries, not completed a write", "onApply, has not applied" })
	void leaderWhoseDiskOrStateMachineHangsIsReplacedAndRejoinsLater(String method, String reason) {
		JRaftClusterServer sick = leaderOf(3);
		this.faults.hang(sick, method);
		var _ = TestClient.of(sick).submit(TestClient.put("key", "before"));
		awaitFailure(sick, reason);
		assertThat(sick.failure()).contains("submarine.cluster.stall-timeout");
		awaitClosedPort(sick);
		assertThat(this.cluster.leader()).isNotSameAs(sick);
		this.cluster.put("key", "meanwhile");
		this.faults.heal();
		awaitRecovery(sick);
		assertThat(TestClient.of(sick).read("key")).isEqualTo("meanwhile");
	}

	@Test
	void followerWhoseDiskHangsInAnIdleClusterGoesOutOfServiceAndRejoinsLater() {
		leaderOf(3);
		JRaftClusterServer sick = this.cluster.followers().get(0);
		this.faults.hang(sick, "appendEntries");
		this.cluster.put("key", "meanwhile");
		awaitFailure(sick, "not completed a write");
		this.faults.heal();
		awaitRecovery(sick);
		assertThat(TestClient.of(sick).read("key")).isEqualTo("meanwhile");
	}

	@Test
	void leaderWhoseFollowersWaitForTheirDisksRejectsWritesButServesReadsAndRenewals() {
		this.cluster = new TestCluster(this.root, 3, TestCluster.STEADY.andThen(
				(settings) -> settings.stallTimeout(MIN_STALL_TIMEOUT).customizeNodeOptions(this.faults::install)));
		JRaftClusterServer leader = this.cluster.start().leader();
		TestClient client = TestClient.of(leader);
		long lease = client.grant(Duration.ofMinutes(5));
		this.cluster.put("key", "before");
		this.cluster.followers().forEach((follower) -> this.faults.hang(follower, "appendEntries"));
		var _ = client.submit(TestClient.put("other", "pending"));
		TestCluster.awaitStatus(leader, ClusterStatus.READ_ONLY);
		assertThat(TestClient.await(client.submit(TestClient.put("key", "rejected"))).getRefusal().getMessage())
			.contains("waiting for their disks");
		assertThat(client.read("key")).isEqualTo("before");
		await().until(() -> client.keepAlive(lease).hasKeepAlive());
		assertThat(this.cluster.servers()).allMatch((server) -> server.failure() == null);
		this.faults.heal();
		this.cluster.put("key", "after");
		assertThat(this.cluster.servers()).allMatch((server) -> server.restarts() == 0);
	}

	/** Deleting all entries of a large lease is an example of such a log entry. */
	@Test
	void logEntryThatTakesLongToApplyCausesNoRestartAndDelaysNoRenewal() {
		JRaftClusterServer server = leaderOf(1, MIN_STALL_TIMEOUT);
		TestClient client = TestClient.of(server);
		long lease = client.grant(Duration.ofMinutes(5));
		// Wait until JRaft has left the call that applied the previous log entry.
		TestClient.await(server.takeSnapshot());
		this.faults.slowDown(server, "onApply");
		var _ = client.submit(TestClient.put("key", "slow"));
		await().during(MIN_STALL_TIMEOUT.multipliedBy(2)).until(() -> server.failure() == null);
		await().until(() -> client.keepAlive(lease).hasKeepAlive());
		this.faults.heal();
		assertThat(client.read("key")).isEqualTo("slow");
		assertThat(server.restarts()).isZero();
	}

	@Test
	void followerThatHangsWhilePersistingItsVoteActsAsAClientUntilItRestarts() {
		JRaftClusterServer leader = leaderOf(3);
		List<JRaftClusterServer> followers = this.cluster.followers();
		JRaftClusterServer sick = followers.get(0);
		try (NetworkConnector connector = new NetworkConnector(TestCluster.NAME, "process", TransportSettings.DEFAULT);
				RoutedClusterClient client = new RoutedClusterClient(
						ClientSettings.of(TestCluster.NAME, "process", sick.view().servers()), connector,
						sick.local())) {
			client.start();
			this.faults.hang(sick, "setTermAndVotedFor");
			TestClient.await(leader.transferLeadership(followers.get(1).address(), Duration.ofSeconds(20)));
			awaitFailure(sick, "node has been blocked");
			await().until(() -> client.view().status() == ClusterStatus.AVAILABLE);
			assertThat(client.view().role()).isEqualTo(RaftRole.CLIENT);
			ClusterMetadataTemplate metadata = MetadataTemplates.of(client);
			metadata.put("key", "as a client");
			assertThat(metadata.get("key", String.class)).hasValue("as a client");
			this.faults.heal();
			awaitRecovery(sick);
			assertThat(client.view().role()).isNotEqualTo(RaftRole.CLIENT);
		}
	}

	/** An error in JRaft can leave a replicator permanently locked. */
	@Test
	void deadlockedLeaderRestartsWithANewRaftNodeAndCanBecomeLeaderAgain() throws InterruptedException {
		JRaftClusterServer sick = leaderOf(3);
		Node node = sick.currentNode();
		ReplicatorGroup replicators = (ReplicatorGroup) ReflectionTestUtils.getField(node, NodeImpl.class,
				"replicatorGroup");
		List<PeerId> peers = node.listPeers().stream().filter((peer) -> !peer.equals(node.getLeaderId())).toList();
		Thread interrupted = new Thread(() -> peers.forEach((peer) -> replicators.getReplicator(peer).lock()));
		interrupted.start();
		interrupted.join();
		awaitFailure(sick, "submarine.cluster.stall-timeout");
		this.cluster.put("key", "meanwhile");
		awaitRecovery(sick);
		TestClient.await(this.cluster.leader().transferLeadership(sick.address(), Duration.ofSeconds(20)));
		this.cluster.put("key", "afterwards");
		assertThat(TestClient.of(sick).read("key")).isEqualTo("afterwards");
	}

	@Test
	void serverRestartsAndKeepsItsDataAfterAnOutOfMemoryErrorOnACallersThread() {
		JRaftClusterServer server = leaderOf(1);
		this.cluster.put("key", "kept");
		server.avoidLeadership(true);
		runOutOfMemory(server);
		awaitRecovery(server);
		assertThat(TestClient.of(server).read("key")).isEqualTo("kept");
		assertThat(server.avoidsLeadership()).isTrue();
		this.cluster.put("key", "next");
	}

	@Test
	void serverStaysOutOfServiceUntilItsMissingDataDirectoryReappears() throws IOException {
		JRaftClusterServer server = leaderOf(1);
		this.cluster.put("key", "kept");
		Path directory = this.root.resolve("server-" + server.address().port());
		Path away = Files.move(directory, this.root.resolve("away"));
		awaitFailure(server, "remains out of service");
		assertThat(server.failure()).contains(directory.toString());
		assertThat(directory).doesNotExist();
		awaitClosedPort(server);
		Files.move(away, directory);
		awaitRecovery(server);
		assertThat(TestClient.of(server).read("key")).isEqualTo("kept");
	}

	@Test
	void singleServerWhoseDiskHangsServesReadsAndCanBeStopped() {
		JRaftClusterServer server = leaderOf(1, MIN_STALL_TIMEOUT);
		this.cluster.put("key", "\"before\"");
		this.faults.hang(server, "appendEntries");
		var _ = TestClient.of(server).submit(TestClient.put("key", "value"));
		try (NetworkConnector connector = new NetworkConnector(TestCluster.NAME, "process", TransportSettings.DEFAULT);
				RoutedClusterClient client = new RoutedClusterClient(
						ClientSettings.of(TestCluster.NAME, "process", server.view().servers()), connector,
						server.local())) {
			client.start();
			await().until(() -> client.view().status() == ClusterStatus.READ_ONLY);
			assertThat(client.view().detail()).contains("waiting for their disks");
			assertThat(MetadataTemplates.of(client).get("key", String.class)).hasValue("before");
		}
		TestClient.await(CompletableFuture.runAsync(server::stop, Thread.ofPlatform()::start));
		assertThat(server.view().status()).isEqualTo(ClusterStatus.STOPPED);
		this.faults.heal();
		await().until(() -> Thread.getAllStackTraces()
			.keySet()
			.stream()
			.noneMatch((thread) -> thread.getName().contains(server.address() + "-closing")));
	}

	@Test
	void followerThatCannotReachTheLeaderBecomesReadOnlyAndItsClientsFailOver() {
		JRaftClusterServer leader = leaderOf(3);
		JRaftClusterServer follower = this.cluster.followers().get(0);
		long lease = TestClient.of(leader).grant(Duration.ofMinutes(5));
		try (NetworkConnector connector = new NetworkConnector(TestCluster.NAME, "client", TransportSettings.DEFAULT);
				RoutedClusterClient client = new RoutedClusterClient(
						ClientSettings.of(TestCluster.NAME, "client", List.of(follower.address())), connector, null)) {
			client.start();
			await().until(() -> client.view().status() == ClusterStatus.AVAILABLE);
			this.cluster.links().cutCallsOf(follower.address());
			assertThat(client.keepAlive(List.of(lease), Duration.ofSeconds(20)).join())
				.containsExactly(Duration.ofMinutes(5).toMillis());
			TestCluster.awaitStatus(follower, ClusterStatus.READ_ONLY);
			assertThat(follower.view().detail()).contains("its calls to the leader get no response");
			this.cluster.links().heal();
			TestCluster.awaitStatus(follower, ClusterStatus.AVAILABLE);
			assertThat(TestClient.of(follower).keepAlive(lease).hasKeepAlive()).isTrue();
		}
	}

	@Test
	void followerThatAppliesNoLogEntriesBecomesReadOnlyAndRejectsLinearizableReads() {
		this.cluster = new TestCluster(this.root, 3,
				(settings) -> settings.stallTimeout(Duration.ofHours(1)).customizeNodeOptions(this.faults::install));
		JRaftClusterServer follower = this.cluster.start().followers().get(0);
		this.faults.hang(follower, "onApply");
		this.cluster.put("key", "value");
		assertThat(TestClient.of(follower)
			.call(TestClient.get("key", Query.Consistency.LINEARIZABLE).setTimeoutMillis(15_000))
			.getRefusal()
			.getMessage()).contains("this server is waiting for writes");
		assertThat(follower.view().status()).isEqualTo(ClusterStatus.READ_ONLY);
		this.faults.heal();
		TestCluster.awaitStatus(follower, ClusterStatus.AVAILABLE);
	}

	@Test
	void additionOfAServerThatDoesNotCatchUpIsAbandonedAndTriedAgain() throws IOException {
		JRaftClusterServer leader = leaderOf(3, MIN_STALL_TIMEOUT);
		List<JRaftClusterServer> followers = this.cluster.followers();
		JRaftClusterServer newcomer = followers.get(0);
		newcomer.stop();
		FileSystemUtils.deleteRecursively(this.root.resolve("server-" + newcomer.address().port()));
		// JRaft treats a server as caught up if it lags by at most a thousand log
		// entries.
		for (int snapshot = 0; snapshot < 2; snapshot++) {
			for (int i = 0; i < 600; i++) {
				this.cluster.put("key", "value");
			}
			// Either server may be the leader by now.
			TestClient.await(leader.takeSnapshot());
			TestClient.await(followers.get(1).takeSnapshot());
		}
		this.faults.hang(newcomer, "onSnapshotLoad");
		newcomer.start();
		await().untilAsserted(
				() -> assertThat(this.cluster.leader().voters().waitingFor()).contains("the last attempt failed"));
		this.faults.heal();
		TestCluster.awaitStatus(newcomer, ClusterStatus.AVAILABLE);
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void followerRejectsACorruptSnapshotFromTheLeaderAndCatchesUpWithTheNextOne(CapturedOutput log) throws IOException {
		this.cluster = new TestCluster(this.root, 3, TestCluster.STEADY);
		JRaftClusterServer leader = this.cluster.start().leader();
		JRaftClusterServer follower = this.cluster.followers().get(0);
		this.cluster.put("key", "old");
		follower.stop();
		for (int snapshot = 0; snapshot < 2; snapshot++) {
			this.cluster.put("key", "missed");
			TestClient.await(leader.takeSnapshot());
		}

		damageSnapshots(leader);
		follower.start();
		await().untilAsserted(() -> assertThat(log).contains("The snapshot received from the Raft leader is corrupt"));
		this.cluster.put("key", "new");
		TestClient.await(leader.takeSnapshot());
		TestCluster.awaitStatus(follower, ClusterStatus.AVAILABLE);
		assertThat(TestClient.of(follower).read("key")).isEqualTo("new");
		assertThat(follower.restarts()).isZero();
	}

	/**
	 * Throws an OutOfMemoryError after the server has dequeued a batch of writes, but
	 * before it proposes the batch.
	 */
	private static void runOutOfMemory(JRaftClusterServer server) {
		AtomicBoolean thrown = new AtomicBoolean();
		server.observe(new ServerObserver() {

			@Override
			public void proposed(int changes) {
				if (thrown.compareAndSet(false, true)) {
					throw new OutOfMemoryError("of the test");
				}
			}

		});
		try {
			var _ = TestClient.of(server).submit(TestClient.put("lost", "value"));
		}
		catch (OutOfMemoryError ex) {
			// The error is thrown here, unless the thread of the previous write has
			// proposed this write.
			assertThat(ex).hasMessage("of the test");
		}
	}

	private static void awaitFailure(JRaftClusterServer server, String reason) {
		await().untilAsserted(() -> assertThat(server.failure()).contains(reason));
	}

	private static void awaitClosedPort(JRaftClusterServer server) {
		await().untilAsserted(() -> assertThatExceptionOfType(ConnectException.class)
			.isThrownBy(() -> new Socket(server.address().host(), server.address().port()).close()));
	}

	private static void awaitRecovery(JRaftClusterServer server) {
		await().until(() -> server.restarts() > 0 && server.failure() == null
				&& server.view().status() == ClusterStatus.AVAILABLE);
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(60));
	}

	private void damageSnapshots(JRaftClusterServer server) throws IOException {
		try (Stream<Path> snapshots = Files
			.list(this.root.resolve("server-" + server.address().port()).resolve("snapshot"))) {
			for (Path state : snapshots.map((folder) -> folder.resolve("state")).toList()) {
				try {
					byte[] bytes = Files.readAllBytes(state);
					bytes[bytes.length / 2] ^= 1;
					Files.write(state, bytes, StandardOpenOption.WRITE);
				}
				catch (NoSuchFileException ex) {
					// The server runs, and has just deleted an older snapshot.
				}
			}
		}
	}

}
