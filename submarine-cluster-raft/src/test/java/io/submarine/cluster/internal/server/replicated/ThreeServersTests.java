package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.LeaseExpire;
import io.submarine.cluster.internal.protocol.LeaseMark;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.StatusQuery;
import io.submarine.cluster.internal.protocol.StatusReply;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.transport.NetworkConnector;
import io.submarine.cluster.internal.transport.Loopback;
import io.submarine.cluster.internal.transport.TransportSettings;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("server")
class ThreeServersTests {

	private static TestCluster cluster;

	@BeforeAll
	static void start(@TempDir Path root) {
		cluster = new TestCluster(root, 3, TestCluster.STEADY).start();
	}

	@AfterAll
	static void stop() {
		cluster.close();
	}

	@Test
	void everyServerReadsTheLastAcknowledgedWrite() {
		TestClient leader = TestClient.of(cluster.leader());
		for (int i = 0; i < 50; i++) {
			String value = "v" + i;
			leader.apply(TestClient.put("read/everywhere", value));
			assertThat(cluster.servers())
				.allSatisfy((server) -> assertThat(TestClient.of(server).read("read/everywhere")).isEqualTo(value));
		}
	}

	@Test
	void followerServesManyConcurrentLinearizableReads() {
		TestClient.of(cluster.leader()).apply(TestClient.put("read/many", "v"));
		TestClient follower = TestClient.of(cluster.followers().get(0));
		List<CompletableFuture<CallReply>> replies = new ArrayList<>();
		for (int i = 0; i < 500; i++) {
			replies.add(follower.send(TestClient.get("read/many", Query.Consistency.LINEARIZABLE)));
		}
		assertThat(replies)
			.allSatisfy((reply) -> assertThat(TestClient.await(reply).getQuery().getGet().hasEntry()).isTrue());
	}

	@Test
	void followerRejectsAWriteAndReturnsTheLeadersAddress() {
		JRaftClusterServer leader = cluster.leader();
		CallReply reply = TestClient
			.await(TestClient.of(cluster.followers().get(0)).submit(TestClient.put("refused", "v")));
		assertThat(reply.getRefusal().getCode()).isEqualTo(Refusal.Code.NOT_LEADER);
		assertThat(reply.getRefusal().getLeader()).isEqualTo(leader.address().toString());
	}

	@Test
	void leaderOnlyCommandIsRejectedWhenAClientSendsIt() {
		Command expire = Command.newBuilder().setLeaseExpire(LeaseExpire.newBuilder().addLeaseIds(1)).build();
		CallReply reply = TestClient.await(TestClient.of(cluster.leader()).submit(expire));
		assertThat(reply.getRefusal().getCode()).isEqualTo(Refusal.Code.INVALID);
		Command mark = Command.newBuilder().setLeaseMark(LeaseMark.newBuilder().addLeaseIds(1)).build();
		reply = TestClient.await(TestClient.of(cluster.leader()).submit(mark));
		assertThat(reply.getRefusal().getCode()).isEqualTo(Refusal.Code.INVALID);
	}

	@Test
	void writeTooLargeForAReplicationMessageIsRejected() {
		CallReply reply = TestClient
			.await(TestClient.of(cluster.leader()).submit(TestClient.put("huge", "v".repeat(9 << 20))));
		assertThat(reply.getRefusal().getCode()).isEqualTo(Refusal.Code.INVALID);
	}

	// The leader applies the in-memory command, while followers parse the bytes in the
	// log. An unpaired surrogate does not survive serialization, so their states would
	// diverge.
	@Test
	void writeWithAnUnpairedSurrogateInItsKeyIsRejected() {
		CallReply reply = TestClient.await(TestClient.of(cluster.leader()).submit(TestClient.put("half\uD800", "v")));
		assertThat(reply.getRefusal().getCode()).isEqualTo(Refusal.Code.INVALID);
	}

	@Test
	void localReadWaitsForItsMinimumRevision() {
		long revision = TestClient.of(cluster.leader()).apply(TestClient.put("local", "v")).getRevision();
		TestClient follower = TestClient.of(cluster.followers().get(0));
		CallRequest.Builder request = TestClient.get("local", Query.Consistency.LOCAL);
		request.getQueryBuilder().setMinRevision(revision);
		CallReply reply = follower.call(request);
		assertThat(reply.getQuery().getGet().getEntry().getModRevision()).isEqualTo(revision);
		assertThat(reply.getQuery().getStalenessMillis()).isBetween(0L, 2000L);
	}

	@Test
	void readOfAFutureRevisionTimesOut() {
		CallRequest.Builder request = TestClient.get("local", Query.Consistency.LOCAL).setTimeoutMillis(100);
		request.getQueryBuilder().setMinRevision(1L << 53);
		assertThat(TestClient.of(cluster.leader()).call(request).getRefusal().getCode())
			.isEqualTo(Refusal.Code.TIMED_OUT);
	}

	@Test
	void followersApplyACommitWithoutWaitingForTheNextHeartbeat() {
		JRaftClusterServer follower = cluster.followers().get(0);
		JRaftClusterServer leader = cluster.leader();
		List<Long> micros = new ArrayList<>();
		for (int i = 0; i < 21; i++) {
			long revision = TestClient.of(leader).apply(TestClient.put("prompt", "v" + i)).getRevision();
			long acknowledged = System.nanoTime();
			awaitApplied(follower, revision);
			micros.add((System.nanoTime() - acknowledged) / 1000);
		}
		// Heartbeats are 1,333 ms apart.
		assertThat(micros.stream().sorted().toList().get(10)).isLessThan(50_000L);
	}

