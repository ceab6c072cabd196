package io.submarine.cluster.internal.server.replicated;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.Configuration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.server.raft.JRaftNodes;

import static io.submarine.cluster.internal.server.replicated.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * JRaft confirms a read with the new voters alone. That gives a stale result if a
 * majority of the old voters does not overlap with them and elects another leader.
 */
@Tag("server")
class ReadsDuringMembershipChangeTests {

	@AutoClose
	private final TestCluster cluster = new TestCluster();

	@Test
	void leaderWithOnlyTheNewVotersDoesNotReturnAValueThatTheOldVotersHaveReplaced() {
		// The long timeout keeps the old leader in office until the test has ended.
		this.cluster.customizer = (settings) -> settings.electionTimeout(Duration.ofSeconds(20));
		this.cluster.bootstrap("abcde");
		JRaftClusterServer leader = this.cluster.leader();
		List<JRaftClusterServer> followers = this.cluster.followers();
		List<JRaftClusterServer> removed = followers.subList(1, 4);
		Node node = leader.currentNode();
		// The write commits the end of the bootstrap, so that the next change can start.
		eventually().until(() -> JRaftNodes.hasConfiguration(node, 5, false));
		this.cluster.put("k", "old");
		this.cluster.links()
			.separateWhile(removed.stream().map(JRaftClusterServer::address).toList(),
					() -> JRaftNodes.hasConfiguration(node, 2, true));

		node.changePeers(new Configuration(
				Stream.of(leader, followers.get(0)).map((server) -> server.node().getNodeId().getPeerId()).toList()),
				null);
		eventually().until(() -> JRaftNodes.hasConfiguration(followers.get(0).currentNode(), 2, true));
		removed.forEach((server) -> JRaftNodes.loseLeader(server.currentNode(), Duration.ofMillis(400)));
		eventually().until(() -> removed.stream()
			.anyMatch((server) -> server.currentNode().isLeader()
					&& TestClient.await(TestClient.of(server).submit(TestClient.put("k", "new"))).hasCommand()));

		CallReply reply = TestClient.of(leader)
			.call(TestClient.get("k", Query.Consistency.LINEARIZABLE).setTimeoutMillis(1000));
		assertThat(reply.hasRefusal()).as("%s", reply).isTrue();
		assertThat(node.isLeader()).as("the old leader has not noticed its successor").isTrue();
	}

}
