package io.submarine.cluster.internal.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.stats.VotersView;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests how real servers in database mode promote standbys, hand over their votes and
 * identify each other. {@link DatabaseModeTests} covers the lease and takeovers.
 */
@Tag("server")
class DatabaseMembershipTests {

	@AutoClose
	private final TestCluster cluster = new TestCluster();

	@Test
	void standbysReplaceVotersThatShutDownOrCrash() {
		bootstrap("abc");
		long dataSet = IdentityFile.read(this.cluster.directory('a')).dataSet();
		this.cluster.startInstances("d");
		this.cluster.awaitClients("d");
		TestCluster.eventually()
			.untilAsserted(
					() -> assertThat(this.cluster.server('d').voters().servers()).filteredOn(VotersView.Server::standby)
						.extracting(VotersView.Server::zone)
						.containsExactly("zone-d"));
		this.cluster.handOver("a");
		this.cluster.awaitVoters("bcd");
		this.cluster.startInstances("e");
		this.cluster.wipe("b");
		this.cluster.awaitVoters("cde");
		this.cluster.handOver("cd");
		this.cluster.awaitVoters("e");
		assertThat(this.cluster.has('e', "first")).isTrue();
		assertThat(IdentityFile.read(this.cluster.directory('e')).dataSet())
			.as("the data set, which a takeover would replace")
			.isEqualTo(dataSet);
	}

	@Test
	void partitionedLeaderIsReplacedAndRejoinsAsAStandby() {
		bootstrap("abc");
		this.cluster.startInstances("d");
		this.cluster.awaitClients("d");
		char leader = this.cluster.leaderName();
		this.cluster.links().isolate(this.cluster.address(leader));
		this.cluster.awaitVoters("abcd".replace(String.valueOf(leader), ""));
		this.cluster.awaitWaiting(leader, "this instance cannot reach");
		this.cluster.put("second");
		this.cluster.links().heal();
		this.cluster.awaitClients(String.valueOf(leader));
		assertThat(this.cluster.server(leader).dataDiscarded()).isZero();
	}

	@Test
	void dataIsReplicatedBetweenInstancesWithIpv6Addresses() {
		assumeTrue(hasIpv6Loopback(), "this machine has no IPv6 loopback address");
		this.cluster.useHost("::1");
		bootstrap("a");
		this.cluster.startInstances("b");
		this.cluster.awaitVoters("ab");
		this.cluster.handOver("a");
		this.cluster.awaitVoters("b");
		assertThat(this.cluster.has('b', "first")).isTrue();
	}

