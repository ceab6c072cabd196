package io.submarine.cluster.internal.server;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.server.raft.JRaftNodes;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.submarine.cluster.internal.server.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Partitions one of two voters at each stage of a membership change in real JRaft. If the
 * log of that voter allows it to take over, the leader must neither commit nor confirm
 * anything without it.
 */
@Tag("server")
class TwoVoterPartitionTests {

	@AutoClose
	private final TestCluster cluster = new TestCluster();

	@ParameterizedTest(name = "{0} to {1} voters, {2}")
	@CsvSource({ "2, 3, COPYING", "2, 3, JOINT", "2, 3, FINAL", "3, 2, JOINT", "3, 2, FINAL", "2, 1, JOINT",
			"2, 1, FINAL" })
	void atMostOneSideOfAPartitionServesRequestsAtEachStageOfAMembershipChange(int before, int after, Stage stage) {
		start('a');
		this.cluster.awaitVoters("a");
		String voters = "abc".substring(0, before);
		voters.chars().skip(1).forEach((name) -> start((char) name));
		this.cluster.awaitVoters(voters);
		this.cluster.put("before");
		char first = this.cluster.leaderName();
		String followers = voters.replace(String.valueOf(first), "");
		ServerRuntime leader = this.cluster.runtime(first);
		ServerRuntime second = this.cluster.runtime(followers.charAt(0));
		CompletableFuture<Void> partitioned = new CompletableFuture<>();
		// The condition is evaluated before each message, so the log entry that starts
		// the stage never reaches the second voter.
		this.cluster.links().cutWhile((receiver) -> {
			if (!partitioned.isDone() && stage.isReached(leader, after)) {
				this.cluster.links().isolate(second.address());
				partitioned.complete(null);
			}
			return false;
		});
		if (after > before) {
			start('c');
		}
		else {
			this.cluster.server(followers.charAt(followers.length() - 1)).applicationStopping();
		}
		assertThat(partitioned).succeedsWithin(Duration.ofSeconds(30));
		TestClient client = TestClient.of(this.cluster.server(first));
		long dataSet = leader.voters().dataSet();
		CompletableFuture<CallReply> read = client
			.send(TestClient.get("before", Query.Consistency.LINEARIZABLE).setDataSet(dataSet));
		CompletableFuture<CallReply> write = client
			.send(CallRequest.newBuilder().setCommand(TestClient.put("during", "v")).setDataSet(dataSet));
		boolean mayTakeOver = second.node()
			.loggedVoters()
			.describe(second.node().node().getNodeId().getPeerId(), LogPosition.NONE, 0)
			.inEveryQuorum();
		assertThat(mayTakeOver).isEqualTo(before == 2 && stage != Stage.FINAL);
		boolean written = TestClient.await(write).hasCommand();
		if (mayTakeOver) {
			assertThat(TestClient.await(read).hasQuery()).as("the leader has confirmed a read").isFalse();
			assertThat(written).as("the leader has committed a write").isFalse();
			eventually().until(() -> this.cluster.tables.readCluster().dataSet() > dataSet);
		}
		this.cluster.links().heal();
		eventually().ignoreExceptions().untilAsserted(() -> {
			char current = this.cluster.leaderName();
			assertThat(this.cluster.has(current, written ? "during" : "before")).isTrue();
			assertThat(this.cluster.state(current).get(Keys.POSSIBLE_DATA_LOSS)).isNull();
		});
	}

	@Test
	void leaderContinuesTheHistoryIfTheSecondVoterIsLostWhileAThirdIsAdded() {
		start('a');
		this.cluster.awaitVoters("a");
		start('b');
		this.cluster.awaitVoters("ab");
		long revision = this.cluster.put("before");
		long history = this.cluster.state('a').history();
		ServerRuntime leader = this.cluster.runtime('a');
		this.cluster.disconnected = "b";
		this.cluster.links().cutWhile((receiver) -> {
			if (Stage.JOINT.isReached(leader, 3)) {
				this.cluster.links().isolate(this.cluster.address('b'));
			}
			return false;
		});
		start('c');
		eventually().until(() -> this.cluster.tables.readCluster().dataSet() > history);
		this.cluster.awaitVoters("ac");
		assertThat(this.cluster.state('a').history()).isEqualTo(history);
		assertThat(this.cluster.put("after")).isEqualTo(revision + 1);
	}

	private void start(char name) {
		this.cluster.startInstance(name).applicationReady();
	}

	enum Stage {

		COPYING, JOINT, FINAL;

		boolean isReached(ServerRuntime leader, int voters) {
			if (this == COPYING) {
				return !leader.voters().newcomers().isEmpty();
			}
			return JRaftNodes.hasConfiguration(leader.node().node(), voters, this == JOINT);
		}

	}

}
