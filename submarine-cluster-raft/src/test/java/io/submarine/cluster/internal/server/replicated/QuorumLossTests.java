package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class QuorumLossTests {

	@TempDir
	private Path root;

	private TestCluster cluster;

	private JRaftClusterServer last;

	@AfterEach
	void stop() {
		this.cluster.close();
	}

	/** Stops two of three servers. */
	private void loseQuorum(boolean localReads, boolean keepLeader) {
		this.cluster = new TestCluster(this.root, 3, (settings) -> settings.localReadsWithoutQuorum(localReads))
			.start();
		JRaftClusterServer leader = this.cluster.leader();
		this.cluster.put("kept", "v");
		this.last = keepLeader ? leader : this.cluster.followers().get(0);
		Awaitility.await().until(() -> this.last.local().localGet("kept") != null);
		List<JRaftClusterServer> others = this.cluster.servers()
			.stream()
			.filter((server) -> server != this.last)
			.toList();
		others.forEach((server) -> this.cluster.links().isolate(server.address()));
		others.forEach(JRaftClusterServer::stop);
	}

	private void awaitWarning(CapturedOutput output, String status) {
		Awaitility.await()
			.untilAsserted(() -> assertThat(output)
				.containsPattern("WARN .* at %s is %s".formatted(this.last.address(), status)));
	}

	@Test
	void serverWithoutQuorumServesOnlyLocalReadsAndReportsTheirStaleness(CapturedOutput output) {
		loseQuorum(true, true);
		TestCluster.awaitStatus(this.last, ClusterStatus.READ_ONLY);
		assertThat(this.last.view().detail()).contains("no leader");
		awaitWarning(output, "READ_ONLY: there is no leader.*; start the missing servers or check the network");
		CallReply reply = TestClient.of(this.last).call(TestClient.get("kept", Query.Consistency.LOCAL));
		assertThat(reply.getQuery().getGet().hasEntry()).isTrue();
		assertThat(reply.getQuery().getStalenessMillis()).isGreaterThanOrEqualTo(1000);
		assertThat(this.last.local().localReadRefusal()).isNull();
		assertThat(TestClient.of(this.last).call(TestClient.get("kept", Query.Consistency.LINEARIZABLE)).getRefusal())
			.satisfies((refusal) -> assertThat(refusal.getCode()).isEqualTo(Refusal.Code.NO_QUORUM));
		assertThat(TestClient.await(TestClient.of(this.last).submit(TestClient.put("a", "b"))).getRefusal().getCode())
			.isEqualTo(Refusal.Code.NO_QUORUM);
	}

	@Test
	void serverCanBeConfiguredToRejectLocalReadsUntilTheQuorumIsRestored(CapturedOutput output) {
		loseQuorum(false, false);
		TestCluster.awaitStatus(this.last, ClusterStatus.UNAVAILABLE);
		awaitWarning(output, "UNAVAILABLE: there is no leader");
		assertThat(TestClient.of(this.last).call(TestClient.get("kept", Query.Consistency.LOCAL)).getRefusal())
			.satisfies((refusal) -> assertThat(refusal.getCode()).isEqualTo(Refusal.Code.NO_QUORUM));
		assertThat(this.last.local().localReadRefusal()).isNotNull();
		this.cluster.links().heal();
		this.cluster.servers().forEach(JRaftClusterServer::start);
		TestCluster.awaitStatus(this.last, ClusterStatus.AVAILABLE);
		assertThat(TestClient.of(this.last).read("kept")).isEqualTo("v");
	}

	@Test
	void serverWithoutQuorumFailsOpenChangeFeedsAndRejectsNewOnes() {
		loseQuorum(true, false);
		TestReader reader = TestReader.open(this.last, "", 1);
		Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> reader.failure() != null);
		TestCluster.awaitStatus(this.last, ClusterStatus.READ_ONLY);
		TestReader late = TestReader.open(this.last, "", 1);
		Awaitility.await().until(() -> late.failure() != null && !late.failure().sent());
	}

	@Test
	void pendingReadIsRejectedWhenLeaderAndQuorumAreLostSimultaneously() {
		this.cluster = new TestCluster(this.root, 3, (settings) -> settings.quorumLossAfter(Duration.ofSeconds(1)))
			.start();
		this.last = this.cluster.followers().get(0);
		this.cluster.servers()
			.stream()
			.filter((server) -> server != this.last)
			.forEach((server) -> this.cluster.links().isolate(server.address()));
		CallReply reply = TestClient.of(this.last)
			.call(TestClient.get("any", Query.Consistency.LINEARIZABLE).setTimeoutMillis(20_000));
		assertThat(reply.getRefusal().getCode()).isEqualTo(Refusal.Code.NO_QUORUM);
	}

	@Test
	void restartedServerKnowsItsTermBeforeItKnowsALeader() {
		this.cluster = new TestCluster(this.root, 3).start();
		long term = this.cluster.leader().view().term();
		this.cluster.servers().forEach(JRaftClusterServer::stop);
		this.last = this.cluster.servers().get(0);
		this.last.start();
		assertThat(this.last.view().leader()).isNull();
		assertThat(this.last.view().term()).isPositive().isGreaterThanOrEqualTo(term);
	}

	@Test
	void serverThatHasSeenNoLeaderSinceStartupServesNoReads() {
		this.cluster = new TestCluster(this.root, 3);
		JRaftClusterServer alone = this.cluster.servers().get(0);
		alone.start();
		assertThat(alone.view().status()).isEqualTo(ClusterStatus.STARTING);
		CallReply reply = TestClient.of(alone).call(TestClient.get("any", Query.Consistency.LOCAL));
		assertThat(reply.getRefusal().getCode()).isEqualTo(Refusal.Code.UNAVAILABLE);
		assertThat(TestClient.of(alone)
			.call(TestClient.get("any", Query.Consistency.LINEARIZABLE).setTimeoutMillis(200))
			.getRefusal()
			.getCode()).isEqualTo(Refusal.Code.TIMED_OUT);
	}

}
