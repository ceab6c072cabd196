package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.internal.server.voters.SimulatedDeployment.Release;
import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs database mode in a {@link SimulatedDeployment}, which is updated and scaled. */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class RolloutSimulationTests {

	private static final long SEEDS = Seeds.count(15);

	@Test
	void safetyInvariantsHoldUnderRandomFaultsAndTheDeploymentRecoversAfterward() {
		DatabaseSimulation.simulate(SEEDS, (cluster) -> {
			Random random = cluster.random;
			cluster.voters = List.of(1, 2, 3, 3, 3, 5).get(random.nextInt(6));
			cluster.copyTime = Duration.ofSeconds(random.nextBoolean() ? 0 : random.nextInt(8));
			cluster.closesPorts = random.nextBoolean();
			cluster.hasUnreliableDisks = true;
			SimulatedDeployment deployment = new SimulatedDeployment(cluster, random.nextInt(1, 6));
			deployment.chooseRandomStrategy();
			if (random.nextInt(4) > 0) {
				deployment.settle();
			}
			cluster.setUnreliable(random.nextBoolean());
			for (int i = 0; i < 10; i++) {
				cluster.runSeconds(random.nextInt((random.nextInt(8) == 0) ? 50 : 6));
				cluster.await(() -> !cluster.processes.isEmpty());
				injectFault(cluster, deployment);
			}
			cluster.runSeconds(random.nextInt(10));
			cluster.setUnreliable(false);
			cluster.cutOff(List.of());
			deployment.settle();
		});
	}

	@Test
	void rollingUpdateLosesNoWritesWithAnyDeploymentStrategy() {
		losesNothing(1, 4, (cluster, deployment) -> {
			deployment.chooseRandomStrategy();
			deployment.roll();
		});
	}

	@ParameterizedTest
	@CsvSource({ "3, 1, 1, 40", "3, 2, 1, 25", "3, 2, 2, 25", "3, 3, 3, 12", "1, 1, 1, 12", "1, 2, 1, 12" })
	void rollingUpdateWithMuchDataPausesForAtMostTwoSeconds(int voters, int replicas, int maxSurge, int copySeconds) {
		DatabaseSimulation.simulate(SEEDS / 5, (cluster) -> {
			cluster.voters = voters;
			cluster.dataBytes = 64_000_000;
			SimulatedDeployment deployment = new SimulatedDeployment(cluster, replicas);
			deployment.settle();
			cluster.copyTime = Duration.ofSeconds(copySeconds);
			deployment.maxSurge = maxSurge;
			deployment.roll();
			deployment.settle();
			assertThat(cluster.served).as("data sets").hasSize(1);
			assertThat(cluster.longestPauseMillis).isLessThanOrEqualTo(2_000);
			assertNothingWasLost(cluster);
		});
	}

	@Test
	void rollingUpdateThatReusesPodAddressesNeedsNoRecovery() {
		keepsDataSet(1, 4, (cluster, deployment) -> {
			deployment.reusesAddresses = true;
			deployment.roll();
			deployment.settle();
			deployment.roll();
		});
	}

	@Test
	void rollbackToAVersionThatCannotReadTheDataStallsWithoutStoppingAVoter() {
		keepsDataSet(1, 3, (cluster, deployment) -> {
			Release newer = new Release(2, 2);
			deployment.release = newer;
			deployment.settle();
			cluster.await(() -> cluster.leader().node.store().formatLevel() == 2);
			List<DatabaseProcess> voters = cluster.shuffledVoters();
			deployment.release = Release.FIRST;
			cluster.runSeconds(60);
			assertThat(cluster.shuffledVoters()).hasSameElementsAs(voters);
			deployment.release = newer;
		});
	}

	@Test
	void rolloutOfPodsWithTooLittleHeapStallsWithoutStoppingAVoter() {
		keepsDataSet(1, 4, (cluster, deployment) -> {
			List<DatabaseProcess> voters = cluster.shuffledVoters();
			cluster.storeBytes = 1;
			deployment.roll();
			cluster.runSeconds(60);
			assertThat(cluster.shuffledVoters()).hasSameElementsAs(voters);
			cluster.storeBytes = 0;
		});
	}

	@Test
	void rolloutLosesNoWritesIfANewPodNeedsLongerToCatchUpThanTheOldPodWaits() {
		losesNothing(1, 3, (cluster, deployment) -> {
			deployment.hasReadinessProbe = cluster.random.nextBoolean();
			cluster.copyTime = Duration.ofSeconds(cluster.random.nextInt(35, 45));
			deployment.roll();
		});
	}

	@Test
	void rolloutKeepsTheDataOnAtLeastTwoDisksEvenIfNewPodsCatchUpSlowly() {
		keepsDataSet(3, 3, (cluster, deployment) -> {
			// The copy outlasts the time for which a new pod waits for its own promotion.
			cluster.copyTime = Duration.ofSeconds(cluster.random.nextInt(60, 80));
			// A pod that joins just before a copy starts does not wait for that copy.
			deployment.startTime = Duration.ofSeconds(10);
			deployment.roll();
			cluster.await(() -> {
				assertThat(cluster.processes).filteredOn((pod) -> !pod.disk.log.isEmpty()).hasSizeGreaterThan(1);
				return deployment.isComplete();
			});
		});
	}

	@Test
	void evictingAllPodsAtOnceLosesNoWrites() {
		losesNothing(1, 4, (cluster, deployment) -> {
			cluster.processes.forEach(deployment::evict);
		});
	}

	@Test
	void evictingAllPodsWhileTheNewPodCatchesUpLosesNoWrites() {
		losesNothing(1, 1, (cluster, deployment) -> {
			cluster.copyTime = Duration.ofSeconds(cluster.random.nextInt(3, 30));
			deployment.roll();
			cluster.awaitCopy();
			cluster.runSeconds(2);
			cluster.processes.forEach(deployment::evict);
		});
	}

	@ParameterizedTest
	@MethodSource("copyTimesNearTheEndOfTheHandover")
	void evictingAllPodsLosesNoWritesIfTheNewPodCatchesUpAtTheLastMoment(Duration copyTime) {
		DatabaseSimulation.simulate(SEEDS / 7, (cluster) -> {
			// With one voter, the old pod is stopped before the copy starts.
			cluster.voters = cluster.random.nextBoolean() ? 1 : 3;
			SimulatedDeployment deployment = new SimulatedDeployment(cluster, 1);
			deployment.settle();
			cluster.copyTime = copyTime;
			deployment.roll();
			cluster.awaitCopy();
			cluster.runSeconds(cluster.random.nextInt(1, 8));
			cluster.processes.forEach(deployment::evict);
			deployment.settle();
			assertNothingWasLost(cluster);
		});
	}

	static Stream<Duration> copyTimesNearTheEndOfTheHandover() {
		return IntStream.rangeClosed(-18, 2)
			.mapToObj((step) -> PromotionSettings.HANDOVER_TIMEOUT.plusMillis(250L * step));
	}

	private static void injectFault(DatabaseSimulation cluster, SimulatedDeployment deployment) {
		Random random = cluster.random;
		DatabaseProcess pod = cluster.processes.get(random.nextInt(cluster.processes.size()));
		switch (random.nextInt(11)) {
			case 0, 1 -> deployment.evict(pod);
			case 2 -> pod.crash();
			case 3 -> deployment.replicas = random.nextInt(1, 6);
			case 4 -> deployment.roll();
			case 5 -> cluster.shuffledVoters().stream().skip(1).forEach(DatabaseProcess::crash);
			case 6 -> pod.freeze(Duration.ofSeconds(random.nextInt(1, 20)), false);
			case 7 -> cluster.cutOff(List.of(pod.address));
			case 8 -> cluster.cutOff(cluster.shuffledVoters().stream().limit(2).map((voter) -> voter.address).toList());
			default -> cluster.cutOff(List.of());
		}
	}

	private static void keepsDataSet(int minReplicas, int maxReplicas,
			BiConsumer<DatabaseSimulation, SimulatedDeployment> scenario) {
		losesNothing(minReplicas, maxReplicas, scenario.andThen((cluster, deployment) -> {
			deployment.settle();
			assertThat(cluster.served).as("data sets").hasSize(1);
		}));
	}

	private static void losesNothing(int minReplicas, int maxReplicas,
			BiConsumer<DatabaseSimulation, SimulatedDeployment> scenario) {
		DatabaseSimulation.simulate(SEEDS / 5, (cluster) -> {
			SimulatedDeployment deployment = new SimulatedDeployment(cluster,
					cluster.random.nextInt(minReplicas, maxReplicas + 1));
			deployment.settle();
			scenario.accept(cluster, deployment);
			deployment.settle();
			assertNothingWasLost(cluster);
		});
	}

	private static void assertNothingWasLost(DatabaseSimulation cluster) {
		assertThat(cluster.lostWrites).as("lost writes").isZero();
		assertThat(cluster.reportedLosses).as("reported losses").isZero();
	}

}
