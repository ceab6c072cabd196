package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.voters.SimulatedContainer.Release;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Breaks the assumptions of DNS discovery on a {@link SimulatedPlatform}, and checks that
 * the instances notice the problem, keep their data where they can, and report any loss.
 */
class DnsAssumptionSimulationTests extends InstanceScenarios {

	@Test
	void instancesThatDnsDoesNotListAreNotPromoted() {
		inKubernetes(1, 1, (platform, deployment) -> {
			SimulatedContainer web = platform.leader().container;
			platform.createUnlisted();
			platform.createUnlisted();
			platform.runSeconds(20, 60);
			platform.cutOff(web);
			platform.runSeconds(70, 80);
			platform.cutOff();
			assertThat(platform.voters()).containsExactly(web);
		});
	}

	@Test
	void votersThatDnsStopsListingLoseTheirQuorum() {
		afterLongUptime(3, (platform, deployment) -> {
			deployment.replicas = 1;
			List<SimulatedContainer> voters = platform.shuffledVoters();
			voters.subList(1, 3).forEach((voter) -> voter.listed = false);
			platform.runSeconds(115, 120);
			platform.cutOff(voters.get(0));
			platform.runSeconds(70, 80);
			platform.cutOff();
			deployment.settle();
			assertThat(platform.lostWrites()).isZero();
		});
	}

	@Test
	void instanceThatDnsDoesNotListIsNotSelectedToRecover() {
		afterLongUptime(1, (platform, deployment) -> {
			SimulatedContainer worker = platform.createUnlisted();
			platform.runUntil("the worker is ready", worker::isReady);
			platform.leader().container.loseMachine(Duration.ZERO);
			deployment.settle();
		});
	}

	@Test
	void leavingVoterWaitsForAStandbyThatDnsDoesNotListYet() {
		withManifest(3, (platform, deployment) -> {
			platform.dns.delay(Duration.ofSeconds(25), Duration.ofSeconds(25));
			deployment.paused = true;
			SimulatedContainer added = platform.create(Release.FIRST);
			platform.runUntil("the new pod is ready", added::isReady);
			platform.runSeconds(3, 4);
			follower(platform).delete();
			platform.runUntil("the new pod is promoted", () -> {
				assertThat(platform.voters()).hasSizeGreaterThan(2);
				return added.hasVote();
			});
		});
	}

	@Test
	void clusterThatKeepsItsQuorumOverrulesAMisledStandby() {
		afterLongUptime(4, (platform, deployment) -> {
			SimulatedContainer standby = standbys(platform).get(0);
			List<SimulatedNetwork.Entry> written = mislead(platform, standby);
			platform.cutOff();
			assertFirstDataSetWins(platform, deployment, written);
		});
	}

	@Test
	void clusterThatIsElectingALeaderOverrulesAMisledStandby() {
		afterLongUptime(4, (platform, deployment) -> {
			List<SimulatedContainer> voters = platform.voters();
			List<SimulatedNetwork.Entry> written = mislead(platform, standbys(platform).get(0));
			voters.forEach((voter) -> voter.server.electsSlowly = true);
			voters.stream()
				.map((voter) -> voter.server)
				.filter(SimulatedNode::isLeader)
				.forEach(SimulatedNode::stepDown);
			platform.cutOff();
			platform.run(Duration.ofMillis(4_500));
			platform.running().forEach((server) -> server.electsSlowly = false);
			assertFirstDataSetWins(platform, deployment, written);
		});
	}

	@Test
	void votersThatWereStoppedDuringARecoveryDoNotUndoIt() {
		withStoppedMajority((platform, voters) -> {
			SimulatedInstance survivor = voters.get(0).server;
			assertThat(platform.recoveryRefusal(survivor, List.of())).isNull();
			survivor.recover(survivor.driver.dataSetsToReplace());
			platform.runUntil("the survivor leads", () -> platform.findLeader() != null);
			platform.runSeconds(3, 4);
			platform.checksDataSets = false;
			voters.get(0).crash(Duration.ofSeconds(40));
			voters.subList(1, 3).forEach(SimulatedContainer::start);
			platform.runUntil("the survivor is back", voters.get(0)::runs);
			platform.abandonWrites();
			platform.runSeconds(20, 21);
			platform.abandonWrites();
			platform.settle(() -> true);
			assertThat(SimulatedNetwork.number(platform.leader().disk.identity.dataSet())).isEqualTo(2);
		});
	}

