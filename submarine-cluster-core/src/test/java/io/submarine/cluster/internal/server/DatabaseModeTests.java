package io.submarine.cluster.internal.server;

import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.InMemoryRegistry;
import io.submarine.cluster.internal.database.Routes;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Incident;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.OldDirectory;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.transport.MovedServers;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.submarine.cluster.internal.server.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Runs real servers in database mode, with tables that are held in memory. */
@Tag("server")
class DatabaseModeTests {

	/**
	 * A lease that outlasts every test. A takeover that succeeds with this lease cannot
	 * have waited for it to expire.
	 */
	private static final Duration LONG_LEASE = Duration.ofMinutes(10);

	private static final Duration SHORT_LEASE = Duration.ofSeconds(3);

	private static final String LOGIN = Keys.HTTP_SESSIONS + "shop/ann";

	@AutoClose
	private final TestCluster cluster = new TestCluster();

	@Test
	void entriesSurviveTheReplacementOfAllInstances() {
		start("abc", LONG_LEASE);
		long revision = this.cluster.put("before");
		this.cluster.handOver("abc");
		assertThat(this.cluster.tables.readInstances()).isEmpty();
		start("d", LONG_LEASE);
		assertThat(this.cluster.has('d', "before")).isTrue();
		assertThat(this.cluster.put("after")).isGreaterThan(revision);
		assertThat(this.cluster.server('d').dataLossReports()).isZero();
		assertThatIllegalStateException().isThrownBy(() -> this.cluster.server('d').recover(List.of()))
			.withMessageContaining("not possible in database mode");
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void survivorOfTwoServersContinuesTheHistoryAndTheCrashedServerRejoinsLater(boolean leaderCrashes) {
		start("ab", LONG_LEASE);
		char crashed = ((this.cluster.leaderName() == 'a') == leaderCrashes) ? 'a' : 'b';
		char survivor = (crashed == 'a') ? 'b' : 'a';
		TestClient client = TestClient.of(this.cluster.leader());
		long lease = client.grant(LONG_LEASE);
		long session = client.openSession(LONG_LEASE);
		long revision = this.cluster.put("before");
		long dataSet = dataSet(survivor);
		long term = this.cluster.leader().view().term();
		this.cluster.stop(String.valueOf(crashed));
		this.cluster.awaitVoters(String.valueOf(survivor));
		assertThat(this.cluster.put("after")).isEqualTo(revision + 1);
		ClusterState state = this.cluster.state(survivor);
		assertThat(dataSet(survivor)).isGreaterThan(dataSet);
		assertThat(state.history()).isEqualTo(dataSet);
		assertThat(state.leaseIds()).containsExactly(lease, session);
		assertThat(state.feedFirstRevision()).isLessThanOrEqualTo(revision);
		assertThat(state.incidents()).extracting(Incident::getKind).containsExactly(Incident.Kind.TAKEOVER_BY_SURVIVOR);
		assertThat(this.cluster.server(survivor).view().term()).isGreaterThan(term);
		assertThat(this.cluster.server(survivor).dataLossReports()).isZero();
		launch(String.valueOf(crashed), LONG_LEASE);
		this.cluster.awaitVoters("ab");
		assertThat(this.cluster.has(crashed, "before")).isTrue();
	}

	@Test
	void newInstanceRestoresTheDatabaseBackupAndReportsPossibleDataLossAfterADiskLoss() {
		start("a", SHORT_LEASE);
		this.cluster.put("before");
		long index = this.cluster.server('a').view().appliedIndex();
		eventually().until(() -> this.cluster.tables.newestBackup().index() >= index);
		this.cluster.wipe("a");
		start("b", SHORT_LEASE);
		assertThat(this.cluster.has('b', "before")).isTrue();
		assertThat(this.cluster.server('b').dataLossReports()).isOne();
		assertThat(this.cluster.state('b').get(Keys.POSSIBLE_DATA_LOSS)).isNotNull();
	}

	@Test
	void survivorTakesOverWithItsDataAfterTheMajorityIsLost() {
		start("abc", SHORT_LEASE);
		long revision = this.cluster.put("before");
		assertThat(this.cluster.has('c', "before")).isTrue();
		long dataSet = dataSet('c');
		this.cluster.crashTogether("ab");
		this.cluster.awaitVoters("c");
		assertThat(this.cluster.server('c').dataLossReports()).isOne();
		assertThat(this.cluster.put("after")).as("the revision, from which fencing tokens are derived")
			.isGreaterThan(revision);
		assertThat(dataSet('c')).isNotEqualTo(dataSet);
		launch("de", SHORT_LEASE);
		this.cluster.awaitVoters("cde");
		assertThat(this.cluster.has('d', "before")).isTrue();
		assertThat(this.cluster.has('e', "after")).isTrue();
	}

	@Test
	void revisionsGrowAndABackupFileCanBeRestoredAfterTheDisksAndTheDatabaseAreLost() throws IOException {
		start("a", LONG_LEASE);
		this.cluster.put("first");
		Path backup = this.cluster.file("backup");
		Files.copy(this.cluster.server('a').openBackup(false), backup);
		long last = this.cluster.put("second");
		replaceCluster("a", "b", null);
		long next = this.cluster.put("third");
		assertThat(next).isGreaterThan(last);
		assertThat(this.cluster.has('b', "first")).isFalse();
		replaceCluster("b", "c", backup);
		assertThat(this.cluster.put("fourth")).isGreaterThan(next);
		assertThat(this.cluster.has('c', "first")).isTrue();
	}

	@Test
	void archiveOfDiscardedDataCanBeRestored() throws IOException {
		start("a", LONG_LEASE);
		this.cluster.put("archived");
		replaceCluster("a", "a", null);
		this.cluster.put("later");
		try (DirectoryStream<Path> archives = Files.newDirectoryStream(this.cluster.directory('a'), "before-*")) {
			replaceCluster("a", "b", archives.iterator().next());
		}
		assertThat(this.cluster.has('b', "archived")).isTrue();
		assertThat(this.cluster.has('b', "later")).isFalse();
	}

	/** Crashes an instance, empties the database, and bootstraps a new cluster. */
	private void replaceCluster(String crashed, String successor, @Nullable Path backup) {
		this.cluster.stop(crashed);
		this.cluster.tables.restore(new InMemoryRegistry());
		this.cluster.customizer = (settings) -> settings.restoreFrom(backup);
		start(successor, LONG_LEASE);
	}

	@Test
	void serverThatFailsToRestartAfterDiscardingItsDataKeepsRetrying() throws IOException {
		start("a", LONG_LEASE);
		this.cluster.disconnected = "a";
		this.cluster.awaitWaiting('a', "Connection refused");
		this.cluster.tables.restore(new InMemoryRegistry());
		start("b", LONG_LEASE);
		Path obstacle = Files.createDirectories(this.cluster.directory('a').resolve("environment/obstacle"));
		this.cluster.disconnected = "";
		eventually().during(Duration.ofSeconds(2))
			.until(() -> this.cluster.server('a').dataDiscarded() == 1 && !this.cluster.server('a').isRunning());
		Files.delete(obstacle);
		this.cluster.awaitVoters("ab");
	}

	@Test
	void serverThatFailsToRestartAfterATakeoverBacksUpItsDataAtShutdown() throws IOException {
		start("ab", SHORT_LEASE);
		this.cluster.put("before");
		long replaced = dataSet('b');
		Files.createDirectories(this.cluster.directory('b').resolve("environment/obstacle"));
		this.cluster.wipe("a");
		eventually().until(() -> this.cluster.tables.readCluster().dataSet() > replaced);
		this.cluster.handOver("b");
		assertThat(this.cluster.tables.newestBackup().dataSet()).isGreaterThan(replaced);
		start("c", SHORT_LEASE);
		assertThat(this.cluster.server('c').dataLossReports()).isZero();
		assertThat(this.cluster.has('c', "before")).isTrue();
	}

	@Test
	void serverWithoutTheDatabaseLeaseRejectsWritesAndDoesNotExpireClientLeases() {
		start("a", SHORT_LEASE);
		long lease = this.cluster
			.apply(Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(6_000)).build())
			.getLease()
			.getId();
		this.cluster.disconnected = "a";
		JRaftClusterServer server = this.cluster.server('a');
		eventually().until(() -> server.view().staleness().toSeconds() >= 5);
		assertThat(TestClient.await(TestClient.of(server).submit(TestClient.put("key", "v"))).getRefusal().getMessage())
			.contains("no lease in the database", "Connection refused");
		assertThat(this.cluster.state('a').hasLeaseEnded(lease)).isFalse();
		long dataSet = dataSet('a');
		this.cluster.disconnected = "";
		this.cluster.put("after");
		assertThat(dataSet('a')).isEqualTo(dataSet);
	}

