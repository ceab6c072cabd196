package io.submarine.cluster.internal.server.replicated;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.EnumOutter.ReadOnlyType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.protocol.LeaderClaims;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.TermQuery;
import io.submarine.cluster.internal.server.raft.JRaftNodes;

import static io.submarine.cluster.internal.server.replicated.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * With three voters, the leader and one follower confirm a read.
 */
@Tag("server")
class ShortReadsTests {

	private static final int READS = 200;

	@AutoClose
	private final TestCluster cluster = new TestCluster();

	private final InjectedFaults faults = new InjectedFaults();

	private JRaftClusterServer leader;

	private List<JRaftClusterServer> followers;

	@BeforeEach
	void start() {
		// The long timeouts keep an isolated leader in office, and the requests to it
		// pending, until the test has ended.
		this.cluster.customizer = (usual) -> usual.electionTimeout(Duration.ofSeconds(9))
			.stallTimeout(Duration.ofMinutes(1))
			.customizeNodeOptions((options) -> {
				this.faults.install(options);
				options.setRpcDefaultTimeout(9_000);
			});
		this.cluster.bootstrap("abc");
		this.leader = this.cluster.leader();
		this.followers = this.cluster.followers();
		this.cluster.put("k", "old");
	}

	@AfterEach
	void heal() {
		this.faults.heal();
		this.cluster.links().heal();
	}

	@Test
	void followerReadsWithoutHeartbeatsAndLeaderWithOneHeartbeat() {
		assertThat(heartbeatsForReadsOn(this.followers.getFirst())).isLessThan(READS / 10);
		// A busy machine makes the followers slow, so that the leader asks both.
		eventually().until(() -> heartbeatsForReadsOn(this.leader), (sent) -> sent >= READS && sent < READS * 3 / 2);
	}

	private int heartbeatsForReadsOn(JRaftClusterServer server) {
		int before = this.cluster.links().heartbeats();
		for (int read = 0; read < READS; read++) {
			assertThat(TestClient.of(server).read("k")).isEqualTo("old");
		}
		return this.cluster.links().heartbeats() - before;
	}

	@Test
	void leaderReadsAndRenewsLeasesWithEitherFollowerButNotAlone() {
		TestClient client = TestClient.of(this.leader);
		long lease = client.grant(Duration.ofMinutes(1));
		for (JRaftClusterServer silent : this.followers) {
			client.read("k");
			this.cluster.links().isolate(silent.address());
			assertThat(client.read("k")).isEqualTo("old");
			assertThat(client.keepAlive(lease).hasKeepAlive()).isTrue();
			this.cluster.links().heal();
		}
		this.cluster.links().isolate(this.leader.address());
		CallReply reply = client.call(TestClient.get("k", Query.Consistency.LINEARIZABLE).setTimeoutMillis(300));
		assertThat(reply.hasRefusal()).as("%s", reply).isTrue();
	}

	@Test
	void onlyTheRequestOfAVoterInTheSameTermIsAConfirmation() {
		PeerId voter = this.followers.getFirst().node().getNodeId().getPeerId();
		PeerId withNewDisk = new PeerId(voter.getEndpoint(), voter.getIdx() ^ 1);
		long term = this.leader.view().term();
		this.cluster.links().isolate(this.leader.address());
		assertThat(isConfirmedImmediately(voter, term)).isTrue();
		assertThat(isConfirmedImmediately(voter, term + 1)).isFalse();
		assertThat(isConfirmedImmediately(withNewDisk, term)).isFalse();
	}

	/** The follower would commit its own log up to the index in the response. */
	@Test
	void requestOfAFollowerInAnEarlierTermIsRejected() {
		PeerId voter = this.followers.getFirst().node().getNodeId().getPeerId();
		assertThat(TestClient.await(requestReadIndex(voter, this.leader.view().term() - 1))).isFalse();
	}

	private boolean isConfirmedImmediately(PeerId sender, long term) {
		return requestReadIndex(sender, term).getNow(false);
	}

