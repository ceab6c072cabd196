package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.Query;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a lock never has two holders, even if a new Raft leader is elected very soon
 * after a partition.
 */
@Tag("server")
class LeaseHolderCutOffTests {

	private static final Duration TTL = Duration.ofSeconds(1);

	@TempDir
	private Path root;

	@Test
	void lockIsNotFreedBeforeTheHoldersLeaseExpiresWhenTheLeadersConnectionsAreRejected() {
		try (TestCluster cluster = new TestCluster(this.root, 3).start()) {
			JRaftClusterServer old = cluster.leader();
			List<JRaftClusterServer> others = cluster.followers();
			long lease = TestClient.of(old).grant(TTL);
			Command.Builder lock = TestClient.put("lock", "old holder").toBuilder();
			lock.getPutBuilder().setLeaseId(lease);
			TestClient.of(old).apply(lock.build());
			AtomicLong heldUntil = new AtomicLong(System.nanoTime());
			Awaitility.await().pollInterval(Duration.ofMillis(10)).until(() -> {
				renew(old, lease, heldUntil);
				return others.stream().noneMatch(LeaseHolderCutOffTests::isFree);
			});
			renew(old, lease, heldUntil);
			cluster.reject(old);
			Awaitility.await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(10)).until(() -> {
				renew(old, lease, heldUntil);
				return others.stream().anyMatch(LeaseHolderCutOffTests::isFree);
			});
			long free = System.nanoTime();
			assertThat(Duration.ofNanos(heldUntil.get() - free)).isNegative();
		}
	}

	/**
	 * Renews the lease and measures its TTL from the moment the request was sent, as a
	 * real lock holder does.
	 */
	private static void renew(JRaftClusterServer server, long lease, AtomicLong heldUntil) {
		long sentAt = System.nanoTime();
		var _ = TestClient.of(server)
			.send(CallRequest.newBuilder().setKeepAlive(KeepAlive.newBuilder().addLeaseIds(lease)))
			.thenAccept((reply) -> {
				if (reply.hasKeepAlive() && reply.getKeepAlive().getTtlMillis(0) > 0) {
					heldUntil.accumulateAndGet(sentAt + TTL.toNanos(), Math::max);
				}
			});
	}

	private static boolean isFree(JRaftClusterServer server) {
		CallReply reply = TestClient.of(server).call(TestClient.get("lock", Query.Consistency.LOCAL));
		return reply.hasQuery() && !reply.getQuery().getGet().hasEntry();
	}

}
