package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

import com.zaxxer.hikari.HikariDataSource;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.integration.processes.DatabaseDeployment;
import io.submarine.cluster.integration.processes.DatabaseDeployment.Instance;
import io.submarine.cluster.integration.processes.DatabaseInstanceMain;
import io.submarine.cluster.integration.processes.OrderJob;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.MetadataChange;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;
import io.submarine.cluster.testing.PostgresServer;
import io.submarine.cluster.testing.TcpProxy;
import io.submarine.cluster.testing.TcpProxy.Latency;
import io.submarine.cluster.testing.TcpProxy.State;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Tests what an application in database mode sees while a real PostgreSQL server or an
 * instance fails. Instances run in this JVM, unless a test freezes or kills them. The
 * health endpoint shows the detail of the view as its reason.
 */
@EnabledIf(value = "io.submarine.cluster.testing.PostgresServer#isInstalled",
		disabledReason = "PostgreSQL is not installed")
@ExtendWith(OutputCaptureExtension.class)
class DatabaseFailuresTests {

	private static final Duration LIMIT = Duration.ofSeconds(45);

	private static final Duration TIMEOUT = Duration.ofMillis(500);

	private static final Duration LEASE = Duration.ofSeconds(4);

	private static final String SHORT_LEASE = "submarine.cluster.heartbeat-timeout=" + LEASE;

	private static final String DATA_LOSS = "The database has lost committed rows of cluster 'shop'";

	private static PostgresServer postgres;

	@RegisterExtension
	final DatabaseDeployment deployment = new DatabaseDeployment();

	private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();

	/** The servers and proxies that must outlive the instances. */
	private final List<AutoCloseable> resources = new ArrayList<>();

	private final String url = postgres.createDatabase();

