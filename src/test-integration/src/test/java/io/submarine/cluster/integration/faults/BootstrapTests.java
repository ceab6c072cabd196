package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.CrashPoint;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** Kills servers at arbitrary points while they bootstrap a cluster. */
@ExtendWith(SharedCluster.class)
class BootstrapTests {

	private static final int ROUNDS = FaultForm.choose(1, 30);

	private static final int KILLS = 3;

	private static final int CALLS = 20;

	/** A server needs about half of this time to start and be promoted to voter. */
	private static final int BOOTSTRAP_MILLIS = 3000;

	private final ClusterProcesses cluster;

	private final LeaderLog leaders;

	BootstrapTests(ClusterProcesses cluster) {
		this.cluster = cluster;
		this.leaders = new LeaderLog(cluster);
	}

	@Test
	void serversKilledAtRandomDuringBootstrapEventuallyFormOneCluster() throws Exception {
		long seed = ThreadLocalRandom.current().nextLong();
		System.out.println("Seed of the kills: " + seed);
		Random random = new Random(seed);
		for (int round = 0; round < ROUNDS; round++) {
			Workload load = beginWithoutData();
			for (int kill = 0; kill < KILLS; kill++) {
				// Any moment will do, so there is no condition to wait for.
				Thread.sleep(random.nextInt(BOOTSTRAP_MILLIS));
				int killed = random.nextInt(3);
				this.cluster.process(killed).kill();
				this.cluster.restart(killed);
			}
			for (int server = 0; server < 3; server++) {
				this.cluster.awaitStatus(server, "AVAILABLE");
			}
			check(load);
		}
	}

	@Test
	@LongFormOnly
	void bootstrapCompletesAfterAllServersCrashAtAnyStep() throws Exception {
		for (CrashPoint point : CrashPoint.ofChangeTo(3).toList()) {
			for (int server = 0; server < 3; server++) {
				this.cluster.process(server).kill();
				this.cluster.faults(server).haltAt(point);
			}
			Workload load = beginWithoutData();
			Set<Integer> crashed = new HashSet<>();
			Awaitility.await(point.toString()).atMost(ClusterProcesses.LIMIT).until(() -> {
				IntStream.range(0, 3)
					.filter((server) -> !this.cluster.process(server).isAlive() && crashed.add(server))
					.forEach(this.cluster::restart);
				return crashed.size() == 3;
			});
			this.cluster.awaitVoters(0, 1, 2);
			check(load);
		}
	}

	private Workload beginWithoutData() throws IOException {
		this.cluster.wipe(0, 1, 2);
		this.leaders.check();
		this.cluster.launch(0, 1, 2);
		return new Workload().start(this.cluster.client("client"), 1, 1);
	}

	private void check(Workload load) throws InterruptedException, IOException {
		load.awaitProgress(CALLS);
		ClusterMetadataTemplate client = this.cluster.client("checker");
		load.endAndCheck(client);
		assertThat(client.put("bootstrapped", true).version()).as("nothing is left of an earlier cluster").isEqualTo(1);
		assertThat(client.get("bootstrapped", Boolean.class)).contains(true);
		assertThat(this.leaders.check()).isNotEmpty();
		this.cluster.closeClients();
	}

}