	private static boolean hasIpv6Loopback() {
		try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getAllByName("::1")[0])) {
			return socket.isBound();
		}
		catch (IOException ex) {
			return false;
		}
	}

	@Test
	void dataSurvivesIfTheOnlyVoterShutsDownJustAfterAnInstanceHasJoined() {
		bootstrap("a");
		this.cluster.startInstances("b");
		TestCluster.eventually().until(() -> IdentityFile.read(this.cluster.directory('b')).dataSet() != 0);
		this.cluster.handOver("a");
		this.cluster.awaitVoters("b");
		assertThat(this.cluster.has('b', "first")).isTrue();
	}

	@Test
	void lastVoterHandsOverToAnInstanceThatStartsDuringItsShutdown() {
		bootstrap("a");
		long dataSet = IdentityFile.read(this.cluster.directory('a')).dataSet();
		this.cluster.server('a').applicationStopping();
		this.cluster.put("while stopping");
		this.cluster.startInstances("b");
		this.cluster.awaitVoters("b");
		this.cluster.handOver("a");
		assertThat(this.cluster.has('b', "while stopping")).isTrue();
		assertThat(IdentityFile.read(this.cluster.directory('b')).dataSet())
			.as("the data set, which a takeover would replace")
			.isEqualTo(dataSet);
	}

	@Test
	void lastVoterDelaysItsShutdownWhileItCopiesTheDataToItsSuccessor() {
		InjectedFaults faults = new InjectedFaults();
		this.cluster.customizer = (usual) -> usual.customizeNodeOptions(faults::install)
			.stallTimeout(Duration.ofMinutes(1));
		bootstrap("a");
		long dataSet = IdentityFile.read(this.cluster.directory('a')).dataSet();
		JRaftClusterServer successor = this.cluster.startInstance('b');
		faults.hang(successor, "onSnapshotLoad");
		successor.applicationReady();
		CompletableFuture<Void> stopped;
		try {
			this.cluster.awaitWaiting('a', "is copying the data to <b>");
			stopped = CompletableFuture.runAsync(this.cluster.server('a')::stop);
			TestCluster.eventually().during(Duration.ofSeconds(3)).until(() -> !stopped.isDone());
		}
		finally {
			faults.heal();
		}
		stopped.join();
		this.cluster.handOver("a");
		this.cluster.awaitVoters("b");
		assertThat(this.cluster.has('b', "first")).isTrue();
		assertThat(IdentityFile.read(this.cluster.directory('b')).dataSet())
			.as("the data set, which a takeover would replace")
			.isEqualTo(dataSet);
	}

	@Test
	void writesContinueWhileTheSuccessorOfTheOnlyVoterReceivesTheLog() {
		InjectedFaults faults = new InjectedFaults();
		this.cluster.customizer = (usual) -> usual.customizeNodeOptions(faults::install)
			.stallTimeout(Duration.ofMinutes(1));
		bootstrap("a");
		for (int i = 0; i < 100; i++) {
			this.cluster.put("key" + i);
		}
		JRaftClusterServer successor = this.cluster.startInstance('b');
		faults.hang(successor, "appendEntries");
		successor.applicationReady();
		try {
			// The successor has loaded the snapshot, but lacks the log that follows it.
			TestCluster.eventually().until(() -> this.cluster.state('b').revision() > 0);
			TestCluster.eventually().during(Duration.ofSeconds(2)).until(() -> this.cluster.put("meanwhile") > 0);
			assertThat(successor.awaitsPromotion()).isTrue();
		}
		finally {
			faults.heal();
		}
		this.cluster.awaitVoters("ab");
	}

	@Test
	void lastVoterCancelsASlowCopyAndStoresTheFinalBackup() {
		InjectedFaults faults = new InjectedFaults();
		this.cluster.customizer = (usual) -> usual.customizeNodeOptions(faults::install)
			.stallTimeout(Duration.ofMinutes(1));
		bootstrap("a");
		JRaftClusterServer successor = this.cluster.startInstance('b');
		faults.hang(successor, "onSnapshotLoad");
		successor.applicationReady();
		try {
			this.cluster.awaitWaiting('a', "is copying the data to <b>");
			this.cluster.put("during the copy");
			this.cluster.handOver("a");
		}
		finally {
			faults.heal();
		}
		this.cluster.awaitVoters("b");
		assertThat(this.cluster.has('b', "during the copy")).isTrue();
		assertThat(successor.dataLossReports()).isZero();
	}

	@Test
	void instancesThatRestartWithExchangedAddressesKeepTheirVotes() throws IOException {
		bootstrap("abc");
		IdentityFile before = IdentityFile.read(this.cluster.directory('a'));
		this.cluster.stop("abc");
		Files.move(this.cluster.directory('c'), this.cluster.directory('d'));
		Files.move(this.cluster.directory('b'), this.cluster.directory('c'));
		Files.move(this.cluster.directory('a'), this.cluster.directory('b'));
		this.cluster.startInstances("bcd");
		this.cluster.awaitVoters("bcd");
		assertThat(this.cluster.has('d', "first")).isTrue();
		assertThat(IdentityFile.read(this.cluster.directory('b'))).extracting(IdentityFile::id, IdentityFile::dataSet)
			.containsExactly(before.id(), before.dataSet());
	}

	@Test
	void instanceIsNotPromotedBeforeItsApplicationIsReady() {
		bootstrap("a");
		JRaftClusterServer starting = this.cluster.startInstance('b');
		this.cluster.awaitWaiting('a', "<b> will be promoted", "application");
		starting.applicationReady();
		this.cluster.awaitVoters("ab");
	}

	@Test
	void standbyCanBePromotedAfterItsServerHasFailedAndRestarted() {
		bootstrap("abc");
		this.cluster.startInstances("d");
		JRaftClusterServer standby = this.cluster.server('d');
		TestCluster.eventually().until(() -> standby.view().leader() != null);
		((NodeImpl) standby.currentNode())
			.onError(new RaftException(ErrorType.ERROR_TYPE_LOG, RaftError.EIO, "a fault of the test"));
		TestCluster.eventually().until(() -> standby.restarts() == 1);
		this.cluster.stop("c");
		this.cluster.awaitVoters("abd");
	}

	@Test
	void instanceWithACopiedDataDirectoryDoesNotVote() throws IOException {
		bootstrap("ab");
		FileSystemUtils.copyRecursively(this.cluster.directory('b'), this.cluster.directory('c'));
		this.cluster.startInstances("c");
		this.cluster.awaitWaiting('c', "<b> and <c> have the same server ID");
		this.cluster.put("second");
		this.cluster.awaitVoters("ab");
		assertThat(this.cluster.server('c').view().status()).isEqualTo(ClusterStatus.STARTING);
	}

	@Test
	void olderReleaseStaysInStartingStatusIfItDoesNotSupportTheClustersFormatLevel() {
		int earlier = FormatLevel.NEWEST;
		this.cluster.customizer = (settings) -> settings.formatLevel(earlier + 1);
		bootstrap("abc");
		TestCluster.eventually().until(() -> formatLevel() == earlier + 1);
		this.cluster.customizer = (settings) -> settings.formatLevel(earlier);
		this.cluster.startInstances("d");
		this.cluster.awaitWaiting('d', "format level");
		assertThat(this.cluster.server('d').view().status()).isEqualTo(ClusterStatus.STARTING);
	}

	@Test
	void dataDirectoryIsRejectedAfterSwitchingBetweenServerListAndDatabaseMode() {
		this.cluster.bootstrap("a");
		this.cluster.stop("a");
		assertThatExceptionOfType(ServerStartException.class).isThrownBy(() -> this.cluster.startInstances("a"))
			.withMessageContaining("written with a server list");
		bootstrap("b");
		assertThatExceptionOfType(ServerStartException.class).isThrownBy(() -> this.cluster.start("b", "b"))
			.withMessageContaining("now specifies a server list");
	}

	/** This happens with the address of a Docker bridge, which all machines share. */
	@Test
	void instancesThatRegisterTheSameAddressReportEachOther() {
		bootstrap("a");
		this.cluster.startInstance('b', this.cluster.address('a')).applicationReady();
		this.cluster.awaitWaiting('a', "host-b has registered the address of this instance, <a>");
		this.cluster.awaitWaiting('b', "host-a has registered the address of this instance, <a>");
		assertThat(this.cluster.server('b').view().status()).isEqualTo(ClusterStatus.STARTING);
	}

	private int formatLevel() {
		return this.cluster.state(this.cluster.leaderName()).formatLevel();
	}

	private void bootstrap(String instances) {
		this.cluster.startInstances(instances);
		this.cluster.awaitVoters(instances);
		this.cluster.put("first");
	}

}