	@Test
	void writeIsRejectedAfterTheDatabaseLeaseExpiresEvenIfTheTimerThreadIsBlocked() {
		start("a", SHORT_LEASE);
		ServerRuntime runtime = this.cluster.runtime('a');
		CompletableFuture<Void> resumed = new CompletableFuture<>();
		CompletableFuture<Void> blocked = new CompletableFuture<>();
		TestCluster.component(runtime, Threads.class).background().execute(resumed::join);
		TestCluster.component(runtime, Threads.class).timer().execute(() -> {
			blocked.complete(null);
			resumed.join();
		});
		try {
			blocked.join();
			this.cluster.tables.restore(new InMemoryRegistry());
			eventually().until(runtime.status()::lacksLease);
			assertThat(TestClient.await(TestClient.of(this.cluster.server('a')).submit(TestClient.put("key", "v")))
				.getRefusal()
				.getMessage()).contains("no lease in the database");
		}
		finally {
			resumed.complete(null);
		}
	}

	@Test
	void takeoversAfterDatabaseRestoresKeepTheEntriesAndOneArchive() {
		start("a", SHORT_LEASE);
		for (long restores = 1; restores <= 2; restores++) {
			this.cluster.put("key" + restores);
			this.cluster.tables.restore(new InMemoryRegistry());
			eventually().until(this.cluster.server('a')::dataLossReports, Long.valueOf(restores)::equals);
			this.cluster.awaitVoters("a");
			assertThat(this.cluster.has('a', "key" + restores)).isTrue();
		}
		assertThat(this.cluster.directory('a').toFile().list((parent, name) -> name.startsWith("before-"))).hasSize(1);
	}

