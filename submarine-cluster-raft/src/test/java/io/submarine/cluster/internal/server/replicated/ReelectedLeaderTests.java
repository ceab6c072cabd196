package io.submarine.cluster.internal.server.replicated;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import com.alipay.sofa.jraft.Node;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.read.ReadIndexSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A Raft node can lose and regain its leadership before its state machine notices. The
 * leases in that state machine are then outdated, so the server must not renew them.
 */
@Tag("server")
class ReelectedLeaderTests {

	@AutoClose
	private final TestCluster cluster = new TestCluster();

	private final InjectedFaults faults = new InjectedFaults();

	@Test
	void leadershipIsNotConfirmedUntilTheStateMachineHasReachedTheNewTerm() {
		this.cluster.customizer = (usual) -> usual.electionTimeout(Duration.ofSeconds(5))
			.stallTimeout(Duration.ofMinutes(1))
			.customizeNodeOptions(this.faults::install);
		this.cluster.bootstrap("abc");
		char leader = this.cluster.leaderName();
		JRaftClusterServer server = this.cluster.server(leader);
		Node node = server.currentNode();
		Node other = this.cluster.server((leader == 'a') ? 'b' : 'a').currentNode();
		RaftNode raft = this.cluster.runtime(leader).node();
		this.faults.hang(server, "onLeaderStop");
		try {
			transferLeadership(node, other);
			transferLeadership(other, node);
			TestCluster.eventually().until(() -> succeeds(raft::readIndex));
			assertThat(succeeds(raft::confirmLeadership)).isFalse();
		}
		finally {
			this.faults.heal();
		}
		TestCluster.eventually().until(() -> succeeds(raft::confirmLeadership));
	}

	private static void transferLeadership(Node from, Node to) {
		TestCluster.eventually().until(() -> from.transferLeadershipTo(to.getNodeId().getPeerId()).isOk());
		TestCluster.eventually().until(() -> to.isLeader());
	}

	private static boolean succeeds(Consumer<LongConsumer> request) {
		CompletableFuture<Long> index = new CompletableFuture<>();
		request.accept(index::complete);
		return index.join() != ReadIndexSource.FAILED;
	}

}
