package io.submarine.cluster.internal.server.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import io.submarine.cluster.internal.protocol.CommitNotice;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.internal.server.replicated.TestCluster;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;

/**
 * Tests one server of a cluster of three. The other servers are stopped, so there is no
 * leader.
 */
@Tag("server")
class JRaftNodeTests {

	private static TestCluster cluster;

	private static JRaftClusterServer server;

	private JRaftNode node;

	private List<PeerId> others;

	@BeforeAll
	static void startOnce(@TempDir Path root) {
		cluster = new TestCluster(root, 3, (settings) -> settings.electionTimeout(Duration.ofMinutes(1)));
		cluster.start().close();
		server = cluster.first();
	}

	@BeforeEach
	void start() {
		server.start();
		this.node = JRaftNodes.of(server.node());
		this.others = this.node.voters().stream().filter((voter) -> !voter.equals(this.node.getServerId())).toList();
		// The election timeout only starts to run once the node has detected that the
		// other servers are down.
		long started = System.nanoTime();
		Awaitility.await().until(() -> this.node.timeoutStartNanos() - started < 0);
	}

	@AfterEach
	void stop() {
		server.stop();
	}

	private static long nextTerm() {
		return server.view().term() + 1;
	}

	private boolean preVote(PeerId candidate, long lastLogIndex) {
		return preVote(candidate, lastLogIndex, (lastLogIndex > 0) ? 99 : 0);
	}

	private boolean preVote(PeerId candidate, long lastLogIndex, long lastLogTerm) {
		RequestVoteRequest request = RequestVoteRequest.newBuilder()
			.setGroupId(this.node.getGroupId())
			.setServerId(candidate.toString())
			.setPeerId(this.node.getServerId().toString())
			.setTerm(100)
			.setLastLogIndex(lastLogIndex)
			.setLastLogTerm(lastLogTerm)
			.setPreVote(true)
			.build();
		return ((RequestVoteResponse) this.node.handlePreVoteRequest(request)).getGranted();
	}

	private void follow(long term) {
		this.node.handleAppendEntriesRequest(AppendEntriesRequest.newBuilder()
			.setGroupId(this.node.getGroupId())
			.setServerId(this.others.get(0).toString())
			.setPeerId(this.node.getServerId().toString())
			.setTerm(term)
			.setPrevLogIndex(0)
			.setPrevLogTerm(0)
			.setCommittedIndex(0)
			.build(), null);
	}

	/** Stores a log entry through the processor, as if it came from the leader. */
	private void store(long term) {
		LogId last = this.node.writeLocked(() -> Objects.requireNonNull(this.node.storage()).lastLogId());
		RpcContext leader = mock();
		new AppendEntriesProcessor(Runnable::run, Runnable::run).handleRequest(leader,
				AppendEntriesRequest.newBuilder()
					.setGroupId(this.node.getGroupId())
					.setServerId(this.others.get(0).toString())
					.setPeerId(this.node.getServerId().toString())
					.setTerm(term)
					.setPrevLogIndex(last.getIndex())
					.setPrevLogTerm(last.getTerm())
					.setCommittedIndex(0)
					.addEntries(EntryMeta.newBuilder().setTerm(term).setType(EntryType.ENTRY_TYPE_NO_OP))
					.build());
		then(leader).should(timeout(10_000)).sendResponse(any());
	}

	private CommitNotice notice(int leader, long term, long index) {
		return CommitNotice.newBuilder()
			.setLeader(this.others.get(leader).toString())
			.setTerm(term)
			.setIndex(index)
			.build();
	}

	private boolean commits(CommitNotice notice) {
		return this.node.writeLocked(() -> this.node.commit(notice));
	}

	@Test
	void commitNoticeThatOvertakesItsLogEntryTakesEffectOnceTheEntryIsStored() {
		long term = nextTerm();
		long index = this.node.getLastLogIndex() + 1;
		this.node.commits.receive(notice(0, term, index));
		this.node.commits.receive(notice(0, term, index - 1));
		store(term);
		Awaitility.await().until(() -> this.node.getLastAppliedLogIndex() == index);
	}

	@Test
	void commitNoticeAppliesOnlyToTheLogOfItsLeaderAndTerm() {
		long term = nextTerm();
		store(term);
		long index = this.node.getLastLogIndex();
		assertThat(commits(notice(1, term, index))).as("a leader of another data set").isFalse();
		follow(term + 1);
		assertThat(commits(notice(0, term + 1, index))).as("a leader with another log").isFalse();
		store(term + 1);
		assertThat(commits(notice(0, term + 1, index))).isTrue();
	}

