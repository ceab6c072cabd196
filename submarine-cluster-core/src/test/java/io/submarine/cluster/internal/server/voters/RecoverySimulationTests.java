package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.internal.server.voters.SimulatedContainer.Release;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Simulates failures and deployments that occur before all instances have learned about
 * an automatic recovery. Random faults rarely produce such long sequences.
 */
class RecoverySimulationTests extends InstanceScenarios {

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void dataSurvivesIfTheRecoveringInstanceIsLostBeforeItCopiesTheData(boolean survivorMissesRecovery) {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			platform.voters = 5;
			SimulatedDeployment deployment = new SimulatedDeployment(platform, 6);
			deployment.settle();
			deployment.paused = true;
			List<SimulatedNetwork.Entry> written = writesOfFirstDataSet(platform);
			platform.runSeconds(3, 4);
			SimulatedContainer standby = standbys(platform).get(0);
			List<SimulatedContainer> voters = platform.shuffledVoters();
			voters.subList(2, 5).forEach((voter) -> voter.loseMachine(Duration.ZERO));
			platform.copyTime = Duration.ofHours(1);
			platform.runUntil("a voter recovers the cluster", () -> platform.dataSets.size() == 2);
			int recovering = isInSecondDataSet(voters.get(0)) ? 0 : 1;
			SimulatedContainer survivor = voters.get(1 - recovering);
			if (survivorMissesRecovery) {
				platform.cutOff(survivor);
			}
			platform.runUntil("the reachable instances join the recovered cluster",
					() -> isInSecondDataSet(standby) && (survivorMissesRecovery || isInSecondDataSet(survivor)));
			voters.get(recovering).loseMachine(Duration.ZERO);
			platform.copyTime = Duration.ZERO;
			platform.cutOff();
			platform.settle(() -> true);
			assertThat(platform.leader().disk.log).containsAll(written);
		});
	}

	@Test
	void clusterOverrulesAMistakenRecoveryAfterAllOfItsInstancesWereReplaced() {
		afterLongUptime(4, (platform, deployment) -> {
			deployment.paused = true;
			platform.checksDataSets = false;
			List<SimulatedContainer> voters = platform.shuffledVoters();
			SimulatedContainer misled = standbys(platform).get(0);
			misled.wrongDns = List.of(misled.address);
			platform.cutOff(misled);
			platform.runUntil("the standby recovers the cluster", () -> isInSecondDataSet(misled));
			for (SimulatedContainer voter : voters) {
				SimulatedContainer replacement = platform.create(Release.FIRST);
				platform.runUntil("the new pod is ready", replacement::isReady);
				voter.delete();
				platform.runUntil("the old pod is replaced", () -> voter.isGone() && replacement.hasVote());
			}
			platform.runSeconds(5, 10);
			List<SimulatedNetwork.Entry> written = writesOfFirstDataSet(platform);
			misled.wrongDns = null;
			platform.cutOff();
			platform.runUntil("one data set is left",
					() -> platform.containers.stream()
						.map((pod) -> pod.disk.identity.dataSet())
						.distinct()
						.count() == 1);
			platform.abandonWrites();
			deployment.settle();
			assertThat(platform.leader().disk.log).containsAll(written);
		});
	}

	private static boolean isInSecondDataSet(SimulatedContainer pod) {
		return SimulatedNetwork.number(pod.disk.identity.dataSet()) == 2;
	}

	private static List<SimulatedNetwork.Entry> writesOfFirstDataSet(SimulatedPlatform platform) {
		return platform.dataSets.get(0).committed.stream().filter((entry) -> entry.voters == null).toList();
	}

}
