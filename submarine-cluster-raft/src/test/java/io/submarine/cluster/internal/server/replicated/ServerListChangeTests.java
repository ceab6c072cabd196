package io.submarine.cluster.internal.server.replicated;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.ServerStartException.Problem;
import io.submarine.cluster.internal.server.voters.ServerReports;
import io.submarine.cluster.internal.stats.VotersView;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Tests that the set of voters changes to match the server list that a majority of the
 * voters were started with.
 */
@Tag("server")
class ServerListChangeTests {

	@AutoClose
	private final TestCluster cluster = new TestCluster();

	@Test
	void clusterKeepsItsDataWhileGrowingToThreeServersAndShrinkingToADifferentOne() {
		this.cluster.bootstrap("a");
		this.cluster.put("of-one");
		this.cluster.start("bc", "abc");
		this.cluster.awaitClients("bc");
		this.cluster.awaitWaiting('b',
				"<b> is on the server list of 0 of 1 voters, but it is added only when a majority lists it. "
						+ "To add it, restart <a> with the new server list");
		assertThatThrownBy(() -> this.cluster.start("b", "b")).isInstanceOfSatisfying(ServerStartException.class,
				(ex) -> assertThat(ex.problem()).isEqualTo(Problem.NOT_JOINED_YET));
		this.cluster.roll("ba", "abc");
		this.cluster.awaitVoters("abc");
		this.cluster.put("of-three");
		this.cluster.roll("cba", "c");
		this.cluster.awaitVoters("c");
		this.cluster.awaitClients("ab");
		assertThat(TestClient.of(this.cluster.server('a'))
			.call(TestClient.get("of-one", Query.Consistency.LOCAL))
			.getRefusal()
			.getMessage()).contains("was removed");
		this.cluster.stop("ab");
		this.cluster.roll("c", "c");
		assertThat(List.of("of-one", "of-three")).allMatch((key) -> this.cluster.has('c', key));
	}

	@Test
	void serverIsAddedOnlyWhenAMajorityListsItAndAllServersReportThePendingRestarts() {
		this.cluster.bootstrap("abc");
		this.cluster.start("d", "abd");
		this.cluster.roll("a", "abd");
		for (char server : List.of('a', 'b', 'c', 'd')) {
			this.cluster.awaitWaiting(server, "<d> is on", "1 of 3 voters", "restart <b>, <c> with");
		}
		this.cluster.awaitVoters("abc");
		this.cluster.roll("b", "abd");
		this.cluster.awaitWaiting('a', "<c> is not on the server list of <a>, <b>, <d>, but it is still a voter");
		this.cluster.awaitVoters("abcd");
		TestCluster.eventually()
			.untilAsserted(() -> assertThat(this.cluster.server('d').voters().servers()).hasSize(4)
				.contains(new VotersView.Server(this.cluster.address('a'),
						IdentityFile.read(this.cluster.directory('a')).id(), true, true, 0L)));
	}

	@Test
	void replacedServerVotesAgainWithItsOldIdWhenItIsAddedBackToTheServerList() {
		this.cluster.bootstrap("abc");
		int id = IdentityFile.read(this.cluster.directory('c')).id();
		this.cluster.stop("c");
		this.cluster.start("dab", "abd");
		this.cluster.awaitVoters("abd");
		this.cluster.put("missed");
		this.cluster.start("c", "abc");
		this.cluster.awaitClients("c");
		this.cluster.stop("abd");
		// The log of server c still lists c as a voter, and no leader is running to
		// correct that.
		this.cluster.start("c", "d");
		this.cluster.awaitClients("c");
		this.cluster.start("abc", "abc");
		this.cluster.awaitVoters("abc");
		assertThat(this.cluster.has('c', "missed")).isTrue();
		assertThat(IdentityFile.read(this.cluster.directory('c')).id()).isEqualTo(id);
	}

	@Test
	void replacingAllServersRequiresAnIntermediateListWithOldAndNewServers() {
		this.cluster.bootstrap("abc");
		this.cluster.put("k");
		assertThatThrownBy(() -> this.cluster.start("c", "def")).isInstanceOfSatisfying(ServerStartException.class,
				(ex) -> assertThat(ex.problem()).isEqualTo(Problem.NO_VOTER_LISTED));
		this.cluster.start("abcdef", "abcdef");
		this.cluster.awaitVoters("abcdef");
		this.cluster.roll("abcdef", "def");
		this.cluster.awaitVoters("def");
		this.cluster.awaitClients("abc");
		this.cluster.stop("abc");
		assertThat(this.cluster.has('d', "k")).isTrue();
	}

