package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.function.Consumer;

import io.submarine.cluster.internal.server.lifecycle.ServerLifecycle;
import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the {@link ServerLifecycle} through shutdowns, failures and restarts that overlap.
 */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class LifecycleSimulationTests {

	private static final long SEEDS = Seeds.count(40) / 10;

	@Test
	void lastServerSavesAllWritesAfterItsRaftNodeHasStopped() {
		scenario((cluster) -> {
			shutDown(cluster, cluster.start(1).get(0));
			assertThat(cluster.tables.readCluster().releasedAt().exists()).isTrue();
			cluster.start(1);
		});
	}

	@Test
	void failedServerStoresItsFinalBackupAtShutdown() {
		scenario((cluster) -> {
			DatabaseProcess last = cluster.start(1).get(0);
			last.portIsInUse = true;
			last.failServer();
			cluster.runSeconds(1);
			shutDown(cluster, last);
			cluster.start(1);
		});
	}

	@Test
	void serverThatCannotRestartAfterATakeoverBacksUpItsDataAtShutdown() {
		scenario((cluster) -> {
			shutDown(cluster, takeOverWithPortInUse(cluster));
			assertThat(cluster.tables.newestBackup().dataSet()).isGreaterThan(cluster.served.get(0));
			cluster.start(1);
		});
	}

	@Test
	void failedRestartAfterATakeoverIsRetried() {
		scenario((cluster) -> {
			takeOverWithPortInUse(cluster).portIsInUse = false;
			cluster.settle();
		});
	}

	@Test
	void shutdownWaitsForARunningTakeover() {
		scenario((cluster) -> {
			cluster.start(2);
			DatabaseProcess survivor = cluster.followers().get(0);
			survivor.beforeInstall = () -> {
				survivor.stop();
				survivor.block(Duration.ofSeconds(15));
			};
			cluster.leader().crash();
			cluster.await(() -> !survivor.isRunning());
			cluster.start(1);
		});
	}

	@Test
	void standbyCanStillBePromotedAfterItsServerHasRestarted() {
		scenario((cluster) -> {
			DatabaseProcess voter = cluster.start(3).get(0);
			DatabaseProcess standby = cluster.start(1).get(3);
			cluster.runSeconds(10);
			standby.failServer();
			cluster.settle();
			shutDown(cluster, voter);
			cluster.settle();
			assertThat(standby.node.driver.hasVote()).isTrue();
		});
	}

	@Test
	void staleDecisionToDiscardTheLocalDataIsIgnoredAfterTheServerRestarts() {
		scenario((cluster) -> {
			DatabaseProcess server = cluster.start(1).get(0);
			DatabaseNode earlier = server.node;
			server.failServer();
			cluster.settle();
			earlier.switchDataSet(earlier.driver.dataSet() + 1, "another instance has taken over");
			cluster.settle();
			assertThat(cluster.served).hasSize(1);
		});
	}

	private static DatabaseProcess takeOverWithPortInUse(DatabaseSimulation cluster) {
		cluster.start(2);
		DatabaseProcess survivor = cluster.followers().get(0);
		survivor.portIsInUse = true;
		cluster.leader().crash();
		cluster.await(() -> survivor.node == null);
		cluster.runSeconds(3);
		return survivor;
	}

	private static void shutDown(DatabaseSimulation cluster, DatabaseProcess process) {
		process.stop();
		cluster.await(() -> !process.isRunning());
	}

	/** Runs a scenario in which no write may be lost or reported as lost. */
	private static void scenario(Consumer<DatabaseSimulation> scenario) {
		DatabaseSimulation.simulate(SEEDS, scenario.andThen((cluster) -> {
			assertThat(cluster.acknowledgedWrites()).isPositive();
			assertThat(cluster.lostWrites).isZero();
			assertThat(cluster.reportedLosses).isZero();
		}));
	}

}