	@Test
	void restartsWithEmptyDatabasesKeepTheNewestArchiveAndTheNewestOneWithApplicationData() {
		start("a", LONG_LEASE);
		for (int restart = 0; restart < 4; restart++) {
			if (restart < 2) {
				this.cluster.put("key" + restart);
			}
			this.cluster.stop("a");
			this.cluster.tables.restore(new InMemoryRegistry());
			start("a", LONG_LEASE);
			assertThat(this.cluster.server('a').dataLossReports()).isPositive();
			assertThat(archives()).hasSize((restart < 2) ? 1 : 2);
		}
		assertThat(archives()).filteredOn((archive) -> new File(archive, "only-copy").exists())
			.singleElement()
			.matches((archive) -> OldDirectory
				.state(archive.toPath(), IdentityFile.read(archive.toPath()).cluster(), true)
				.get("key1") != null);
	}

	@ParameterizedTest
	@CsvSource({ "a, ''", "a, identity", "ab, ''" })
	void serverRecoversWithoutAnOperatorAfterItsFilesAreDeleted(String instances, String file) throws IOException {
		start(instances, SHORT_LEASE);
		this.cluster.put("before");
		long index = this.cluster.server('a').view().appliedIndex();
		eventually().until(() -> this.cluster.tables.newestBackup().index() >= index);
		long dataSet = dataSet('a');
		Files.move(this.cluster.directory('a').resolve(file), this.cluster.file("deleted"));
		eventually().until(() -> this.cluster.tables.newestBackup().dataSet() > dataSet);
		this.cluster.awaitVoters(instances);
		assertThat(this.cluster.has('a', "before")).isTrue();
	}