	/**
	 * The candidates are not in the voter's outdated configuration, but they need its
	 * vote for a majority.
	 */
	@Test
	void voterThatMissedAMembershipChangeVotesForANewlyAddedServer() {
		this.cluster.bootstrap("abc");
		this.cluster.stop("c");
		this.cluster.start("abde", "abcde");
		this.cluster.awaitVoters("abcde");
		this.cluster.put("k");
		this.cluster.stop("abde");
		this.cluster.start("c", "abc");
		this.cluster.start("de", "abcde");
		this.cluster.awaitVoters("abcde");
		assertThat(this.cluster.has('c', "k")).isTrue();
	}

	@Test
	void serverVotesWithItsOriginalDataDirectoryAgainAfterRunningWithAnEmptyOne() throws IOException {
		this.cluster.bootstrap("abc");
		this.cluster.stop("c");
		Path late = Files.move(this.cluster.directory('c'), this.cluster.file("late"));
		this.cluster.roll("c", "abc");
		this.cluster.put("k");
		this.cluster.wipe("c");
		Files.move(late, this.cluster.directory('c'));
		this.cluster.roll("c", "abc");
		assertThat(this.cluster.has('c', "k")).isTrue();
		assertThat(this.cluster.leader().node().listPeers()).hasSize(3)
			.contains(IdentityFile.read(this.cluster.directory('c')).peer());
	}

	@Test
	void formerSingleServersStayUnavailableWhenListedTogetherWithDataOfDifferentClusters() {
		List.of("a", "b", "c").forEach(this.cluster::bootstrap);
		TestClient.of(this.cluster.server('a')).apply(TestClient.put("k", "v"));
		for (char server : List.of('a', 'b', 'c')) {
			this.cluster.start(String.valueOf(server), "abc");
			this.cluster.awaitWaiting(server, "belongs to different clusters");
			assertThat(this.cluster.server(server).view().status()).isEqualTo(ClusterStatus.STARTING);
		}
		this.cluster.wipe("bc");
		this.cluster.bootstrap("abc");
		assertThat(this.cluster.has('c', "k")).isTrue();
	}

	@Test
	void formerSingleServerWaitsAtStartupForAnUnresponsivePeerButNotForAStoppedPeer() throws IOException {
		this.cluster.bootstrap("a");
		try (ServerSocket silent = new ServerSocket()) {
			silent.bind(new InetSocketAddress(this.cluster.address('b').host(), this.cluster.address('b').port()));
			this.cluster.start("a", "abc");
			TestCluster.eventually()
				.during(Duration.ofNanos(ServerReports.VALID_NANOS).plusSeconds(1))
				.until(() -> this.cluster.withLetters(this.cluster.server('a').voters().waitingFor()),
						(reason) -> reason.endsWith("respond or refuse connections: <b>"));
			assertThat(this.cluster.server('a').view().status()).isEqualTo(ClusterStatus.STARTING);
		}
		this.cluster.awaitVoters("a");
	}

	@Test
	void singleServerKeepsItsEntriesAtANewAddress() throws IOException {
		this.cluster.bootstrap("a");
		long revision = this.cluster.put("k");
		this.cluster.stop("a");
		long dataSet = IdentityFile.read(this.cluster.directory('a')).dataSet();
		Files.move(this.cluster.directory('a'), this.cluster.directory('b'));
		assertThatThrownBy(() -> this.cluster.start("b", "bcd")).isInstanceOfSatisfying(ServerStartException.class,
				(ex) -> assertThat(ex.problem()).isEqualTo(Problem.MOVED_AND_GROWN));
		this.cluster.bootstrap("b");
		assertThat(this.cluster.has('b', "k")).isTrue();
		assertThat(this.cluster.put("later")).isGreaterThan(revision);
		assertThat(IdentityFile.read(this.cluster.directory('b')).dataSet()).isNotEqualTo(dataSet);
	}

	@Test
	void serverStartsItsRaftNodeOnlyOnceWhenAPeerQueriesItDuringStartup() {
		this.cluster.bootstrap("ab");
		AtomicInteger starts = new AtomicInteger();
		this.cluster.customizer = (settings) -> settings.customizeNodeOptions((options) -> {
			starts.incrementAndGet();
			// During this delay, the other server queries this server several times.
			TestCluster.eventually()
				.during(Duration.ofSeconds(2))
				.atMost(Duration.ofSeconds(10))
				.until(() -> starts.get() == 1);
		});
		this.cluster.start("b", "ab");
		this.cluster.awaitVoters("ab");
	}

}
