package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.FutureTask;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a server completes a vote in progress before it shuts down. JRaft would
 * otherwise log an error.
 */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class OrderlyStopTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final InjectedFaults faults = new InjectedFaults();

	private final TestCluster cluster;

	OrderlyStopTests(@TempDir Path root) {
		this.cluster = new TestCluster(root, 3, (settings) -> settings.electionTimeout(Duration.ofMinutes(1))
			.customizeNodeOptions(this.faults::install));
	}

	@AfterEach
	void stop() {
		this.faults.heal();
		this.cluster.close();

	}

	@Test
	void voteInFlightIsStoredBeforeTheNodeStops(CapturedOutput output) {
		JRaftClusterServer leader = this.cluster.start().leader();
		JRaftClusterServer voter = this.cluster.followers().get(0);
		JRaftClusterServer other = this.cluster.followers().get(1);
		NodeImpl node = (NodeImpl) voter.currentNode();
		String candidate = leader.node().getNodeId().getPeerId().toString();
		// Before it votes, JRaft unlocks the node and waits until the log is on disk.
		this.faults.hang(voter, "appendEntries");
		this.cluster.put("key", "value");
		long last = leader.node().getLastLogIndex();
		await().atMost(TIMEOUT).until(() -> node.getLastLogIndex() >= last);
		this.cluster.links().isolate(voter.address());
		FutureTask<RequestVoteResponse> vote = new FutureTask<>(
				() -> (RequestVoteResponse) node.handleRequestVoteRequest(RequestVoteRequest.newBuilder()
					.setGroupId(node.getGroupId())
					.setServerId(candidate)
					.setPeerId(node.getServerId().toString())
					.setTerm(100)
					.setLastLogIndex(1000)
					.setLastLogTerm(99)
					.setPreVote(false)
					.build()));
		Thread voting = start(vote);
		await().atMost(TIMEOUT).until(() -> waitsIn(voting, "getLastLogId"));

		Thread stopping = start(node::shutdown);
		await().atMost(TIMEOUT).until(() -> waitsIn(stopping, "tryLock") || !stopping.isAlive());
		this.faults.heal();

		assertThat(vote).succeedsWithin(TIMEOUT).returns(true, RequestVoteResponse::getGranted);
		voter.stop();
		other.stop();
		assertThat(output).doesNotContain("failed to persist votedFor");
	}

	private static Thread start(Runnable task) {
		Thread thread = new Thread(task);
		thread.start();
		return thread;
	}

	private static boolean waitsIn(Thread thread, String method) {
		return Arrays.stream(thread.getStackTrace()).anyMatch((frame) -> frame.getMethodName().equals(method))
				&& thread.getState() != Thread.State.RUNNABLE;
	}

}
