package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when a new instance concludes that no server is left, which lets its application
 * start without the cluster.
 */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class GoneServersSimulationTests {

	private static final long SEEDS = Seeds.count(40) / 10;

	@Test
	void instancesThatStartTogetherNoticeARecentCrashWithinSeconds() {
		scenario((cluster) -> {
			cluster.start(1 + cluster.random.nextInt(3)).forEach(DatabaseProcess::crash);
			List<DatabaseProcess> added = Stream.generate(cluster::add).limit(1 + cluster.random.nextInt(8)).toList();
			cluster.runSeconds(6);
			for (int second = 0; second < 25; second++) {
				assertThat(added).allMatch((process) -> process.poller.areServersGone());
				cluster.runSeconds(1);
			}
			cluster.settle();
			assertThat(added).noneMatch((process) -> process.poller.areServersGone());
		});
	}

	@Test
	void serverThatRenewsIsNeverConsideredGone() {
		scenario((cluster) -> {
			cluster.start(1);
			assertNeverGone(cluster, cluster.add());
		});
	}

	@Test
	void serverThatHasLostItsQuorumIsNeverConsideredGone() {
		scenario((cluster) -> {
			cluster.start(3).subList(0, 2).forEach(DatabaseProcess::crash);
			cluster.runSeconds(cluster.random.nextInt(10));
			assertNeverGone(cluster, cluster.add());
		});
	}

	@Test
	void startupWaitsForATakeoverThatIsAllowedImmediately() {
		scenario((cluster) -> {
			cluster.usesLocks = false;
			assertNeverGone(cluster, cluster.add());
			cluster.processes.forEach(DatabaseProcess::stop);
			cluster.await(cluster.processes::isEmpty);
			assertNeverGone(cluster, cluster.add());
		});
	}

	private static void assertNeverGone(DatabaseSimulation cluster, DatabaseProcess process) {
		for (int i = 0; i < 450; i++) {
			cluster.run(Duration.ofMillis(100));
			assertThat(process.poller.areServersGone()).isFalse();
		}
	}

	private static void scenario(Consumer<DatabaseSimulation> scenario) {
		DatabaseSimulation.simulate(SEEDS, scenario);
	}

}
