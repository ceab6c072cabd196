package io.submarine.cluster.internal.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.voters.InstanceSettings;
import io.submarine.cluster.internal.stats.VotersView;
import io.submarine.cluster.internal.transport.GrpcConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.lock.ClusterLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Servers that find each other under one name, on real files and sockets. */
@Tag("server")
class InstancesTests {

	@RegisterExtension
	private final ChangingCluster cluster = new ChangingCluster();

	@Test
	void standbysTakeTheVotesOfInstancesThatStopOrDie() {
		begin("abc");
		this.cluster.startInstances("d");
		this.cluster.awaitClients("d");
		ChangingCluster.eventually()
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
	}

	@Test
	void leaderThatIsCutOffIsReplacedAndBeginsNothing() {
		this.cluster.ephemeral = true;
		begin("abc");
		this.cluster.startInstances("d");
		this.cluster.awaitClients("d");
		char leader = this.cluster.leader();
		this.cluster.links().isolate(this.cluster.address(leader));
		this.cluster.awaitVoters("abcd".replace(String.valueOf(leader), ""));
		this.cluster.awaitWaiting(leader, "An unresponsive instance may hold the latest data");
		this.cluster.put("second");
		this.cluster.links().heal();
		this.cluster.awaitClients(String.valueOf(leader));
		assertThat(this.cluster.server(leader).dataDiscarded()).isZero();
	}

