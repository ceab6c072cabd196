package io.submarine.cluster.integration.faults;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A server cannot write a snapshot, but can write its log: the kernel limits the size of
 * its files, and the log is new and small.
 */
@ExtendWith(SharedCluster.class)
class SnapshotFailsTests {

	private final ClusterProcesses cluster;

	SnapshotFailsTests(ClusterProcesses cluster) {
		this.cluster = cluster;
	}

	@Test
	void serverStaysAvailableAndWritesTheNextSnapshot() throws Exception {
		ClusterMetadataTemplate client = this.cluster.client("client");
		for (int i = 0; i < 64; i++) {
			client.put("snapshot/large/" + i, new byte[32 * 1024]);
		}
		int server = this.cluster.follower();
		this.cluster.awaitCaughtUp(server);
		// After a restart, the server writes to a new Raft log file, which stays below
		// the size limit.
		assertThat(this.cluster.process(server).terminate(ClusterProcesses.LIMIT)).isTrue();
		this.cluster.restart(server);
		// The shutdown may have written a snapshot, and the server would skip the next
		// snapshot if the state were unchanged.
		client.put("snapshot/after-restart", "value");
		this.cluster.awaitCaughtUp(server);
		this.cluster.process(server).limitFiles(1 << 20);
		assertThat(this.cluster.snapshot(server)).contains("File too large");
		client.put("snapshot/small", "value");
		this.cluster.awaitCaughtUp(server);
		assertThat(this.cluster.status(server)).isEqualTo("AVAILABLE");
		this.cluster.process(server).unlimitFiles();
		this.cluster.takeSnapshot(server);
		assertThat(this.cluster.process(server).isAlive()).isTrue();
	}

}
