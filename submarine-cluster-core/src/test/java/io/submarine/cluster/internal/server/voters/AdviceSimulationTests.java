package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.voters.SimulatedContainer.Release;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Provokes each {@link Reason} for which an instance with DNS discovery waits, and then
 * does what its message advises. The cluster must settle afterward, and it must keep all
 * acknowledged writes that are still on any disk. A new reason fails this test until it
 * has a scenario.
 */
class AdviceSimulationTests extends InstanceScenarios {

	static Set<Reason> reasons() {
		Set<Reason> reasons = EnumSet.range(Reason.DNS_RESULT_OUTDATED, Reason.LEADER_GETS_NO_RESPONSE);
		reasons.addAll(List.of(Reason.RELEASE_TOO_OLD, Reason.HEAP_TOO_SMALL, Reason.COPYING_DATA));
		// The log of a simulated node is always readable, and a standby waits for
		// nothing.
		reasons.removeAll(List.of(Reason.COMPARING_LOGS, Reason.STANDBY));
		return reasons;
	}

	@ParameterizedTest
	@MethodSource("reasons")
	void adviceEndsTheWaitWithoutLosingData(Reason reason) {
		switch (reason) {
			case ROLL_CALL_RUNNING, OTHER_INSTANCE_CREATING, CREATING_DATA_SET, JOINING_CLUSTER, BOOTSTRAP_DELAY ->
				atFirstStartup(reason, (platform, deployment) -> platform.bootstrapDelay = Duration.ofSeconds(20),
						(platform, deployment) -> {
						});
			case DNS_RESULT_OUTDATED -> atFirstStartup(reason, (platform, deployment) -> {
				platform.round();
				platform.containers.forEach((pod) -> pod.resolver = new CompletableFuture<>());
			}, AdviceSimulationTests::repairDns);
			case OTHER_INSTANCE_SELECTED -> atFirstStartup(reason, (platform, deployment) -> {
				platform.bootstrapDelay = Duration.ofSeconds(60);
				await(platform, Reason.BOOTSTRAP_DELAY);
				// Without DNS, the selected instance cannot act before the others notice.
				SimulatedContainer selected = Collections.min(platform.containers,
						Comparator.comparingInt((pod) -> pod.disk.identity.id()));
				selected.resolver = new CompletableFuture<>();
			}, AdviceSimulationTests::repairDns);
			case SELECTED_INSTANCE_NOT_LISTED -> inRunningCluster(reason, 2, (platform, deployment) -> {
				List<SimulatedContainer> voters = platform.shuffledVoters();
				voters.get(0).listed = false;
				voters.get(1).loseMachine(Duration.ZERO);
			}, AdviceSimulationTests::repairDns);
			case DNS_RESULT_EMPTY -> withWrongDns(reason, List.of());
			case SELF_NOT_LISTED -> withWrongDns(reason, List.of(new ServerAddress("service", 1)));
			case ADDRESS_SHARED -> atFirstStartup(reason, (platform, deployment) -> {
				ServerAddress service = new ServerAddress("service", 1);
				platform.round();
				platform.containers.forEach((pod) -> pod.wrongDns = List.of(service));
				platform.runUntil("a pod runs", () -> !platform.running().isEmpty());
				platform.running().forEach((server) -> server.relays = Map.of(service, server.address));
			}, AdviceSimulationTests::repairDns);
			case DNS_RESULTS_DIFFER -> atFirstStartup(reason, (platform, deployment) -> {
				platform.round();
				platform.containers.get(0).wrongDns = List.of(new ServerAddress("stale", 1),
						platform.containers.get(0).address);
			}, AdviceSimulationTests::repairDns);
			case ADDRESSES_UNRESPONSIVE -> atFirstStartup(reason, (platform, deployment) -> {
				deployment.release = Release.WRONG_IMAGE;
				platform.runSeconds(5, 6);
				deployment.release = Release.FIRST;
				platform.runSeconds(60, 70);
				assertThat(platform.running().get(0).waitingFor).contains("kubectl delete replicaset");
			}, (platform, deployment) -> platform.containers.stream()
				.filter((pod) -> pod.release.equals(Release.WRONG_IMAGE))
				.forEach(SimulatedContainer::delete));
			case ALL_SHUTTING_DOWN, SHUTTING_DOWN -> inRunningCluster(reason, 1, (platform, deployment) -> {
				SimulatedContainer last = platform.leader().container;
				deployment.paused = true;
				SimulatedContainer added = platform.create(Release.FIRST);
				added.slowStart = Duration.ofHours(1);
				platform.runUntil("it has started",
						() -> (reason == Reason.SHUTTING_DOWN) ? added.runs() : added.disk.identity.dataSet() != 0);
				if (reason == Reason.SHUTTING_DOWN) {
					platform.cutOff(added);
					added.crash(Duration.ZERO);
					added.disk.identity = platform.newIdentity(added.address);
					platform.round();
				}
				else {
					last.loseMachine(Duration.ZERO);
					platform.runSeconds(10, 11);
				}
				added.server.driver.applicationStopping(platform.nanoTime());
			}, (platform, deployment) -> {
				platform.containers.get(platform.containers.size() - 1).delete();
				platform.cutOff();
				deployment.paused = false;
			});
			case SETTINGS_DIFFER -> inRunningCluster(reason, 1, (platform, deployment) -> {
				deployment.paused = true;
				platform.create(Release.FIRST).dnsName = new ServerAddress("store", 1);
			}, (platform, deployment) -> {
				assertThat(platform.containers.get(1).server.waitingFor).contains("Do not delete that instance");
				platform.containers.get(1).delete();
			});
			case LEADER_UNREACHABLE -> inRunningCluster(reason, 4, (platform, deployment) -> {
				SimulatedInstance standby = standbys(platform).get(0).server;
				platform.leader().relays = Map.of(standby.address, SimulatedPlatform.NAME);
				standby.relays = Map.of(platform.leader().address, SimulatedPlatform.NAME);
			}, AdviceSimulationTests::repairDns);
			case NOT_REACHED_BY_LEADER -> inRunningCluster(reason, 1, (platform, deployment) -> {
				deployment.release = Release.FIRST.next();
				platform.round();
				SimulatedContainer added = platform.containers.get(1);
				platform.leader().relays = Map.of(added.address, SimulatedPlatform.NAME);
				platform.runSeconds(60, 70);
				assertThat(added.isReady()).isFalse();
				assertThat(platform.containers).hasSize(2).noneMatch(SimulatedContainer::isDeleted);
			}, AdviceSimulationTests::repairDns);
			case ELECTION_RUNNING -> inRunningCluster(reason, 3, (platform, deployment) -> {
				platform.running().forEach((server) -> server.electsSlowly = true);
				platform.leader().stepDown();
			}, (platform, deployment) -> platform.running().forEach((server) -> server.electsSlowly = false));
			case VOTERS_CHANGED_RECENTLY -> inRunningCluster(reason, 2,
					(platform, deployment) -> platform.leader().container.loseMachine(Duration.ZERO),
					(platform, deployment) -> {
					});
			case CHECKING_OTHER_INSTANCES -> inRunningCluster(reason, 3,
					(platform, deployment) -> platform.containers.forEach((pod) -> pod.crash(Duration.ZERO)),
					(platform, deployment) -> {
					});
			case READY_AFTER_COPY, COPYING_DATA, APPLICATION_STARTING ->
				inRunningCluster(reason, 1, (platform, deployment) -> {
					platform.copyTime = Duration.ofSeconds(30);
					deployment.replicas = 2;
					platform.round();
					platform.containers.get(1).slowStart = Duration.ofSeconds(10);
					platform.runUntil("the copy starts", () -> !platform.leader().newcomers.isEmpty());
					deployment.replicas = 3;
				}, (platform, deployment) -> {
				});
			case STANDBY_NOT_LISTED -> inRunningCluster(reason, 1, (platform, deployment) -> platform.createUnlisted(),
					(platform, deployment) -> {
						repairDns(platform, deployment);
						deployment.replicas = 2;
					});
			case VOTERS_NOT_LISTED -> inRunningCluster(reason, 3, (platform, deployment) -> {
				deployment.paused = true;
				platform.pick(platform.voters()).listed = false;
			}, AdviceSimulationTests::repairDns);
			case VOTERS_LOST,
					LEADER_GETS_NO_RESPONSE ->
				inRunningCluster(reason, 3,
						(platform, deployment) -> platform.pick(platform.voters()).crash(Duration.ofHours(1)),
						(platform, deployment) -> platform.containers.forEach(SimulatedContainer::start));
			case RELEASE_TOO_OLD ->
				inRunningCluster(reason, 1, (platform, deployment) -> deployment.release = new Release(2, 0, false),
						(platform, deployment) -> deployment.release = Release.FIRST);
			case HEAP_TOO_SMALL -> inRunningCluster(reason, 1, (platform, deployment) -> {
				platform.storeBytes = 1;
				deployment.replicas = 2;
			}, (platform, deployment) -> platform.storeBytes = 0);
			case VOTERS_MISSING -> inCompose(3, 3, (platform) -> {
				platform.shuffledVoters().subList(0, 2).forEach((voter) -> voter.crash(Duration.ofHours(1)));
				await(platform, reason);
				platform.containers.forEach(SimulatedContainer::start);
			});
			case SERVER_ID_SHARED -> inCompose(1, 3, (platform) -> {
				SimulatedNetwork.Disk original = platform.pick(platform.containers).disk;
				SimulatedContainer copy = platform.create(Release.FIRST);
				copy.disk.identity = original.identity;
				copy.disk.log.addAll(original.log);
				await(platform, reason);
				restartEmpty(platform, copy);
			});
			case NEWER_DATA_PROTECTED, DATA_SETS_CONFLICT, INSTANCES_WITH_OTHER_DATA, INSTANCES_SLOW ->
				simulate(SEEDS_OF_SCENARIO, false, (platform) -> {
					SimulatedContainer earlier = stopAndFoundAnother(platform, 1).get(0);
					SimulatedContainer living = platform.leader().container;
					earlier.ephemeral = reason == Reason.DATA_SETS_CONFLICT;
					living.pause((reason == Reason.INSTANCES_SLOW) ? Duration.ofHours(1) : Duration.ZERO);
					earlier.start();
					await(platform, reason);
					living.pause(Duration.ZERO);
					await(platform, Reason.INSTANCES_WITH_OTHER_DATA);
					restartEmpty(platform, earlier);
					platform.settle(() -> true);
					assertThat(platform.dataSets).hasSize(2);
				});
			default -> throw new AssertionError("No scenario tests the advice for " + reason);
		}
	}

