package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;

import com.alipay.sofa.jraft.entity.PeerId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.internal.server.voters.InstanceReports.message;
import static io.submarine.cluster.internal.server.voters.InstanceReports.peer;
import static io.submarine.cluster.internal.server.voters.InstanceReports.peers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** The leader is a, three voters are wanted, and a voter that does not answer is lost. */
class DatabaseRulesTests {

	private final InstanceReports reports = new InstanceReports();

	private int wanted = 3;

	private DatabaseRules rules(String voters) {
		return new DatabaseRules(
				new PromotionSettings(this.wanted, "", Duration.ofSeconds(9),
						PromotionSettings.DEFAULT_SHUTDOWN_TIMEOUT),
				Voters.of(peers(voters)), InstanceReports.DATA_SET, new StorageAccess.Store(true, 1, 0, 0, 0, 0, 0),
				this.reports.build().values(), (voter) -> true, (standby) -> false);
	}

	private @Nullable List<PeerId> next(String voters) {
		return rules(voters).next(peer('a'), null);
	}

	private @Nullable String waitingFor(String voters) {
		return message(rules(voters).waitingFor(KnownInstances.NONE.heard(this.reports.build(), List.of(), 0)));
	}

	@Test
	void invalidServerCountOrZoneIsRejected() {
		Duration timeout = Duration.ofSeconds(9);
		for (int count : List.of(0, 10)) {
			assertThatIllegalArgumentException()
				.isThrownBy(() -> new PromotionSettings(count, "", timeout, PromotionSettings.DEFAULT_SHUTDOWN_TIMEOUT))
				.withMessageContaining("server-count is " + count);
		}
		assertThatIllegalArgumentException().isThrownBy(
				() -> new PromotionSettings(3, "z".repeat(254), timeout, PromotionSettings.DEFAULT_SHUTDOWN_TIMEOUT))
			.withMessageContaining("zone is 254");
	}

	@Test
	void membershipIsUnchangedWhenTheClusterHasEnoughHealthyVoters() {
		this.reports.answer("abcd");
		assertThat(next("abc")).isNull();
		assertThat(waitingFor("abc")).isNull();
	}

	@Test
	void lostVoterIsReportedAndRemovedWithOrWithoutAStandby() {
		InstanceReports earlier = new InstanceReports();
		earlier.answer("c");
		this.reports.answer("ab");
		assertThat(next("abc")).isEqualTo(peers("ab"));
		assertThat(message(rules("abc").waitingFor(KnownInstances.NONE.heard(earlier.build(), List.of(), 0))))
			.isEqualTo("c:1 has stopped or did not respond to the Raft leader within the heartbeat timeout. "
					+ "Restart each unresponsive voter, or start another instance to replace it");
		this.reports.answer("d");
		assertThat(next("abc")).isEqualTo(peers("ab"));
	}

	@Test
	void lostVotersAreRemovedOneAtATimeAndOnlyWhileAMajorityResponds() {
		this.wanted = 5;
		this.reports.answer("abc");
		assertThat(next("abcd")).isEqualTo(peers("abc"));
		assertThat(next("abcde")).isEqualTo(peers("abce"));
		this.reports.answer("d");
		assertThat(next("abcde")).isEqualTo(peers("abcd"));
		assertThat(next("abef")).isNull();
	}

	@Test
	void stoppingLeaderIsRemovedLastAndTransfersLeadershipToAVoterWithDiskSpace() {
		this.reports.of('a').setLeaving(true);
		this.reports.of('b').setLeaving(true);
		this.reports.of('c').setDiskProblem("full").setStartedMillis(2);
		this.reports.of('d').setStartedMillis(1);
		assertThat(next("abcd")).isEqualTo(peers("acd"));
		assertThat(rules("acd").successor(peer('a'))).hasToString("d:1");
	}

	@Test
	void promotionPrefersAStandbyInAnotherZoneAndThenTheNewestStandby() {
		this.reports.of('a').setZone("west");
		this.reports.of('b').setZone("west").setStartedMillis(3);
		this.reports.of('c').setZone("east").setStartedMillis(1);
		this.reports.of('d').setZone("east").setStartedMillis(2);
		assertThat(next("a")).isEqualTo(peers("ad"));
	}

	@Test
	void surplusVoterIsRemovedFromTheZoneWithTheMostVoters() {
		this.reports.of('a').setZone("west");
		this.reports.of('b').setZone("east");
		this.reports.of('c').setZone("west");
		this.reports.of('d').setZone("north");
		assertThat(next("abcd")).isEqualTo(peers("abd"));
	}

	@Test
	void statusMessageExplainsWhyEachStandbyCannotBePromoted() {
		this.reports.answer("a");
		this.reports.of('b').setReady(false);
		this.reports.of('c').setFormatLevel(0);
		this.reports.of('d').setDiskProblem("1 MB is free");
		assertThat(next("a")).isNull();
		assertThat(waitingFor("a"))
			.isEqualTo("b:1 will be promoted to server when its application has finished starting. "
					+ "c:1 needs a newer release to become a voter, because the cluster stores its data in format level 1. "
					+ "d:1 needs more disk space to become a voter: 1 MB is free");
	}

	@Test
	void lastVoterNeverHandsOverToAStandbyThatIsStillStarting() {
		this.reports.of('a').setLeaving(true).setLeavingMillis(4_999);
		this.reports.of('b').setReady(false);
		assertThat(next("a")).isNull();
		this.reports.of('a').setLeavingMillis(60_000);
		assertThat(next("a")).isNull();
		this.reports.of('b').setReady(true);
		assertThat(next("a")).isEqualTo(peers("ab"));
	}

	@Test
	void removalOfAStoppingVoterWaitsUpToFiveSecondsForAStandbyToBePromoted() {
		this.reports.answer("ab");
		this.reports.of('c').setLeaving(true).setLeavingMillis(4_999);
		assertThat(next("abc")).isEqualTo(peers("ab"));
		this.reports.answer("d");
		assertThat(next("abc")).isEqualTo(peers("abcd"));
		assertThat(rules("abc").isRemovalUrgent()).isFalse();
		assertThat(next("abcd")).isEqualTo(peers("abd"));
		this.reports.of('c').setLeavingMillis(5_000);
		assertThat(rules("abc").isRemovalUrgent()).isTrue();
		assertThat(next("abc")).isEqualTo(peers("ab"));
	}

	@Test
	void leaderIsKeptWhenBothVotersStopUnlessItsShutdownBeganMuchEarlier() {
		this.reports.of('a').setLeaving(true).setLeavingMillis(20_000);
		this.reports.of('b').setLeaving(true).setLeavingMillis(19_000);
		assertThat(next("ab")).isEqualTo(peers("a"));
		this.reports.of('b').setLeavingMillis(5_000);
		assertThat(next("ab")).isEqualTo(peers("b"));
		this.reports.of('c').setLeaving(true).setLeavingMillis(10_000);
		assertThat(next("abc")).isEqualTo(peers("ab"));
	}

	@Test
	void instancesWithTheSameServerIdAreReportedAndNotPromoted() {
		this.reports.answer("ab");
		this.reports.of('c').setId('b');
		assertThat(next("a")).isNull();
		assertThat(waitingFor("a")).startsWith("b:1 and c:1 have the same server ID")
			.endsWith("restart it with an empty data directory (submarine.cluster.data-dir)");
	}

	@Test
	void instanceWithDataFromADifferentClusterIsNotPromoted() {
		this.reports.answer("a");
		this.reports.of('b').setDataSet(3);
		assertThat(next("a")).isNull();
	}

}
