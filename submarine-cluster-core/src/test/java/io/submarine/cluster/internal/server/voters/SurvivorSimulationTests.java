package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.submarine.cluster.internal.database.RegistryException;
import io.submarine.cluster.internal.server.voters.VoterNetwork.Disk;
import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.submarine.cluster.internal.server.voters.DatabaseSimulationTests.copyOfDisk;
import static io.submarine.cluster.internal.server.voters.DatabaseSimulationTests.failBackups;
import static io.submarine.cluster.internal.server.voters.DatabaseSimulationTests.once;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when the survivor of two voters continues the history, and when the other voter
 * may return. {@link DatabaseSimulation} checks the safety invariants in all tests.
 */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class SurvivorSimulationTests {

	private static final long SEEDS = Seeds.count(40);

	@Test
	void safetyInvariantsHoldUnderRandomFaultsWithTwoVoters() {
		DatabaseSimulation.simulate(SEEDS, DatabaseFaults::runWithTwoVoters);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void survivorContinuesImmediatelyIfThePortOfTheOtherVoterIsClosed(boolean leaderCrashes) {
		withTwoVoters((cluster, leader, follower) -> {
			cluster.closesPorts = true;
			(leaderCrashes ? leader : follower).crash();
			assertContinued(cluster, 1);
			assertThat(cluster.longestPauseMillis).isLessThanOrEqualTo(1_500);
		});
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void survivorContinuesAfterThreeElectionTimeoutsIfTheOtherVoterDisappearsSilently(boolean leaderCrashes) {
		withTwoVoters((cluster, leader, follower) -> {
			(leaderCrashes ? leader : follower).crash();
			assertContinued(cluster, 1);
			assertThat(cluster.longestPauseMillis).isBetween(3_000L, 4_500L);
		});
	}

	@Test
	void briefPartitionCausesNoTakeover() {
		withTwoVoters((cluster, leader, follower) -> {
			cluster.cutOff(List.of(leader.address));
			cluster.runSeconds(2);
			cluster.cutOff(List.of());
			assertContinued(cluster, 0);
		});
	}

	@Test
	void oneSideOfAPartitionContinuesAndTheOtherVotesAgainAfterItsProbation() {
		withTwoVoters((cluster, leader, follower) -> {
			DatabaseProcess loser = partitionUntilTakeover(cluster);
			cluster.runSeconds(60);
			assertThat(loser.serves()).isFalse();
			assertThat(millisUntilPromotion(cluster, loser)).isBetween(5_000L, 10_000L);
			assertContinued(cluster, 1);
		});
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void pausedVoterDoesNotServeWithItsRemainingLeaseAfterTheOtherHasContinued(boolean leaderPauses) {
		withTwoVoters((cluster, leader, follower) -> {
			DatabaseProcess paused = leaderPauses ? leader : follower;
			paused.reachesDatabase = false;
			paused.freeze(Duration.ofSeconds(8), false);
			cluster.runSeconds(15);
			assertThat(paused.node.hasLease()).isTrue();
			paused.reachesDatabase = true;
			assertContinued(cluster, 1);
		});
	}

	@Test
	void threeInstancesShrinkToOneWithoutALossIfTheCrashesAreFourSecondsApart() {
		DatabaseSimulation.simulate(SEEDS / 2, (cluster) -> {
			cluster.closesPorts = true;
			cluster.start(3);
			cluster.shuffledVoters().get(0).crash();
			cluster.runSeconds(4);
			cluster.shuffledVoters().get(0).crash();
			assertContinued(cluster, 1);
			assertThat(cluster.longestPauseMillis).isLessThanOrEqualTo(1_500);
		});
	}

	@Test
	void lossyLinkCausesOnlyOneTakeover() {
		withTwoVoters((cluster, leader, follower) -> {
			cluster.disrupt(List.of(leader), Duration.ofSeconds(4), Duration.ofSeconds(4), Duration.ofMinutes(3));
			cluster.runSeconds(185);
			assertContinued(cluster, 1);
		});
	}

	@Test
	void loserIsNotPromotedWhileItsResponsesAreLate() {
		withTwoVoters((cluster, leader, follower) -> {
			DatabaseProcess loser = partitionUntilTakeover(cluster);
			cluster.responseDelay = Duration.ofMillis(1_500);
			cluster.cutOff(List.of());
			cluster.runSeconds(60);
			assertThat(loser.node.isClient()).isTrue();
			cluster.responseDelay = Duration.ZERO;
			assertContinued(cluster, 1);
		});
	}

	@Test
	void probationDoublesUpToItsLimitAndStartsAgainAfterAQuietPeriod() {
		withTwoVoters((cluster, leader, follower) -> {
			List<Long> probations = new ArrayList<>();
			for (int quietSeconds : List.of(0, 0, 0, 0, 0, 0, 600)) {
				cluster.runSeconds(quietSeconds);
				follower.reachesDatabase = false;
				partitionUntilTakeover(cluster);
				follower.reachesDatabase = true;
				long millis = millisUntilPromotion(cluster, follower);
				long probation = follower.database.probationMillis();
				assertThat(millis).isBetween(probation, probation + 10_000);
				probations.add(probation / 1_000);
				cluster.settle();
			}
			assertThat(probations).containsExactly(5L, 10L, 20L, 40L, 80L, 80L, 5L);
			assertContinued(cluster, 7);
		});
	}

	@Test
	void onlyVoterThatShutsDownHandsOverToAStandbyOnProbation() {
		withTwoVoters((cluster, leader, follower) -> {
			DatabaseProcess loser = partitionUntilTakeover(cluster);
			DatabaseProcess winner = cluster.leader();
			cluster.responseDelay = Duration.ofMillis(1_250);
			cluster.cutOff(List.of());
			cluster.runSeconds(30);
			assertThat(loser.node.isClient()).isTrue();
			winner.stop();
			cluster.await(() -> !winner.isRunning());
			assertContinued(cluster, 1);
		});
	}

	@Test
	void otherVoterTakesOverAfterTheLeaseIfTheWinnerCrashesBeforeItHasChangedItsFiles() {
		withTwoVoters((cluster, leader, follower) -> {
			leader.reachesDatabase = false;
			follower.beforeInstall = follower::crash;
			cluster.cutOff(List.of(leader.address));
			cluster.await(() -> !follower.isRunning());
			leader.reachesDatabase = true;
			cluster.settle();
			assertThat(cluster.histories).hasSize(2);
			assertThat(cluster.lostWrites).isZero();
			assertThat(cluster.longestPauseMillis).isGreaterThanOrEqualTo(36_000);
		});
	}

	@Test
	void winnerThatCrashesBeforeItHasChangedItsFilesLosesNoWriteIfItReturns() {
		withTwoVoters((cluster, leader, follower) -> {
			follower.beforeInstall = follower::crash;
			leader.crash();
			cluster.await(cluster.processes::isEmpty);
			cluster.add(follower.disk);
			cluster.settle();
			assertThat(cluster.histories).hasSize(2);
			assertThat(cluster.lostWrites).isZero();
		});
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void survivorThatLosesTheDatabaseDuringItsTakeoverContinuesAfterItHasRestartedItsNode(boolean afterRestart) {
		withTwoVoters((cluster, leader, follower) -> {
			if (afterRestart) {
				// A server that starts with data has to prove that it has caught up.
				List.of(leader, follower).forEach(DatabaseProcess::crash);
				cluster.add(leader.disk);
				cluster.add(follower.disk);
				cluster.settle();
			}
			DatabaseProcess survivor = cluster.followers().get(0);
			DatabaseNode first = survivor.node;
			survivor.beforeNodeStop = once(() -> survivor.reachesDatabase = false);
			cluster.leader().crash();
			cluster.await(() -> survivor.node != null && survivor.node != first);
			assertThat(survivor.node.hasCaughtUp()).isFalse();
			survivor.reachesDatabase = true;
			assertContinued(cluster, 1);
			assertThat(cluster.longestPauseMillis).isLessThan(25_000);
		});
	}

	@Test
	void voterThatWasPromotedAMomentAgoContinuesWithoutHavingHeldTheLease() {
		scenario((cluster) -> {
			DatabaseProcess first = cluster.start(1).get(0);
			DatabaseProcess second = cluster.add();
			second.link = (operation, statement) -> (operation.equals("renew") && first.isRunning()) ? false
					: statement.apply(cluster.tables);
			cluster.await(() -> second.disk.voters() != null && second.disk.voters().all().size() == 2);
			first.crash();
			assertContinued(cluster, 1);
			assertThat(cluster.longestPauseMillis).isLessThanOrEqualTo(4_500);
		});
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void oldCopyOfOneOfTwoVotersDoesNotContinueAndRejoins(boolean revisionChanges) {
		withTwoVoters((cluster, leader, follower) -> {
			cluster.writes = revisionChanges;
			// A newer backup would also stop the copy.
			failBackups(leader);
			cluster.runSeconds(2);
			Disk copy = copyOfDisk(follower);
			follower.stop();
			cluster.await(() -> !follower.isRunning());
			cluster.cutOff(List.of(follower.address));
			cluster.add(copy);
			cluster.runSeconds(60);
			assertThat(cluster.served).hasSize(1);
			leader.link = (operation, statement) -> statement.apply(cluster.tables);
			cluster.cutOff(List.of());
			assertContinued(cluster, 0);
		});
	}

	@Test
	void oldCopyOfOneOfTwoVotersBecomesAStandbyIfNoVoterIsMissing() {
		withTwoVoters((cluster, leader, follower) -> {
			Disk copy = copyOfDisk(follower);
			follower.stop();
			cluster.start(2);
			cluster.cutOff(List.of(follower.address));
			DatabaseProcess restored = cluster.add(copy);
			cluster.runSeconds(15);
			cluster.cutOff(List.of());
			assertContinued(cluster, 0);
			assertThat(restored.node.isReady()).isTrue();
		});
	}

	@Test
	void survivorWhoseLogHasLostAcknowledgedWritesWaitsForTheLeaseAndReportsTheLoss() {
		withTwoVoters((cluster, leader, follower) -> {
			failBackups(leader);
			cluster.runSeconds(2);
			int length = follower.disk.log.size();
			cluster.runSeconds(15);
			follower.beforeNodeStop = () -> follower.disk.log.subList(length, follower.disk.log.size()).clear();
			leader.crash();
			cluster.settle();
			assertThat(cluster.histories).hasSize(2);
			assertThat(cluster.reportedLosses).isOne();
		});
	}

	@Test
	void voterThatReturnsAloneAfterBothHaveCrashedStartsANewHistoryWithAllWrites() {
		withTwoVoters((cluster, leader, follower) -> {
			cluster.closesPorts = true;
			List.of(leader, follower).forEach(DatabaseProcess::crash);
			cluster.add((cluster.random.nextBoolean() ? leader : follower).disk);
			cluster.settle();
			assertThat(cluster.histories).hasSize(2);
			assertThat(cluster.reportedLosses).isZero();
			assertThat(cluster.longestPauseMillis).isBetween(36_000L, 45_000L);
		});
	}

	@Test
	void survivorDoesNotContinueIfAThirdVoterIsAddedBeforeItsNodeHasStopped() {
		withTwoVoters((cluster, leader, follower) -> {
			DatabaseProcess third = addUnreadyStandby(cluster);
			// These two keep their lease, and do not notice a change of the row.
			List<DatabaseProcess> others = List.of(leader, third);
			others.forEach((process) -> process.reachesDatabase = false);
			follower.beforeNodeStop = once(() -> {
				cluster.cutOff(List.of());
				third.becomesReady = true;
				cluster.await(() -> follower.disk.voters().all().size() == 3);
				cluster.cutOff(List.of(follower.address));
			});
			cluster.cutOff(List.of(follower.address));
			cluster.runSeconds(15);
			assertThat(leader.disk.voters().all()).contains(third.disk.identity.peer());
			others.forEach((process) -> process.reachesDatabase = true);
			cluster.cutOff(List.of());
			assertContinued(cluster, 0);
		});
	}

	@Test
	void leaderDoesNotServeWithAThirdVoterOfWhichTheSurvivorHasNotHeard() {
		withTwoVoters((cluster, leader, follower) -> {
			DatabaseProcess third = addUnreadyStandby(cluster);
			// The follower receives everything except the joint configuration.
			cluster.delivers = (from, to) -> to != follower.node || from.disk.voters().previous().isEmpty();
			third.becomesReady = true;
			cluster.await(() -> !leader.disk.voters().previous().isEmpty());
			List<DatabaseProcess> others = List.of(leader, third);
			others.forEach((process) -> process.reachesDatabase = false);
			leader.freeze(Duration.ofSeconds(8), false);
			cluster.cutOff(List.of(follower.address));
			cluster.runSeconds(15);
			others.forEach((process) -> process.reachesDatabase = true);
			cluster.delivers = (from, to) -> true;
			cluster.cutOff(List.of());
			assertContinued(cluster, 1);
		});
	}

	@Test
	void leaderContinuesIfTheSecondVoterCrashesWhileAThirdIsAdded() {
		withTwoVoters((cluster, leader, follower) -> {
			cluster.delivers = (from, to) -> to != follower.node || from.disk.voters().previous().isEmpty();
			cluster.add();
			cluster.await(() -> !leader.disk.voters().previous().isEmpty());
			follower.crash();
			assertContinued(cluster, 1);
		});
	}

	@Test
	void voterThatStaysContinuesInsteadOfOneThatIsShuttingDown() {
		withTwoVoters((cluster, leader, follower) -> {
			DatabaseProcess leaving = cluster.random.nextBoolean() ? leader : follower;
			cluster.cutOff(List.of(leaving.address));
			leaving.stopAfterWork(Duration.ofSeconds(20));
			cluster.await(() -> cluster.served.size() == 2);
			assertThat(cluster.leader()).isNotEqualTo(leaving);
		});
	}

	@Test
	void votersElectALeaderAfterAPauseIfTheRowCannotBeReplaced() {
		withTwoVoters((cluster, leader, follower) -> {
			DatabaseNode first = leader.node;
			long unblockedMillis = cluster.wallMillis() + 15_000;
			for (DatabaseProcess process : cluster.processes) {
				process.link = (operation, statement) -> {
					if (operation.equals("replaceCluster") && cluster.wallMillis() < unblockedMillis) {
						throw new RegistryException("Lock wait timeout exceeded", null);
					}
					return statement.apply(cluster.tables);
				};
			}
			follower.freeze(Duration.ofSeconds(6), false);
			cluster.runSeconds(15);
			assertThat(cluster.longestPauseMillis).isBetween(6_000L, 10_000L);
			assertThat(leader.node).as("the Raft node, which a takeover would have stopped").isSameAs(first);
		});
	}

	@Test
	void voterDoesNotContinueWhileTheRemovalOfAThirdVoterIsUncommitted() {
		scenario((cluster) -> {
			cluster.start(3);
			DatabaseProcess leader = cluster.leader();
			List<DatabaseProcess> followers = cluster.followers();
			cluster.delivers = (from, to) -> from != leader.node || from.disk.voters().previous().isEmpty();
			followers.get(0).stopAfterWork(Duration.ofSeconds(20));
			cluster.await(() -> !leader.disk.voters().previous().isEmpty());
			// A newer backup or revision in the database would also stop the leader.
			followers.forEach((process) -> process.reachesDatabase = false);
			cluster.cutOff(List.of(leader.address));
			cluster.runSeconds(15);
			followers.forEach((process) -> process.reachesDatabase = true);
			cluster.delivers = (from, to) -> true;
			cluster.cutOff(List.of());
			assertContinued(cluster, 0);
		});
	}

	@Test
	void newHistoryWaitsForALockThatWasGrantedBeforeTwoSurvivorsContinued() {
		scenario((cluster) -> {
			cluster.lockTtl = Duration.ofMinutes(3);
			DatabaseProcess patient = cluster.add();
			patient.lockTime = Duration.ofMinutes(2);
			cluster.settle();
			DatabaseProcess second = cluster.start(1).get(1);
			patient.crash();
			cluster.await(second::serves);
			DatabaseProcess third = cluster.start(1).get(1);
			second.crash();
			assertContinued(cluster, 2);
			third.crash();
			cluster.start(1);
			assertThat(cluster.histories).hasSize(2);
		});
	}

	private static DatabaseProcess addUnreadyStandby(DatabaseSimulation cluster) {
		DatabaseProcess standby = cluster.add();
		standby.becomesReady = false;
		cluster.runSeconds(10);
		return standby;
	}

	/**
	 * Separates two voters until one of them has continued, and returns the other one.
	 */
	private static DatabaseProcess partitionUntilTakeover(DatabaseSimulation cluster) {
		int dataSets = cluster.served.size();
		cluster.cutOff(List.of(cluster.leader().address));
		cluster.await(() -> cluster.served.size() > dataSets);
		return cluster.followers().get(0);
	}

	/** Heals the network, and measures the time until the loser is a voter again. */
	private static long millisUntilPromotion(DatabaseSimulation cluster, DatabaseProcess loser) {
		long healed = cluster.wallMillis();
		cluster.cutOff(List.of());
		cluster.await(() -> cluster.leader().disk.voters().all().contains(loser.disk.identity.peer()));
		return cluster.wallMillis() - healed;
	}

	/** Waits until the cluster is stable, which must still serve its first history. */
	private static void assertContinued(DatabaseSimulation cluster, int takeovers) {
		cluster.settle();
		assertThat(cluster.acknowledgedWrites()).isPositive();
		assertThat(cluster.histories).as("histories").hasSize(1);
		assertThat(cluster.served).as("data sets").hasSize(1 + takeovers);
		assertThat(cluster.reportedLosses).as("reported losses").isZero();
	}

	private static void withTwoVoters(TwoVoterScenario scenario) {
		scenario((cluster) -> {
			cluster.start(2);
			scenario.run(cluster, cluster.leader(), cluster.followers().get(0));
		});
	}

	private static void scenario(Consumer<DatabaseSimulation> scenario) {
		DatabaseSimulation.simulate(SEEDS / 10, scenario);
	}

	private interface TwoVoterScenario {

		void run(DatabaseSimulation cluster, DatabaseProcess leader, DatabaseProcess follower);

	}

}
