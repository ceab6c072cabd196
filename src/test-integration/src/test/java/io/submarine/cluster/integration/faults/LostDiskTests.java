package io.submarine.cluster.integration.faults;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Kills a server and restarts it with an empty data directory, as happens with a new disk
 * or a container without a volume.
 */
@ExtendWith(SharedCluster.class)
class LostDiskTests {

	private static final int LOSSES = FaultForm.choose(2, 100);

	private static final int CALLS = 30;

	private final ClusterProcesses cluster;

	LostDiskTests(ClusterProcesses cluster) {
		this.cluster = cluster;
	}

	@Test
	void wipedServerRejoinsAutomaticallyAndNoAcknowledgedWriteIsLost() throws Exception {
		ClusterMetadataTemplate client = this.cluster.client("client");
		Workload load = new Workload().start(client, 4, 1);
		int first = this.cluster.leader();
		for (int loss = 0; loss < LOSSES; loss++) {
			load.awaitProgress(CALLS);
			// Wipe the leader in even rounds, and cycle through all servers in odd
			// rounds.
			int lost = (loss % 2 == 0) ? this.cluster.leader() : (first + loss / 2) % 3;
			startWithoutData(lost);
		}
		load.awaitProgress(CALLS);
		load.endAndCheck(client);
		assertThat(new LeaderLog(this.cluster).check()).isNotEmpty();
	}

	private void startWithoutData(int server) {
		this.cluster.wipe(server);
		this.cluster.restart(server);
		this.cluster.awaitStatus(server, "AVAILABLE");
		int id = IdentityFile.read(this.cluster.dataDirectory(server)).id();
		this.cluster.awaitAnswer(this.cluster.leader(), "servers", "id=%s, voter=true".formatted(id));
	}

}