	@Test
	void isolatedWriteCausesOneCommitNoticePerFollowerAndNoHeartbeat() {
		TestClient leader = TestClient.of(cluster.leader());
		int notices = cluster.links().commitNotices();
		int heartbeats = cluster.links().heartbeats();
		for (int i = 0; i < 100; i++) {
			long revision = leader.apply(TestClient.put("single", "v" + i)).getRevision();
			cluster.followers().forEach((follower) -> awaitApplied(follower, revision));
		}
		// The margins allow for periodic heartbeats and for the leader's own writes.
		assertThat(cluster.links().commitNotices() - notices).isBetween(180, 220);
		assertThat(cluster.links().heartbeats() - heartbeats).isLessThan(50);
	}

	@Test
	void leaderSendsFewCommitNoticesWhileWritesAreQueued() {
		JRaftClusterServer leader = cluster.leader();
		TestClient client = TestClient.of(leader);
		Operation part = Operation.newBuilder().setPut(TestClient.put("series", "v".repeat(60_000)).getPut()).build();
		Command large = Command.newBuilder()
			.setTransaction(Transaction.newBuilder().addAllSuccess(Collections.nCopies(5, part)))
			.build();
		long index = leader.view().appliedIndex();
		int notices = cluster.links().commitNotices();
		List<CompletableFuture<CallReply>> replies = Stream.generate(() -> client.submit(large)).limit(30).toList();
		assertThat(replies).allSatisfy((reply) -> assertThat(TestClient.await(reply).hasRefusal()).isFalse());
		long entries = leader.view().appliedIndex() - index;
		assertThat(entries).isGreaterThanOrEqualTo(15);
		assertThat(cluster.links().commitNotices() - notices).isLessThan((int) entries / 2);
	}

	private static void awaitApplied(JRaftClusterServer server, long revision) {
		Awaitility.await()
			.pollInSameThread()
			.pollDelay(Duration.ZERO)
			.pollInterval(Duration.ofNanos(100_000))
			.until(() -> server.local().localRevision() >= revision);
	}

	@Test
	void everyServerRespondsToAStatusQuery() {
		JRaftClusterServer leader = cluster.leader();
		assertThat(cluster.servers()).allSatisfy((server) -> {
			StatusReply status = TestClient.of(server)
				.call(CallRequest.newBuilder().setStatus(StatusQuery.getDefaultInstance()))
				.getStatus();
			assertThat(status.getStatus()).isEqualTo("AVAILABLE");
			assertThat(status.getLeader()).isEqualTo(leader.address().toString());
			assertThat(status.getSelf()).isEqualTo(server.address().toString());
			assertThat(status.getPeersList()).hasSize(3);
			assertThat(status.getTerm()).isPositive();
		});
	}

	@Test
	void remoteClientCanWriteAndReadThroughTheClusterPort() {
		JRaftClusterServer leader = cluster.leader();
		try (NetworkConnector connector = new NetworkConnector(TestCluster.NAME, "a-client",
				TransportSettings.DEFAULT)) {
			Connection connection = connector.connect(leader.address());
			Loopback.ask(connection);
			TestClient client = new TestClient(connection);
			client.apply(TestClient.put("over/the/wire", "v"));
			assertThat(client.read("over/the/wire")).isEqualTo("v");
		}
	}

	@Test
	void leadershipIsTransferredOnDemand() {
		JRaftClusterServer before = cluster.leader();
		ServerAddress address = before.address();
		TestClient.await(before.transferLeadership(Duration.ofSeconds(10)));
		JRaftClusterServer after = cluster.leader();
		assertThat(after.address()).isNotEqualTo(address);
		// So far, only a majority is sure to know the new leader. Wait for all servers,
		// because later tests may query any of them.
		Awaitility.await()
			.until(() -> cluster.servers()
				.stream()
				.map(JRaftClusterServer::view)
				.allMatch((view) -> after.address().equals(view.leader()) && view.status() == ClusterStatus.AVAILABLE));
		assertThat(before.view().role()).isEqualTo(RaftRole.FOLLOWER);
		TestClient.of(after).apply(TestClient.put("after/transfer", "v"));
	}

	@Test
	void onlyTheLeaderKnowsTheReplicationLag() {
		JRaftClusterServer leader = cluster.leader();
		JRaftClusterServer cut = cluster.followers().get(0);
		cluster.links().isolate(cut.address());
		for (int i = 0; i < 20; i++) {
			TestClient.of(leader).apply(TestClient.put("lag/" + i, "v"));
		}
		assertThat(leader.stats().replicationLag().get(cut.address())).isGreaterThanOrEqualTo(20);
		cluster.links().heal();
		Awaitility.await()
			.until(() -> leader.stats().replicationLag(),
					(lag) -> lag.size() == 2 && lag.values().stream().allMatch((behind) -> behind == 0));
		assertThat(cut.stats().replicationLag()).isEmpty();
	}

	@Test
	void followerCannotTransferLeadership() {
		assertThat(cluster.followers().get(0).transferLeadership(Duration.ofSeconds(1))).isCompletedExceptionally();
	}

}
