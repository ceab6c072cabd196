package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.function.BiConsumer;

import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that a cluster in database mode does little while nothing changes, and still
 * reacts promptly to a change.
 */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class QuietClusterSimulationTests {

	@Test
	void unchangedReportsAreConfirmedOnlyOftenEnoughToRemainValid() {
		quietCluster(4, (cluster, leader) -> {
			cluster.reportRequests = 0;
			cluster.faults = () -> assertThat(leader.reports.since(cluster.nanoTime() - ServerReports.VALID_NANOS))
				.hasSize(4);
			cluster.runSeconds(9);
			// Each of two followers receives six requests, and the standby receives four.
			assertThat(cluster.reportRequests).isEqualTo(16);
		});
	}

	@Test
	void changedReportOfAFollowerReachesTheLeaderWithinOneRound() {
		quietCluster(3, (cluster, leader) -> {
			DatabaseNode follower = cluster.followers().get(0).node;
			follower.diskStalled = true;
			cluster.run(Duration.ofMillis(750));
			assertThat(leader.reports.since(leader.createdNanos).get(follower.address).getDiskStalled()).isTrue();
		});
	}

	@Test
	void changedReportOfTheLeaderReachesTheFollowersWithinOneRound() {
		quietCluster(3, (cluster, leader) -> {
			leader.diskStalled = true;
			cluster.run(Duration.ofMillis(750));
			assertThat(cluster.running())
				.allMatch((node) -> node.reports.since(node.createdNanos).get(leader.address).getDiskStalled());
		});
	}

	@Test
	void soleVoterRequestsNoTicksUntilAnotherInstanceAppears() {
		quietCluster(1, (cluster, leader) -> {
			leader.turn();
			assertThat(leader.driver.tick()).isEqualTo(Long.MAX_VALUE);
			cluster.start(1);
			assertThat(leader.driver.tick()).isLessThan(ServerReports.VALID_NANOS);
		});
	}

	@Test
	void promotedVoterObtainsItsLeaseWithoutWaitingForTheNextRegularPoll() {
		quietCluster(2, (cluster, leader) -> {
			DatabaseProcess added = cluster.add();
			cluster.await(() -> added.node != null && added.node.driver.hasVote());
			cluster.run(DatabaseSimulation.ROUND);
			assertThat(added.poller.lease().isHeld(leader.driver.dataSet())).isTrue();
		});
	}

	@Test
	void newInstanceJoinsSoonAfterTheLeaderHasSeenItsRow() {
		quietCluster(3, (cluster, leader) -> {
			DatabaseProcess added = cluster.add();
			cluster.await(() -> cluster.leader().poller.tables().running().size() == 3);
			long seenMillis = cluster.wallMillis();
			cluster.await(added.node::isClient);
			assertThat(cluster.wallMillis() - seenMillis).isLessThanOrEqualTo(1_750);
		});
	}

	private static void quietCluster(int instances, BiConsumer<DatabaseSimulation, DatabaseNode> scenario) {
		DatabaseSimulation.simulate(Seeds.count(30), (cluster) -> {
			cluster.start(instances);
			cluster.run(Duration.ofMillis(cluster.random.nextInt(8_000, 12_000)));
			scenario.accept(cluster, cluster.leader().node);
		});
	}

}
