package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that followers that are low on CPU time do not cause an election. */
@Tag("server")
class SlowFollowersTests {

	private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private final ScheduledExecutorService distance = Executors.newSingleThreadScheduledExecutor();

	@TempDir
	private Path root;

	private TestCluster cluster;

	@AfterEach
	void stop() {
		this.cluster.close();
		this.distance.shutdownNow();
	}

	private JRaftClusterServer start(int servers) {
		this.cluster = new TestCluster(this.root, servers, (settings) -> settings.electionTimeout(ELECTION_TIMEOUT));
		this.cluster.start().put("key", "v");
		return this.cluster.leader();
	}

	/** The cluster has two voters, as it does in the middle of a rolling update. */
	@Test
	void leaderKeepsItsTermAndServesReadsIfResponsesTakeOverHalfAnElectionTimeout() {
		JRaftClusterServer leader = start(2);
		long term = leader.view().term();
		DroppableLinks links = this.cluster.links();
		links.delay(ELECTION_TIMEOUT.dividedBy(2).plusMillis(150), this.distance);
		int before = links.heartbeats();
		Awaitility.await().atMost(LIMIT).until(() -> links.heartbeats() > before + 4);
		assertThat(leader.view().term()).isEqualTo(term);
		assertThat(TestClient.of(leader).read("key")).isEqualTo("v");
		assertThat(leader.currentNode().getOptions().getLeaderLeaseTimeoutMs())
			.as("the time until the leader steps down")
			.isGreaterThan(Math.toIntExact(ELECTION_TIMEOUT.multipliedBy(3).toMillis()));
	}

	@Test
	void leaderRejectsPreVoteRequestsFromAFollowerThatWasUnresponsive() {
		JRaftClusterServer leader = start(3);
		JRaftClusterServer follower = this.cluster.followers().get(0);
		PeerId silent = follower.node().getNodeId().getPeerId();
		RequestVoteRequest request = RequestVoteRequest.newBuilder()
			.setPreVote(true)
			.setGroupId(TestCluster.NAME)
			.setServerId(silent.toString())
			.setPeerId(leader.node().getNodeId().getPeerId().toString())
			.setTerm(leader.view().term() + 1)
			.setLastLogTerm(leader.view().term())
			.setLastLogIndex(Long.MAX_VALUE)
			.build();
		this.cluster.links().isolate(follower.address());
		Awaitility.await().atMost(LIMIT).until(() -> {
			assertThat(((RaftServerService) leader.currentNode()).handlePreVoteRequest(request))
				.isInstanceOfSatisfying(RequestVoteResponse.class, (vote) -> assertThat(vote.getGranted()).isFalse());
			return !leader.node().listAlivePeers().contains(silent);
		});
	}

}