	private CompletableFuture<Boolean> requestReadIndex(PeerId sender, long term) {
		CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
		ReadIndexRequest request = ReadIndexRequest.newBuilder()
			.setGroupId(this.leader.node().getGroupId())
			.setServerId(sender.toString())
			.setReadOnlyOptions(ReadOnlyType.READ_ONLY_SAFE)
			.addEntries(FollowerTerm.newBuilder().setFollower(sender.toString()).setTerm(term).build().toByteString())
			.build();
		((RaftServerService) this.leader.currentNode()).handleReadIndexRequest(request,
				new RpcResponseClosureAdapter<ReadIndexResponse>() {

					@Override
					public void run(Status status) {
						confirmed.complete(status.isOk() && getResponse().getSuccess());
					}

				});
		return confirmed;
	}

	@Test
	void leaderWithABusyStateMachineDoesNotReturnAValueThatAFollowerHasReplaced() {
		TestClient client = TestClient.of(this.leader);
		this.faults.hang(this.leader, "onSnapshotSave");
		this.leader.currentNode().snapshot(null);
		eventually().until(this.faults::isHanging);
		var _ = client.submit(TestClient.put("k", "new"));
		eventually().until(() -> TestClient.of(this.followers.getFirst()).read("k"), "new"::equals);
		CallReply reply = client.call(TestClient.get("k", Query.Consistency.LINEARIZABLE).setTimeoutMillis(300));
		assertThat(reply.hasRefusal()).as("%s", reply).isTrue();
		reply = client.call(shortRead().setTimeoutMillis(300));
		assertThat(reply.hasRefusal()).as("%s", reply).isTrue();
	}

	@Test
	void clientReadsWithoutHeartbeats() {
		RoutedClusterClient client = this.cluster.newClient("reader");
		Query get = shortRead().getQuery();
		eventually().until(() -> {
			int before = this.cluster.links().heartbeats();
			for (int read = 0; read < READS; read++) {
				assertThat(TestClient.await(client.query("The read", get, Duration.ofSeconds(5))).getGet().hasEntry())
					.isTrue();
			}
			return this.cluster.links().heartbeats() - before;
		}, (sent) -> sent < READS / 2);
	}

	@Test
	void noServerConfirmsTheClaimOfAReplacedLeader() {
		this.cluster.links().isolate(this.leader.address());
		LeaderClaim before = TestClient.of(this.leader).call(shortRead()).getClaim();
		assertThat(before.getDataSet()).isNotZero();
		assertThat(this.cluster.servers()).filteredOn((server) -> confirms(server, before))
			.containsExactlyInAnyOrderElementsOf(this.followers);

		replaceLeader();
		CallReply stale = TestClient.of(this.leader).call(shortRead());
		assertThat(stale.getQuery().getGet().getEntry().getValue().toStringUtf8()).isEqualTo("old");
		assertThat(stale.hasClaim()).isTrue();
		assertThat(this.cluster.servers()).noneMatch((server) -> confirms(server, stale.getClaim()));
	}

	/** One follower becomes the leader, and the other one starts to follow it. */
	@Test
	void readsThatWaitForAFrozenLeaderContinueAsSoonAsItIsReplaced() {
		this.cluster.links().isolate(this.leader.address());
		List<CompletableFuture<CallReply>> reads = this.followers.stream()
			.map((server) -> TestClient.of(server)
				.send(TestClient.get("k", Query.Consistency.LINEARIZABLE).setTimeoutMillis(60_000)))
			.toList();
		replaceLeader();
		assertThat(reads)
			.allSatisfy((read) -> assertThat(read).succeedsWithin(Duration.ofSeconds(3)).matches(CallReply::hasQuery));
	}

	private void replaceLeader() {
		this.followers.forEach((server) -> JRaftNodes.loseLeader(server.currentNode(), Duration.ofMillis(400)));
		eventually().until(() -> this.followers.stream()
			.anyMatch((server) -> TestClient.await(TestClient.of(server).submit(TestClient.put("k", "new")))
				.hasCommand()));
	}

	private static CallRequest.Builder shortRead() {
		return TestClient.get("k", Query.Consistency.LINEARIZABLE).setAsksFollower(true);
	}

	private static boolean confirms(JRaftClusterServer server, LeaderClaim claim) {
		CallReply reply = TestClient.of(server)
			.call(CallRequest.newBuilder().setTermQuery(TermQuery.getDefaultInstance()));
		return reply.hasFollowerTerm() && LeaderClaims.isConfirmed(claim, reply.getFollowerTerm());
	}

}