	private File[] archives() {
		return this.cluster.directory('a').toFile().listFiles((parent, name) -> name.startsWith("before-"));
	}

	@Test
	void serverReportsDataLossAndKeepsAnArchiveWhenANewClusterFormsOnAnEmptiedDatabase() {
		start("a", LONG_LEASE);
		this.cluster.put("unique");
		this.cluster.disconnected = "a";
		this.cluster.awaitWaiting('a', "Connection refused");
		this.cluster.tables.restore(new InMemoryRegistry());
		start("b", LONG_LEASE);
		this.cluster.disconnected = "";
		this.cluster.awaitVoters("ab");
		assertThat(this.cluster.server('a').dataLossReports()).isOne();
		this.cluster.stop("b");
		this.cluster.awaitVoters("a");
		assertThat(this.cluster.directory('a').toFile().list((parent, name) -> name.startsWith("before-"))).hasSize(2);
	}

	@Test
	void writeThatIsCommittedAfterTheLeaseHasExpiredIsNotAcknowledged() {
		start("a", SHORT_LEASE);
		ServerRuntime runtime = this.cluster.runtime('a');
		CompletableFuture<Void> resumed = new CompletableFuture<>();
		CompletableFuture<Void> blocked = new CompletableFuture<>();
		CompletableFuture<CallReply> late;
		try {
			new Thread(() -> TestCluster.component(runtime, GroupCommit.class)
				.submit(TestClient.put("blocker", "v"), (reply) -> {
					blocked.complete(null);
					resumed.join();
				}, (refusal) -> blocked.completeExceptionally(new AssertionError(refusal)))).start();
			blocked.join();
			late = TestClient.of(this.cluster.server('a')).submit(TestClient.put("late", "v"));
			this.cluster.tables.restore(new InMemoryRegistry());
			eventually().until(runtime.status()::lacksLease);
		}
		finally {
			resumed.complete(null);
		}
		assertThat(TestClient.await(late).getRefusal().getMessage()).contains("expired before the write was committed");
	}

	@Test
	void instancesReachEachOtherWhenTheirCurrentAddressesDifferFromTheRegisteredOnes() {
		launchMoved("a", this.cluster.address('e'));
		launchMoved("b", this.cluster.address('f'));
		this.cluster.awaitVoters("ab");
		this.cluster.put("key");
		eventually().until(() -> this.cluster.has('a', "key") && this.cluster.has('b', "key"));
		this.cluster.stop("ab");
		assertThat(MovedServers.locate(this.cluster.address('a'))).isEqualTo(this.cluster.address('a'));
	}

	private void launchMoved(String instance, ServerAddress current) {
		this.cluster.customizer = (settings) -> settings.bind(current);
		this.cluster.routes = new Routes() {

			@Override
			public ServerAddress movedTo() {
				return current;
			}

			@Override
			public void redirect(Map<ServerAddress, ServerAddress> moved) {
				// The instances share a JVM, but must learn of each other from the
				// database.
				Map<ServerAddress, ServerAddress> others = new HashMap<>(moved);
				others.values().remove(current);
				MovedServers.replace(this, others);
			}

		};
		launch(instance, LONG_LEASE);
	}

	private void start(String instances, Duration lease) {
		launch(instances, lease);
		this.cluster.awaitVoters(instances);
	}

	private void launch(String instances, Duration lease) {
		this.cluster.lease = lease;
		this.cluster.startInstances(instances);
	}

