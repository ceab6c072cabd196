package io.submarine.cluster.internal.server.voters;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.voters.Bootstrapping.Start;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class VoterRulesTests {

	private static final ServerAddress A = new ServerAddress("a", 1);

	private static final ServerAddress B = new ServerAddress("b", 1);

	private static final ServerAddress C = new ServerAddress("c", 1);

	private static final List<ServerAddress> ALL = List.of(A, B, C);

	private static final long DATA_SET = 7;

	private final Map<ServerAddress, ServerReport> reports = new HashMap<>();

	private final Random choices = new Random(1);

	private void report(ServerAddress server, int id, long dataSet, boolean data) {
		report(server, id, dataSet, data, ALL);
	}

	private void report(ServerAddress server, int id, long dataSet, boolean data, List<ServerAddress> listed) {
		this.reports.put(server,
				ServerReport.newBuilder()
					.setAddress(server.toString())
					.setId(id)
					.setDataSet(dataSet)
					.setHasData(data)
					.setFormatLevel(1)
					.addAllListed(listed.stream().map(ServerAddress::toString).toList())
					.build());
	}

	private static List<PeerId> voters(int... ids) {
		List<PeerId> voters = new ArrayList<>();
		for (int i = 0; i < ids.length; i++) {
			if (ids[i] != 0) {
				voters.add(PeerIds.of(ALL.get(i), ids[i]));
			}
		}
		return voters;
	}

	private Start start(ServerAddress server, long dataSet) {
		return Bootstrapping.start(ServerReport.newBuilder()
			.setAddress(server.toString())
			.setDataSet(dataSet)
			.addAllListed(ALL.stream().map(ServerAddress::toString).toList())
			.build(), this.reports);
	}

	@Test
	void firstListedServerBootstrapsOnceAllServersReportHavingNoData() {
		report(B, 1, 0, false);
		assertThat(start(A, 0)).isInstanceOfSatisfying(Start.Wait.class,
				(wait) -> assertThat(message(wait.reason())).contains("is waiting for a response from c:1")
					.doesNotContain("b:1"));
		report(C, 1, 0, false);
		assertThat(start(A, 0)).isEqualTo(new Start.Bootstrap());
		report(A, 1, 0, false);
		assertThat(start(B, 0)).isInstanceOf(Start.Wait.class);
	}

	@Test
	void formatUpgradeWaitsForOutdatedAndUnresponsiveVoters() {
		report(A, 1, DATA_SET, true);
		report(B, 1, DATA_SET, true);
		Voters all = Voters.of(voters(1, 1, 1));
		assertThat(message(new VoterRules(all, DATA_SET, 1, 0, this.reports).waitingFor())).isNull();
		this.reports.put(A, this.reports.get(A).toBuilder().setFormatLevel(2).build());
		assertThat(message(new VoterRules(all, DATA_SET, 1, 0, this.reports).waitingFor()))
			.contains("also runs on b:1, c:1.");
	}

	@Test
	void bootstrapWaitsWhileTheServerListsDiffer() {
		report(B, 1, 0, false);
		report(C, 1, 0, false, List.of(B, C));
		assertThat(start(A, 0)).isInstanceOfSatisfying(Start.Wait.class, (wait) -> assertThat(message(wait.reason()))
			.contains("c:1 lists b:1, c:1", "this server lists a:1, b:1, c:1"));
	}

	@Test
	void emptyServerJoinsAnExistingClusterEvenIfSomeServersDoNotRespond() {
		report(C, 1, DATA_SET, true);
		assertThat(start(A, 0)).isEqualTo(new Start.Join(DATA_SET, List.of()));
	}

	@Test
	void emptyServerJoinsOnlyIfItListsAMajorityOfTheVotersOrHasTheSameServerList() {
		List<ServerAddress> foreign = List.of(C, new ServerAddress("x", 1), new ServerAddress("y", 1));
		reportVoters(C, foreign, foreign);
		assertThat(start(A, 0)).isInstanceOfSatisfying(Start.Wait.class, (wait) -> assertThat(message(wait.reason()))
			.contains("voters c:1, x:1, y:1", "Correct the server list of this server"));

		reportVoters(C, foreign, ALL);
		assertThat(start(A, 0)).as("it has been given the same list").isInstanceOf(Start.Join.class);

		List<ServerAddress> replacing = List.of(B, C, new ServerAddress("x", 1));
		reportVoters(C, replacing, replacing);
		assertThat(start(A, 0)).as("it replaces one of three").isInstanceOf(Start.Join.class);
	}

	private void reportVoters(ServerAddress server, List<ServerAddress> voters, List<ServerAddress> listed) {
		report(server, 1, DATA_SET, true, listed);
		this.reports.put(server,
				this.reports.get(server)
					.toBuilder()
					.addAllVoters(voters.stream().map((voter) -> PeerIds.of(voter, 1).toString()).toList())
					.build());
	}

	@Test
	void listingAServerOfAnotherClusterYieldsAdviceToFixTheListInsteadOfDeletingData() {
		List<ServerAddress> foreign = List.of(C, new ServerAddress("x", 1), new ServerAddress("y", 1));
		reportVoters(C, foreign, foreign);
		report(A, 1, 8, true);
		report(B, 2, 8, true);

		assertThat(message(new VoterRules(Voters.of(voters(1, 2)), 8, 1, 0, this.reports).waitingFor()))
			.contains("Correct the server list of this cluster")
			.doesNotContain("archive", "data directory");
	}

	@Test
	void joiningServerSwitchesClustersOnlyIfNoServerHoldsDataOfItsOriginalCluster() {
		report(B, 1, DATA_SET, false);
		report(C, 1, 8, true);
		assertThat(start(A, DATA_SET)).isEqualTo(new Start.Join(8, List.of()));
		report(B, 1, DATA_SET, true);
		assertThat(start(A, DATA_SET)).isEqualTo(new Start.Join(DATA_SET, List.of()));
	}

	@Test
	void emptyServerWaitsIfTheListedServersBelongToDifferentClusters() {
		report(B, 1, DATA_SET, true);
		report(C, 1, 8, true);
		assertThat(start(A, 0)).isInstanceOfSatisfying(Start.Wait.class,
				(wait) -> assertThat(message(wait.reason())).contains("b:1", "c:1", "different clusters"));
	}

	private List<PeerId> next(List<PeerId> voters) {
		return rules(voters).next(voters.get(0), this.choices.nextInt());
	}

	private static String message(Decision decision) {
		return decision.proceeds() ? null : decision.message();
	}

	private VoterRules rules(List<PeerId> voters) {
		return new VoterRules(Voters.of(voters), DATA_SET, 1, 0, this.reports);
	}

	@Test
	void firstVoterAddsAllServersInOneStep() {
		report(A, 1, DATA_SET, true);
		report(B, 2, DATA_SET, false);
		assertThat(next(voters(1))).isNull();
		report(C, 3, 0, false);
		assertThat(next(voters(1))).isNull();
		report(C, 3, DATA_SET, false);
		assertThat(next(voters(1))).isEqualTo(voters(1, 2, 3));
		assertThat(next(voters(1, 2, 3))).isNull();
	}

	@Test
	void voterThatLostItsDiskIsRemovedAndThenAddedWithItsNewId() {
		report(A, 1, DATA_SET, true);
		report(B, 2, DATA_SET, true);
		report(C, 4, DATA_SET, false);
		assertThat(next(voters(1, 2, 3))).isEqualTo(voters(1, 2));
		assertThat(next(voters(1, 2))).isEqualTo(voters(1, 2, 4));
		assertThat(next(voters(1, 2, 4))).isNull();
	}

	@Test
	void unresponsiveVoterIsNotRemoved() {
		report(A, 1, DATA_SET, true);
		report(B, 2, DATA_SET, true);
		assertThat(next(voters(1, 2, 3))).isNull();
	}

	@Test
	void membershipIsUnchangedAndRecoveryIsAdvisedIfAMajorityHasLostItsData() {
		report(A, 1, DATA_SET, true);
		report(B, 5, DATA_SET, false);
		report(C, 4, DATA_SET, false);
		assertThat(next(voters(1, 2, 3))).isNull();
		assertThat(message(rules(voters(1, 2, 3)).withoutLeader())).contains("b:1, c:1", "recover");
	}

	@Test
	void serverIsNotAddedUnlessAMajorityOfVotersListIt() {
		report(A, 1, DATA_SET, true);
		report(B, 2, DATA_SET, true, List.of(A, B));
		report(C, 3, DATA_SET, true);
		assertThat(next(voters(1, 2))).isNull();
	}

	@Test
	void newServerWithoutDiskSpaceIsNotAdded() {
		report(A, 1, DATA_SET, true);
		report(B, 2, DATA_SET, true);
		report(C, 4, DATA_SET, false);
		this.reports.computeIfPresent(C, (server, report) -> report.toBuilder().setDiskProblem("full").build());
		assertThat(next(voters(1, 2))).isNull();
	}

	@Test
	void serverOfAnOlderReleaseIsNotAdded() {
		report(A, 1, DATA_SET, true);
		report(B, 2, DATA_SET, true);
		report(C, 4, DATA_SET, false);
		VoterRules upgraded = new VoterRules(Voters.of(voters(1, 2)), DATA_SET, 2, 0, this.reports);
		assertThat(upgraded.next(voters(1).get(0), 0)).isNull();
		assertThat(message(upgraded.waitingFor())).contains("c:1 needs a newer release");
	}

	/**
	 * The other servers are voters only in a joint configuration, which has no quorum
	 * without the first voter.
	 */
	@Test
	void recoveryIsAdvisedIfTheFirstVoterLosesItsDiskWhileAddingTheOtherServers() {
		report(A, 5, DATA_SET, false);
		report(B, 2, DATA_SET, true);
		report(C, 3, DATA_SET, true);
		assertThat(message(
				new VoterRules(new Voters(voters(1, 2, 3), voters(1)), DATA_SET, 1, 0, this.reports).withoutLeader()))
			.contains("a:1", "recover");
		assertThat(message(rules(voters(1, 2, 3)).withoutLeader())).doesNotContain("recover");
	}

	@Test
	void voterIsRemovedOnlyWhenNoVoterListsItAndTheLeaderIsRemovedLast() {
		report(A, 1, DATA_SET, true, List.of(C));
		report(B, 2, DATA_SET, true);
		report(C, 3, DATA_SET, true, List.of(C));
		assertThat(next(voters(1, 2, 3))).isNull();
		report(B, 2, DATA_SET, true, List.of(C));
		assertThat(next(voters(1, 2, 3))).isEqualTo(voters(1, 0, 3));
		assertThat(next(voters(1, 0, 3))).isEqualTo(voters(0, 0, 3));
	}

	@Test
	void noVoterIsRemovedWhileAListedServerIsUnresponsive() {
		report(A, 1, DATA_SET, true, List.of(C));
		report(B, 2, DATA_SET, true, List.of(C));
		assertThat(next(voters(1, 2, 3))).isNull();
		assertThat(message(rules(voters(1, 2, 3)).waitingFor()))
			.isEqualTo("the Raft leader will remove a:1, b:1, which no responding voter has on its server list. "
					+ "The removal is waiting for a response from c:1");
	}

	@Test
	void serverStopsExpectingPromotionWhenHalfOfTheVotersOmitItFromTheirServerLists() {
		report(A, 1, DATA_SET, true);
		assertThat(rules(voters(1, 2)).mayList(C)).isTrue();
		report(B, 2, DATA_SET, true, List.of(A, B));
		assertThat(rules(voters(1, 2)).mayList(C)).isFalse();
	}

	/**
	 * The servers receive a new server list in random order, and are occasionally
	 * unresponsive.
	 */
	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3 })
	void votersConvergeToTheServerListAfterRandomListChanges(long seed) {
		Random random = new Random(seed);
		List<ServerAddress> servers = IntStream.range(0, 6).mapToObj((i) -> new ServerAddress("s" + i, 1)).toList();
		List<PeerId> voters = List.of(PeerIds.of(servers.get(0), 1));
		for (int change = 0; change < 100; change++) {
			List<ServerAddress> before = PeerIds.addresses(voters);
			ServerAddress staying = before.get(random.nextInt(before.size()));
			List<ServerAddress> list = servers.stream()
				.filter((server) -> server.equals(staying) || random.nextBoolean())
				.toList();
			int[] restartAt = random.ints(servers.size(), 0, 20).toArray();
			for (int round = 0; round < 30; round++) {
				this.reports.clear();
				for (int i = 0; i < servers.size(); i++) {
					if (round >= 20 || random.nextInt(4) > 0) {
						report(servers.get(i), 1, DATA_SET, true, (round >= restartAt[i]) ? list : before);
					}
				}
				voters = Objects.requireNonNullElse(next(voters), voters);
				assertThat(PeerIds.addresses(voters)).containsAll(before.stream().filter(list::contains).toList());
			}
			assertThat(PeerIds.addresses(voters)).isEqualTo(list);
			assertThat(message(rules(voters).waitingFor())).isNull();
		}
	}

	/**
	 * Regardless of what the servers report, any majorities of two consecutive
	 * configurations must share a server that still holds its data.
	 */
	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3 })
	void majoritiesOfConsecutiveConfigurationsAlwaysOverlap(long seed) {
		Random random = new Random(seed);
		List<ServerAddress> servers = new ArrayList<>();
		for (int i = 0; i < 5; i++) {
			servers.add(new ServerAddress("s" + i, 1));
		}
		List<PeerId> voters = servers.stream().map((server) -> PeerIds.of(server, 1)).toList();
		int changes = 0;
		for (int round = 0; round < 20_000; round++) {
			this.reports.clear();
			for (ServerAddress server : servers) {
				if (random.nextInt(4) > 0) {
					report(server, 1 + random.nextInt(3), (random.nextInt(8) > 0) ? DATA_SET : 8, random.nextBoolean(),
							(random.nextInt(8) > 0) ? servers : servers.subList(0, 3));
				}
			}
			List<PeerId> next = next(voters);
			if (next != null) {
				changes++;
				TreeSet<String> all = new TreeSet<>();
				voters.forEach((voter) -> all.add(voter.toString()));
				next.forEach((voter) -> all.add(voter.toString()));
				int smallest = voters.size() / 2 + 1 + next.size() / 2 + 1;
				assertThat(smallest).as("%s to %s", voters, next).isGreaterThan(all.size());
				assertThat(next).hasSizeGreaterThanOrEqualTo(2);
				voters = next;
			}
		}
		assertThat(changes).isGreaterThan(100);
	}

}
