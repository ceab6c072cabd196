package io.submarine.cluster.internal.server.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.Message;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.internal.server.replicated.TestCluster;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Restarts a follower during a change from two voters to one. The test acts as the other
 * voter, which is the leader. If JRaft treated the whole log as committed at startup, the
 * follower would ignore the leader's commit index and apply nothing.
 */
@Tag("server")
class StartupCommitIndexTests {

	private static final long TERM = 100;

	private static final EntryMeta NO_OP = EntryMeta.newBuilder()
		.setTerm(TERM)
		.setType(EntryType.ENTRY_TYPE_NO_OP)
		.build();

	private TestCluster cluster;

	private JRaftClusterServer server;

	private PeerId leader;

	private LogId last;

	@BeforeEach
	void startTheChange(@TempDir Path root) {
		this.cluster = new TestCluster(root, 2, (settings) -> settings.electionTimeout(Duration.ofMinutes(1)));
		this.cluster.start().close();
		this.server = this.cluster.first();
		this.server.start();
		String self = node().getServerId().toString();
		this.leader = node().voters()
			.stream()
			.filter((voter) -> !voter.toString().equals(self))
			.findAny()
			.orElseThrow();
		this.last = node().storage().lastLogId();
		append(EntryMeta.newBuilder()
			.setTerm(TERM)
			.setType(EntryType.ENTRY_TYPE_CONFIGURATION)
			.addPeers(self)
			.addAllOldPeers(List.of(self, this.leader.toString()))
			.build());
	}

	@AfterEach
	void stop() {
		this.cluster.close();
	}

	@Test
	void logWithOneNewVoterIsNotTreatedAsCommitted() {
		restart();
		commitAndAwaitApplied();
	}

	@Test
	void logAfterASnapshotWithOneNewVoterIsNotTreatedAsCommitted() {
		// The log is compacted only up to the previous snapshot.
		for (int snapshots = 0; snapshots < 2; snapshots++) {
			commitAndAwaitApplied();
			assertThat(this.server.takeSnapshot()).succeedsWithin(TestCluster.TIMEOUT);
			append(NO_OP);
		}
		restart();
		assertThat(node().storage().lastConfiguration().getId().getIndex()).as("the index of the snapshot")
			.isEqualTo(this.last.getIndex() - 1);
		commitAndAwaitApplied();
	}

	private JRaftNode node() {
		return JRaftNodes.of(this.server.node());
	}

	private void restart() {
		this.cluster.close();
		this.server.start();
	}

	private void append(EntryMeta entry) {
		send(request().addEntries(entry).setCommittedIndex(0).build());
		this.last = new LogId(this.last.getIndex() + 1, TERM);
	}

	private void commitAndAwaitApplied() {
		send(request().setCommittedIndex(this.last.getIndex()).build());
		Awaitility.await()
			.atMost(TestCluster.TIMEOUT)
			.untilAsserted(() -> assertThat(node().getLastAppliedLogIndex()).isEqualTo(this.last.getIndex()));
	}

	private AppendEntriesRequest.Builder request() {
		return AppendEntriesRequest.newBuilder()
			.setGroupId(TestCluster.NAME)
			.setServerId(this.leader.toString())
			.setPeerId(node().getServerId().toString())
			.setTerm(TERM)
			.setPrevLogIndex(this.last.getIndex())
			.setPrevLogTerm(this.last.getTerm());
	}

	private void send(AppendEntriesRequest request) {
		CompletableFuture<Message> response = new CompletableFuture<>();
		new AppendEntriesProcessor(Runnable::run, Runnable::run).processRequest(request, new RpcRequestClosure(null) {

			@Override
			public void sendResponse(Message message) {
				response.complete(message);
			}

		});
		assertThat(response).succeedsWithin(TestCluster.TIMEOUT)
			.matches((message) -> ((AppendEntriesResponse) message).getSuccess());
	}

}