	private final JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(this.url));

	private CapturedOutput output;

	@BeforeAll
	static void startPostgres() {
		postgres = PostgresServer.start();
	}

	@AfterAll
	static void stopPostgres() {
		postgres.close();
	}

	@BeforeEach
	void captureOutput(CapturedOutput output) {
		this.output = output;
	}

	@AfterEach
	void stop() throws Exception {
		this.contexts.forEach(ConfigurableApplicationContext::close);
		for (AutoCloseable resource : this.resources) {
			resource.close();
		}
	}

	/**
	 * With a round trip for each row, the distant instances would fall behind by 20 s.
	 */
	@Test
	void distantInstancesKeepUpWithLargeValuesAndKeepTheirLocks() throws IOException {
		int values = 400;
		TcpProxy link = proxy(postgres.port());
		Cluster holder = start(link.inFrontOf(this.url), SHORT_LEASE);
		Cluster writer = start(this.url);
		ClusterLock lock = holder.locks().acquire("export");
		CompletableFuture<Boolean> lost = new CompletableFuture<>();
		lock.onLost(() -> lost.complete(true));
		link.set(Latency.perRoundTrip(Duration.ofMillis(50)));
		for (int i = 1; i <= values; i++) {
			writer.metadata().put("import", new byte[20_000]);
		}
		assertThat(holder.metadata().getEntry("import", byte[].class).orElseThrow().version()).isEqualTo(values);
		assertThat(lost).isNotDone();
		TcpProxy newLink = proxy(postgres.port());
		newLink.set(Latency.perRoundTrip(Duration.ofMillis(5)));
		Cluster newcomer = start(newLink.inFrontOf(this.url));
		assertThat(newLink.roundTrips()).isLessThan(values / 2);
		assertThat(newcomer.metadata().getEntry("import", byte[].class).orElseThrow().version()).isEqualTo(values);
		assertThat(lock.isHeld()).isTrue();
	}

	@Test
	void restartKeepsEntriesAndLocks() throws Exception {
		assertSurvives(startTwo(this.url), postgres::crash, "The database is unreachable", postgres::restart);
	}

	@Test
	void failoverKeepsEntriesAndLocks() throws Exception {
		FaultyDatabase.Postgres database = databaseWithStandby();
		TcpProxy address = proxy(database.primary().port());
		List<Cluster> clusters = startTwo(address.inFrontOf(database.applicationUrl()));
		assertSurvives(clusters, database.primary()::crash, "The database is unreachable", () -> {
			database.failOver().run();
			address.redirect(database.primary().port());
		});
	}

	@Test
	void readReplicaFailsTheStartupAndPausesRunningInstances() throws Exception {
		FaultyDatabase.Postgres database = databaseWithStandby();
		TcpProxy address = proxy(database.primary().port());
		String url = address.inFrontOf(database.applicationUrl());
		assertSurvives(startTwo(url), () -> address.redirect(database.standby().port()), "The database is read-only",
				() -> {
					assertStartupFails(url, "The database is read-only", "Connect to the writable primary database");
					address.redirect(database.primary().port());
				});
	}

	@Test
	void missingPrivilegeFailsTheStartupAndPausesRunningInstances() throws Exception {
		FaultyDatabase.Postgres database = databaseWithStandby();
		String url = database.applicationUrl();
		assertSurvives(startTwo(url), () -> database.execute("REVOKE INSERT ON submarine_log FROM app"),
				"The database user lacks a privilege", () -> {
					assertStartupFails(url, "The database user lacks a privilege",
							"Grant SELECT, INSERT, UPDATE and DELETE");
					database.execute("GRANT INSERT ON submarine_log TO app");
				});
	}

	/** A trigger raises the error, because filling a real disk needs root privileges. */
	@Test
	void fullDiskPausesTheInstancesUntilThereIsSpace() throws Exception {
		assertSurvives(startTwo(this.url), () -> this.admin.execute("""
				CREATE FUNCTION no_space() RETURNS trigger LANGUAGE plpgsql AS
					'BEGIN RAISE disk_full USING MESSAGE = ''No space left on device''; END';
				CREATE TRIGGER no_space BEFORE INSERT ON submarine_log FOR EACH ROW EXECUTE FUNCTION no_space()
				"""), "The disk of the database is full",
				() -> this.admin.execute("DROP TRIGGER no_space ON submarine_log"));
	}

	@Test
	void writeWhoseCommitHangsHasAnUnknownOutcome() throws Exception {
		FaultyDatabase.Postgres database = databaseWithStandby();
		Cluster cluster = start(database.applicationUrl());
		database.standby().pause();
		Throwable failure = failureWithinTimeout(() -> cluster.metadata().withTimeout(TIMEOUT).put("hung", "value"));
		database.standby().resume();
		assertThat(failure).isInstanceOf(OutcomeUnknownException.class);
		awaitAvailable(cluster);
		cluster.metadata().put("after", "value");
		assertThat(cluster.metadata().getEntry("hung", String.class))
			.hasValueSatisfying((entry) -> assertThat(entry.version()).isOne());
	}

	@Test
	void exhaustedPoolOfTheApplicationDoesNotAffectTheCluster() throws Exception {
		TcpProxy address = proxy(postgres.port());
		Cluster cluster = start(address.inFrontOf(this.url));
		HikariDataSource pool = this.contexts.get(0).getBean(HikariDataSource.class);
		List<Connection> borrowed = new ArrayList<>();
		while (borrowed.size() < pool.getMaximumPoolSize()) {
			borrowed.add(pool.getConnection());
		}
		cluster.metadata().put("key", "first");
		// The cluster must also be able to replace its connections.
		address.set(State.REJECTING);
		address.set(State.OPEN);
		assertThat(cluster.metadata().put("key", "second").version()).isEqualTo(2);
		cluster.locks().acquire("lock").close();
		for (Connection connection : borrowed) {
			connection.close();
		}
	}

	@Test
	void restoreIsReportedAndKeepsFencingTokensUnique() {
		List<Cluster> clusters = List.of(start(this.url, SHORT_LEASE), start(this.url, SHORT_LEASE));
		Cluster first = clusters.get(0);
		first.metadata().put("key", "dumped");
		ClusterLock dumped = first.locks().acquire("dumped");
		this.deployment.dumpPostgres(this.url);
		Queue<Object> watched = watch(clusters.get(1));
		first.metadata().put("key", "lost");
		ClusterLock later = first.locks().acquire("later");
		await().atMost(LIMIT).until(() -> watched.contains("lost"));

		this.deployment.restorePostgres(this.url);

		await().atMost(LIMIT).until(() -> this.output.getAll().split(DATA_LOSS, -1).length == 3);
		clusters.forEach(DatabaseFailuresTests::awaitAvailable);
		clusters.forEach((cluster) -> assertThat(cluster.metadata().get("key", String.class)).contains("dumped"));
		for (String name : List.of("later", "dumped")) {
			try (ClusterLock successor = clusters.get(1).locks().tryAcquire(name, LIMIT)) {
				assertThat(successor.token()).isGreaterThan(later.token());
			}
		}
		assertThat(List.of(dumped, later)).noneMatch(ClusterLock::isHeld);
		first.metadata().put("key", "new");
		await().atMost(LIMIT)
			.untilAsserted(() -> assertThat(watched).containsSubsequence("lost", FeedGap.Cause.DATA_REPLACED, "new"));
	}

	@Test
	void droppedTablesPauseTheInstancesUntilTheTablesAreRestored() {
		Cluster cluster = start(this.url);
		cluster.metadata().put("key", "dumped");
		this.deployment.dumpPostgres(this.url);
		dropTables();
		assertCallsFail(cluster, "A table or procedure of the cluster does not exist");

		this.deployment.restorePostgres(this.url);

		awaitAvailable(cluster);
		assertThat(cluster.metadata().get("key", String.class)).contains("dumped");
		cluster.metadata().put("key", "new");
	}

	@Test
	void lostLogIsReplacedOnlyAfterAllInstancesHaveStopped() {
		Cluster running = start(this.url);
		running.metadata().put("key", "dropped");
		long token = running.locks().acquire("lock").token();
		this.admin.execute("DELETE FROM submarine_log");
		assertCallsFail(running, "Restore the tables");
		assertThat(this.admin.queryForObject("SELECT COUNT(*) FROM submarine_log", Long.class)).isZero();
		dropTables();
		assertCallsFail(running, "A table or procedure of the cluster does not exist");
		this.contexts.getFirst().close();

		Cluster started = start(this.url);

		assertThat(started.metadata().get("key", String.class)).isEmpty();
		assertThat(started.locks().acquire("lock").token()).isGreaterThan(token);
	}

	@Test
	void loneInstanceCommitsItsJobAfterItHasLostTheDatabaseForLongerThanItsLease() throws Exception {
		Instance instance = startOrderJob();
		instance.database().set(State.STALLED);
		Thread.sleep(LEASE.plusSeconds(1).toMillis());
		assertThat(instance.isAvailable()).isFalse();
		instance.call("finish");
		instance.database().set(State.OPEN);
		assertThat(awaitOutcome(instance)).endsWith(OrderJob.COMMIT);
		assertThat(orders()).containsExactly(instance.process().pid());
	}

	@Test
	void loneInstanceCommitsItsJobAfterAPauseThatIsLongerThanItsLease() throws Exception {
		Instance instance = startOrderJob();
		instance.process().pause();
		Thread.sleep(LEASE.plusSeconds(1).toMillis());
		instance.process().resume();
		instance.call("finish");
		assertThat(awaitOutcome(instance)).endsWith(OrderJob.COMMIT);
		assertThat(orders()).containsExactly(instance.process().pid());
	}

	@Test
	void frozenInstanceLosesItsJobToAnotherInstanceAndRecovers() throws Exception {
		Instance frozen = startOrderJob();
		Instance other = this.deployment.start(this.url, List.of(SHORT_LEASE, "order-job=true"));
		other.awaitAvailable();
		other.call("finish");

		frozen.process().pause();

		assertThat(other.call("put key value")).isEqualTo("1");
		assertThat(awaitOutcome(other)).endsWith(OrderJob.COMMIT);
		frozen.process().resume();
		frozen.call("finish");
		assertThat(awaitOutcome(frozen)).doesNotEndWith(OrderJob.COMMIT);
		assertThat(orders()).containsExactly(other.process().pid());
		frozen.awaitAvailable();
		assertThat(frozen.call("get key")).isEqualTo("1 value");
	}

	@Test
	void onlyTheLocksOfACrashedInstanceWait() throws IOException {
		// The first instance is the housekeeper, so the survivor must replace it.
		Instance crashing = this.deployment.start(this.url, List.of());
		crashing.awaitAvailable();
		String held = await().atMost(LIMIT).until(() -> crashing.call("locks theirs"), (locks) -> locks.contains("="));
		Cluster survivor = start(this.url);
		ClusterLock own = survivor.locks().acquire("own");

		crashing.process().kill();

		survivor.metadata().put("key", "value");
		survivor.locks().acquire("free").close();
		assertThat(survivor.locks().tryAcquire("theirs", Duration.ZERO)).isNull();
		assertThat(survivor.locks().tryAcquire("theirs", LIMIT).token())
			.isGreaterThan(Long.parseLong(held.substring("theirs=".length())));
		assertThat(own.isHeld()).isTrue();
	}

	/**
	 * Verifies that calls fail during an outage, and that the instances continue
	 * afterward with their entries, locks and watches.
	 */
	private void assertSurvives(List<Cluster> clusters, Action fault, String cause, Action repair) throws Exception {
		Cluster first = clusters.get(0);
		Cluster second = clusters.get(1);
		Queue<Object> watched = watch(second);
		first.metadata().put("key", "before");
		// The oldest instance expires leases, so it is the other's lock that is at risk.
		ClusterLock lock = second.locks().acquire("lock");

		fault.run();
		Throwable early = failureWithinTimeout(() -> first.metadata().withTimeout(TIMEOUT).put("early", "value"));
		assertThat(early).isInstanceOfAny(NotAppliedException.class, OutcomeUnknownException.class);
		clusters.forEach((cluster) -> assertCallsFail(cluster, cause));
		repair.run();

		for (Cluster cluster : clusters) {
			awaitAvailable(cluster);
			assertThat(cluster.metadata().get("key", String.class)).contains("before");
			assertThat(cluster.metadata().get("refused", String.class)).isEmpty();
		}
		if (early instanceof NotAppliedException) {
			assertThat(second.metadata().get("early", String.class)).isEmpty();
		}
		first.metadata().put("key", "after");
		await().atMost(LIMIT).untilAsserted(() -> assertThat(watched).containsExactly("before", "after"));
		await().atMost(LIMIT).until(lock::isHeld);
		assertThat(first.locks().tryAcquire("lock", Duration.ZERO)).isNull();
		assertThat(this.output).doesNotContain(DATA_LOSS);
	}

	private static void assertCallsFail(Cluster cluster, String cause) {
		await().atMost(LIMIT).untilAsserted(() -> assertThat(cluster.view().detail()).contains(cause));
		assertThat(cluster.view().status()).isNotEqualTo(ClusterStatus.AVAILABLE);
		ClusterMetadataTemplate metadata = cluster.metadata().withTimeout(TIMEOUT);
		assertThat(failureWithinTimeout(() -> metadata.put("refused", "value"))).isInstanceOf(NotAppliedException.class)
			.hasMessageContaining(cause);
		assertThat(failureWithinTimeout(() -> metadata.get("key", String.class)))
			.isInstanceOf(ReadFailedException.class);
	}

	private static Throwable failureWithinTimeout(ThrowingCallable call) {
		long begun = System.nanoTime();
		Throwable failure = catchThrowable(call);
		// The margin is for a busy machine, and is shorter than a statement's timeout.
		assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(TIMEOUT.plusSeconds(2));
		return failure;
	}

	private void assertStartupFails(String url, String cause, String remedy) {
		assertThatThrownBy(() -> start(url)).satisfies((failure) -> {
			Throwable current = failure;
			while (current != null && !(current instanceof ClusterStartException)) {
				current = current.getCause();
			}
			assertThat(current).isInstanceOfSatisfying(ClusterStartException.class,
					(ex) -> assertThat(ex.getMessage() + ex.action()).contains(cause, remedy));
		});
	}

	private static void awaitAvailable(Cluster cluster) {
		await().atMost(LIMIT).until(cluster::view, (view) -> view.status() == ClusterStatus.AVAILABLE);
	}

	/** Records the values of the entry {@code key}, and the causes of gaps. */
	private static Queue<Object> watch(Cluster cluster) {
		Queue<Object> received = new ConcurrentLinkedQueue<>();
		cluster.metadata().watch("key", String.class, new WatchListener<>() {

			@Override
			public void onNext(MetadataChange<String> change) {
				received.add(change.value().orElse("deleted"));
			}

			@Override
			public void onGap(FeedGap gap) {
				received.add(gap.cause());
			}

		}, WatchOptions.fromNow());
		return received;
	}

	private void dropTables() {
		this.admin.execute("DROP TABLE submarine_head, submarine_log, submarine_snapshot, submarine_outbox");
	}

	private Instance startOrderJob() throws IOException {
		this.admin.execute("CREATE TABLE orders (process BIGINT)");
		Instance instance = this.deployment.start(this.url, List.of(SHORT_LEASE, "order-job=true"));
		instance.awaitAvailable();
		await().atMost(LIMIT).until(() -> !this.deployment.logged(OrderJob.INSERTED).isEmpty());
		return instance;
	}

	private String awaitOutcome(Instance instance) {
		return await().atMost(LIMIT)
			.until(() -> this.deployment.logged(OrderJob.ENDED)
				.stream()
				.filter((line) -> line.startsWith(instance + ":"))
				.toList(), (lines) -> !lines.isEmpty())
			.get(0);
	}

	private List<Long> orders() {
		return this.admin.queryForList("SELECT process FROM orders", Long.class);
	}

	private FaultyDatabase.Postgres databaseWithStandby() throws SQLException {
		FaultyDatabase.Postgres database = new FaultyDatabase.Postgres();
		this.resources.add(database);
		return database;
	}

	private TcpProxy proxy(int port) throws IOException {
		TcpProxy proxy = new TcpProxy(port);
		this.resources.add(proxy);
		return proxy;
	}

	private List<Cluster> startTwo(String url) {
		return List.of(start(url), start(url));
	}

	private Cluster start(String url, String... properties) {
		ConfigurableApplicationContext context = new SpringApplicationBuilder(DatabaseInstanceMain.class)
			.web(WebApplicationType.NONE)
			.registerShutdownHook(false)
			.properties("submarine.server.addr=database:shop", "spring.datasource.url=" + url,
					"spring.main.banner-mode=off")
			.properties(properties)
			.run();
		this.contexts.add(context);
		return context.getBean(Cluster.class);
	}

	private interface Action {

		void run() throws Exception;

	}

}