	@Test
	void instancesWithIpv6AddressesCopyTheirData() {
		assumeTrue(hasIpv6Loopback(), "this machine has no IPv6 loopback address");
		this.cluster.useHost("::1");
		begin("a");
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
	void withLastingDisksTheOnlyVoterHandsOverToAnInstanceThatHasJustJoined() {
		begin("a");
		this.cluster.startInstances("b");
		ChangingCluster.eventually().until(() -> IdentityFile.read(this.cluster.directory('b')).dataSet() != 0);
		this.cluster.handOver("a");
		this.cluster.awaitVoters("b");
		assertThat(this.cluster.has('b', "first")).isTrue();
	}

	@Test
	void lastVoterWaitsForItsReplacement() {
		this.cluster.ephemeral = true;
		begin("a");
		this.cluster.server('a').applicationStopping();
		this.cluster.put("while stopping");
		this.cluster.startInstances("b");
		this.cluster.handOver("a");
		this.cluster.awaitVoters("b");
		assertThat(this.cluster.has('b', "while stopping")).isTrue();
	}

	@Test
	void lastVoterDoesNotStopInTheMiddleOfACopy() {
		InjectedFaults faults = new InjectedFaults();
		Duration stopTimeout = Duration.ofSeconds(5);
		this.cluster.customizer = (usual) -> usual.customizeNodeOptions(faults::install)
			.stallTimeout(Duration.ofMinutes(1))
			.instance(new InstanceSettings(new ServerAddress("instances", 1), 3, "", true, Duration.ZERO,
					Duration.ofMillis(1500), stopTimeout, () -> this.cluster.addresses(this.cluster.named)));
		begin("a");
		this.cluster.named = "ab";
		JRaftClusterServer successor = this.cluster.startInstance('b', null);
		faults.hang(successor, "onSnapshotLoad");
		successor.applicationReady();
		CompletableFuture<Void> stopped;
		try {
			this.cluster.awaitWaiting('a', "is copying the data to <b>");
			stopped = CompletableFuture.runAsync(this.cluster.server('a')::stop);
			ChangingCluster.eventually().during(stopTimeout.plusSeconds(2)).until(() -> !stopped.isDone());
		}
		finally {
			faults.heal();
		}
		stopped.join();
		this.cluster.handOver("a");
		this.cluster.awaitVoters("b");
		assertThat(this.cluster.has('b', "first")).isTrue();
	}

	@Test
	void instancesThatReturnWithExchangedAddressesKeepTheirVotes() throws IOException {
		begin("abc");
		IdentityFile before = IdentityFile.read(this.cluster.directory('a'));
		this.cluster.stop("abc");
		Files.move(this.cluster.directory('c'), this.cluster.directory('d'));
		Files.move(this.cluster.directory('b'), this.cluster.directory('c'));
		Files.move(this.cluster.directory('a'), this.cluster.directory('b'));
		this.cluster.named = "";
		this.cluster.startInstances("bcd");
		this.cluster.awaitVoters("bcd");
		assertThat(this.cluster.has('d', "first")).isTrue();
		assertThat(IdentityFile.read(this.cluster.directory('b'))).extracting(IdentityFile::id, IdentityFile::dataSet)
			.containsExactly(before.id(), before.dataSet());
	}

	@Test
	void nothingBeginsBeforeAllAddressesUnderTheNameAnswer() {
		this.cluster.startInstance('a', null).applicationReady();
		this.cluster.awaitWaiting('a', "DNS name 'instances' does not resolve");
		this.cluster.named = "b";
		this.cluster.awaitWaiting('a', "does not list this instance (<a>)");
		this.cluster.named = "ab";
		this.cluster.awaitWaiting('a', "no response from <b>, which DNS lists under 'instances'");
		assertThat(this.cluster.server('a').view().status()).isEqualTo(ClusterStatus.STARTING);
		this.cluster.startInstances("b");
		this.cluster.awaitVoters("ab");
	}

	@Test
	void instanceGetsNoVoteBeforeItsApplicationIsReady() {
		begin("a");
		this.cluster.named = "ab";
		JRaftClusterServer starting = this.cluster.startInstance('b', null);
		this.cluster.awaitWaiting('a', "<b> will be promoted to server when its application has finished starting");
		starting.applicationReady();
		this.cluster.awaitVoters("ab");
	}

	@Test
	void standbyIsStillFitForAVoteAfterItsServerHasFailedAndStartedAgain() {
		begin("abc");
		this.cluster.startInstances("d");
		JRaftClusterServer standby = this.cluster.server('d');
		ChangingCluster.eventually().until(() -> standby.view().leader() != null);
		((NodeImpl) standby.currentNode())
			.onError(new RaftException(ErrorType.ERROR_TYPE_LOG, RaftError.EIO, "a fault of the test"));
		ChangingCluster.eventually().until(() -> standby.restarts() == 1);
		this.cluster.stop("c");
		this.cluster.awaitVoters("abd");
	}

	@Test
	void copyOfADirectoryDoesNotVote() throws IOException {
		begin("ab");
		FileSystemUtils.copyRecursively(this.cluster.directory('b'), this.cluster.directory('c'));
		this.cluster.startInstances("c");
		this.cluster.awaitWaiting('c', "<b> and <c> have the same server ID");
		this.cluster.put("second");
		this.cluster.awaitVoters("ab");
		assertThat(this.cluster.server('c').view().status()).isEqualTo(ClusterStatus.STARTING);
	}

	@Test
	void withLastingDisksOnlyAnOperatorGivesUpAMajority() {
		begin("abc");
		ChangingCluster.eventually().until(() -> this.cluster.has('c', "first"));
		assertThatIllegalStateException().isThrownBy(() -> this.cluster.server('c').recover(List.of()))
			.withMessageContaining("needs no recovery");
		this.cluster.stop("ab");
		this.cluster.unname("ab");
		this.cluster.awaitWaiting('c', "call the 'recover' operation of the cluster endpoint at <c>");
		this.cluster.server('c').recover(List.of());
		this.cluster.awaitVoters("c");
		this.cluster.put("second");
		this.cluster.startInstances("a");
		this.cluster.awaitVoters("ac");
		assertThat(this.cluster.has('a', "first")).isTrue();
		assertThat(this.cluster.has('a', "second")).isTrue();
		assertThat(this.cluster.server('a').dataDiscarded()).isOne();
	}

	@Test
	void clusterThatHasKeptItsQuorumOverrulesARecoveryWhoseArchiveCanBeRestored() throws IOException {
		begin("abc");
		char misled = (this.cluster.leader() == 'c') ? 'b' : 'c';
		ChangingCluster.eventually().until(() -> this.cluster.has(misled, "first"));
		this.cluster.links().isolate(this.cluster.address(misled));
		this.cluster.put("second");
		this.cluster.named = String.valueOf(misled);
		this.cluster.awaitWaiting(misled, "call the 'recover' operation");
		this.cluster.server(misled).recover(List.of());
		ChangingCluster.eventually()
			.until(() -> this.cluster.state(misled).revision() > this.cluster.state('a').revision());
		long highestToken = this.cluster.state(misled).revision();
		this.cluster.named = "abc";
		this.cluster.links().heal();
		ChangingCluster.eventually().ignoreExceptions().until(() -> this.cluster.has(misled, "second"));
		this.cluster.awaitVoters("abc");
		assertThat(this.cluster.put("third")).isGreaterThan(highestToken);
		assertThat(this.cluster.server('a').dataDiscarded()).isZero();
		assertThat(this.cluster.server(misled).dataLossReports()).isOne();

		this.cluster.stop("abc");
		this.cluster.named = "d";
		try (DirectoryStream<Path> archives = Files.newDirectoryStream(this.cluster.directory(misled), "before-*")) {
			this.cluster.startInstance('d', archives.iterator().next()).applicationReady();
		}
		this.cluster.awaitVoters("d");
		assertThat(this.cluster.has('d', "first")).isTrue();
		assertThat(this.cluster.has('d', "second")).isFalse();
	}

	@Test
	void holderWithALongHeartbeatTimeoutTrustsItsLockNoLongerThanARecoveryWaits() {
		this.cluster.customizer = (usual) -> usual.recoveryDelay(Duration.ofSeconds(4));
		begin("a");
		try (GrpcConnector connector = new GrpcConnector(TestCluster.NAME, "client", TransportSettings.DEFAULT);
				RoutedClusterClient client = new RoutedClusterClient(
						ClientSettings.of(TestCluster.NAME, "client", this.cluster.addresses("a")), connector, null)) {
			ClusterLock lock = new TicketLocks(client, () -> "client", Duration.ofHours(1), Duration.ofSeconds(30),
					(event) -> {
					})
				.acquire("report");
			this.cluster.stop("a");
			ChangingCluster.eventually().until(() -> !lock.isHeld());
		}
	}

	@Test
	void instanceThatHasGivenUpItsDataContinuesWithItIfTheRecoveredOneIsLost() throws IOException {
		loseTheRecoveredInstance();
		this.cluster.server('a').recover(List.of());
		this.cluster.server('c').applicationReady();
		this.cluster.awaitVoters("ac");
		assertThat(this.cluster.has('c', "first")).isTrue();
	}

	@Test
	void instanceWhoseEarlierFilesWereDeletedDoesNotRecoverWithoutThem() throws IOException {
		loseTheRecoveredInstance();
		try (DirectoryStream<Path> folders = Files.newDirectoryStream(this.cluster.directory('a'), "before-*")) {
			for (Path folder : folders) {
				FileSystemUtils.deleteRecursively(folder);
			}
		}
		assertThatIllegalStateException().isThrownBy(() -> this.cluster.server('a').recover(List.of()))
			.withMessageContaining("the cluster was not recovered");
		this.cluster.awaitWaiting('a', "too many voters are missing");
	}

	/** Leaves a, which has moved its files aside, and c, which never had any. */
	private void loseTheRecoveredInstance() throws IOException {
		begin("ab");
		this.cluster.stop("a");
		this.cluster.unname("a");
		this.cluster.awaitWaiting('b', "call the 'recover' operation");
		this.cluster.server('b').recover(List.of());
		this.cluster.awaitVoters("b");
		Files.createDirectory(this.cluster.directory('a').resolve("before-half-deleted"));
		// Their applications are not ready, so they get no copy.
		this.cluster.named = "abc";
		this.cluster.startInstance('a', null);
		this.cluster.startInstance('c', null);
		this.cluster.awaitWaiting('b', "<a> will be promoted to server when");
		this.cluster.wipe("b");
		this.cluster.unname("b");
		this.cluster.awaitWaiting('c', "call the 'recover' operation of the cluster endpoint at <a>");
		this.cluster.awaitWaiting('a', "call the 'recover' operation of the cluster endpoint at <a>");
	}

	@Test
	void stoppedInstanceOfAnEarlierClusterDoesNotEndTheLivingOne() {
		begin("a");
		this.cluster.stop("a");
		this.cluster.named = "";
		begin("b");
		this.cluster.put("second");
		this.cluster.startInstances("a");
		this.cluster.awaitWaiting('a', "belongs to different clusters");
		this.cluster.awaitWaiting('b', "<a> cannot join this cluster while holding data of another cluster");
		assertThat(this.cluster.has('b', "second")).isTrue();
		this.cluster.wipe("a");
		this.cluster.startInstances("a");
		this.cluster.awaitVoters("ab");
		assertThat(this.cluster.has('a', "second")).isTrue();
	}

	@Test
	void revisionsGrowAndABackupReturnsAfterAllDisksWereLost() throws IOException {
		begin("a");
		Path backup = this.cluster.file("backup");
		Files.copy(this.cluster.server('a').openBackup(false), backup);
		long last = this.cluster.put("second");
		this.cluster.wipe("a");
		this.cluster.startInstances("a");
		long next = this.cluster.put("third");
		assertThat(next).isGreaterThan(last);
		assertThat(this.cluster.has('a', "first")).isFalse();
		this.cluster.wipe("a");
		this.cluster.startInstance('a', backup);
		assertThat(this.cluster.put("fourth")).isGreaterThan(next);
		assertThat(this.cluster.has('a', "first")).isTrue();
	}

	@Test
	void earlierReleaseThatLacksTheFormatLevelIsNeverReady() {
		int earlier = this.cluster.formatLevel++;
		begin("abc");
		ChangingCluster.eventually().until(() -> formatLevel() == earlier + 1);
		this.cluster.formatLevel = earlier;
		this.cluster.startInstances("d");
		this.cluster.awaitWaiting('d', "format level");
		assertThat(this.cluster.server('d').view().status()).isEqualTo(ClusterStatus.STARTING);
	}

	@Test
	void directoriesDoNotPassBetweenAListAndAName() {
		this.cluster.bootstrap("a");
		this.cluster.stop("a");
		assertThatExceptionOfType(ServerStartException.class).isThrownBy(() -> this.cluster.startInstances("a"))
			.withMessageContaining("server list");
		this.cluster.named = "";
		begin("b");
		assertThatExceptionOfType(ServerStartException.class).isThrownBy(() -> this.cluster.start("b", "b"))
			.withMessageContaining("DNS discovery");
	}

	/** As with the address of a bridge, which is the same on all machines. */
	@Test
	void instancesThatHaveChosenTheSameAddressBeginNothing() {
		for (char name : "ab".toCharArray()) {
			this.cluster.customizer = (usual) -> ServerSettings
				.builder(TestCluster.NAME, this.cluster.address('f'), this.cluster.addresses("f"),
						this.cluster.directory(name))
				.bind(this.cluster.address(name))
				.minFreeDisk(0)
				.instance(usual.build().instance());
			this.cluster.startInstances(String.valueOf(name));
		}
		for (char name : "ab".toCharArray()) {
			this.cluster.awaitWaiting(name,
					"where a server identifies itself as <f>, which is the address of this instance");
			assertThat(this.cluster.server(name).view().status()).isEqualTo(ClusterStatus.STARTING);
		}
	}

	@Test
	void mostVotersOfAnEarlierClusterDoNotEndTheLivingOne() {
		begin("abc");
		this.cluster.stop("abc");
		this.cluster.named = "";
		begin("d");
		this.cluster.put("second");
		this.cluster.startInstances("ab");
		this.cluster.awaitWaiting('a', "and <d> hold data that belongs to different clusters");
		this.cluster.awaitWaiting('b', "and <d> hold data that belongs to different clusters");
		assertThat(this.cluster.has('d', "second")).isTrue();
	}

	/** As when the address of an instance has passed to one of another application. */
	@Test
	void clientUsesNoInstanceWithAnotherName() {
		begin("a");
		ServerAddress name = new ServerAddress("localhost", this.cluster.address('a').port());
		ClientSettings usual = ClientSettings.of(TestCluster.NAME, "client", List.of(name));
		ClientSettings settings = new ClientSettings(usual.cluster(), usual.memberName(), usual.servers(),
				usual.operationTimeout(), usual.sessionTtl(), usual.maxPending(), usual.statusInterval(),
				usual.maxBackOff(), usual.callbackThreads(), usual.retryQueue(), usual.readsWithoutQuorum());
		try (GrpcConnector connector = new GrpcConnector(TestCluster.NAME, "client", TransportSettings.DEFAULT);
				RoutedClusterClient client = new RoutedClusterClient(settings, connector, null)) {
			assertThat(client.write("put", TestClient.put("foreign", "v"), Duration.ofSeconds(30)))
				.failsWithin(Duration.ofSeconds(40))
				.withThrowableThat()
				.withMessageContaining(
						"has submarine.server.addr set to dns:instances:1, but this instance has it set to dns:"
								+ name);
		}
		assertThat(this.cluster.has('a', "foreign")).isFalse();
	}

	@Test
	void instanceThatCannotStartAgainWithOtherDataKeepsTrying() throws IOException {
		begin("a");
		this.cluster.stop("a");
		this.cluster.named = "";
		begin("b");
		Path obstacle = Files.createDirectories(this.cluster.directory('b').resolve("environment/obstacle"));
		this.cluster.customizer = (usual) -> usual.instance(new InstanceSettings(new ServerAddress("instances", 1), 3,
				"", false, Duration.ZERO, Duration.ofMillis(1500), Duration.ofSeconds(20),
				() -> this.cluster.addresses(this.cluster.named.equals("ab") ? "ab" : "a")));
		this.cluster.startInstance('a', null);
		this.cluster.awaitVoters("a");
		this.cluster.named = "ab";
		ChangingCluster.eventually()
			.during(Duration.ofSeconds(2))
			.until(() -> this.cluster.server('b').dataDiscarded() == 1 && !this.cluster.server('b').isRunning());
		Files.delete(obstacle);
		this.cluster.awaitVoters("ab");
	}

	@Test
	void clusterBeginsAlthoughEverySecondLookUpFails() {
		AtomicInteger lookUps = new AtomicInteger();
		this.cluster.customizer = (usual) -> usual.instance(new InstanceSettings(new ServerAddress("instances", 1), 3,
				"", false, Duration.ZERO, Duration.ofSeconds(6), Duration.ofSeconds(20),
				() -> this.cluster.addresses((lookUps.incrementAndGet() % 2 == 0) ? "" : "a")));
		this.cluster.startInstances("a");
		this.cluster.awaitVoters("a");
	}

	@Test
	void clusterBeginsAlthoughEachLookUpTakesFiveSeconds() {
		this.cluster.customizer = (usual) -> usual.instance(new InstanceSettings(new ServerAddress("instances", 1), 3,
				"", false, Duration.ZERO, Duration.ofSeconds(9), Duration.ofSeconds(20),
				() -> CompletableFuture
					.supplyAsync(() -> this.cluster.addresses("a"),
							CompletableFuture.delayedExecutor(5200, TimeUnit.MILLISECONDS))
					.join()));
		this.cluster.startInstances("a");
		this.cluster.awaitVoters("a");
	}

	private int formatLevel() {
		return this.cluster.state(this.cluster.leader()).formatLevel();
	}

	private void begin(String instances) {
		this.cluster.startInstances(instances);
		this.cluster.awaitVoters(instances);
		this.cluster.put("first");
	}

}
