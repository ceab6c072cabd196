package io.submarine.cluster.internal.server.replicated;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.server.raft.JRaftNodes;
import io.submarine.cluster.internal.server.CheckedProperties;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how servers become voters, and how they stop being voters when they lose their
 * disks.
 */
@Tag("server")
class VotersTests {

	@TempDir
	private Path root;

	private Path directory(JRaftClusterServer server) {
		return this.root.resolve("server-" + server.address().port());
	}

	private void wipe(JRaftClusterServer server) {
		server.stop();
		try {
			FileSystemUtils.deleteRecursively(directory(server));
		}
		catch (IOException ex) {
			throw new AssertionError(ex);
		}
	}

	private static void awaitPeers(JRaftClusterServer server, int count) {
		Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> server.view().servers().size() == count);
	}

	@Test
	void bootstrapWaitsUntilAllListedServersAreRunning() {
		try (TestCluster cluster = new TestCluster(this.root, 3)) {
			List<JRaftClusterServer> servers = cluster.servers();
			servers.subList(0, 2).forEach(JRaftClusterServer::start);
			String missing = servers.get(2).address().toString();
			Awaitility.await()
				.until(() -> servers.subList(0, 2)
					.stream()
					.allMatch((server) -> String.valueOf(server.view().detail()).contains(missing)));
			assertThat(servers.get(0).view().status()).isEqualTo(ClusterStatus.STARTING);
			servers.get(2).start();
			cluster.put("k", "v");
			assertThat(cluster.leader().view().servers()).hasSize(3);
		}
	}

	@Test
	void bootstrapResumesAfterTheFirstVoterWasPartitionedFromTheJoiningServers() {
		try (TestCluster cluster = new TestCluster(this.root, 3)) {
			interruptBootstrap(cluster);
			cluster.links().heal();
			cluster.put("k", "v");
			cluster.servers().forEach((server) -> TestCluster.awaitStatus(server, ClusterStatus.AVAILABLE));
		}
	}

	/**
	 * A server records the voters of a configuration log entry before that log entry has
	 * reached the disk.
	 */
	@Test
	void bootstrapCompletesIfJoiningServersCrashedBeforeWritingTheirFirstLogEntry() throws IOException {
		try (TestCluster cluster = new TestCluster(this.root, 3)) {
			JRaftClusterServer first = bootstrapping(cluster);
			List<JRaftClusterServer> joining = cluster.servers().stream().filter((server) -> server != first).toList();
			for (JRaftClusterServer server : joining) {
				server.start();
				server.stop();
				FileSystemUtils.copyRecursively(directory(server).resolve("log"), directory(server).resolve("empty"));
			}
			interruptBootstrap(cluster);
			joining.forEach(JRaftClusterServer::stop);
			first.stop();
			List<PeerId> voters = List.of(IdentityFile.read(directory(first)).peer());
			for (JRaftClusterServer server : joining) {
				Path log = directory(server).resolve("log");
				FileSystemUtils.deleteRecursively(log);
				Files.move(log.resolveSibling("empty"), log);
				try (DataDirectory files = DataDirectory.open(directory(server), 0)) {
					files.change(IdentityFile.read(files.root()).withVoters(voters));
				}
			}
			cluster.links().heal();
			cluster.start().put("k", "v");
			assertThat(TestClient.of(joining.get(0)).read("k")).isEqualTo("v");
		}
	}

	/**
	 * The other two followers still count four voters, so they need the vote of the
	 * removed server.
	 */
	@Test
	void newLeaderIsElectedIfTheFinalConfigurationReachedOnlyTheRemovedServer() {
		try (TestCluster cluster = new TestCluster(this.root, 4, TestCluster.STEADY).start()) {
			cluster.put("before", "v");
			JRaftClusterServer leader = cluster.leader();
			Node node = leader.currentNode();
			JRaftClusterServer removed = cluster.followers().get(0);
			cluster.links()
				.cutWhile((receiver) -> !receiver.equals(removed.address().toString())
						&& JRaftNodes.hasConfiguration(node, 3, false));
			RequestVoteRequest ofShorterLog = RequestVoteRequest.newBuilder()
				.setGroupId(TestCluster.NAME)
				.setServerId(node.getNodeId().getPeerId().toString())
				.setPeerId(removed.currentNode().getNodeId().getPeerId().toString())
				.setTerm(100)
				.setLastLogTerm(leader.view().term())
				.setLastLogIndex(node.getLastLogIndex())
				.setPreVote(false)
				.build();
			node.removePeer(IdentityFile.read(directory(removed)).peer(), null);
			Awaitility.await().until(() -> JRaftNodes.hasConfiguration(removed.currentNode(), 3, false));
			cluster.links().isolate(leader.address());
			assertThat(((RaftServerService) removed.currentNode()).handleRequestVoteRequest(ofShorterLog))
				.as("the vote for a candidate without the beginning of the change")
				.isEqualTo(RequestVoteResponse.newBuilder().setTerm(100).setGranted(false).build());
			leader.stop();
			cluster.links().heal();
			cluster.put("after", "v");
			assertThat(TestClient.of(cluster.leader()).read("before")).isEqualTo("v");
		}
	}

	private static JRaftClusterServer bootstrapping(TestCluster cluster) {
		return Collections.min(cluster.servers(), Comparator.comparing(JRaftClusterServer::address));
	}

	/**
	 * Makes the first server step down after it has appended the log entry that adds the
	 * other servers, but before they receive that log entry.
	 */
	private static void interruptBootstrap(TestCluster cluster) {
		JRaftClusterServer first = bootstrapping(cluster);
		cluster.links().cutWhile((receiver) -> JRaftNodes.hasConfiguration(first.currentNode(), 3, true));
		cluster.servers().forEach(JRaftClusterServer::start);
		Awaitility.await()
			.atMost(Duration.ofSeconds(30))
			.until(() -> JRaftNodes.hasConfiguration(first.currentNode(), 3, true) && !first.currentNode().isLeader());
	}

	/**
	 * This happens if the server that bootstrapped the old cluster loses its disk before
	 * the other servers have received its data.
	 */
	@Test
	void serverThatWasJoiningALostClusterJoinsTheNewClusterWithANewId() throws IOException {
		try (TestCluster cluster = new TestCluster(this.root, 3)) {
			JRaftClusterServer joining = cluster.servers().get(1);
			joining.start();
			joining.stop();
			Path file = directory(joining).resolve("identity");
			Map<String, String> identity = CheckedProperties.read(file);
			identity.put("data-set", "7");
			CheckedProperties.write(file, identity);
			int before = IdentityFile.read(directory(joining)).id();
			cluster.start();
			IdentityFile now = IdentityFile.read(directory(joining));
			assertThat(now.id()).isNotEqualTo(before);
			assertThat(now.dataSet()).isNotEqualTo(7)
				.isEqualTo(IdentityFile.read(directory(cluster.servers().get(0))).dataSet());
		}
	}

	@Test
	void leaderThatLostItsDiskRejoinsAutomaticallyWithANewId() {
		try (TestCluster cluster = new TestCluster(this.root, 3).start()) {
			cluster.put("k", "v");
			JRaftClusterServer wiped = cluster.leader();
			int before = IdentityFile.read(directory(wiped)).id();
			wipe(wiped);
			wiped.start();
			TestCluster.awaitStatus(wiped, ClusterStatus.AVAILABLE);
			awaitPeers(wiped, 3);
			IdentityFile now = IdentityFile.read(directory(wiped));
			assertThat(now.id()).isNotEqualTo(before);
			assertThat(cluster.leader().currentNode().listPeers()).contains(now.peer());
			assertThat(TestClient.of(wiped).read("k")).isEqualTo("v");
		}
	}

	/**
	 * Two of three servers store the write, and one of them loses its disk. If the wiped
	 * server voted for the third server, the write would be lost.
	 */
	@Test
	void wipedServerDoesNotHelpElectAServerThatMissedAnAcknowledgedWrite() {
		try (TestCluster cluster = new TestCluster(this.root, 3).start()) {
			cluster.put("early", "v");
			JRaftClusterServer asleep = cluster.followers().get(0);
			asleep.stop();
			cluster.put("acknowledged", "v");
			JRaftClusterServer leader = cluster.leader();
			JRaftClusterServer wiped = cluster.followers().get(0);
			leader.stop();
			wipe(wiped);
			asleep.start();
			wiped.start();
			Awaitility.await()
				.atMost(Duration.ofSeconds(30))
				.until(() -> String.valueOf(asleep.view().detail()).contains(wiped.address().toString()));
			CallReply reply = TestClient.of(asleep)
				.call(TestClient.get("acknowledged", Query.Consistency.LINEARIZABLE));
			assertThat(reply.hasRefusal()).as("%s", reply).isTrue();
			leader.start();
			cluster.put("late", "v");
			TestCluster.awaitStatus(wiped, ClusterStatus.AVAILABLE);
			for (JRaftClusterServer server : cluster.servers()) {
				assertThat(TestClient.of(server).read("acknowledged")).isEqualTo("v");
			}
		}
	}

	/**
	 * The snapshot that the server received from the leader was taken before the server
	 * became a voter.
	 */
	@Test
	void serverThatJoinedFromASnapshotIsStillAVoterAfterARestart() {
		try (TestCluster cluster = new TestCluster(this.root, 3).start()) {
			for (int i = 0; i < 2; i++) {
				// We need two snapshots, because the log is only compacted up to the
				// previous snapshot.
				cluster.put("k" + i, "v");
				TestClient.await(cluster.leader().takeSnapshot());
			}
			JRaftClusterServer wiped = cluster.followers().get(0);
			wipe(wiped);
			wiped.start();
			TestCluster.awaitStatus(wiped, ClusterStatus.AVAILABLE);
			cluster.servers().forEach(JRaftClusterServer::stop);
			wiped.start();
			assertThat(wiped.replica().orElseThrow().revision()).isPositive();
			Awaitility.await().during(Duration.ofSeconds(1)).until(() -> IdentityFile.read(directory(wiped)).isVoter());
		}
	}

}
