package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.internal.server.voters.InstanceReports.peers;
import static io.submarine.cluster.internal.server.voters.SimulatedCluster.address;
import static io.submarine.cluster.internal.server.voters.SimulatedCluster.addresses;
import static org.assertj.core.api.Assertions.assertThat;

/** The roll call of the instance a. */
class RollCallTests {

	private final InstanceReports reports = new InstanceReports();

	private final SortedMap<ServerAddress, ServerAddress> aliases = new TreeMap<>();

	private KnownInstances known = KnownInstances.NONE;

	private long now;

	private void named(String names) {
		this.known = this.known.lookedUp(addresses(names), this.now);
	}

	private void pass(int seconds) {
		this.now += Duration.ofSeconds(seconds).toNanos();
	}

	private RollCall rollCall() {
		ServerReports.Answers answers = new ServerReports.Answers(address('a'), new TreeMap<>(), this.aliases,
				this.reports.of('a').build());
		return new RollCall(InstanceReports.settings(3), this.known, answers, this.reports.build(), this.now);
	}

	private @Nullable String gap() {
		return rollCall().gap(null);
	}

	private @Nullable String refusal(String voters, String lost) {
		return rollCall().refusal(Voters.of(peers(voters)), addresses(lost));
	}

	@Test
	void nameMustHaveListedThisInstanceLately() {
		assertThat(gap()).isEqualTo("the DNS has not answered for the name shop yet");
		named("");
		assertThat(gap()).startsWith("the name shop does not resolve: correct submarine.server.addr");
		named("b");
		assertThat(gap()).startsWith("the name shop does not list this instance (a:1)").contains("clusterIP: None");
		named("a");
		assertThat(gap()).isNull();
		pass(11);
		assertThat(gap()).isEqualTo("the DNS has not answered for the name shop yet");
	}

	@Test
	void silentAddressesAreWaitedForAndNamed() {
		named("abc");
		assertThat(gap()).startsWith("b:1, c:1 is under the name shop, but does not answer, and may have the data");
		this.reports.answer("bc");
		assertThat(gap()).isNull();
	}

	@Test
	void serverThatClaimsTheAddressOfThisInstanceIsNamed() {
		named("ax");
		this.aliases.put(address('x'), address('a'));
		assertThat(gap()).startsWith("the name shop lists x:1, where a server calls itself a:1, as this instance does");
	}

	@Test
	void otherInstanceMayBeListedByAnotherAddressThanItsOwn() {
		named("ay");
		this.aliases.put(address('y'), address('b'));
		assertThat(gap()).startsWith("y:1 is under the name");
		this.reports.answer("b");
		assertThat(gap()).isNull();
	}

	@Test
	void leaderOfAnotherInstanceIsNamed() {
		named("ab");
		this.reports.of('b').setLeader("c:1");
		assertThat(gap()).isEqualTo("b:1 follows the leader c:1: check that this instance can reach it");
		assertThat(refusal("ac", "")).isEqualTo("the cluster needs no recovery: c:1 is its leader");
	}

	@Test
	void instanceThatBeginsTheClusterIsWaitedForUntilTheDnsMustListIt() {
		named("a");
		RollCall.Announcement announcement = new RollCall.Announcement(address('b'), this.now);
		assertThat(rollCall().gap(announcement)).isEqualTo("b:1 is beginning the cluster");
		pass(40);
		named("a");
		assertThat(rollCall().gap(announcement)).isNull();
		this.reports.of('c').setBegins(true);
		assertThat(gap()).isEqualTo("c:1 is beginning the cluster");
	}

	@Test
	void copiedDirectoryKeepsAllFromBeginning() {
		named("ab");
		this.reports.of('b').setId('a');
		assertThat(gap()).startsWith("a:1 and b:1 have the same server id");
		assertThat(refusal("acd", "")).isEqualTo(gap());
	}

	@Test
	void rollCallBeginsAgainAfterARestartOfAnotherInstanceOrAPauseOfThisOne() {
		this.reports.answer("b");
		RollCall.Attendance attendance = rollCall().attend(null);
		for (int seconds = 0; seconds < 6; seconds++) {
			assertThat(rollCall().hasLasted(attendance)).isFalse();
			pass(1);
			attendance = rollCall().attend(attendance);
		}
		assertThat(rollCall().hasLasted(attendance)).isTrue();
		this.reports.of('b').setStartedMillis(1);
		assertThat(rollCall().hasLasted(rollCall().attend(attendance))).isFalse();
		this.reports.of('b').setStartedMillis(0);
		pass(3);
		assertThat(rollCall().hasLasted(rollCall().attend(attendance))).isFalse();
	}

	@Test
	void longestLogOfTheYoungestDataSetActsAndReplacesAll() {
		this.reports.answer("ab");
		assertThat(rollCall().withMostOfTheLog().getAddress()).isEqualTo("a:1");
		this.reports.of('b').setLastLogIndex(11);
		assertThat(rollCall().withMostOfTheLog().getAddress()).isEqualTo("b:1");
		this.reports.of('c').setDataSet(9).addReplaces(5).setLastLogIndex(1);
		assertThat(rollCall().withMostOfTheLog().getAddress()).isEqualTo("c:1");
		assertThat(rollCall().dataSets()).isEqualTo(List.of(5L, 7L, 9L));
	}

	@Test
	void onlyAVoterOfItsOwnLogCanBeElected() {
		this.reports.answer("abc");
		named("abc");
		assertThat(refusal("abd", "")).startsWith("the cluster needs no recovery: most voters run");
		assertThat(refusal("bcd", "")).isNull();
	}

	@Test
	void operatorRecoversAtTheLongestLogAndNamesAllSilentAddresses() {
		named("abc");
		this.reports.of('b').setLastLogIndex(0);
		assertThat(refusal("acd", "c")).isEqualTo("the log of an instance cannot be read now: try again");
		this.reports.of('b').setLastLogIndex(11);
		assertThat(refusal("acd", "c"))
			.isEqualTo("b:1 has at least as much of the log as this instance: recover there");
		this.reports.of('b').setLastLogIndex(9);
		assertThat(refusal("acd", ""))
			.startsWith("'lost' is [], but the addresses under the name that do not answer are [c:1]");
		assertThat(refusal("acd", "c")).isNull();
	}

}
