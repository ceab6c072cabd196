package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import io.submarine.cluster.internal.server.lifecycle.ServerLifecycle;
import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

	@ParameterizedTest
	@CsvSource({ "3, 2, 30, 25", "3, 3, 30, 25", "3, 5, 30, 25", "1, 2, 30, 25", "3, 2, 60, 55", "3, 3, 15, 15" })
	void workFinishesOnEveryInstanceWhenAllInstancesStopTogether(int voters, int instances, int timeout, int work) {
		scenario((cluster) -> {
			cluster.voters = voters;
			cluster.shutdownTimeout = Duration.ofSeconds(timeout);
			List<DatabaseProcess> all = cluster.start(instances);
			DatabaseProcess busy = cluster.followers().get(cluster.random.nextInt(instances - 1));
			busy.stopAfterWork(Duration.ofSeconds(work));
			all.stream()
				.filter((process) -> process != busy)
				.forEach((process) -> cluster.after(Duration.ofMillis(cluster.random.nextInt(750)),
						() -> process.stopAfterWork(Duration.ofSeconds(cluster.random.nextInt(12)))));
			cluster.await(() -> !busy.isFinishingWork());
			assertThat(cluster.processes).anyMatch(DatabaseProcess::serves);
			assertThat(cluster.longestPauseMillis).isLessThanOrEqualTo(2_000);
			cluster.runSeconds(5);
			assertFinalBackupAndRestart(cluster);
		});
	}

	@Test
	void lastServerWaitsForAClientThatAnnouncesItsShutdownASecondLater() {
		scenario((cluster) -> {
			cluster.clients = 1;
			DatabaseProcess server = cluster.start(1).get(0);
			server.stopAfterWork(Duration.ZERO);
			cluster.runSeconds(1);
			cluster.leavingClients = 1;
			cluster.runSeconds(24);
			assertThat(server.serves()).isTrue();
			cluster.leavingClients = 0;
			cluster.runSeconds(1);
			assertFinalBackupAndRestart(cluster);
		});
	}

	@Test
	void lastServerDoesNotWaitForAClientThatKeepsRunning() {
		scenario((cluster) -> {
			cluster.clients = 1;
			cluster.start(1).get(0).stopAfterWork(Duration.ZERO);
			cluster.runSeconds(4);
			assertFinalBackupAndRestart(cluster);
		});
	}

	@ParameterizedTest
	@CsvSource({ "2, 0, 28", "4, 0, 28", "2, 160, 18" })
	void finalBackupPrecedesTheEndOfTheGracePeriodAlthoughAnInstanceNeverFinishes(int instances, long megabytes,
			int seconds) {
		scenario((cluster) -> {
			cluster.dataBytes = megabytes * 1_000_000;
			List<DatabaseProcess> all = cluster.start(instances);
			DatabaseProcess streaming = cluster.followers().get(cluster.random.nextInt(instances - 1));
			streaming.stopAfterWork(Duration.ofHours(1));
			all.forEach(DatabaseProcess::stop);
			cluster.runSeconds(seconds);
			streaming.crash();
			assertFinalBackupAndRestart(cluster);
		});
	}

	@Test
	void slowCopyToALateSuccessorDoesNotDelayTheFinalBackupBeyondTheGracePeriod() {
		scenario((cluster) -> {
			cluster.start(2);
			DatabaseProcess leader = cluster.leader();
			DatabaseProcess streaming = cluster.followers().get(0);
			cluster.copyTime = Duration.ofMinutes(1);
			streaming.stopAfterWork(Duration.ofHours(1));
			leader.stop();
			cluster.after(Duration.ofSeconds(cluster.random.nextInt(10, 24)), cluster::add);
			cluster.runSeconds(29);
			assertThat(leader.isRunning()).isFalse();
			streaming.crash();
			cluster.settle();
		});
	}

	private static void assertFinalBackupAndRestart(DatabaseSimulation cluster) {
		assertThat(cluster.processes).isEmpty();
		assertThat(cluster.tables.readCluster().releasedAt().exists()).as("final backup").isTrue();
		cluster.start(1);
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
