package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

import io.submarine.cluster.internal.database.ExpiryReport;
import io.submarine.cluster.internal.database.InstanceRow;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Provokes each {@link Reason} for which an instance waits in database mode, and then
 * does what the message advises. The cluster must settle afterward without losing an
 * acknowledged write. A new reason fails this test until it has a scenario.
 */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class AdviceSimulationTests {

	private static void keepWaiting() {
	}

	static Set<Reason> reasons() {
		Set<Reason> reasons = EnumSet.range(Reason.CHECKING_OTHER_INSTANCES, Reason.HEAP_TOO_SMALL);
		reasons.add(Reason.COPYING_DATA);
		// A standby does not wait for anything.
		reasons.remove(Reason.STANDBY);
		return reasons;
	}

	@ParameterizedTest
	@MethodSource("reasons")
	void followingTheAdviceInEachLogMessageUnblocksTheClusterWithoutDataLoss(Reason reason) {
		List<String> fixedParts = List.of(Messages.template(reason).split("%s", -1));
		DatabaseSimulation.simulate(Seeds.count(15) / 5, (cluster) -> {
			cluster.start(2);
			cluster.messages.clear();
			Runnable advice = provoke(reason, cluster, cluster.leader(), cluster.followers().get(0));
			cluster.await(
					() -> cluster.messages.stream().anyMatch((text) -> fixedParts.stream().allMatch(text::contains)));
			advice.run();
			cluster.settle();
			assertThat(cluster.lostWrites).isZero();
		});
	}

	/** Causes the wait in a cluster of two voters, and returns the advised remedy. */
	private static Runnable provoke(Reason reason, DatabaseSimulation cluster, DatabaseProcess leader,
			DatabaseProcess follower) {
		return switch (reason) {
			case CHECKING_OTHER_INSTANCES -> {
				follower.crash();
				cluster.add(follower.disk);
				yield AdviceSimulationTests::keepWaiting;
			}
			case JOINING_CLUSTER, READING_DATABASE -> {
				cluster.add();
				yield AdviceSimulationTests::keepWaiting;
			}
			case AWAITING_ELECTION -> {
				leader.crash();
				yield AdviceSimulationTests::keepWaiting;
			}
			case SHUTTING_DOWN -> {
				DatabaseProcess added = cluster.add();
				cluster.await(() -> added.node != null);
				added.node.driver.applicationStopping(cluster.nanoTime());
				yield added::stop;
			}
			case SERVER_ID_SHARED -> {
				DatabaseProcess copy = cluster.addAtNewAddress(follower.disk);
				yield () -> restartEmpty(cluster, copy);
			}
			case READY_AFTER_COPY, READY_AFTER_PROMOTION, COPYING_DATA -> {
				cluster.copyTime = Duration.ofSeconds(30);
				cluster.add();
				cluster.awaitCopy();
				cluster.add();
				yield AdviceSimulationTests::keepWaiting;
			}
			case NOT_REACHED_BY_LEADER, INSTANCES_UNREACHABLE -> {
				DatabaseProcess added = cluster.add();
				leader.node.blocked = List.of(added.address);
				cluster.runSeconds(30);
				assertThat(added.node.isReady()).isFalse();
				yield () -> leader.node.blocked = List.of();
			}
			case APPLICATION_STARTING -> {
				DatabaseProcess added = cluster.add();
				added.becomesReady = false;
				yield () -> added.becomesReady = true;
			}
			case ON_PROBATION -> {
				cluster.cutOff(List.of(leader.address));
				cluster.await(() -> cluster.served.size() == 2);
				cluster.responseDelay = Duration.ofMillis(1_500);
				cluster.cutOff(List.of());
				yield () -> cluster.responseDelay = Duration.ZERO;
			}
			case VOTERS_LOST -> {
				cluster.start(1);
				follower.crash();
				yield () -> cluster.add(follower.disk);
			}
			case DATABASE_UNAVAILABLE -> {
				cluster.databaseIsDown = true;
				yield () -> cluster.databaseIsDown = false;
			}
			case ADDRESS_REGISTERED_TWICE -> {
				cluster.faults = () -> cluster.tables.writeInstance(new InstanceRow(1, leader.address, "other",
						cluster.wallMillis(), LogPosition.NONE, ExpiryReport.NONE, null));
				yield () -> cluster.faults = AdviceSimulationTests::keepWaiting;
			}
			case AWAITING_LEASE, CREATING_DATA_SET -> {
				leader.crash();
				cluster.add();
				yield AdviceSimulationTests::keepWaiting;
			}
			case AWAITING_LOCKS -> {
				cluster.processes.forEach(DatabaseProcess::stop);
				cluster.await(cluster.processes::isEmpty);
				cluster.add();
				yield AdviceSimulationTests::keepWaiting;
			}
			case AWAITING_FIRST_BACKUP, BACKUP_FAILED -> {
				cluster.processes.forEach(DatabaseSimulationTests::failBackups);
				cluster.cutOff(List.of(leader.address));
				cluster.await(() -> cluster.served.size() == 2);
				cluster.cutOff(List.of());
				yield () -> cluster.processes
					.forEach((process) -> process.link = (operation, statement) -> statement.apply(cluster.tables));
			}
			case OTHER_INSTANCE_SELECTED -> {
				cluster.start(1);
				cluster.followers().forEach(DatabaseProcess::crash);
				leader.beforeNodeStop = () -> leader.block(Duration.ofSeconds(10));
				cluster.add();
				yield AdviceSimulationTests::keepWaiting;
			}
			case TAKEOVER_FAILED -> {
				Runnable healthy = follower.beforeInstall;
				follower.beforeInstall = () -> {
					throw new IllegalStateException("No space left on device");
				};
				leader.crash();
				yield () -> follower.beforeInstall = healthy;
			}
			case RELEASE_TOO_OLD -> {
				DatabaseProcess old = cluster.add();
				old.formatLevel = 0;
				yield () -> restartEmpty(cluster, old);
			}
			case HEAP_TOO_SMALL -> {
				cluster.storeBytes = 1;
				cluster.add();
				yield () -> cluster.storeBytes = 0;
			}
			default -> throw new AssertionError("No scenario tests the advice for " + reason);
		};
	}

	private static void restartEmpty(DatabaseSimulation cluster, DatabaseProcess process) {
		process.stop();
		cluster.await(() -> !process.isRunning());
		cluster.add(process.address);
	}

	@ParameterizedTest
	@ValueSource(ints = { 3, 5 })
	void crashesAreNotReportedAsANetworkProblem(int instances) {
		DatabaseSimulation.simulate(Seeds.count(15), (cluster) -> {
			cluster.start(instances);
			cluster.runSeconds(20);
			cluster.messages.clear();
			List<DatabaseProcess> crashing = new ArrayList<>(cluster.processes);
			crashing.remove(cluster.random.nextInt(instances));
			crashing.forEach(DatabaseProcess::crash);
			cluster.runSeconds(60);
			assertThat(cluster.messages).isNotEmpty().noneMatch((text) -> text.contains("Allow connections"));
		});
	}

}
