package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.ThreadId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that JRaft's locks do not block callers. JRaft holds the node lock while it
 * fsyncs a vote or connects to a dead peer.
 */
@Tag("server")
class LockedNodeTests {

	@TempDir
	private Path root;

	@Test
	void serverCallsDoNotBlockTheCallingThreadWhileTheRaftNodeIsLocked() {
		try (TestCluster cluster = new TestCluster(this.root, 1).start()) {
			JRaftClusterServer server = cluster.leader();
			TestClient client = TestClient.of(server);
			long lease = client.grant(Duration.ofMinutes(1));
			Lock lock = (Lock) ReflectionTestUtils.getField(server.currentNode(), NodeImpl.class, "writeLock");
			List<CompletableFuture<CallReply>> replies;
			lock.lock();
			try {
				replies = TestClient.await(CompletableFuture.supplyAsync(() -> {
					server.reachableServers();
					server.stats();
					assertThat(server.transferLeadership(Duration.ofSeconds(1))).isNotDone();
					return List.of(client.send(TestClient.get("key", Query.Consistency.LINEARIZABLE)), client
						.send(CallRequest.newBuilder().setKeepAlive(KeepAlive.newBuilder().addLeaseIds(lease))));
				}, Thread.ofPlatform()::start));
				assertThat(replies).noneMatch(CompletableFuture::isDone);
			}
			finally {
				lock.unlock();
			}
			assertThat(TestClient.await(replies.get(0)).hasQuery()).isTrue();
			assertThat(TestClient.await(replies.get(1)).hasKeepAlive()).isTrue();
		}
	}

	@Test
	void readDoesNotBlockTheCallingThreadWhileALaggingFollowersReplicatorIsLocked() {
		try (TestCluster cluster = new TestCluster(this.root, 3, TestCluster.STEADY).start()) {
			JRaftClusterServer leader = cluster.leader();
			JRaftClusterServer behind = cluster.followers().get(0);
			ReplicatorGroup replicators = (ReplicatorGroup) ReflectionTestUtils.getField(leader.currentNode(),
					NodeImpl.class, "replicatorGroup");
			ThreadId replicator = replicators.getReplicator(behind.node().getNodeId().getPeerId());
			behind.stop();
			for (int entry = 0; entry < 4 * RaftStorageFactory.ENTRIES_IN_MEMORY; entry++) {
				cluster.put("key", "v");
			}
			List<CompletableFuture<CallReply>> replies;
			TestClient client = TestClient.of(leader);
			replicator.lock();
			try {
				replies = TestClient.await(CompletableFuture.supplyAsync(
						() -> List.of(client.send(TestClient.get("key", Query.Consistency.LINEARIZABLE))),
						Thread.ofPlatform()::start));
			}
			finally {
				replicator.unlock();
			}
			assertThat(TestClient.await(replies.get(0)).hasQuery()).isTrue();
		}
	}

}
