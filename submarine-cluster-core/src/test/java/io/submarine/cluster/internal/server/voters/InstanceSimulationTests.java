package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.voters.SimulatedContainer.Release;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the rules for instances under one DNS name on a {@link SimulatedPlatform}: with
 * random faults, and through each course of events for which there is a rule. Random
 * faults run with the selected {@link Seeds}, and each scenario runs with a fifth of
 * them.
 */
class InstanceSimulationTests extends InstanceScenarios {

	@Test
	void podsAreSafeUnderFaultsAndSettleAfterThem() {
		simulate(SEEDS, true, (platform) -> new InstanceFaults(platform).inKubernetes());
	}

	@Test
	void podsWithABootstrapDelayAreSafeAlsoWhenTheDnsShowsThemOnlyThemselves() {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			platform.useManifest();
			new InstanceFaults(platform).inKubernetes();
		});
	}

	@Test
	void containersAreSafeUnderFaultsAndSettleAfterThem() {
		simulate(SEEDS, false, (platform) -> new InstanceFaults(platform).inCompose());
	}

	@Test
	void seedReplaysItsRun() {
		Consumer<SimulatedPlatform> faults = (platform) -> new InstanceFaults(platform).inKubernetes();
		for (long seed = 1; seed <= 3; seed++) {
			assertThat(run(seed, true, faults)).as("seed %s", seed).isNotEmpty().isEqualTo(run(seed, true, faults));
		}
	}

	@Test
	void podsThatStartTogetherFoundOneCluster() {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			platform.dns.delayByChance();
			new SimulatedDeployment(platform, 1 + platform.random.nextInt(6)).settle();
			assertThat(platform.dataSets).hasSize(1);
		});
	}

	@Test
	void rollingUpdateKeepsTheDataSet() {
		inKubernetes(1, 4, (platform, deployment) -> {
			deployment.maxUnavailable = platform.random.nextInt(2);
			deployment.maxSurge = platform.random.nextInt(1 - deployment.maxUnavailable, 3);
			deployment.hasReadinessProbe = platform.random.nextBoolean();
			deployment.release = deployment.release.next();
		});
	}

	@Test
	void podWithAFormerAddressJoinsAlthoughACachedAnswerListsOnlyThat() {
		inKubernetes(1, 1, (platform, deployment) -> {
			platform.dns.delay(Duration.ZERO, Duration.ZERO);
			platform.reusesAddresses = true;
			ServerAddress former = platform.leader().address;
			long onlyFormer = platform.wallMillis() - 1;
			deployment.release = deployment.release.next();
			deployment.settle();
			// The answers that the leader gets have neither the former nor the new pod.
			platform.leader().container.cachedMillis = platform.wallMillis();
			platform.runSeconds(1, 5);
			deployment.replicas = 2;
			platform.round();
			platform.containers.get(1).cachedMillis = onlyFormer;
			assertThat(platform.containers.get(1).address).isEqualTo(former);
		});
	}

	@Test
	void firstPodDoesNotRecoverBesideNewVotersThatItsCachedAnswerLacks() {
		inKubernetes(1, 1, (platform, deployment) -> {
			platform.dns.delay(SimulatedDns.MAX_DELAY, SimulatedDns.MAX_DELAY);
			deployment.replicas = 3;
			deployment.settle();
			platform.cutOff(platform.containers.get(0));
			platform.runSeconds(50, 60);
			platform.cutOff();
		});
	}

	@Test
	void firstPodDoesNotRecoverByAnAnswerFromBeforeTheDnsHadToListNewVoters() {
		inKubernetes(1, 1, (platform, deployment) -> {
			platform.dns.delay(SimulatedDns.MAX_DELAY, SimulatedDns.MAX_DELAY);
			SimulatedContainer first = platform.leader().container;
			long listed = platform.wallMillis() + SimulatedDns.MAX_DELAY.toMillis();
			deployment.replicas = 3;
			platform.runUntil("three vote after a fast start", () -> {
				platform.containers.forEach(SimulatedContainer::start);
				platform.running().forEach((server) -> server.driver.applicationReady());
				return platform.voters().size() == 3;
			});
			platform.cutOff(first);
			platform.run(Duration.ofMillis(listed - platform.wallMillis() - 1_000));
			first.reachesDns = false;
			platform.runSeconds(20, 25);
			first.reachesDns = true;
			platform.cutOff();
		});
	}

	@Test
	void containerWaitsForTwoVotersThatHaveTheLastWrites() {
		inCompose(3, 3, (platform) -> {
			List<SimulatedContainer> voters = platform.shuffledVoters();
			platform.cutOff(voters.get(0));
			platform.runSeconds(4, 6);
			Duration backOff = platform.seconds(55, 65);
			List<ServerAddress> gone = voters.subList(1, 3).stream().map((voter) -> voter.address).sorted().toList();
			voters.subList(1, 3).forEach((voter) -> voter.crash(backOff));
			platform.cutOff();
			platform.runSeconds(50, 55);
			assertThat(Objects.requireNonNull(voters.get(0).server).waitingFor).startsWith(
					"no Raft leader can be elected because too many voters are missing (%s). Start the missing voters"
						.formatted(VoterRules.names(gone)));
		});
	}

	@Test
	void standbysThatStartBeforeTheVotersWaitForThem() {
		inCompose(4, 5, (platform) -> {
			List<SimulatedContainer> voters = platform.voters();
			platform.containers.forEach((container) -> container.crash(Duration.ofMinutes(10)));
			platform.containers.stream().filter((other) -> !voters.contains(other)).forEach(SimulatedContainer::start);
			platform.runSeconds(55, 60);
			voters.forEach(SimulatedContainer::start);
		});
	}

	@Test
	void stoppedContainerOfAnEarlierClusterDoesNotEndTheLivingData() {
		simulate(SEEDS_OF_SCENARIO, false, (platform) -> {
			createContainers(platform, 3);
			// After an orderly stop, it may be the only voter.
			boolean orderly = platform.random.nextBoolean();
			SimulatedContainer earlier = platform.leader().container;
			platform.containers.stream().filter((other) -> other != earlier).forEach((other) -> {
				if (orderly) {
					other.delete();
				}
				else {
					other.loseMachine(Duration.ZERO);
				}
			});
			platform.runUntil("the others are gone", () -> platform.containers.size() == 1);
			earlier.stop();
			platform.runUntil("it has stopped", () -> !earlier.runs());
			platform.abandonWrites();
			platform.containers.remove(earlier);
			createContainers(platform, 1 + platform.random.nextInt(3));
			platform.containers.add(earlier);
			// The others may be slow to answer.
			Duration pause = platform.seconds(0, 12);
			platform.running().forEach((server) -> server.container.pause(pause));
			earlier.start();
			platform.runSeconds(20, 30);
			assertThat(platform.leader().waitingFor).contains("holding data of another cluster");
			earlier.delete();
			platform.settle(() -> true);
			assertThat(SimulatedNetwork.number(platform.leader().disk.identity.dataSet())).isEqualTo(2);
		});
	}

	@Test
	void waitingContainerOfAnEarlierClusterDoesNotBeginWhileTheLivingOneRestarts() {
		simulate(SEEDS_OF_SCENARIO, false, (platform) -> {
			List<SimulatedContainer> earlier = stopAndFoundAnother(platform, 1);
			SimulatedContainer living = platform.leader().container;
			earlier.forEach(SimulatedContainer::start);
			platform.runSeconds(10, 15);
			living.crash(platform.seconds(5, 10));
			platform.runSeconds(20, 30);
			earlier.forEach(SimulatedContainer::delete);
			platform.settle(() -> true);
		});
	}

	@Test
	void votersOfAnEarlierClusterWaitForASlowInstance() {
		simulate(SEEDS_OF_SCENARIO, false, (platform) -> {
			List<SimulatedContainer> earlier = stopAndFoundAnother(platform, 3);
			platform.leader().container.pause(platform.seconds(10, 15));
			earlier.forEach(SimulatedContainer::start);
			platform.runSeconds(20, 30);
			earlier.forEach(SimulatedContainer::delete);
			platform.settle(() -> true);
		});
	}

	@Test
	void releaseThatHasAllVotesButNotAllPodsCanBeRolledBack() {
		inKubernetes(4, 5, (platform, deployment) -> {
			// The leader knows all new pods, and prefers no old standby for its zone.
			platform.dns.delay(Duration.ZERO, Duration.ZERO);
			platform.zones = Integer.MAX_VALUE;
			deployment.paused = true;
			List<SimulatedContainer> newer = Stream.generate(() -> platform.create(new Release(2, 2, false)))
				.limit(3)
				.toList();
			platform.runUntil("they are ready", () -> newer.stream().allMatch(SimulatedContainer::isReady));
			platform.runSeconds(3, 4);
			platform.voters().forEach(SimulatedContainer::delete);
			platform.runUntil("they have all votes", () -> platform.voters().equals(newer));
			platform.runSeconds(8, 12);
			deployment.paused = false;
		});
	}

	@Test
	void rollbackAcrossAFormatLevelHaltsBeforeItEndsTheLastVoter() {
		inKubernetes(1, 3, (platform, deployment) -> {
			Release newer = new Release(2, 2, false);
			deployment.release = newer;
			deployment.settle();
			platform.runUntil("the level has risen", () -> platform.leader().store().formatLevel() == 2);
			deployment.release = Release.FIRST;
			platform.runSeconds(50, 60);
			assertThat(platform.voters()).hasSize(deployment.replicas).allMatch((pod) -> pod.release.equals(newer));
			deployment.release = newer;
		});
	}

	@Test
	void releaseWithTooSmallAHeapHaltsBeforeItEndsTheLastVoter() {
		inKubernetes(1, 4, (platform, deployment) -> {
			platform.storeBytes = 1;
			deployment.release = deployment.release.next();
			platform.runSeconds(90, 100);
			platform.storeBytes = 0;
		});
	}

	@Test
	void standbysDoNotAllConnectToEachOtherWhenManyStopDuringASlowElection() {
		inKubernetes(8, 8, (platform, deployment) -> {
			platform.runSeconds(5, 6);
			List<SimulatedInstance> standbys = platform.running().stream().filter(SimulatedNode::isClient).toList();
			platform.delivers = (leader, follower) -> false;
			platform.leader().stepDown();
			deployment.replicas = 2;
			platform.runSeconds(6, 8);
			assertThat(standbys).hasSize(5).allSatisfy((standby) -> assertThat(standby.others).hasSize(3));
			platform.delivers = (leader, follower) -> true;
		});
	}

	@Test
	void leaderDoesNotHandOverToAVoterThatIsStoppedAMomentLater() {
		inKubernetes(5, 5, (platform, deployment) -> {
			SimulatedInstance leader = platform.leader();
			List<SimulatedContainer> voters = platform.voters();
			long term = leader.disk.term;
			leader.container.delete();
			platform.run(Duration.ofMillis(500));
			voters.forEach(SimulatedContainer::delete);
			platform.runUntil("another one leads",
					() -> platform.findLeader() != null && platform.leader().disk.term > term);
			assertThat(platform.leader().container).isNotIn(voters);
		});
	}

	@Test
	void lastVoterFinishesACopyThatOutlastsItsStopTimeout() {
		inKubernetes(1, 3, (platform, deployment) -> {
			platform.dns.delay(Duration.ZERO, Duration.ZERO);
			platform.copyTime = platform.seconds(35, 45);
			deployment.release = deployment.release.next();
		});
	}

	@Test
	void onlyPodThatWaitsLongerThanTheDnsIsLateFindsItsReplacement() {
		inKubernetes(1, 1, (platform, deployment) -> {
			platform.reusesAddresses = false;
			platform.stopTimeout = Duration.ofSeconds(45);
			platform.dns.delay(SimulatedDns.MAX_DELAY, SimulatedDns.MAX_DELAY);
			deployment.release = deployment.release.next();
			deployment.settle();
			platform.leader().container.delete();
		});
	}

	@Test
	void podsThatAreAllEvictedAtOnceHandTheDataToTheirReplacements() {
		inKubernetes(1, 4, (platform, deployment) -> platform.containers.forEach(SimulatedContainer::delete));
	}

	@Test
	void releaseThatDiesBeforeItIsReadyDoesNotStopTheWrites() {
		inKubernetes(1, 2, (platform, deployment) -> {
			deployment.maxSurge = 2;
			deployment.release = new Release(2, 1, true);
			long end = platform.wallMillis() + 40_000;
			platform.runUntil("the release has crashed twice", () -> {
				assertThat(platform.findLeader()).as("the leader").isNotNull();
				return platform.wallMillis() >= end;
			});
			deployment.release = Release.FIRST;
		});
	}

	@Test
	void threeVotersShrinkToOneWhileOneIsDead() {
		inKubernetes(3, 3, (platform, deployment) -> {
			platform.pick(platform.voters()).crash(Duration.ofMinutes(10));
			platform.runSeconds(3, 15);
			deployment.replicas = 1;
		});
	}

	@Test
	void twoVotersLeaveDuringASlowCopy() {
		inKubernetes(4, 4, (platform, deployment) -> {
			platform.copyTime = platform.seconds(40, 50);
			List<SimulatedContainer> voters = platform.shuffledVoters();
			voters.get(0).delete();
			platform.runSeconds(0, 8);
			voters.get(1).delete();
			platform.runUntil("both have ended", () -> !voters.get(0).runs() && !voters.get(1).runs());
		});
	}

	@Test
	void newcomerThatStopsTakesNoMajorityWithIt() {
		inKubernetes(1, 1, (platform, deployment) -> {
			platform.delivers = (from, to) -> false;
			SimulatedInstance leader = platform.leader();
			deployment.replicas = 2;
			platform.runUntil("it is being added", () -> !leader.newcomers.isEmpty());
			// The copy ends at the worst moment: when the newcomer decides to go.
			long copied = platform.wallMillis() + platform.seconds(2, 5).toMillis();
			platform.delivers = (from, to) -> to.driver.mayStop() || platform.wallMillis() > copied;
			platform.containers.get(1).delete();
			deployment.replicas = 1;
		});
	}

	@Test
	void clusterGoesOnIfOnlyTheRemovedVoterHasTheEndOfItsRemoval() {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			platform.voters = platform.random.nextInt(3, 6);
			SimulatedDeployment deployment = new SimulatedDeployment(platform, platform.voters);
			deployment.settle();
			platform.dns.delayByChance();
			SimulatedInstance leader = platform.leader();
			SimulatedContainer removed = platform
				.pick(platform.voters().stream().filter((pod) -> pod != leader.container).toList());
			PeerId peer = removed.disk.identity.peer();
			platform.delivers = (from, to) -> from != leader || to.peer.equals(peer) || isVoterIn(from.disk, peer);
			// It is lost, and so is removed for a standby, but returns in time.
			deployment.replicas++;
			removed.pause(Duration.ofMinutes(1));
			platform.runUntil("the removal ends", () -> !isVoterIn(leader.disk, peer));
			removed.pause(Duration.ZERO);
			platform.runUntil("the removed voter knows it", () -> !isVoterIn(removed.disk, peer));
			leader.container.loseMachine(platform.seconds(0, 10));
			deployment.settle();
			assertThat(platform.lostWrites()).isZero();
		});
	}

	@Test
	void lossOfOneOfTwoVotersLosesNoWrite() {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			SimulatedDeployment deployment = new SimulatedDeployment(platform, 2);
			deployment.settle();
			platform.dns.delayByChance();
			platform.pick(platform.containers).loseMachine(platform.seconds(0, 20));
			deployment.settle();
			assertThat(platform.dataSets).hasSize(2);
			assertThat(platform.lostWrites()).isZero();
		});
	}

	@Test
	void lastVoterRecoversAlthoughMessagesAreLostAndDecisionsFail() {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			SimulatedDeployment deployment = new SimulatedDeployment(platform, platform.random.nextInt(3, 5));
			deployment.settle();
			platform.dns.delayByChance();
			platform.setUnreliable(true);
			platform.shuffledVoters().subList(0, 2).forEach((pod) -> pod.loseMachine(platform.seconds(0, 20)));
			platform.runUntil("it recovers", () -> platform.dataSets.size() > 1);
			platform.runSeconds(0, 10);
			platform.setUnreliable(false);
			deployment.settle();
		});
	}

	@Test
	void fourVotersOfWhichOneIsLostTolerateAnotherLoss() {
		simulate(SEEDS_OF_SCENARIO, false, (platform) -> {
			platform.voters = 5;
			createContainers(platform, 4);
			platform.pick(platform.containers).loseMachine(Duration.ZERO);
			platform.runSeconds(15, 20);
			platform.pick(platform.containers).loseMachine(Duration.ZERO);
			platform.runSeconds(3, 5);
			platform.settle(() -> true);
		});
	}

	@Test
	void copyOfADataDirectoryNeverTakesPart() {
		inCompose(1, 3, (platform) -> {
			SimulatedNetwork.Disk original = platform.pick(platform.containers).disk;
			SimulatedContainer copy = platform.create(Release.FIRST);
			copy.disk.identity = original.identity;
			copy.disk.term = original.term;
			copy.disk.log.addAll(original.log);
			platform.runSeconds(20, 25);
			assertThat(Objects.requireNonNull(copy.server).data().nodeStarted()).isFalse();
			assertThat(copy.server.waitingFor).contains("have the same server ID");
			assertThat(platform.leader().waitingFor).contains("have the same server ID");
			copy.delete();
		});
	}

	@Test
	void recoveryIsRefusedIfAVoterHasJustStarted() {
		inCompose(2, 2, (platform) -> {
			SimulatedContainer returning = platform.containers.get(0);
			SimulatedInstance survivor = Objects.requireNonNull(platform.containers.get(1).server);
			returning.crash(Duration.ofSeconds(20));
			platform.runSeconds(15, 16);
			assertThat(platform.recoveryRefusal(survivor, List.of())).isNull();
			survivor.container.reachesDns = false;
			assertThat(platform.recoveryRefusal(survivor, List.of()))
				.startsWith("the DNS lookup did not complete in time");
			platform.cutOff(survivor.container);
			platform.runUntil("it has started", returning::runs);
			survivor.container.reachesDns = true;
			assertThat(platform.recoveryRefusal(survivor, List.of()))
				.contains("unresponsive addresses in DNS are [" + returning.address);
			platform.cutOff();
		});
	}

	@Test
	void survivorContinuesWithTheFilesThatItHasMovedAsideIfTheRecoveredPodIsLost() {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			platform.voters = 5;
			SimulatedDeployment deployment = new SimulatedDeployment(platform, 5);
			deployment.settle();
			platform.runSeconds(2, 3);
			platform.copyTime = Duration.ofMinutes(1);
			platform.shuffledVoters().subList(0, 3).forEach((pod) -> pod.loseMachine(Duration.ZERO));
			platform.runUntil("a survivor has given up its data", () -> platform.findLeader() != null
					&& platform.containers.stream().anyMatch((pod) -> pod.disk.movedAside != null));
			SimulatedNetwork.Entry first = platform.leader().disk.log.get(0);
			platform.leader().container.loseMachine(Duration.ZERO);
			platform.copyTime = Duration.ZERO;
			deployment.settle();
			assertThat(platform.leader().disk.log).contains(first);
		});
	}

	@Test
	void bootstrapDelayKeepsPodsThatFindOnlyTheirReusedAddressesFromFounding() {
		inKubernetes(1, 2, (platform, deployment) -> {
			platform.bootstrapDelay = SimulatedDns.MAX_DELAY;
			platform.dns.delay(Duration.ZERO, Duration.ZERO);
			platform.reusesAddresses = false;
			deployment.maxSurge = 2;
			deployment.release = deployment.release.next();
			deployment.settle();
			platform.reusesAddresses = true;
			platform.dns.delay(SimulatedDns.MAX_DELAY, SimulatedDns.MAX_DELAY);
			platform.cutOff(platform.containers.toArray(SimulatedContainer[]::new));
			deployment.replicas *= 2;
			platform.runSeconds(60, 70);
			platform.cutOff();
		});
	}

	@Test
	void bootstrapDelayKeepsAPodThatHasForgottenTheFounderFromFounding() {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			platform.bootstrapDelay = SimulatedDns.MAX_DELAY;
			SimulatedContainer early = platform.create(Release.FIRST);
			platform.round();
			early.cachedMillis = platform.wallMillis() - 1;
			SimulatedContainer founder = platform.create(Release.FIRST);
			platform.runUntil("the later one has drawn the lower id", () -> {
				platform.containers.forEach((pod) -> pod.crash(Duration.ZERO));
				platform.round();
				return founder.disk.identity.id() < early.disk.identity.id();
			});
			platform.runUntil("it founds", () -> !platform.dataSets.isEmpty());
			platform.cutOff(early);
			early.crash(Duration.ZERO);
			platform.runSeconds(60, 70);
			platform.cutOff();
			platform.settle(() -> true);
			assertThat(platform.dataSets).hasSize(1);
		});
	}

	@Test
	void podThatStopsWithTheLastDataOutlastsTheBootstrapDelay() {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			platform.useManifest();
			SimulatedDeployment deployment = new SimulatedDeployment(platform, 2);
			deployment.settle();
			platform.runSeconds(50, 51);
			platform.containers.get(0).loseMachine(Duration.ZERO);
			platform.containers.get(1).delete();
			platform.round();
			Duration slowStart = platform.seconds(60, 120);
			platform.containers.forEach((pod) -> pod.slowStart = slowStart);
			deployment.settle();
			assertThat(platform.lostWrites()).isZero();
		});
	}

	@Test
	void podThatIsCutOffAndStopsDoesNotRecoverWithTheNewOwnerOfAVotersAddress() {
		withManifest(3, (platform, deployment) -> {
			platform.reusesAddresses = false;
			deployment.paused = true;
			List<SimulatedContainer> voters = platform.shuffledVoters();
			SimulatedContainer stale = voters.get(0);
			platform.cutOff(stale);
			platform.runSeconds(12, 13);
			voters.get(1).delete();
			platform.runSeconds(50, 51);
			stale.cachedMillis = platform.wallMillis() - 1;
			platform.create(Release.FIRST);
			voters.get(2).delete();
			platform.runUntil("it is gone", voters.get(2)::isGone);
			SimulatedContainer heir = platform.create(Release.FIRST);
			heir.address = voters.get(2).address;
			heir.cachedMillis = stale.cachedMillis;
			platform.cutOff(stale, heir);
			stale.delete();
			platform.runSeconds(35, 60);
			platform.cutOff();
			deployment.paused = false;
		});
	}

	@Test
	void replacementThatIsEvictedDuringItsCopyHandsTheDataOnInItsOwnGracePeriod() {
		withManifest(1, (platform, deployment) -> {
			platform.copyTime = platform.seconds(55, 60);
			SimulatedInstance first = platform.leader();
			first.container.delete();
			platform.runUntil("the copy begins", () -> !first.newcomers.isEmpty());
			platform.runSeconds(20, 30);
			platform.containers.get(1).delete();
		});
	}

	@Test
	void gracePeriodCoversTwoCopiesAndAStartBetweenThem() {
		withManifest(1, (platform, deployment) -> {
			platform.copyTime = platform.seconds(34, 35);
			platform.leastStartSeconds = 9;
			SimulatedInstance first = platform.leader();
			first.container.delete();
			platform.runUntil("the copy begins", () -> !first.newcomers.isEmpty());
			platform.containers.get(1).delete();
			platform.runSeconds(32, 33);
			platform.containers.get(2).delete();
			// With the preStop pause, the next pod takes 25 s to start.
			deployment.paused = true;
			platform.runSeconds(4, 5);
			deployment.paused = false;
		});
	}

	@Test
	void machineThatDiesWhileAVoteGoesToAStandbyLeavesAQuorum() {
		withManifest(4, (platform, deployment) -> {
			platform.copyTime = platform.seconds(3, 30);
			List<SimulatedContainer> voters = platform.shuffledVoters();
			voters.get(0).delete();
			platform.runUntil("the copy begins",
					() -> platform.findLeader() != null && !platform.leader().newcomers.isEmpty());
			platform.runSeconds(0, 8);
			voters.get(1).loseMachine(Duration.ofMinutes(2));
			platform.runSeconds(100, 101);
			assertThat(platform.findLeader()).isNotNull();
		});
	}

	@Test
	void updateWithSlowCopiesNeverLeavesTheDataOnOneDisk() {
		withManifest(3, (platform, deployment) -> {
			platform.copyTime = platform.seconds(10, 30);
			deployment.release = deployment.release.next();
			// A pod that joins in the moment before a copy begins does not wait for it.
			platform.leastStartSeconds = 8;
			platform.runUntil("the update is complete", () -> {
				assertThat(platform.containers).filteredOn((pod) -> !pod.disk.log.isEmpty()).hasSizeGreaterThan(1);
				return platform.containers.stream().allMatch((pod) -> pod.release.equals(deployment.release));
			});
		});
	}

	@Test
	void onlyPodHandsItsDataToItsReplacementAndNotToAReleaseThatCrashes() {
		withManifest(1, (platform, deployment) -> {
			SimulatedContainer only = platform.leader().container;
			deployment.paused = true;
			SimulatedContainer crashing = platform.create(new Release(2, 1, true));
			platform.runUntil("it has joined", () -> crashing.disk.identity.dataSet() != 0);
			only.delete();
			platform.create(Release.FIRST);
			platform.runUntil("both have ended", () -> !only.runs() && !crashing.runs());
			crashing.delete();
			deployment.paused = false;
		});
	}

	@Test
	void anyTwoOfThreeContainersThatWereStoppedTogetherContinue() {
		inCompose(3, 3, (platform) -> {
			List<SimulatedContainer> voters = platform.shuffledVoters();
			voters.get(0).stop();
			platform.round();
			voters.forEach(SimulatedContainer::stop);
			platform.leader().container.delete();
			platform.runUntil("all have stopped", () -> voters.stream().noneMatch(SimulatedContainer::runs));
			voters.forEach(SimulatedContainer::start);
		});
	}

	@Test
	void containersThatAreRemovedWaitForAPausedOneThatStays() {
		inCompose(3, 3, (platform) -> {
			List<SimulatedContainer> voters = platform.shuffledVoters();
			voters.get(0).pause(platform.seconds(4, 20));
			voters.subList(1, 3).forEach(SimulatedContainer::delete);
		});
	}

	@Test
	void containersThatAreRemovedWaitForOneThatIsListedButStillStarting() {
		inCompose(3, 3, (platform) -> {
			List<SimulatedContainer> voters = platform.shuffledVoters();
			voters.get(0).crash(platform.seconds(8, 20));
			voters.get(0).address = platform.freeAddress();
			platform.runSeconds(3, 4);
			voters.subList(1, 3).forEach(SimulatedContainer::delete);
		});
	}

	@Test
	void containersThatAreRemovedWaitForOneThatWasListedAfterTheirLastLookUp() {
		inCompose(3, 3, (platform) -> {
			List<SimulatedContainer> voters = platform.shuffledVoters();
			voters.get(0).crash(Duration.ofSeconds(25));
			platform.runSeconds(10, 14);
			voters.get(0).address = platform.freeAddress();
			platform.round();
			voters.subList(1, 3).forEach(SimulatedContainer::delete);
		});
	}

	@Test
	void stoppingVoterKeepsItsVoteIfAnotherHasJustFallenSilent() {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			platform.useManifest();
			SimulatedDeployment deployment = new SimulatedDeployment(platform, 5);
			deployment.settle();
			SimulatedContainer leader = platform.leader().container;
			List<SimulatedContainer> followers = platform.shuffledVoters()
				.stream()
				.filter((voter) -> !voter.equals(leader))
				.toList();
			platform.cutOff(followers.get(0));
			platform.runSeconds(1, 2);
			followers.get(1).delete();
			platform.runSeconds(7, 9);
			followers.get(0).loseMachine(Duration.ofSeconds(150));
			platform.cutOff();
			leader.delete();
			deployment.settle();
			assertThat(platform.dataSets).as("the data sets").hasSize(1);
		});
	}

	@Test
	void entriesOutlastACrashOfTheLastVoterWhileItHandsThemOver() {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			platform.useManifest();
			SimulatedDeployment deployment = new SimulatedDeployment(platform, 6);
			deployment.settle();
			List<SimulatedNetwork.Entry> written = platform.leader().disk.log.stream()
				.filter((entry) -> entry.voters == null)
				.toList();
			platform.copyTime = Duration.ofSeconds(10);
			deployment.replicas = 3;
			platform.voters().forEach(SimulatedContainer::delete);
			platform.runSeconds(7, 9);
			platform.leader().container.crash(Duration.ZERO);
			deployment.settle();
			assertThat(platform.leader().disk.log).containsAll(written);
		});
	}

	/** Without a bootstrap delay, such a pod cannot tell that it is not the first. */
	@Test
	void podThatIsCutOffAndFindsOnlyItselfFoundsAClusterWhichYieldsToTheOlderOne() {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			platform.reusesAddresses = true;
			platform.checksDataSets = false;
			SimulatedDeployment deployment = new SimulatedDeployment(platform, 1);
			deployment.settle();
			platform.dns.refreshCaches();
			deployment.release = deployment.release.next();
			deployment.settle();
			platform.dns.delay(SimulatedDns.MAX_DELAY, SimulatedDns.MAX_DELAY);
			platform.cutOff(platform.containers.get(0));
			deployment.replicas = 2;
			platform.runSeconds(20, 25);
			platform.cutOff();
			platform.runUntil("they have met", () -> platform.containers.stream()
				.allMatch((pod) -> SimulatedNetwork.number(pod.disk.identity.dataSet()) == 1));
			platform.abandonWrites();
			deployment.settle();
		});
	}

}
