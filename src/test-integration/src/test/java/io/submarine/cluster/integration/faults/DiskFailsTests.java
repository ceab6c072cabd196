package io.submarine.cluster.integration.faults;

import java.io.IOException;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The operating system rejects a server's writes, as when a disk is full or its
 * controller fails. The tests cause this by a limit on the size of files, which the
 * kernel checks at each write.
 */
@ExtendWith(SharedCluster.class)
class DiskFailsTests {

	private static final int CALLS = FaultForm.choose(100, 200);

	private static final long MORE_THAN_LOGGING_NEEDS = 256 << 10;

	private final ClusterProcesses cluster;

	DiskFailsTests(ClusterProcesses cluster) {
		this.cluster = cluster;
	}

	@Test
	void followerThatCannotWriteItsLogStopsServingAndRejoinsWhenTheDiskRecovers() throws Exception {
		ClusterMetadataTemplate client = this.cluster.client("client");
		Workload load = new Workload().start(client, 4, 1);
		load.awaitProgress(CALLS);
		int follower = this.cluster.follower();
		this.cluster.process(follower).limitFiles(MORE_THAN_LOGGING_NEEDS);
		submitMoreThanThat(client);
		assertOut(follower);
		load.awaitProgress(CALLS);
		comesBack(follower);
		load.awaitProgress(CALLS);
		load.endAndCheck(client);
	}

	@Test
	void leaderThatCannotWriteItsLogIsReplacedAndRejoinsWhenTheDiskRecovers() throws Exception {
		ClusterMetadataTemplate client = this.cluster.client("client");
		Workload load = new Workload().start(client, 4, 1);
		load.awaitProgress(CALLS);
		int leader = this.cluster.leader();
		this.cluster.process(leader).limitFiles(MORE_THAN_LOGGING_NEEDS);
		submitMoreThanThat(client);
		assertOut(leader);
		this.cluster.leaderBut(leader);
		load.awaitProgress(CALLS);
		comesBack(leader);
		load.awaitProgress(CALLS);
		load.endAndCheck(client);
	}

	private static void submitMoreThanThat(ClusterMetadataTemplate client) {
		for (int i = 0; i < 8; i++) {
			var _ = client.submit("large/" + i, new byte[60_000]);
		}
	}

	/**
	 * Asserts that the server has closed its cluster port and logged the cause and the
	 * remedy, and that its process is still running.
	 */
	private void assertOut(int server) throws IOException {
		this.cluster.awaitLogged(server, "port because the Raft node stopped");
		assertThat(this.cluster.process(server).isAlive()).isTrue();
		assertThat(this.cluster.log(server)).contains("Check the disk");
	}

	private void comesBack(int server) {
		this.cluster.process(server).unlimitFiles();
		this.cluster.awaitCaughtUp(server);
		this.cluster.awaitStatus(server, "AVAILABLE");
	}

}
