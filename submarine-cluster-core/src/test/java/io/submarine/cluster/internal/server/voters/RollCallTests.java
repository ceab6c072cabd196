package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.internal.server.voters.InstanceReports.message;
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
		this.known = this.known.lookedUp(addresses(names), address('a'), this.now);
	}

	private void pass(int seconds) {
		this.now += Duration.ofSeconds(seconds).toNanos();
	}

	private RollCall rollCall() {
		ServerReports.Answers answers = new ServerReports.Answers(address('a'), new TreeMap<>(), this.aliases, Set.of(),
				this.reports.of('a').build());
		return new RollCall(InstanceReports.settings(3), this.known, answers, this.reports.build(), this.now);
	}

	private @Nullable String incompleteReason() {
		return message(rollCall().checkComplete(null, false));
	}

	private @Nullable String refusal(String voters, String lost) {
		return message(rollCall().mayRecoverManually(Voters.of(peers(voters)), addresses(lost)));
	}

	@Test
	void nameMustHaveListedThisInstanceLately() {
		assertThat(incompleteReason()).isEqualTo("DNS has not returned a current result for 'shop' yet");
		named("");
		assertThat(incompleteReason()).startsWith("DNS name 'shop' does not resolve")
			.contains("Correct submarine.server.addr");
		named("b");
		assertThat(incompleteReason()).startsWith("DNS name 'shop' does not list this instance (a:1)")
			.contains("clusterIP: None");
		named("a");
		assertThat(incompleteReason()).isNull();
		pass(11);
		assertThat(incompleteReason()).isEqualTo("DNS has not returned a current result for 'shop' yet");
	}

	@Test
	void silentAddressesAreWaitedForAndNamed() {
		named("abc");
		assertThat(incompleteReason()).contains(
				"no response from b:1, c:1, which DNS lists under 'shop'. An unresponsive instance may hold the latest data");
		this.reports.answer("bc");
		assertThat(incompleteReason()).isNull();
	}

	@Test
	void serverThatClaimsTheAddressOfThisInstanceIsNamed() {
		named("ax");
		this.aliases.put(address('x'), address('a'));
		assertThat(incompleteReason()).startsWith(
				"DNS name 'shop' lists x:1, where a server identifies itself as a:1, which is the address of this instance");
	}

	@Test
	void otherInstanceMayBeListedByAnotherAddressThanItsOwn() {
		named("ay");
		this.aliases.put(address('y'), address('b'));
		assertThat(incompleteReason()).contains("no response from y:1, which DNS lists");
		this.reports.of('b').addNamed("a:1").addNamed("b:1");
		assertThat(incompleteReason()).isNull();
	}

	@Test
	void responseThatWasRelayedToAnotherInstanceDoesNotCount() {
		named("aby");
		this.aliases.put(address('y'), address('b'));
		this.reports.of('b').addAllNamed(List.of("a:1", "b:1", "y:1"));
		assertThat(incompleteReason()).contains("no response from y:1");
	}

	@Test
	void leaderOfAnotherInstanceIsNamed() {
		named("ab");
		this.reports.of('b').setLeader("c:1");
		assertThat(incompleteReason())
			.isEqualTo("b:1 reports that c:1 is the Raft leader, but this instance has no contact with that leader. "
					+ "Check that this instance can connect to c:1");
		assertThat(refusal("ac", "")).isEqualTo("the cluster needs no recovery, because c:1 is its Raft leader");
	}

	@Test
	void instanceThatBeginsTheClusterIsWaitedForUntilTheDnsMustListIt() {
		named("a");
		RollCall.Announcement announcement = new RollCall.Announcement(address('b'), this.now);
		assertThat(message(rollCall().checkComplete(announcement, false)))
			.isEqualTo("b:1 is bootstrapping or recovering the cluster");
		pass(40);
		named("a");
		assertThat(message(rollCall().checkComplete(announcement, false))).isNull();
		this.reports.of('c').setBegins(true);
		assertThat(incompleteReason()).isEqualTo("c:1 is bootstrapping or recovering the cluster");
	}

	@Test
	void copiedDirectoryKeepsAllFromBeginning() {
		named("ab");
		this.reports.of('b').setId('a');
		assertThat(incompleteReason()).startsWith("a:1 and b:1 have the same server ID");
		assertThat(refusal("acd", "")).isEqualTo(incompleteReason());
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
		assertThat(rollCall().withMostRecentLog().getAddress()).isEqualTo("a:1");
		this.reports.of('b').setLastLogIndex(11);
		assertThat(rollCall().withMostRecentLog().getAddress()).isEqualTo("b:1");
		this.reports.of('c').setDataSet(9).addReplaces(5).setLastLogIndex(1);
		assertThat(rollCall().withMostRecentLog().getAddress()).isEqualTo("c:1");
		assertThat(rollCall().dataSets()).isEqualTo(List.of(5L, 7L, 9L));
	}

	@Test
	void onlyAVoterOfItsOwnLogCanBeElected() {
		this.reports.answer("abc");
		named("abc");
		assertThat(refusal("abd", ""))
			.startsWith("the cluster needs no recovery, because a majority of the voters is running");
		assertThat(refusal("bcd", "")).isNull();
	}

	@Test
	void operatorRecoversAtTheLongestLogAndNamesAllSilentAddresses() {
		named("abc");
		this.reports.of('b').setLastLogIndex(0);
		assertThat(refusal("acd", "c")).isEqualTo("the Raft log of an instance cannot be read at the moment, "
				+ "so the instance with the most recent data cannot be determined. Retry the request");
		this.reports.of('b').setLastLogIndex(11);
		assertThat(refusal("acd", "c"))
			.isEqualTo("the Raft log of b:1 is at least as up-to-date as the log of this instance. "
					+ "Send the recovery request to b:1 instead");
		this.reports.of('b').setLastLogIndex(9);
		assertThat(refusal("acd", ""))
			.startsWith("the 'lost' parameter is [], but the unresponsive addresses in DNS are [c:1]");
		assertThat(refusal("acd", "c")).isNull();
	}

}
