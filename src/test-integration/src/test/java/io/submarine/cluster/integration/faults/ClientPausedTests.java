package io.submarine.cluster.integration.faults;

import java.time.Duration;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.LeaseHolderMain;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.awaitility.Awaitility.await;

/** Pauses a client process until its lease expires, and then resumes the process. */
@ExtendWith(SharedCluster.class)
class ClientPausedTests {

	private static final String KEY = "lease-of-a-paused-client";

	private static final Duration LIMIT = Duration.ofSeconds(60);

	private final ClusterProcesses cluster;

	ClientPausedTests(ClusterProcesses cluster) {
		this.cluster = cluster;
	}

	@Test
	void leasedEntryExpiresDuringThePauseAndIsRecreatedWithANewLeaseAfterward() {
		ClusterMetadataTemplate client = this.cluster.client("client");
		OwnedProcess holder = this.cluster.startClient(LeaseHolderMain.class, "paused", KEY);
		await("the entry").atMost(LIMIT).until(() -> isThere(client));
		long first = client.getEntry(KEY, Long.class).orElseThrow().leaseId();
		holder.pause();
		await("the end of the lease").atMost(LIMIT).until(() -> !isThere(client));
		holder.resume();
		await("the entry under another lease").atMost(LIMIT)
			.until(() -> client.getEntry(KEY, Long.class).filter((entry) -> entry.leaseId() != first).isPresent());
	}

	private static boolean isThere(ClusterMetadataTemplate client) {
		return client.get(KEY, Long.class).isPresent();
	}

}