	private void withWrongDns(Reason reason, List<ServerAddress> result) {
		atFirstStartup(reason, (platform, deployment) -> {
			platform.round();
			platform.containers.forEach((pod) -> pod.wrongDns = result);
		}, AdviceSimulationTests::repairDns);
	}

	private void atFirstStartup(Reason reason, Events fault, Events advice) {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			follow(reason, platform, new SimulatedDeployment(platform, 3), fault, advice);
			assertThat(platform.dataSets).hasSize(1);
		});
	}

	private void inRunningCluster(Reason reason, int replicas, Events fault, Events advice) {
		simulate(SEEDS_OF_SCENARIO, true, (platform) -> {
			SimulatedDeployment deployment = new SimulatedDeployment(platform, replicas);
			deployment.settle();
			platform.reasons.clear();
			follow(reason, platform, deployment, fault, advice);
			// In this one scenario, the fault itself has destroyed the only disk.
			assertThat(platform.lostWrites() == 0 || reason == Reason.ALL_SHUTTING_DOWN).isTrue();
		});
	}

	private static void follow(Reason reason, SimulatedPlatform platform, SimulatedDeployment deployment, Events fault,
			Events advice) {
		fault.happen(platform, deployment);
		await(platform, reason);
		advice.happen(platform, deployment);
		deployment.settle();
	}

	private static void await(SimulatedPlatform platform, Reason reason) {
		platform.runUntil("an instance waits for " + reason, () -> platform.reasons.contains(reason));
	}

	private static void repairDns(SimulatedPlatform platform, SimulatedDeployment deployment) {
		platform.running().forEach((server) -> server.relays = Map.of());
		platform.containers.forEach((pod) -> {
			pod.wrongDns = null;
			if (pod.resolver != null) {
				pod.resolver.complete(null);
			}
			pod.listed = true;
		});
	}

	private static void restartEmpty(SimulatedPlatform platform, SimulatedContainer container) {
		container.crash(Duration.ofSeconds(5));
		container.disk.log.clear();
		container.disk.term = 0;
		container.disk.identity = platform.newIdentity(SimulatedPlatform.NAME);
	}

}
