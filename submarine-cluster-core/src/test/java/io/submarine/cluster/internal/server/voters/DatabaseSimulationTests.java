package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.submarine.cluster.internal.database.ClusterRow;
import io.submarine.cluster.internal.database.ExpiryReport;
import io.submarine.cluster.internal.database.InMemoryRegistry;
import io.submarine.cluster.internal.database.InstanceRow;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.database.RegistryException;
import io.submarine.cluster.internal.server.voters.VoterNetwork.Disk;
import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs database mode with random faults, and through a scenario for each of its rules.
 * {@link DatabaseSimulation} checks the safety invariants in all tests.
 */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class DatabaseSimulationTests {

	private static final long SEEDS = Seeds.count(40);

	@Test
	void safetyInvariantsHoldUnderRandomFaultsAndServiceResumesAfterwards() {
		DatabaseSimulation.simulate(SEEDS, DatabaseFaults::run);
	}

	@Test
	void sameSeedProducesTheSameEvents() {
		DatabaseSimulation first = new DatabaseSimulation(1);
		DatabaseSimulation second = new DatabaseSimulation(1);
		DatabaseFaults.run(first);
		DatabaseFaults.run(second);
		assertThat(first.events).isNotEmpty().isEqualTo(second.events);
	}

	@Test
	void simultaneousFirstStartsBootstrapOneCluster() {
		scenario((cluster) -> {
			cluster.start(8);
			assertNothingLost(cluster, 1);
		});
	}

	@Test
	void joiningInstanceDoesNotReportANetworkProblem() {
		scenario((cluster) -> {
			cluster.start(3);
			DatabaseProcess joining = cluster.add();
			for (int i = 0; i < 100; i++) {
				cluster.run(Duration.ofMillis(100));
				assertThat(String.valueOf(joining.waitingFor())).doesNotContain("cannot reach");
			}
		});
	}

	@Test
	void rollingUpdateLosesNoDataAndNeedsNoTakeover() {
		scenario((cluster) -> {
			for (DatabaseProcess old : cluster.start(1 + cluster.random.nextInt(3))) {
				cluster.start(1);
				old.stop();
				cluster.await(() -> !old.isRunning());
			}
			cluster.settle();
			assertNothingLost(cluster, 1);
			assertThat(cluster.longestPauseMillis).isLessThan(2_000);
		});
	}

	@Test
	void recreatingAllInstancesLosesNoDataAndWaitsOnlyForLocksToExpire() {
		scenario((cluster) -> {
			cluster.usesLocks = cluster.random.nextBoolean();
			cluster.start(1 + cluster.random.nextInt(4));
			stopAll(cluster);
			cluster.start(2);
			assertNothingLost(cluster, 2);
			assertThat(cluster.longestPauseMillis).isLessThan(cluster.usesLocks ? 11_000 : 5_000);
			assertThat(cluster.tables.backups()).hasSize(1);
		});
	}

	@Test
	void rollingUpdateWithoutReadinessProbesLosesNoData() {
		scenario((cluster) -> {
			cluster.start(3);
			for (int rollout = 0; rollout < 5; rollout++) {
				for (DatabaseProcess old : List.copyOf(cluster.processes)) {
					cluster.after(Duration.ofSeconds(cluster.random.nextInt(4)), cluster::add);
					cluster.runSeconds(cluster.random.nextInt(4));
					old.stop();
				}
				cluster.runSeconds(10);
				cluster.settle();
			}
			assertThat(cluster.reportedLosses).isZero();
		});
	}

	@Test
	void restartWithTheSameDisksLosesNothing() {
		scenario((cluster) -> {
			List<DatabaseProcess> all = cluster.start(3);
			stopAll(cluster);
			all.forEach((process) -> cluster.after(Duration.ofSeconds(cluster.random.nextInt(5)),
					() -> cluster.add(process.disk)));
			cluster.runSeconds(6);
			cluster.settle();
			assertThat(cluster.reportedLosses).isZero();
		});
	}

	@Test
	void votersThatCrashOneAfterAnotherLoseNothing() {
		scenario((cluster) -> {
			cluster.start(3);
			for (int left = 3; left > 1; left--) {
				cluster.processes.get(cluster.random.nextInt(left)).crash();
				cluster.settle();
			}
			assertNothingLost(cluster, 2);
			assertThat(cluster.longestPauseMillis).isLessThan(10_000);
			cluster.runSeconds(65);
			assertThat(cluster.tables.readInstances()).hasSize(1);
		});
	}

	@Test
	void oneOfTwoPartitionedVotersTakesOverAndTheOtherReportsItAsUnreachable() {
		scenario((cluster) -> {
			cluster.cutOff(List.of(cluster.start(2).get(0).address));
			cluster.runSeconds(120);
			assertThat(cluster.followers().get(0).waitingFor()).contains("cannot reach", "host-" + cluster.leader());
			assertThat(cluster.followers().get(0).poller.isTakeoverPending()).isFalse();
			cluster.cutOff(List.of());
			cluster.settle();
			assertNothingLost(cluster, 2);
		});
	}

	@Test
	void survivorKeepsTheWritesAndLocksOfAPartitionThatBrieflyHealedBeforeItsNodeStopped() {
		scenario((cluster) -> {
			cluster.start(2);
			DatabaseProcess leader = cluster.leader();
			DatabaseProcess follower = cluster.followers().get(0);
			leader.reachesDatabase = false;
			cluster.cutOff(List.of(leader.address));
			follower.beforeNodeStop = once(() -> {
				follower.reachesDatabase = false;
				cluster.cutOff(List.of());
				follower.block(Duration.ofSeconds(4));
				follower.reachesDatabase = true;
				cluster.cutOff(List.of(leader.address));
			});
			cluster.await(() -> cluster.served.size() == 2);
			assertNothingLost(cluster, 2);
			assertThat(cluster.histories).hasSize(1);
		});
	}

	@Test
	void takeoverAfterACrashedTakeoverStillWaitsUntilAPartitionedVotersLeaseExpires() {
		scenario((cluster) -> {
			DatabaseProcess patient = cluster.add();
			patient.lease = Duration.ofSeconds(150);
			DatabaseProcess winner = cluster.start(1).get(1);
			InMemoryRegistry stale = cluster.tables.dump();
			patient.reachesDatabase = false;
			cluster.cutOff(List.of(patient.address));
			winner.beforeInstall = winner::crash;
			cluster.await(() -> !winner.isRunning());
			assertThat(cluster.tables.readCluster().dataSet()).isGreaterThan(stale.readCluster().dataSet());
			cluster.add();
			cluster.await(() -> cluster.served.size() == 2);
			assertThat(patient.poller.lease().isHeld(stale.readCluster().dataSet())).isFalse();
		});
	}

	@Test
	void mostRecentLogSurvivesTheLossOfAMajority() {
		scenario((cluster) -> {
			cluster.start(3);
			DatabaseProcess leader = cluster.leader();
			failBackups(leader);
			cluster.runSeconds(5);
			cluster.followers().forEach(DatabaseProcess::crash);
			leader.link = (operation, statement) -> statement.apply(cluster.tables);
			leader.beforeNodeStop = () -> leader.block(Duration.ofSeconds(10));
			cluster.start(2);
			assertThat(cluster.lostWrites).isZero();
			assertThat(cluster.reportedLosses).isOne();
		});
	}

	@Test
	void isolatedVoterTakesOverAndReportsPossibleLossAfterTheMajorityLosesItsDatabaseLease() {
		scenario((cluster) -> {
			cluster.start(3);
			DatabaseProcess isolated = cluster.followers().get(0);
			cluster.processes.forEach((process) -> process.reachesDatabase = process == isolated);
			cluster.cutOff(List.of(isolated.address));
			cluster.await(isolated::serves);
			cluster.runSeconds(5);
			assertThat(cluster.reportedLosses).isOne();
		});
	}

	@Test
	void takeoverUsesTheBackupIfTheSurvivorsLogIsOlder() {
		scenario((cluster) -> {
			cluster.start(3);
			DatabaseProcess lagging = cluster.followers().get(0);
			lagging.lags = true;
			cluster.runSeconds(30);
			cluster.processes.stream().filter((process) -> process != lagging).toList().forEach(DatabaseProcess::crash);
			cluster.settle();
			assertThat(cluster.lostWrites).isLessThanOrEqualTo(6);
		});
	}

	@Test
	void crashedMajorityThatRestartsWithItsDisksResumesWithoutATakeover() {
		scenario((cluster) -> {
			List<DatabaseProcess> all = cluster.start(3);
			all.forEach(DatabaseProcess::crash);
			cluster.add(all.get(0).disk);
			cluster.runSeconds(20);
			cluster.add(all.get(1).disk);
			cluster.settle();
			assertNothingLost(cluster, 1);
		});
	}

	@Test
	void lossOfAllDisksRestoresTheBackupEvenIfReplacementsKeepRestarting() {
		scenario((cluster) -> {
			cluster.start(3).forEach(DatabaseProcess::crash);
			for (int restarts = 0; restarts < 3; restarts++) {
				DatabaseProcess impatient = cluster.add();
				cluster.runSeconds(11);
				assertThat(impatient.poller.isTakeoverPending()).isTrue();
				assertThat(impatient.waitingFor()).contains("takes over after at most 36 s");
				impatient.crash();
			}
			cluster.start(1);
			assertThat(cluster.longestPauseMillis).isBetween(36_000L, 45_000L);
			assertThat(cluster.lostWrites).isLessThanOrEqualTo(6);
			assertThat(cluster.reportedLosses).isOne();
		});
	}

	@Test
	void fencingTokensIncreaseWithoutABackupAndWithAClockThatIsBehind() {
		scenario((cluster) -> {
			failBackups(cluster.add());
			cluster.runSeconds(20);
			assertThat(cluster.leader().waitingFor()).contains("cannot store a backup", "Packet too large");
			cluster.leader().reachesDatabase = false;
			cluster.runSeconds(10);
			cluster.leader().crash();
			cluster.hasWrongClocks = true;
			cluster.add().clockError = Duration.ofDays(-1);
			cluster.settle();
			assertThat(cluster.served).hasSize(2);
		});
	}

	@Test
	void shortDatabaseOutageDoesNotInterruptTheService() {
		scenario((cluster) -> {
			cluster.start(3);
			cluster.databaseIsDown = true;
			cluster.runSeconds(25);
			cluster.databaseIsDown = false;
			cluster.settle();
			assertThat(cluster.longestPauseMillis).isLessThan(1_000);
		});
	}

	@Test
	void newInstanceDoesNotCountADatabaseOutageTowardTheTakeoverDelay() {
		scenario((cluster) -> {
			List<DatabaseProcess> voters = cluster.start(3);
			voters.forEach((voter) -> voter.reachesDatabase = false);
			cluster.add();
			cluster.runSeconds(2);
			cluster.databaseIsDown = true;
			cluster.runSeconds(120);
			assertThat(cluster.processes).noneMatch(DatabaseProcess::serves);
			cluster.databaseIsDown = false;
			cluster.runSeconds(10);
			voters.forEach((voter) -> voter.reachesDatabase = true);
			cluster.settle();
			assertNothingLost(cluster, 1);
		});
	}

	@Test
	void leaderThatCannotRenewTheDatabaseLeaseTransfersLeadership() {
		scenario((cluster) -> {
			cluster.start(3);
			cluster.leader().reachesDatabase = false;
			cluster.runSeconds(50);
			assertThat(cluster.leader().reachesDatabase).isTrue();
			assertThat(cluster.longestPauseMillis).isLessThan(2_000);
		});
	}

	@Test
	void delayedRenewalResponseDoesNotExtendTheDatabaseLease() {
		scenario((cluster) -> {
			DatabaseProcess old = cluster.start(1).get(0);
			cluster.cutOff(List.of(old.address));
			cluster.add();
			old.link = (operation, statement) -> {
				Object result = statement.apply(cluster.tables);
				if (operation.equals("renew")) {
					old.reachesDatabase = false;
					old.block(Duration.ofSeconds(20));
				}
				return result;
			};
			cluster.runSeconds(60);
			assertThat(cluster.served).hasSize(2);
		});
	}

	@Test
	void leaseExpiresWhileTheMachineSleeps() {
		scenario((cluster) -> {
			DatabaseProcess old = cluster.start(1).get(0);
			old.freeze(Duration.ofMinutes(1), true);
			old.reachesDatabase = false;
			cluster.add();
			cluster.runSeconds(70);
			assertThat(cluster.served).hasSize(2);
		});
	}

	@Test
	void takeoverWaitsForTheLongestLeaseAndLockTimesConfiguredOnAnyVoter() {
		scenario((cluster) -> {
			DatabaseProcess patient = cluster.add();
			patient.lease = Duration.ofSeconds(60);
			patient.lockTime = Duration.ofSeconds(20);
			cluster.settle();
			cluster.start(2).forEach((voter) -> voter.reachesDatabase = false);
			cluster.add();
			cluster.await(() -> cluster.served.size() == 2);
			assertThat(cluster.longestPauseMillis).isGreaterThanOrEqualTo(20_000);
		});
	}

	@Test
	void instanceKeepsTheDatabaseLeaseDuringASlowTakeover() {
		scenario((cluster) -> {
			cluster.start(1);
			stopAll(cluster);
			DatabaseProcess slow = cluster.add();
			slow.beforeInstall = () -> {
				cluster.add();
				slow.block(Duration.ofMinutes(1));
			};
			cluster.settle();
			assertNothingLost(cluster, 2);
		});
	}

	@Test
	void instanceCompletesItsTakeoverEvenIfTheDatabaseResponseIsLost() {
		scenario((cluster) -> {
			cluster.start(1);
			stopAll(cluster);
			cluster.add().link = (operation, statement) -> {
				long dataSet = cluster.tables.readCluster().dataSet();
				Object result = statement.apply(cluster.tables);
				if (cluster.tables.readCluster().dataSet() != dataSet) {
					cluster.databaseIsDown = true;
					cluster.after(Duration.ofSeconds(20), () -> cluster.databaseIsDown = false);
					throw new RegistryException("Connection reset", null);
				}
				return result;
			};
			cluster.settle();
			assertNothingLost(cluster, 2);
		});
	}

	@Test
	void replacedVoterKeepsItsLogWhileTheInstanceThatTookOverHasStoredNoBackup() {
		scenario((cluster) -> {
			cluster.start(2).forEach(DatabaseSimulationTests::failBackups);
			cluster.cutOff(List.of(cluster.leader().address));
			cluster.await(() -> cluster.served.size() == 2);
			cluster.cutOff(List.of());
			cluster.runSeconds(20);
			DatabaseProcess loser = cluster.followers().get(0);
			assertThat(loser.waitingFor()).contains("keeps its previous data");
			assertThat(loser.disk.identity.dataSet()).isEqualTo(cluster.served.get(0));
			loser.crash();
			DatabaseProcess restarted = cluster.add(loser.disk);
			cluster.runSeconds(20);
			assertThat(restarted.node.isNodeRunning()).isFalse();
		});
	}

	@Test
	void anotherInstanceTakesOverWithoutDataLossIfATakeoverFailsOnAFullDisk() {
		scenario((cluster) -> {
			cluster.start(2);
			DatabaseProcess failing = cluster.followers().get(0);
			failBackups(cluster.leader());
			cluster.runSeconds(3);
			failing.beforeInstall = () -> {
				throw new IllegalStateException("No space left on device");
			};
			cluster.leader().crash();
			DatabaseProcess healthy = cluster.add();
			cluster.await(healthy::serves);
			cluster.runSeconds(1);
			assertThat(cluster.served).hasSize(2);
			assertThat(cluster.lostWrites).isZero();
		});
	}

	@Test
	void deposedLeaderDoesNotDeleteANewerBackup() {
		scenario((cluster) -> {
			DatabaseProcess old = cluster.start(1).get(0);
			old.link = (operation, statement) -> {
				if (operation.equals("writeChunk") && cluster.served.size() == 1) {
					old.freeze(Duration.ofMinutes(1), false);
					cluster.after(Duration.ofSeconds(50), cluster.add()::stop);
					old.block(Duration.ZERO);
					old.stop();
				}
				return statement.apply(cluster.tables);
			};
			cluster.await(cluster.processes::isEmpty);
			assertThat(cluster.tables.newestBackup().dataSet()).isEqualTo(cluster.served.get(1));
		});
	}

	@Test
	void lastSurvivorBacksUpItsDataWhenItShutsDownWithoutAQuorum() {
		scenario((cluster) -> {
			cluster.start(3);
			DatabaseProcess last = cluster.followers().get(0);
			failBackups(cluster.leader());
			cluster.runSeconds(5);
			cluster.processes.stream().filter((process) -> process != last).toList().forEach(DatabaseProcess::crash);
			stopAll(cluster);
			assertThat(cluster.tables.readCluster().releasedAt().exists()).isFalse();
			cluster.start(1);
			assertThat(cluster.lostWrites).isZero();
		});
	}

	@Test
	void failedFinalBackupIsReportedIfTheDatabaseIsDownAtShutdown() {
		scenario((cluster) -> {
			cluster.start(1);
			cluster.databaseIsDown = true;
			stopAll(cluster);
			assertThat(cluster.events).anyMatch((event) -> event.contains("could not complete its final backup"));
		});
	}

	@Test
	void newInstanceWaitsForTheShutdownBackupIfDatabaseReadsAreStale() {
		scenario((cluster) -> {
			cluster.start(1);
			InMemoryRegistry stale = cluster.tables.dump();
			cluster.runSeconds(5);
			stopAll(cluster);
			long end = cluster.wallMillis() + 20_000;
			cluster.add().link = (operation, statement) -> statement
				.apply((cluster.wallMillis() < end && Set.of("newestBackup", "readChunk").contains(operation)) ? stale
						: cluster.tables);
			cluster.settle();
			assertNothingLost(cluster, 2);
		});
	}

	@Test
	void newVersionThatNeverBecomesReadyLeavesABackupThatTheOldVersionCanRead() {
		scenario((cluster) -> {
			DatabaseProcess old = cluster.start(1).get(0);
			DatabaseProcess broken = cluster.add();
			broken.formatLevel = 2;
			broken.becomesReady = false;
			cluster.runSeconds(10);
			old.stop();
			cluster.await(broken::serves);
			cluster.runSeconds(15);
			stopAll(cluster);
			cluster.start(1);
			assertNothingLost(cluster, 3);
		});
	}

	@Test
	void rolledBackVersionWaitsInsteadOfReplacingABackupInANewerFormat() {
		scenario((cluster) -> {
			cluster.add().formatLevel = 2;
			cluster.runSeconds(15);
			stopAll(cluster);
			DatabaseProcess rolledBack = cluster.add();
			cluster.runSeconds(90);
			assertThat(rolledBack.waitingFor()).contains("deploy that release again");
			stopAll(cluster);
			cluster.add().formatLevel = 2;
			cluster.settle();
			assertNothingLost(cluster, 2);
		});
	}

	@Test
	void runningClusterSurvivesARestoreOfItsDatabase() {
		scenario((cluster) -> {
			cluster.start(1);
			stopAll(cluster);
			InMemoryRegistry dump = cluster.random.nextBoolean() ? cluster.tables.dump() : new InMemoryRegistry();
			cluster.start(1 + cluster.random.nextInt(4));
			cluster.tables.restore(dump);
			cluster.runSeconds(3);
			assertThat(cluster.processes).noneMatch(DatabaseProcess::serves);
			cluster.start(1);
			assertThat(cluster.served).hasSize(3);
			assertThat(cluster.lostWrites).isZero();
		});
	}

	@Test
	void instanceThatUsesACopyOfTheDatabaseNeverContactsTheOriginalCluster() {
		scenario((cluster) -> {
			cluster.start(3);
			DatabaseProcess crashed = cluster.followers().get(0);
			crashed.crash();
			DatabaseProcess staging = cluster.add(crashed.address);
			staging.tables = cluster.tables.dump();
			cluster.runSeconds(5);
			staging.tables.restore(cluster.tables.dump());
			cluster.runSeconds(60);
			assertThat(staging.serves()).isTrue();
			assertThat(staging.contacted).isEmpty();
			assertThat(cluster.served).hasSize(1);
		});
	}

	@Test
	void logFromAnotherDatabaseIsNotUsedEvenAfterAFailedTakeover() {
		scenario((cluster) -> {
			cluster.start(1);
			stopAll(cluster);
			DatabaseProcess foreign = cluster.add();
			foreign.tables = new InMemoryRegistry();
			cluster.await(foreign::serves);
			foreign.crash();
			cluster.add(foreign.disk).beforeInstall = once(() -> {
				throw new IllegalStateException("No space left on device");
			});
			cluster.settle();
			assertThat(cluster.lostWrites).isZero();
			assertThat(cluster.events).anyMatch((event) -> event.contains("the database does not know that data"));
		});
	}

	@Test
	void oldCopyOfADataDirectoryDoesNotReplaceTheRunningCluster() {
		scenario((cluster) -> {
			DatabaseProcess original = cluster.start(1 + cluster.random.nextInt(2)).get(0);
			Disk copy = copyOfDisk(original);
			cluster.start(2);
			original.stop();
			cluster.await(() -> !original.isRunning());
			cluster.cutOff(List.of(original.address));
			DatabaseProcess restored = cluster.add(copy);
			cluster.runSeconds(30);
			cluster.processes.forEach((process) -> process.reachesDatabase = process == restored);
			cluster.runSeconds(20);
			cluster.processes.forEach((process) -> process.reachesDatabase = true);
			cluster.cutOff(List.of());
			cluster.settle();
			assertNothingLost(cluster, 1);
		});
	}

	@Test
	void duplicateAddressIsReported() {
		scenario((cluster) -> {
			DatabaseProcess first = cluster.start(1).get(0);
			cluster.faults = () -> cluster.tables.writeInstance(new InstanceRow(1, first.address, "other",
					cluster.wallMillis(), LogPosition.NONE, ExpiryReport.NONE, null));
			cluster.runSeconds(10);
			assertThat(first.waitingFor()).contains("on host other has registered the address");
		});
	}

	@Test
	void anotherInstanceTakesOverIfADiskHangsDuringATakeover() {
		scenario((cluster) -> {
			cluster.start(1);
			stopAll(cluster);
			DatabaseProcess hanging = cluster.add();
			hanging.beforeInstall = () -> cluster.await(cluster.add()::serves);
			cluster.settle();
			assertThat(cluster.lostWrites).isZero();
		});
	}

	@Test
	void votersThatAllStartFromOutdatedDiskCopiesDoNotReuseFencingTokens() {
		scenario((cluster) -> {
			List<DatabaseProcess> all = cluster.start(1 + cluster.random.nextInt(3));
			List<Disk> copies = all.stream().map(DatabaseSimulationTests::copyOfDisk).toList();
			all.forEach(DatabaseSimulationTests::failBackups);
			cluster.runSeconds(10);
			all.forEach(DatabaseProcess::crash);
			copies.forEach(cluster::addOldCopy);
			cluster.settle();
			assertThat(cluster.served).hasSize(2);
			assertThat(cluster.reportedLosses).isOne();
		});
	}

	@Test
	void finalBackupIsPreferredToOutdatedDiskCopiesWithAHigherTerm() {
		scenario((cluster) -> {
			List<Disk> copies = cluster.start(3).stream().map(DatabaseSimulationTests::copyOfDisk).toList();
			cluster.runSeconds(10);
			stopAll(cluster);
			copies.forEach((copy) -> copy.term += 10);
			copies.forEach(cluster::addOldCopy);
			cluster.settle();
			assertNothingLost(cluster, 2);
		});
	}

	@Test
	void finalBackupSurvivesAFailedStatementAndAFailedCleanup() {
		scenario((cluster) -> {
			DatabaseProcess last = cluster.start(1).get(0);
			Runnable reset = once(() -> {
				throw new RegistryException("Connection reset", null);
			});
			last.link = (operation, statement) -> {
				if (operation.equals("deleteBackupsBefore")) {
					throw new RegistryException("Lock wait timeout", null);
				}
				if (operation.equals("writeChunk") && last.node == null) {
					reset.run();
				}
				return statement.apply(cluster.tables);
			};
			stopAll(cluster);
			cluster.start(1);
			assertNothingLost(cluster, 2);
		});
	}

	@Test
	void takeoverIsAbortedIfTheDatabaseLeaseIsRenewedAtTheLastMoment() {
		scenario((cluster) -> {
			DatabaseProcess old = cluster.start(1).get(0);
			old.reachesDatabase = false;
			DatabaseProcess candidate = cluster.add();
			candidate.beforeNodeStop = () -> candidate.link = (operation, statement) -> {
				Object result = statement.apply(cluster.tables);
				if (operation.equals("newestBackup") && !old.reachesDatabase) {
					old.reachesDatabase = true;
					candidate.block(Duration.ofSeconds(2));
				}
				return result;
			};
			cluster.settle();
			assertNothingLost(cluster, 1);
		});
	}

	@Test
	void takeoverReportsNoLossIfAMajorityHasPublishedItsLogPositions() {
		scenario((cluster) -> {
			cluster.start(3);
			DatabaseProcess isolated = cluster.followers().get(0);
			cluster.cutOff(List.of(isolated.address));
			cluster.runSeconds(2);
			cluster.leader().freeze(Duration.ofMinutes(1), false);
			cluster.runSeconds(70);
			cluster.cutOff(List.of());
			cluster.settle();
			assertNothingLost(cluster, 2);
		});
	}

	@Test
	void takeoverRecordedOnlyOnAFormerDatabasePrimaryIsNotCarriedOut() {
		scenario((cluster) -> {
			cluster.start(2);
			DatabaseProcess candidate = cluster.followers().get(0);
			candidate.beforeNodeStop = once(() -> cluster.failOver(List.of(candidate), Duration.ofSeconds(20)));
			cluster.leader().crash();
			cluster.settle();
			assertNothingLost(cluster, 2);
		});
	}

	@Test
	void slowDatabaseAddsOnlyItsStatementLatencyToTheTakeoverDelay() {
		scenario((cluster) -> {
			cluster.start(1).get(0).crash();
			DatabaseProcess next = cluster.add();
			long begun = cluster.wallMillis();
			next.link = (operation, statement) -> {
				if (cluster.wallMillis() - begun < 45_000) {
					next.block(Duration.ofSeconds(1));
				}
				return statement.apply(cluster.tables);
			};
			cluster.settle();
			assertThat(cluster.longestPauseMillis).isBetween(36_000L, 52_000L);
		});
	}

	@Test
	void readsFromALaggingDatabaseReplicaDoNotDelayDetectingAnExpiredLease() {
		scenario((cluster) -> {
			cluster.start(1);
			cluster.runSeconds(60);
			cluster.leader().crash();
			DatabaseProcess next = cluster.add();
			cluster.runSeconds(3);
			next.readsFromReplica = true;
			cluster.runSeconds(36);
			assertThat(cluster.tables.readCluster().idleMillis() >= 36_000
					|| cluster.tables.readCluster().dataSet() > cluster.served.get(0))
				.isTrue();
		});
	}

	@Test
	void instanceThatEmptiesTheTablesAtStartupDoesNotBootstrapASecondCluster() {
		scenario((cluster) -> {
			cluster.start(1);
			long version = cluster.tables.readCluster().version();
			cluster.await(() -> cluster.tables.readCluster().version() != version);
			cluster.tables.restore(new InMemoryRegistry());
			cluster.start(1);
			assertThat(cluster.served).hasSize(2);
			assertThat(cluster.lostWrites).isZero();
		});
	}

	@Test
	void takeoverReportsPossibleDataLossIfAnotherSurvivingVoterCannotReadItsLog() {
		scenario((cluster) -> {
			cluster.start(3);
			DatabaseProcess lagging = cluster.followers().get(0);
			DatabaseProcess busy = cluster.followers().get(1);
			DatabaseProcess leader = cluster.leader();
			leader.reachesDatabase = false;
			busy.reachesDatabase = false;
			cluster.runSeconds(1);
			cluster.cutOff(List.of(lagging.address));
			cluster.runSeconds(3);
			leader.crash();
			busy.logIsBusy = true;
			busy.beforeNodeStop = () -> cluster.await(lagging::serves);
			cluster.runSeconds(5);
			busy.reachesDatabase = true;
			cluster.await(() -> cluster.served.size() == 2);
			assertThat(cluster.lostWrites).isPositive();
			assertThat(cluster.reportedLosses).isOne();
		});
	}

	@Test
	void changingTheSecretInTheDatabaseIsNotMistakenForADatabaseWipe() {
		scenario((cluster) -> {
			DatabaseProcess server = cluster.start(1).get(0);
			ClusterRow row = cluster.tables.readCluster();
			cluster.tables.replaceCluster(row.version(), new ClusterRow(row.dataSet(), row.version(), row.leaseMillis(),
					row.lockMillis(), 0, LogPosition.NONE, row.revision(), "replaced"));
			cluster.await(() -> server.poller.tables().row().secret().equals("replaced"));
			assertThat(server.database.isUnknownToDatabase(row.dataSet())).isFalse();
		});
	}

	@Test
	void runsThatWereDueAfterTheLeaseAndTheLocksHadExpiredCanBeCaughtUpWhateverTheClocksShow() {
		for (int minutes = -4; minutes <= 4; minutes += 4) {
			Duration error = Duration.ofMinutes(minutes);
			scenario((cluster) -> {
				DatabaseProcess old = cluster.add();
				old.clockError = error;
				cluster.settle();
				old.crash();
				long crashed = old.wallMillis();
				cluster.runSeconds(50);
				cluster.start(1);
				assertThat(cluster.activeUntilMillis - crashed).isBetween(33_000L, 36_000L);
			});
		}
	}

	@Test
	void runsThatAPartitionedPredecessorMayHaveStartedAreNotCaughtUp() {
		scenario((cluster) -> {
			DatabaseProcess old = cluster.start(1).get(0);
			old.reachesDatabase = false;
			long partitioned = old.wallMillis();
			cluster.cutOff(List.of(old.address));
			cluster.runSeconds(120);
			cluster.await(cluster.add()::serves);
			cluster.runSeconds(1);
			assertThat(cluster.activeUntilMillis - partitioned).isBetween(33_000L, 36_000L);
		});
	}

	@Test
	void runsThatAStandbyWithAClockThatIsAheadMayHaveStartedAreNotCaughtUp() {
		scenario((cluster) -> {
			cluster.start(3);
			DatabaseProcess standby = cluster.add();
			standby.clockError = Duration.ofMinutes(4);
			cluster.settle();
			cluster.runsJobs(standby);
			List.copyOf(cluster.processes).forEach(DatabaseProcess::crash);
			cluster.start(1);
			assertThat(cluster.reportedLosses).isOne();
		});
	}

	@Test
	void renewalTimeInARestoredDatabaseIsNotTrusted() {
		scenario((cluster) -> {
			DatabaseProcess old = cluster.start(1).get(0);
			InMemoryRegistry dump = cluster.tables.dump();
			cluster.runSeconds(120);
			old.crash();
			cluster.tables.restore(dump);
			cluster.start(1);
			assertThat(cluster.reportedLosses).isOne();
		});
	}

	@Test
	void clockThatWasADayAheadNeitherStopsJobsNorPreventsLaterCatchUps() {
		scenario((cluster) -> {
			cluster.hasWrongClocks = true;
			cluster.add().clockError = Duration.ofDays(1);
			cluster.start(0).get(0).crash();
			DatabaseProcess next = cluster.start(1).get(0);
			assertThat(next.wallMillis() - cluster.activeUntilMillis).isBetween(0L, 15_000L);
			next.crash();
			long crashed = next.wallMillis();
			cluster.runSeconds(50);
			cluster.start(1);
			assertThat(cluster.activeUntilMillis - crashed).isBetween(33_000L, 36_000L);
		});
	}

	@Test
	void longTimeoutsOfAProcessThatIsGoneDoNotDelayATakeover() {
		scenario((cluster) -> {
			cluster.lockTtl = Duration.ofSeconds(9);
			cluster.start(2);
			DatabaseProcess visitor = addWithLongTimeouts(cluster);
			cluster.runSeconds(100);
			assertThat(cluster.tables.readCluster().expiryMillis()).isEqualTo(140_000);
			visitor.stop();
			cluster.runSeconds(75);
			assertThat(cluster.tables.readCluster().expiryMillis()).isEqualTo(36_000);
			List.copyOf(cluster.processes).forEach(DatabaseProcess::crash);
			cluster.start(1);
			assertThat(cluster.longestPauseMillis).isLessThan(45_000);
		});
	}

	@Test
	void leaseIsNotShortenedWhileAPartitionedVoterHoldsALongerOne() {
		scenario((cluster) -> {
			cluster.start(2);
			DatabaseProcess visitor = addWithLongTimeouts(cluster);
			visitor.reachesDatabase = false;
			cluster.cutOff(List.of(visitor.address));
			cluster.await(() -> cluster.tables.readCluster().leaseMillis() == 30_000);
			assertThat(visitor.poller.lease().isHeld(cluster.served.get(0))).isFalse();
		});
	}

	@Test
	void lockTimeIsNotShortenedWhileALockWithALongerTimeoutExists() {
		scenario((cluster) -> {
			cluster.lockTtl = Duration.ofMinutes(2);
			cluster.start(2);
			addWithLongTimeouts(cluster).crash();
			cluster.await(() -> cluster.tables.readCluster().leaseMillis() == 30_000);
			assertThat(cluster.tables.readCluster().lockMillis()).isEqualTo(80_000);
			cluster.lockTtl = Duration.ofSeconds(9);
			cluster.runSeconds(40);
			assertThat(cluster.tables.readCluster().lockMillis()).isEqualTo(6_000);
		});
	}

	@Test
	void leaseIsNotShortenedBelowThatOfARemainingVoter() {
		scenario((cluster) -> {
			cluster.start(1);
			cluster.add().lease = Duration.ofSeconds(45);
			addWithLongTimeouts(cluster).crash();
			cluster.await(() -> cluster.tables.readCluster().leaseMillis() < 60_000);
			assertThat(cluster.tables.readCluster().leaseMillis()).isEqualTo(45_000);
		});
	}

	@Test
	void leaderStartsItsWaitAgainIfAnotherLeaderHasResetTheRecentRenewals() {
		scenario((cluster) -> {
			cluster.start(2);
			addWithLongTimeouts(cluster).crash();
			cluster.runSeconds(40);
			// A longer lease may have been renewed just before that reset.
			ClusterRow row = cluster.tables.readCluster();
			cluster.tables.replaceCluster(row.version(), new ClusterRow(row.dataSet(), 1, row.leaseMillis(),
					row.lockMillis(), 0, LogPosition.NONE, row.revision(), row.secret()));
			cluster.runSeconds(59);
			assertThat(cluster.tables.readCluster().leaseMillis()).isEqualTo(60_000);
		});
	}

	@Test
	void crashLoopLeavesNoInstanceRowsBehind() {
		scenario((cluster) -> {
			for (int crashes = 0; crashes < 3; crashes++) {
				cluster.start(1).get(0).crash();
			}
			assertThat(cluster.tables.readInstances()).hasSize(1);
		});
	}

	private static DatabaseProcess addWithLongTimeouts(DatabaseSimulation cluster) {
		DatabaseProcess process = cluster.add();
		process.lease = Duration.ofSeconds(60);
		process.lockTime = Duration.ofSeconds(80);
		cluster.settle();
		return process;
	}

	static Disk copyOfDisk(DatabaseProcess process) {
		Disk copy = new Disk(process.disk.identity);
		copy.log.addAll(process.disk.log);
		copy.term = process.disk.term;
		return copy;
	}

	private static void scenario(Consumer<DatabaseSimulation> scenario) {
		DatabaseSimulation.simulate(SEEDS / 10, scenario);
	}

	private static void stopAll(DatabaseSimulation cluster) {
		cluster.processes.forEach(DatabaseProcess::stop);
		cluster.await(cluster.processes::isEmpty);
	}

	static void failBackups(DatabaseProcess process) {
		process.link = (operation, statement) -> {
			if (operation.equals("writeChunk")) {
				throw new RegistryException("Packet too large", null);
			}
			return statement.apply(process.tables);
		};
	}

	static Runnable once(Runnable task) {
		AtomicBoolean done = new AtomicBoolean();
		return () -> {
			if (!done.getAndSet(true)) {
				task.run();
			}
		};
	}

	private static void assertNothingLost(DatabaseSimulation cluster, int dataSets) {
		assertThat(cluster.acknowledgedWrites()).isPositive();
		assertThat(cluster.reportedLosses).as("reported losses").isZero();
		assertThat(cluster.served).hasSize(dataSets);
	}

}
