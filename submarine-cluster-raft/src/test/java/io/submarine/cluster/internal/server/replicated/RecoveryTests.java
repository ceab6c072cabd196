package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.RaftRole;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.lock.ClusterLock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Tests how a cluster is recovered from one surviving server after a majority of servers
 * is lost.
 */
@Tag("server")
class RecoveryTests {

	@AutoClose
	private final TestCluster cluster = new TestCluster();

	private void awaitRefusal(char server, String lost, String reason) {
		TestCluster.eventually()
			.until(() -> this.cluster
				.withLetters(catchThrowable(() -> this.cluster.server(server).recover(this.cluster.addresses(lost)))
					.getMessage()), (message) -> message.contains(reason));
	}

	@Test
	void wipedServersDoNotBootstrapANewClusterAndJoinTheSurvivorAfterItsRecovery() {
		this.cluster.bootstrap("abc");
		this.cluster.put("in-snapshot");
		assertThat(this.cluster.has('c', "in-snapshot")).isTrue();
		TestClient.await(this.cluster.server('c').takeSnapshot());
		awaitRefusal('c', "ab", "needs no recovery");
		this.cluster.wipe("b");
		long revision = this.cluster.put("in-log");
		this.cluster.stop("c");
		this.cluster.wipe("a");
		this.cluster.start("ab", "abc");
		this.cluster.awaitWaiting('a', "waiting for a response from <c>");
		this.cluster.start("c", "abc");
		this.cluster.awaitWaiting('c', "<a>, <b>. The remaining voters are not a majority");
		awaitRefusal('a', "bc", "has no data");
		awaitRefusal('c', "a", "are [<a>, <b>]");
		assertThat(this.cluster.withLetters(this.cluster.server('c').recover(this.cluster.addresses("ab"))))
			.contains("Never start <a>, <b> with the old data");
		this.cluster.awaitVoters("abc");
		assertThat(List.of("in-snapshot", "in-log")).allMatch((key) -> this.cluster.has('a', key));
		assertThat(this.cluster.put("later")).isGreaterThan(revision);
	}

	@Test
	void serversThatReturnWithDataFromBeforeTheRecoveryCannotJoinOrElectALeader() {
		this.cluster.bootstrap("abc");
		this.cluster.stop("bc");
		awaitRefusal('a', "b", "are [<b>, <c>]");
		this.cluster.server('a').recover(this.cluster.addresses("bc"));
		this.cluster.put("recovered");
		this.cluster.awaitWaiting('a', "<b> has not responded since the cluster was recovered");
		IdentityFile old = IdentityFile.read(this.cluster.directory('b'));
		long term = DataDirectory.term(this.cluster.directory('b'));
		this.cluster.start("bc", "abc");
		this.cluster.awaitClients("bc");
		this.cluster.awaitWaiting('a', "<b> cannot join this cluster because it holds data from before the recovery");
		this.cluster.stop("a");
		this.cluster.start("bc", "abc");
		awaitRefusal('b', "a", "was recovered without the data of this server");
		assertThat(this.cluster.server('b').view().role()).isEqualTo(RaftRole.CLIENT);
		assertThat(DataDirectory.term(this.cluster.directory('b'))).isEqualTo(term);
		assertThat(IdentityFile.read(this.cluster.directory('b'))).isEqualTo(old);
		this.cluster.wipe("bc");
		this.cluster.bootstrap("abc");
		assertThat(this.cluster.has('b', "recovered")).isTrue();
	}

	@Test
	void recoveryDelayLimitsHowLongADisconnectedClientConsidersItsLockHeld() {
		this.cluster.customizer = (usual) -> usual.recoveryDelay(Duration.ofSeconds(4));
		this.cluster.bootstrap("a");
		ClusterLock lock = new TicketLocks(this.cluster.newClient("client"), () -> "client", Duration.ofHours(1),
				TestCluster.TIMEOUT, (event) -> {
				})
			.acquire("report");
		this.cluster.stop("a");
		TestCluster.eventually().until(() -> !lock.isHeld());
	}

	@Test
	void restartedServerRemembersTheLongerRecoveryDelayOfALostServer() {
		this.cluster.customizer = (usual) -> usual.recoveryDelay(Duration.ofMinutes(1));
		this.cluster.start("a", "ab");
		this.cluster.customizer = (usual) -> usual.recoveryDelay(Duration.ofSeconds(1));
		this.cluster.start("b", "ab");
		this.cluster.awaitVoters("ab");
		Path file = this.cluster.directory('b').resolve("lock-trust");
		TestCluster.eventually().until(() -> Files.exists(file));
		this.cluster.stop("a");
		this.cluster.start("b", "ab");
		assertThat(this.cluster.runtime('b').reports().recoveryDelay()).hasMinutes(1);
		this.cluster.start("a", "ab");
		TestCluster.eventually().until(() -> Files.notExists(file));
	}

	@Test
	void partitionedMajorityReportsDataLossAfterTheClusterIsRecoveredFromTheMinority() {
		this.cluster.bootstrap("abc");
		this.cluster.links().isolate(this.cluster.address('c'));
		awaitRefusal('c', "a", "are [<a>, <b>]");
		this.cluster.put("majority");
		this.cluster.server('c').recover(this.cluster.addresses("ab"));
		this.cluster.links().heal();
		this.cluster.awaitClients("ab");
		assertThat(this.cluster.server('a').dataLossReports() + this.cluster.server('b').dataLossReports())
			.isPositive();
	}

	@Test
	void onlyTheSurvivorWithTheMostUpToDateLogCanRecoverTheCluster() {
		this.cluster.bootstrap("abcde");
		this.cluster.stop("ab");
		this.cluster.put("k");
		this.cluster.stop("cde");
		this.cluster.start("ae", "abcde");
		awaitRefusal('e', "b", "are [<b>, <c>, <d>]");
		awaitRefusal('a', "bcd", "the Raft log of <e> is at least as up-to-date");
		this.cluster.server('e').recover(this.cluster.addresses("bcd"));
		this.cluster.awaitClients("a");
		this.cluster.awaitVoters("e");
		this.cluster.wipe("ab");
		this.cluster.start("ab", "abcde");
		this.cluster.awaitVoters("abe");
		assertThat(this.cluster.has('a', "k")).isTrue();
	}

}