	@Test
	void votersThatWereFrozenDuringARecoveryDoNotUndoIt() {
		afterLongUptime(3, (platform, deployment) -> {
			deployment.paused = true;
			platform.checksDataSets = false;
			SimulatedContainer survivor = follower(platform);
			List<SimulatedContainer> frozen = platform.voters().stream().filter((pod) -> pod != survivor).toList();
			for (SimulatedContainer pod : frozen) {
				pod.pause(Duration.ofSeconds(90));
				pod.listed = false;
			}
			platform.runSeconds(85, 86);
			List<SimulatedNetwork.Entry> written = List.copyOf(platform.dataSets.get(1).committed);
			frozen.forEach((pod) -> pod.listed = true);
			assertSurvivingDataContains(platform, deployment, written);
		});
	}

	@Test
	void outageAfterAMistakenRecoveryDoesNotMakeTheClusterLose() {
		afterLongUptime(4, (platform, deployment) -> {
			List<SimulatedContainer> voters = platform.voters();
			List<SimulatedNetwork.Entry> written = mislead(platform, standbys(platform).get(0));
			voters.forEach((voter) -> voter.pause(Duration.ofSeconds(60)));
			platform.runSeconds(65, 70);
			platform.cutOff();
			assertFirstDataSetWins(platform, deployment, written);
		});
	}

	@Test
	void standbyOfARecoveryWhoseDataIsLostJoinsTheReturningVoters() {
		afterLongUptime(5, (platform, deployment) -> {
			deployment.paused = true;
			platform.checksDataSets = false;
			platform.copyTime = Duration.ofHours(1);
			List<SimulatedContainer> voters = platform.voters();
			List<SimulatedContainer> standbys = standbys(platform);
			List<SimulatedNetwork.Entry> written = List.copyOf(platform.dataSets.get(0).committed);
			for (SimulatedContainer voter : voters) {
				voter.crash(Duration.ofHours(1));
				voter.listed = false;
			}
			platform.runUntil("both standbys belong to the recovered data set", () -> platform.findLeader() != null
					&& standbys.stream().allMatch((pod) -> SimulatedNetwork.number(pod.disk.identity.dataSet()) == 2));
			platform.cutOff(standbys.get(0), standbys.get(1));
			platform.leader().container.loseMachine(Duration.ZERO);
			for (SimulatedContainer voter : voters) {
				voter.start();
				voter.listed = true;
			}
			platform.runUntil("the returning voters have a leader", () -> platform.findLeader() != null);
			platform.cutOff();
			platform.copyTime = Duration.ZERO;
			platform.runUntil("the standby has joined", platform::isSettled);
			assertThat(platform.leader().disk.log).containsAll(written);
		});
	}

	@Test
	void leaderThatObservesDelaysWaitsLongerBeforeItReplacesAVoter() {
		afterLongUptime(4, (platform, deployment) -> {
			List<SimulatedContainer> voters = platform.voters();
			platform.leader().timeoutExtension = Duration.ofSeconds(4);
			follower(platform).pause(Duration.ofSeconds(11));
			platform.events.clear();
			platform.runSeconds(20, 21);
			assertThat(platform.events).noneMatch((event) -> event.contains("changes the voters"));
			assertThat(platform.voters()).isEqualTo(voters);
		});
	}

	private static SimulatedContainer follower(SimulatedPlatform platform) {
		return platform.voters().stream().filter((pod) -> !pod.server.isLeader()).findFirst().orElseThrow();
	}

