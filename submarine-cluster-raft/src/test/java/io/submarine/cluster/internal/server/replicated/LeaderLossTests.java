package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.LongStream;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("server")
class LeaderLossTests {

	@TempDir
	private Path root;

	private TestCluster cluster;

	private final ScheduledExecutorService distance = Executors.newSingleThreadScheduledExecutor();

	@AfterEach
	void stop() {
		this.cluster.close();
		this.distance.shutdownNow();
	}

	private void start(int servers) {
		this.cluster = new TestCluster(this.root, servers).start();
	}

	/**
	 * Retries a put with the same session and request number until the outcome is known,
	 * as a client does.
	 */
	private Reply putOnce(long session, long number, String key, String value) {
		return this.cluster.apply(TestClient.put(key, value).toBuilder().setSession(session).setNumber(number).build());
	}

	@Test
	void acknowledgedWritesSurviveRepeatedLeaderShutdowns() {
		start(3);
		long session = this.cluster.openSession();
		for (int round = 0; round < 3; round++) {
			putOnce(session, round + 1, "round/" + round, "v");
			JRaftClusterServer leader = this.cluster.leader();
			leader.stop();
			JRaftClusterServer next = this.cluster.leader();
			for (int i = 0; i <= round; i++) {
				assertThat(TestClient.of(next).read("round/" + i)).isEqualTo("v");
			}
			leader.start();
			TestCluster.awaitStatus(leader, ClusterStatus.AVAILABLE);
			assertThat(TestClient.of(leader).read("round/" + round)).isEqualTo("v");
		}
	}

	@Test
	void writesInFlightOnSlowLinksKeepTheirOrderWhenTheLeaderIsPartitioned() {
		this.cluster = new TestCluster(this.root, 3);
		this.cluster.links().delay(Duration.ofMillis(50), this.distance);
		long session = this.cluster.start().openSession();
		JRaftClusterServer leader = this.cluster.leader();
		List<Command> sent = new ArrayList<>();
		Awaitility.await()
			.pollInSameThread()
			.pollInterval(Duration.ofMillis(5))
			.atMost(Duration.ofSeconds(30))
			.until(() -> {
				Command next = TestClient.put("far", "v")
					.toBuilder()
					.setSession(session)
					.setNumber(sent.size() + 1L)
					.build();
				sent.add(next);
				var _ = TestClient.of(leader).submit(next);
				return leader.node().getLastLogIndex() - leader.node().getLastCommittedIndex() >= 3;
			});
		this.cluster.links().isolate(leader.address());
		assertThat(sent.stream().map((command) -> this.cluster.apply(command).getPut().getVersion()))
			.containsExactlyElementsOf(LongStream.rangeClosed(1, sent.size()).boxed().toList());
	}

	@Test
	void writesContinueAndAreAppliedExactlyOnceWhenTheLeaderIsPartitioned() {
		start(3);
		long session = this.cluster.openSession();
		Map<String, Long> versions = new HashMap<>();
		for (int number = 1; number <= 60; number++) {
			if (number % 20 == 0) {
				this.cluster.links().heal();
				this.cluster.links().isolate(this.cluster.leader().address());
			}
			String key = "once/" + number % 7;
			Reply reply = putOnce(session, number, key, "v" + number);
			long version = reply.getPut().getVersion();
			assertThat(version).isEqualTo(versions.getOrDefault(key, 0L) + 1);
			versions.put(key, version);
		}
		this.cluster.links().heal();
	}

	@Test
	void retryAtTheNextLeaderReturnsTheFirstResult() {
		start(3);
		long session = this.cluster.openSession();
		Reply first = putOnce(session, 1, "retried", "v");
		TestClient.await(this.cluster.leader().transferLeadership(Duration.ofSeconds(10)));
		assertThat(putOnce(session, 1, "retried", "v")).isEqualTo(first);
	}

	@Test
	void partitionedLeaderReportsAnUnknownOutcomeForAWrite() {
		start(3);
		JRaftClusterServer leader = this.cluster.leader();
		this.cluster.links().isolate(leader.address());
		CallReply reply = TestClient.await(TestClient.of(leader).submit(TestClient.put("unknown", "v")));
		assertThat(reply.getRefusal().getCode()).isEqualTo(Refusal.Code.OUTCOME_UNKNOWN);
	}

	@Test
	void partitionedLeaderRejectsLinearizableReadsEvenBeforeANewLeaderIsElected() {
		start(3);
		JRaftClusterServer leader = this.cluster.leader();
		TestClient.of(leader).apply(TestClient.put("key", "v"));
		this.cluster.links().isolate(leader.address());
		// No new leader has been elected yet. A leader that relied on a clock-based lease
		// would serve this read.
		CallReply reply = TestClient.of(leader)
			.call(TestClient.get("key", Query.Consistency.LINEARIZABLE).setTimeoutMillis(200));
		assertThat(reply.hasRefusal()).isTrue();
	}

	@Test
	void partitionedLeaderRejectsLinearizableReadsAfterANewLeaderIsElected() {
		start(3);
		JRaftClusterServer old = this.cluster.leader();
		this.cluster.links().isolate(old.address());
		JRaftClusterServer next = Awaitility.await()
			.atMost(Duration.ofSeconds(20))
			.until(() -> this.cluster.servers()
				.stream()
				.filter((server) -> server != old && server.address().equals(server.view().leader()))
				.findFirst()
				.orElse(null), (server) -> server != null);
		TestClient.of(next).apply(TestClient.put("newer", "v"));
		CallReply reply = TestClient.of(old)
			.call(TestClient.get("newer", Query.Consistency.LINEARIZABLE).setTimeoutMillis(500));
		assertThat(reply.hasRefusal()).isTrue();
		this.cluster.links().heal();
		TestCluster.awaitStatus(old, ClusterStatus.AVAILABLE);
		assertThat(TestClient.of(old).read("newer")).isEqualTo("v");
	}

	@Test
	void fiveServersTolerateTheLossOfTwo() {
		start(5);
		this.cluster.put("five", "1");
		this.cluster.leader().stop();
		this.cluster.leader().stop();
		this.cluster.put("five", "2");
		assertThat(this.cluster.servers().stream().filter(JRaftClusterServer::isRunning)).hasSize(3)
			.allSatisfy((server) -> assertThat(TestClient.of(server).read("five")).isEqualTo("2"));
	}

	@Test
	void allServersKeepTheirDataOverARestart() {
		start(3);
		for (int i = 0; i < 20; i++) {
			this.cluster.put("kept/" + i, "v" + i);
		}
		this.cluster.servers().forEach(JRaftClusterServer::stop);
		this.cluster.start();
		for (int i = 0; i < 20; i++) {
			assertThat(TestClient.of(this.cluster.servers().get(i % 3)).read("kept/" + i)).isEqualTo("v" + i);
		}
	}

	@Test
	void gracefulLeaderShutdownYieldsANewLeaderBeforeTheElectionTimeout() {
		this.cluster = new TestCluster(this.root, 3, (settings) -> settings.electionTimeout(Duration.ofSeconds(4)))
			.start();
		long begin = System.nanoTime();
		this.cluster.leader().stop();
		this.cluster.leader();
		assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofMillis(3500));
	}

}
