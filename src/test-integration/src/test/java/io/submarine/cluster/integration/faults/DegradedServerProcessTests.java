package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.time.Duration;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.Query;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Verifies that a server that is degraded but still running does not block the cluster
 * and recovers automatically.
 */
class DegradedServerProcessTests extends ClusterUnderLoad {

	@Test
	void leaderWhoseDiskHangsIsReplacedAndRejoinsWhenTheDiskRecovers() throws IOException {
		int sick = this.cluster.leader();
		this.cluster.faults(sick).setDiskHangs(true);
		long begin = System.nanoTime();
		this.cluster.leaderBut(sick);
		this.client.put("key", "with the next leader");
		DocumentedTime.DEGRADED_LEADER.assertKept("a write after the leader's disk began to hang", begin,
				System.nanoTime());
		awaitProgress();
		this.cluster.awaitLogged(sick, "not completed a write");
		this.cluster.faults(sick).setDiskHangs(false);
		this.cluster.awaitVoters(0, 1, 2);
		this.cluster.awaitCaughtUp(sick);
	}

	/**
	 * The test runs several rounds, because the OutOfMemoryError hits a random thread.
	 */
	@Test
	void leaderThatRunsOutOfHeapForAMomentRecovers() throws IOException {
		this.cluster.awaitVoters(0, 1, 2);
		for (int round = 0; round < FaultForm.choose(2, 10); round++) {
			int sick = this.cluster.leader();
			assertThat(this.cluster.ask(sick, "exhaust")).isEqualTo("released");
			long begin = System.nanoTime();
			this.client.withTimeout(Duration.ofSeconds(60)).put("key", round);
			DocumentedTime.DEGRADED_LEADER.assertKept("a write after the leader's heap was full", begin,
					System.nanoTime());
			awaitProgress();
			this.cluster.awaitVoters(0, 1, 2);
			this.cluster.awaitCaughtUp(sick);
		}
	}

	@Test
	void serverInAOneWayPartitionBecomesReadOnlyWithoutBlockingWritesAndLaterRecovers() throws IOException {
		for (boolean leads : new boolean[] { false, true }) {
			this.cluster.awaitVoters(0, 1, 2);
			int sick = leads ? this.cluster.leader() : this.cluster.follower();
			this.cluster.faults(sick).setCallsDropped(true);
			long begin = System.nanoTime();
			this.cluster.leaderBut(sick);
			this.client.put("key", leads);
			DocumentedTime.DEGRADED_LEADER.assertKept("a write after a one-way cut", begin, System.nanoTime());
			await().atMost(ClusterProcesses.LIMIT).until(() -> {
				// Send a read, because a server calls the leader only when it has a
				// request to serve.
				var _ = this.cluster.probe(sick)
					.send(CallRequest.newBuilder()
						.setId(1)
						.setQuery(Query.newBuilder().setGet(Get.newBuilder().setKey("key")))
						.build());
				return this.cluster.status(sick).equals("READ_ONLY");
			});
			awaitProgress();
			this.cluster.faults(sick).setCallsDropped(false);
			this.cluster.awaitStatus(sick, "AVAILABLE");
		}
	}

}