	@Test
	void standbysThatAreRelayedToEachOtherDoNotRecover() {
		afterLongUptime(5, (platform, deployment) -> {
			List<SimulatedContainer> standbys = standbys(platform);
			for (int i = 0; i < 2; i++) {
				ServerAddress other = standbys.get(1 - i).address;
				standbys.get(i).server.relays = platform.voters()
					.stream()
					.collect(Collectors.toMap((voter) -> voter.address, (voter) -> other));
			}
			platform.cutOff(standbys.get(0), standbys.get(1));
			platform.runSeconds(60, 70);
			assertThat(platform.dataSets).hasSize(1);
		});
	}

	@Test
	void wrongDnsResultOfOneInstanceDoesNotHideTheVoters() {
		afterLongUptime(5, (platform, deployment) -> {
			List<SimulatedContainer> standbys = standbys(platform);
			// The instance with the lower ID is the one that would recover.
			Collections.min(standbys, Comparator.comparingInt((pod) -> pod.disk.identity.id())).wrongDns = standbys
				.stream()
				.map((pod) -> pod.address)
				.toList();
			platform.cutOff(standbys.get(0), standbys.get(1));
			platform.runSeconds(60, 70);
			assertThat(platform.dataSets).hasSize(1);
		});
	}

	@Test
	void ephemeralStandbyDoesNotRecoverVotersWithPersistentStorage() {
		inCompose(3, 3, (platform) -> {
			List<SimulatedContainer> voters = platform.voters();
			platform.create(Release.FIRST).ephemeral = true;
			platform.runSeconds(60, 61);
			voters.forEach((voter) -> voter.crash(Duration.ofSeconds(70)));
		});
	}