	@Test
	void loginsOfAFinalBackupSurviveReleasesThatCrashBeforeAnyLoginChanges() {
		storeFinalBackupWithALogin();
		start("b", SHORT_LEASE);
		this.cluster.apply(sessionCommand(Command.newBuilder().setPut(session("guest", Quota.ANONYMOUS_SESSIONS))));
		awaitBackup('b');
		// A container restarts with its disk before the release is rolled back.
		this.cluster.stop("b");
		start("b", SHORT_LEASE);
		this.cluster.wipe("b");
		start("c", SHORT_LEASE);
		awaitBackup('c');
		this.cluster.wipe("c");
		start("d", SHORT_LEASE);
		assertThat(this.cluster.state('d').get(LOGIN)).isNotNull();
		assertThat(this.cluster.state('d').incidents()).extracting(Incident::getKind)
			.containsExactly(Incident.Kind.RESTART, Incident.Kind.TAKEOVER_WITH_POSSIBLE_LOSS,
					Incident.Kind.TAKEOVER_WITH_POSSIBLE_LOSS);
	}

	@Test
	void logoutAfterAFinalBackupIsAcknowledgedOnlyWhenACrashCannotUndoIt() {
		storeFinalBackupWithALogin();
		start("b", Duration.ofSeconds(6));
		Command logout = sessionCommand(Command.newBuilder().setDelete(Delete.newBuilder().setKey(LOGIN)));
		this.cluster.disconnected = "b";
		assertThat(TestClient.await(TestClient.of(this.cluster.server('b')).submit(logout)).hasRefusal()).isTrue();
		assertThat(this.cluster.state('b').get(LOGIN)).isNotNull();
		this.cluster.disconnected = "";
		applyWhenAccepted('b', logout);
		this.cluster.wipe("b");
		start("c", SHORT_LEASE);
		assertThat(this.cluster.state('c').get(LOGIN)).isNull();
	}

	@Test
	void loginsAndEntriesSurviveAKillWhileTheLastServerWaitsForAnotherInstance() {
		start("ab", Duration.ofSeconds(6));
		this.cluster.server('b').applicationStopping();
		eventually().until(() -> this.cluster.runtime('a').node().leadsAlone());
		applyWhenAccepted('a', sessionCommand(Command.newBuilder().setPut(session("ann", Quota.SESSIONS))));
		applyWhenAccepted('a', sessionCommand(Command.newBuilder().setPut(session("bob", Quota.SESSIONS))));
		this.cluster.server('a').applicationStopping();
		eventually().until(() -> this.cluster.tables.readCluster().sessionsAt().exists());

		applyWhenAccepted('a', sessionCommand(Command.newBuilder().setDelete(Delete.newBuilder().setKey(LOGIN))));
		eventually().until(() -> this.cluster.tables.readCluster().sessionsAt().exists());
		long index = this.cluster.server('a').view().appliedIndex();
		applyWhenAccepted('a', TestClient.put("late", "v"));
		eventually().until(() -> this.cluster.tables.newestBackup().index() > index);
		this.cluster.wipe("ab");

		start("c", SHORT_LEASE);
		assertThat(this.cluster.has('c', "late")).isTrue();
		assertThat(this.cluster.state('c').get(Keys.HTTP_SESSIONS + "shop/bob")).isNotNull();
		assertThat(this.cluster.state('c').get(LOGIN)).as("the session that was deleted during the shutdown").isNull();
	}

	private void storeFinalBackupWithALogin() {
		start("a", SHORT_LEASE);
		applyWhenAccepted('a', sessionCommand(Command.newBuilder().setPut(session("ann", Quota.SESSIONS))));
		this.cluster.handOver("a");
	}

	private void applyWhenAccepted(char server, Command command) {
		eventually()
			.until(() -> TestClient.await(TestClient.of(this.cluster.server(server)).submit(command)).hasCommand());
	}

	private void awaitBackup(char server) {
		eventually().until(() -> this.cluster.tables.newestBackup().dataSet() == dataSet(server));
	}

	private static Put.Builder session(String id, Quota quota) {
		return Put.newBuilder().setKey(Keys.HTTP_SESSIONS + "shop/" + id).setQuota(quota).setTtlMillis(3_600_000);
	}

	private static Command sessionCommand(Command.Builder command) {
		return command.setReservedKeys(true).setOwner(1).build();
	}

	private long dataSet(char server) {
		return IdentityFile.read(this.cluster.directory(server)).dataSet();
	}

}
