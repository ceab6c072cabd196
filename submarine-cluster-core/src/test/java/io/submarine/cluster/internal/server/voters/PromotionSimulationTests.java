package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.internal.server.voters.VoterNetwork.Disk;
import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how the leader promotes standbys and removes voters in database mode. A takeover
 * would hide a lost quorum, so most scenarios also require that none takes place.
 */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class PromotionSimulationTests {

	private static final long SEEDS = Seeds.count(15) / 5;

	@Test
	void standbyInAnotherZoneIsPromotedBeforeANewerStandby() {
		keepsDataSet((cluster) -> {
			for (int i = 0; i < 3; i++) {
				cluster.add().zone = "west";
			}
			cluster.settle();
			DatabaseProcess east = cluster.add();
			east.zone = "east";
			cluster.settle();
			cluster.add().zone = "west";
			cluster.runSeconds(10);
			stop(cluster, cluster.shuffledVoters().subList(0, 1));
			cluster.settle();
			assertThat(cluster.shuffledVoters()).contains(east);
		});
	}

	@Test
	void voterWhosePortIsClosedIsReplacedBeforeTheHeartbeatTimeout() {
		keepsDataSet((cluster) -> {
			cluster.closesPorts = true;
			cluster.start(4);
			DatabaseNode standby = cluster.standbys().get(0);
			cluster.votingFollowers().get(0).crash();
			cluster.runSeconds(6);
			assertThat(standby.driver.hasVote()).isTrue();
		});
	}

	@Test
	void leaderThatObservesDelaysWaitsLongerBeforeItReplacesAVoter() {
		keepsDataSet((cluster) -> {
			cluster.start(4);
			cluster.leader().node.timeoutExtension = Duration.ofSeconds(4);
			cluster.votingFollowers().get(0).freeze(Duration.ofSeconds(11), false);
			cluster.events.clear();
			cluster.runSeconds(20);
			assertThat(cluster.events).noneMatch((event) -> event.contains("changes the voters"));
		});
	}

	@Test
	void successorOfTheOnlyVoterStaysUnreadyUntilItHasBeenPromoted() {
		keepsDataSet((cluster) -> {
			cluster.start(1);
			cluster.copyTime = Duration.ofSeconds(90);
			DatabaseProcess successor = cluster.add();
			cluster.await(() -> successor.node != null && successor.node.isReady());
			assertThat(successor.node.driver.hasVote()).isTrue();
		});
	}

	@Test
	void copyThatNeverCompletesDelaysTheReadinessOnlyBrieflyIfThereAreTwoVoters() {
		keepsDataSet((cluster) -> {
			cluster.start(2);
			DatabaseProcess third = cluster.add();
			third.lags = true;
			cluster.runSeconds(25);
			assertThat(third.node.isReady()).isFalse();
			cluster.runSeconds(15);
			assertThat(third.node.driver.awaitsPromotion()).isFalse();
			assertThat(third.node.driver.hasVote()).isFalse();
			third.lags = false;
		});
	}

	@Test
	void standbyIsReadyIfTheLeaderIsConfiguredWithOneVoter() {
		DatabaseSimulation.simulate(SEEDS, (cluster) -> {
			cluster.voters = 1;
			cluster.start(1);
			// A rolling update that raises the server count must not wait for the old
			// leader to apply the new value.
			cluster.voters = cluster.random.nextBoolean() ? 1 : 3;
			DatabaseProcess standby = cluster.add();
			cluster.runSeconds(10);
			assertThat(standby.node.isReady()).isTrue();
			assertThat(standby.node.driver.hasVote()).isFalse();
		});
	}

	@Test
	void applicationThatNeverBecomesReadyStillGetsThreeVoters() {
		keepsDataSet((cluster) -> {
			for (int i = 0; i < 3; i++) {
				cluster.add().becomesReady = false;
			}
			cluster.runSeconds(50);
			assertThat(cluster.shuffledVoters()).hasSize(3);
		});
	}

	@Test
	void newInstancesThatCrashBeforeBecomingReadyDoNotInterruptTheService() {
		keepsDataSet((cluster) -> {
			cluster.start(cluster.random.nextInt(1, 3));
			List<DatabaseProcess> broken = List.of(cluster.add(), cluster.add());
			broken.forEach((process) -> process.becomesReady = false);
			cluster.runSeconds(40);
			assertThat(cluster.shuffledVoters()).doesNotContainAnyElementsOf(broken);
			broken.forEach(DatabaseProcess::crash);
			cluster.settle();
			assertThat(cluster.longestPauseMillis).isLessThan(1_000);
		});
	}

	@Test
	void upgradeOfAllVotersCanBeRolledBackWhileAStandbyStillRunsTheOldVersion() {
		keepsDataSet((cluster) -> {
			cluster.start(4);
			List<DatabaseProcess> newer = List.of(cluster.add(), cluster.add(), cluster.add());
			newer.forEach((process) -> process.formatLevel = 2);
			cluster.runSeconds(10);
			stop(cluster, cluster.shuffledVoters());
			cluster.settle();
			assertThat(cluster.shuffledVoters()).hasSameElementsAs(newer);
			stop(cluster, newer);
		});
	}

	@Test
	void standbysReplaceVotersThatShutDownSimultaneously() {
		keepsDataSet((cluster) -> {
			cluster.start(5);
			cluster.runSeconds(10);
			stop(cluster, cluster.shuffledVoters());
		});
	}

	@Test
	void standbysDoNotConnectToEachOtherDuringASlowElection() {
		keepsDataSet((cluster) -> {
			cluster.start(8);
			List<DatabaseNode> standbys = cluster.standbys();
			cluster.delivers = (leader, follower) -> false;
			cluster.leader().node.stepDown();
			cluster.runSeconds(7);
			assertThat(standbys).hasSize(5).allSatisfy((standby) -> assertThat(standby.others).hasSize(3));
			cluster.delivers = (leader, follower) -> true;
		});
	}

	@Test
	void standbysWaitForTheVotersToRestartAfterAllInstancesCrash() {
		keepsDataSet((cluster) -> {
			List<DatabaseProcess> all = cluster.start(5);
			List<DatabaseProcess> voters = cluster.shuffledVoters();
			all.forEach(DatabaseProcess::crash);
			all.stream().filter((process) -> !voters.contains(process)).forEach((standby) -> cluster.add(standby.disk));
			cluster.runSeconds(15);
			voters.forEach((voter) -> cluster.add(voter.disk));
		});
	}

	@Test
	void votersThatRestartAtNewAddressesKeepTheDataSet() {
		keepsDataSet((cluster) -> {
			List<DatabaseProcess> all = cluster.start(3);
			all.forEach(DatabaseProcess::crash);
			all.forEach((voter) -> cluster.addAtNewAddress(voter.disk));
		});
	}

	@Test
	void stoppingLeaderDoesNotTransferLeadershipToAVoterThatIsAlsoAboutToStop() {
		keepsDataSet((cluster) -> {
			cluster.start(5);
			DatabaseProcess leader = cluster.leader();
			List<DatabaseProcess> followers = cluster.votingFollowers();
			leader.stop();
			cluster.run(Duration.ofMillis(500));
			stop(cluster, followers);
			cluster.await(() -> !leader.isRunning());
			followers.forEach(
					(voter) -> assertThat(cluster.events).noneMatch((event) -> event.endsWith(" " + voter + " leads")));
		});
	}

	@Test
	void stoppingVoterIsRemovedOnlyAfterItsReplacementWasPromoted() {
		keepsDataSet((cluster) -> {
			cluster.start(4);
			cluster.copyTime = Duration.ofSeconds(3);
			DatabaseNode standby = cluster.standbys().get(0);
			cluster.votingFollowers().get(0).stop();
			cluster.await(() -> {
				assertThat(cluster.leader().disk.voters().current()).hasSizeGreaterThan(2);
				return standby.driver.hasVote();
			});
		});
	}

	@Test
	void crashOfAVoterDuringAHandoverLeavesAQuorum() {
		keepsDataSet((cluster) -> {
			cluster.start(4);
			cluster.closesPorts = true;
			cluster.copyTime = Duration.ofSeconds(3);
			List<DatabaseProcess> followers = cluster.votingFollowers();
			followers.get(0).stop();
			cluster.awaitCopy();
			followers.get(1).crash();
		});
	}

	@Test
	void threeVotersShrinkToOneAfterOneOfThemHasCrashed() {
		keepsDataSet((cluster) -> {
			cluster.start(3);
			List<DatabaseProcess> voters = cluster.shuffledVoters();
			voters.get(0).crash();
			cluster.runSeconds(cluster.random.nextInt(3, 15));
			stop(cluster, voters.subList(1, 2));
		});
	}

	@Test
	void slowCatchUpOfAStandbyIsCanceledSoThatTwoStoppingVotersCanBeRemoved() {
		keepsDataSet((cluster) -> {
			cluster.start(4);
			cluster.copyTime = Duration.ofSeconds(45);
			List<DatabaseProcess> voters = cluster.shuffledVoters();
			voters.get(0).stop();
			cluster.runSeconds(cluster.random.nextInt(2, 8));
			stop(cluster, voters.subList(0, 2));
		});
	}

	@Test
	void standbyThatStopsDuringItsPromotionDoesNotCauseAQuorumLoss() {
		keepsDataSet((cluster) -> {
			cluster.start(1);
			cluster.delivers = (leader, follower) -> false;
			DatabaseProcess standby = cluster.add();
			cluster.awaitCopy();
			// The copy completes at the worst moment, when the standby decides to exit.
			long copied = cluster.wallMillis() + cluster.random.nextInt(2_000, 5_000);
			cluster.delivers = (leader, follower) -> follower.driver.mayStop() || cluster.wallMillis() > copied;
			stop(cluster, List.of(standby));
		});
	}

	@Test
	void clusterKeepsItsDataWhenTwoVotersShutDownWhileTheThirdIsPaused() {
		keepsDataSet((cluster) -> {
			cluster.start(3);
			List<DatabaseProcess> voters = cluster.shuffledVoters();
			voters.get(0).freeze(Duration.ofSeconds(cluster.random.nextInt(4, 7)), false);
			stop(cluster, voters.subList(1, 3));
		});
	}

	@Test
	void stoppingVoterIsNotRemovedIfAnotherVoterHasJustBecomeUnreachable() {
		keepsDataSet((cluster) -> {
			cluster.start(cluster.random.nextInt(3, 6));
			List<DatabaseProcess> followers = cluster.votingFollowers();
			cluster.cutOff(List.of(followers.get(0).address));
			cluster.runSeconds(1);
			stop(cluster, followers.subList(1, 2));
			followers.get(0).crash();
		});
	}

	@Test
	void noWriteIsLostIfTheLeaderCrashesAfterReplicatingARemovalOnlyToTheRemovedVoter() {
		losesNothing((cluster) -> {
			cluster.voters = cluster.random.nextInt(3, 6);
			cluster.start(cluster.voters);
			DatabaseProcess leader = cluster.leader();
			DatabaseProcess removed = cluster.votingFollowers().get(0);
			PeerId peer = removed.disk.identity.peer();
			cluster.delivers = (from, to) -> from != leader.node || to.peer.equals(peer) || isVoterIn(from.disk, peer);
			cluster.cutOff(List.of(removed.address));
			cluster.await(() -> !isVoterIn(leader.disk, peer));
			cluster.cutOff(List.of());
			cluster.await(() -> !isVoterIn(removed.disk, peer));
			leader.crash();
			cluster.settle();
			// Of three voters, only one remains, which is not a quorum after the removal.
			assertThat(cluster.served).hasSize((cluster.voters == 3) ? 2 : 1);
		});
	}

	@Test
	void fourVotersTolerateTwoCrashesOneAfterAnother() {
		keepsDataSet((cluster) -> {
			cluster.voters = 5;
			cluster.start(4);
			cluster.shuffledVoters().get(0).crash();
			cluster.runSeconds(15);
			cluster.shuffledVoters().get(0).crash();
		});
	}

	@Test
	void copyOfADataDirectoryNeverStartsItsRaftNodeEvenAfterTheOriginalHasStopped() {
		keepsDataSet((cluster) -> {
			cluster.start(cluster.random.nextInt(2, 4));
			DatabaseProcess original = cluster.shuffledVoters().get(0);
			DatabaseProcess copy = cluster.addAtNewAddress(original.disk);
			cluster.runSeconds(20);
			assertThat(copy.waitingFor()).contains("have the same server ID");
			assertThat(cluster.leader().waitingFor()).contains("have the same server ID");
			stop(cluster, List.of(original));
			cluster.runSeconds(20);
			assertThat(copy.node.isNodeRunning()).isFalse();
			stop(cluster, List.of(copy));
		});
	}

	@Test
	void neitherOfTwoInstancesThatStartWithTheSameDataDirectoryStartsItsRaftNode() {
		keepsDataSet((cluster) -> {
			cluster.start(3);
			DatabaseProcess original = cluster.votingFollowers().get(0);
			original.crash();
			List<DatabaseProcess> twins = List.of(cluster.add(original.disk), cluster.addAtNewAddress(original.disk));
			cluster.runSeconds(20);
			assertThat(twins).noneMatch((twin) -> twin.node.isNodeRunning());
			stop(cluster, twins.subList(1, 2));
		});
	}

	@Test
	void takeoverPrefersTheLatestTermToALongerUncommittedLog() {
		losesNothing((cluster) -> {
			cluster.voters = 5;
			cluster.start(5);
			DatabaseNode former = cluster.leader().node;
			List<DatabaseProcess> others = cluster.votingFollowers();
			cluster.cutOff(List.of(former.address));
			for (int i = 0; i < 100; i++) {
				former.write();
			}
			cluster.runSeconds(5);
			others.subList(0, 3).forEach(DatabaseProcess::crash);
			cluster.cutOff(List.of());
		});
	}

	@Test
	void takeoverWaitsForTheLocksOfALeaderWithALongerHeartbeatTimeout() {
		losesNothing((cluster) -> {
			DatabaseProcess leader = cluster.add();
			leader.lockTime = Duration.ofSeconds(30);
			cluster.settle();
			DatabaseProcess follower = cluster.start(1).get(1);
			leader.crash();
			follower.crash();
			cluster.add(follower.disk);
			cluster.settle();
			assertThat(cluster.longestPauseMillis).isGreaterThanOrEqualTo(60_000);
		});
	}

	@Test
	void manualRecoveryIsRejectedInDatabaseMode() {
		losesNothing((cluster) -> {
			List<DatabaseProcess> all = cluster.start(2);
			all.get(0).crash();
			cluster.runSeconds(4);
			assertThat(cluster.recoveryRefusal(all.get(1).node, List.of(all.get(0).address)))
				.isEqualTo(Messages.of(Reason.RECOVERY_IS_AUTOMATIC.with()));
		});
	}

	private static boolean isVoterIn(Disk disk, PeerId peer) {
		return disk.voters().all().contains(peer);
	}

	private static void stop(DatabaseSimulation cluster, List<DatabaseProcess> processes) {
		processes.forEach(DatabaseProcess::stop);
		cluster.await(() -> processes.stream().noneMatch(DatabaseProcess::isRunning));
	}

	private static void keepsDataSet(Consumer<DatabaseSimulation> scenario) {
		losesNothing(scenario.andThen((cluster) -> {
			cluster.settle();
			assertThat(cluster.served).as("data sets").hasSize(1);
		}));
	}

	private static void losesNothing(Consumer<DatabaseSimulation> scenario) {
		DatabaseSimulation.simulate(SEEDS, (cluster) -> {
			scenario.accept(cluster);
			cluster.settle();
			assertThat(cluster.acknowledgedWrites()).isPositive();
			assertThat(cluster.lostWrites).as("lost writes").isZero();
		});
	}

}