	@Test
	void recoveryPrefersTheLatestTermToALongUncommittedLog() {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			platform.voters = 5;
			SimulatedDeployment deployment = new SimulatedDeployment(platform, 5);
			deployment.settle();
			SimulatedContainer former = platform.leader().container;
			platform.cutOffBusyLeader();
			platform.runSeconds(5, 6);
			platform.shuffledVoters()
				.stream()
				.filter((pod) -> pod != former)
				.limit(3)
				.forEach((pod) -> pod.loseMachine(Duration.ZERO));
			platform.cutOff();
			deployment.settle();
			assertThat(platform.lostWrites()).isZero();
		});
	}

	@Test
	void recoveryOutwaitsTheLocksOfALeaderWithALongerHeartbeatTimeout() {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			platform.heartbeatTimeout = platform.seconds(30, 60);
			SimulatedDeployment deployment = new SimulatedDeployment(platform, 1);
			deployment.settle();
			platform.heartbeatTimeout = Duration.ofSeconds(9);
			deployment.replicas = 2;
			deployment.settle();
			platform.runSeconds(50, 51);
			platform.leader().container.loseMachine(Duration.ZERO);
			deployment.paused = true;
			platform.settle(() -> true);
		});
	}

	@Test
	void applicationThatNeverBecomesReadyStillGetsThreeVoters() {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			for (int i = 0; i < 3; i++) {
				platform.create(Release.FIRST).slowStart = Duration.ofDays(1);
			}
			platform.runSeconds(50, 51);
			assertThat(platform.voters()).hasSize(3);
		});
	}

	@Test
	void rollingUpdateCanChangeTheSpellingOfTheName() {
		inKubernetes(1, 3, (platform, deployment) -> {
			SimulatedContainer added = platform.create(Release.FIRST);
			added.dnsName = new ServerAddress("Shop.prod.svc", 1);
			deployment.paused = true;
			platform.runUntil("the new pod is ready", added::isReady);
			deployment.paused = false;
		});
	}

	@Test
	void voterWhosePortIsClosedIsReplacedBeforeTheHeartbeatTimeout() {
		afterLongUptime(4, (platform, deployment) -> {
			SimulatedContainer standby = standbys(platform).get(0);
			follower(platform).crash(Duration.ofMinutes(1));
			platform.run(Duration.ofSeconds(6));
			assertThat(standby.hasVote()).isTrue();
		});
	}

	@Test
	void votersWhoseProxyHasExitedDoNotDelayTheRecovery() {
		afterLongUptime(3, (platform, deployment) -> {
			List<SimulatedContainer> leaving = platform.shuffledVoters().subList(0, 2);
			leaving.forEach((pod) -> pod.hasLostProxy = true);
			deployment.paused = true;
			platform.isolated.addAll(leaving.stream().map((pod) -> pod.address).toList());
			platform.run(Duration.ofSeconds(5));
			leaving.forEach(SimulatedContainer::delete);
			platform.run(Duration.ofSeconds(25));
			assertThat(platform.findLeader()).isNotNull();
			assertThat(platform.lostWrites()).isZero();
			assertThat(platform.events)
				.anyMatch((event) -> event.contains("logs the error") && event.contains("native sidecar"));
		});
	}

	@Test
	void rolloutThatOutrunsTheStartupReportsTheLossAndNamesTheSettings() {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			platform.useManifest();
			platform.gracePeriod = Duration.ofSeconds(20);
			platform.reusesAddresses = false;
			SimulatedDeployment deployment = new SimulatedDeployment(platform, 3);
			deployment.settle();
			assertThat(platform.events).noneMatch((event) -> event.contains("logs the error"));
			platform.dns.delay(Duration.ofSeconds(30), Duration.ofSeconds(30));
			platform.containers.forEach(SimulatedContainer::delete);
			platform.round();
			platform.containers.stream()
				.filter((pod) -> !pod.isDeleted())
				.forEach((pod) -> pod.pause(Duration.ofSeconds(38)));
			deployment.settle();
			assertThat(platform.lostWrites()).isPositive();
			assertThat(platform.events).filteredOn((event) -> event.contains("logs the error"))
				.allMatch(
						(event) -> event.contains("readiness probe") && event.contains("terminationGracePeriodSeconds"))
				.anyMatch((event) -> event.contains("is shutting down with the last copy"))
				.anyMatch((event) -> event.contains("is bootstrapping an empty cluster"));
		});
	}

	/**
	 * Runs until a partitioned standby has recovered, and returns the log of the real
	 * cluster.
	 */
	private static List<SimulatedNetwork.Entry> mislead(SimulatedPlatform platform, SimulatedContainer standby) {
		platform.checksDataSets = false;
		standby.wrongDns = List.of(standby.address);
		platform.cutOff(standby);
		platform.runUntil("the standby leads", () -> standby.server != null && standby.server.status().leading());
		platform.runSeconds(1, 10);
		standby.wrongDns = null;
		return List.copyOf(platform.dataSets.get(0).committed);
	}

	private static void assertFirstDataSetWins(SimulatedPlatform platform, SimulatedDeployment deployment,
			List<SimulatedNetwork.Entry> written) {
		assertSurvivingDataContains(platform, deployment, written);
		assertThat(platform.events).anyMatch((event) -> event.contains("has found that a second cluster was running"));
	}

	private static void assertSurvivingDataContains(SimulatedPlatform platform, SimulatedDeployment deployment,
			List<SimulatedNetwork.Entry> written) {
		platform.runUntil("one data set is left",
				() -> platform.containers.stream().map((pod) -> pod.disk.identity.dataSet()).distinct().count() == 1);
		platform.abandonWrites();
		deployment.settle();
		assertThat(platform.leader().disk.log).containsAll(written);
	}

	/** Stops two of three containers for a long time. */
	private void withStoppedMajority(BiConsumer<SimulatedPlatform, List<SimulatedContainer>> events) {
		simulate(SEEDS_OF_SCENARIO, false, (platform) -> {
			createContainers(platform, 3);
			List<SimulatedContainer> voters = platform.shuffledVoters();
			voters.subList(1, 3).forEach((voter) -> voter.crash(Duration.ofHours(1)));
			platform.runSeconds(15, 16);
			events.accept(platform, voters);
		});
	}

}