	@Test
	void preVoteThatIsGrantedAfterTheLeaderHasReturnedStartsNoElection() {
		long term = nextTerm();
		follow(term);
		this.node.handlePreVoteResponse(this.others.get(1), term,
				RequestVoteResponse.newBuilder().setTerm(term).setGranted(true).build());
		assertThat(this.node.getNodeState()).isEqualTo(State.STATE_FOLLOWER);
	}

	@Test
	void onlyTheFirstOfTwoConsecutiveGrantedPreVotesResetsTheElectionTimeout() {
		long start = this.node.timeoutStartNanos();
		assertThat(preVote(this.others.get(0), 1000)).isTrue();
		long yielded = this.node.timeoutStartNanos();
		assertThat(yielded - start).isPositive();
		assertThat(preVote(this.others.get(1), 1000)).isTrue();
		assertThat(this.node.timeoutStartNanos()).isEqualTo(yielded);
	}

	@ParameterizedTest
	@CsvSource({ "127.0.0.0, STATE_FOLLOWER", "127.0.0.9, STATE_CANDIDATE" })
	void onlyTheLowerAddressBecomesCandidateWhenTwoNodesGrantEachOtherPreVotes(String rival, State expected) {
		assertThat(preVote(new PeerId(rival, 1, 5), 1000)).isTrue();
		long term = server.view().term();
		this.node.handlePreVoteResponse(this.others.get(0), term,
				RequestVoteResponse.newBuilder().setTerm(term).setGranted(true).build());
		assertThat(this.node.getNodeState()).isEqualTo(expected);
	}

	@Test
	void rejectedPreVoteDoesNotResetTheElectionTimeout() {
		long start = this.node.timeoutStartNanos();
		assertThat(preVote(this.others.get(0), 0)).isFalse();
		assertThat(this.node.timeoutStartNanos()).isEqualTo(start);
	}

	/** The node may have missed the membership change that added the candidate. */
	@Test
	void unknownCandidateIsGrantedAPreVoteOnlyIfItsLogIsUpToDate() {
		PeerId unknown = new PeerId("127.0.0.1", 1, 5);
		assertThat(preVote(unknown, 0)).isFalse();
		assertThat(preVote(unknown, 1000)).isTrue();
	}

	@Test
	void electionTimeoutIsShorterWhenTheLeaderIsDown() {
		assertThat(this.node.getOptions().getElectionTimeoutMs()).isEqualTo(60_000);
		this.node.leaderDown();
		assertThat(this.node.isLeaderDown()).isTrue();
		assertThat(this.node.getOptions().getElectionTimeoutMs()).isEqualTo(937);
	}

	@Test
	void followerThatHasJustHeardFromItsLeaderRejectsAPreVote() {
		long term = nextTerm();
		follow(term);
		assertThat(preVote(this.others.get(1), 1000, term)).isFalse();
		this.node.leaderDown();
		assertThat(preVote(this.others.get(1), 1000, term)).isTrue();
	}

	@Test
	void leaderIsTreatedAsDownWhenACandidateHasLogEntriesFromALaterTerm() {
		follow(nextTerm());
		assertThat(preVote(this.others.get(1), 0)).isFalse();
		assertThat(this.node.isLeaderDown()).isFalse();
		assertThat(preVote(this.others.get(1), 1000)).isTrue();
		assertThat(this.node.isLeaderDown()).isTrue();
	}

	@Test
	void leaderProbeReportsRefusedConnectionsOnlyForAStoppedServer() {
		assertThat(LeaderProbe.refusesConnections(server.address(), 5_000)).isFalse();
		assertThat(LeaderProbe.refusesConnections(PeerIds.address(this.others.get(0)), 5_000)).isTrue();
	}

	/**
	 * Otherwise, a candidate that keeps requesting votes but cannot win would delay this
	 * node's election forever.
	 */
	@Test
	void grantedPreVoteDoesNotResetTheElectionTimeoutOfANodeThatAvoidsLeadership() {
		server.avoidLeadership(true);
		long start = this.node.timeoutStartNanos();
		assertThat(preVote(this.others.get(0), 1000)).isTrue();
		assertThat(this.node.timeoutStartNanos()).isEqualTo(start);
	}

	@Test
	void nodeThatAvoidsLeadershipWaitsLongerBeforeStartingAnElection() {
		long start = this.node.timeoutStartNanos();
		server.avoidLeadership(true);
		assertThat(this.node.timeoutStartNanos()).isGreaterThan(start);
		server.avoidLeadership(false);
		assertThat(this.node.timeoutStartNanos()).isEqualTo(start);
	}

}
