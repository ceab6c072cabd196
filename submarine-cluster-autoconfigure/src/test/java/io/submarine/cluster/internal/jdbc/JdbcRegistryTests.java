package io.submarine.cluster.internal.jdbc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.google.protobuf.ByteString;
import com.zaxxer.hikari.HikariDataSource;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.ClusterRow;
import io.submarine.cluster.internal.database.ExpiryReport;
import io.submarine.cluster.internal.database.InstanceRow;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.database.RecentRenewals;
import io.submarine.cluster.internal.database.Registry;
import io.submarine.cluster.internal.database.Registry.Chunk;
import io.submarine.cluster.internal.database.RegistryException;
import io.submarine.cluster.internal.jdbc.JdbcRegistry.Access;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.testing.MySqlServer;
import io.submarine.cluster.testing.PgBouncer;
import io.submarine.cluster.testing.PostgresServer;
import io.submarine.cluster.testing.PostgresServer.Installation;
import io.submarine.cluster.testing.TestedDatabases;
import liquibase.integration.spring.SpringLiquibase;
import org.flywaydb.core.Flyway;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests the contract of the registry on every supported database. */
@Tag("server")
@ParameterizedClass
@ValueSource(strings = { "h2", "postgresql", "newest-postgresql", "pgbouncer", "mariadb", "mysql" })
class JdbcRegistryTests {

	private static final LogPosition EARLY = new LogPosition(Long.MAX_VALUE, 9, 100);

	private static final LogPosition LATE = new LogPosition(Long.MAX_VALUE, 10, 2);

	private static final ClusterRow ROW = new ClusterRow(7, Long.MIN_VALUE, 30_000, 6_000, 5, EARLY, 100, "secret", 50,
			new RecentRenewals(11, 12, 13), LATE);

	private static final Deque<AutoCloseable> servers = new ArrayDeque<>();

	private static Supplier<String> databases;

	private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

	private final AdvancingClock clock = new AdvancingClock();

	private final String product;

	private final String url = databases.get();

	private final JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(this.url));

	JdbcRegistryTests(String product) {
		this.product = product.replace("newest-", "");
	}

	@BeforeParameterizedClassInvocation
	static void startServer(String product) {
		switch (product) {
			case "h2" -> databases = () -> "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID());
			case "postgresql", "newest-postgresql", "pgbouncer" -> {
				Installation installation = product.startsWith("newest-") ? Installation.NEWEST : Installation.SYSTEM;
				assumeTrue(installation.isInstalled(), product + " is not installed");
				PostgresServer server = installation.start();
				servers.push(server);
				databases = server::createDatabase;
				if (product.equals("pgbouncer")) {
					assumeTrue(PgBouncer.isInstalled(), "PgBouncer is not installed");
					PgBouncer bouncer = new PgBouncer(server.createDatabase());
					servers.push(bouncer);
					databases = () -> bouncer.route(server.createDatabase());
				}
			}
			default -> {
				MySqlServer.Product kind = MySqlServer.Product.valueOf(product.toUpperCase(Locale.ROOT));
				assumeTrue(kind.isInstalled(), product + " is not installed");
				MySqlServer server = new MySqlServer(kind);
				servers.push(server);
				databases = server::createDatabase;
			}
		}
		TestedDatabases.add(JdbcRegistryTests.class, databases.get());
	}

	@AfterParameterizedClassInvocation
	static void stopServer() throws Exception {
		while (!servers.isEmpty()) {
			servers.pop().close();
		}
	}

	@AfterEach
	void close() throws Exception {
		for (AutoCloseable resource : this.resources) {
			resource.close();
		}
	}

	@Test
	void clusterRowIsInsertedOnceAndReplacedOnlyIfTheVersionMatches() {
		Registry registry = open("shop");
		assertThat(registry.readCluster()).isNull();
		ClusterRow next = new ClusterRow(8, 2, 1, 2, 3, LogPosition.NONE, 4, "other", 5, new RecentRenewals(6, 7, 9),
				LogPosition.NONE);
		assertThat(registry.insertCluster(ROW)).isTrue();
		assertThat(registry.insertCluster(next)).isFalse();
		assertThat(registry.replaceCluster(1, next)).isFalse();
		assertThat(registry.readCluster()).isEqualTo(ROW);
		assertThat(registry.replaceCluster(ROW.version(), next)).isTrue();
		registry.close();
		assertThatExceptionOfType(RegistryException.class).isThrownBy(registry::readCluster);
		registry.open();
		assertThat(registry.readCluster()).isEqualTo(next);
	}

	@Test
	void clusterRowRenewalRequiresAMatchingDataSetIdAndNeverLowersStoredMaximums() {
		Registry registry = open("shop");
		registry.insertCluster(ROW);
		assertThat(registry.renew(6, 1, 1, 1, 1, 1)).isFalse();
		assertThat(registry.readCluster()).isEqualTo(ROW);
		assertThat(registry.renew(7, 2, 1, 1, 1, 1)).isTrue();
		assertThat(registry.readCluster())
			.isEqualTo(new ClusterRow(7, 2, 30_000, 6_000, 0, LogPosition.NONE, 100, "secret", 50, ROW.recent(), LATE));
		registry.renew(7, 3, 100_000, 10_000, Long.MAX_VALUE - 1, 60);
		assertThat(registry.readCluster()).isEqualTo(new ClusterRow(7, 3, 100_000, 10_000, 0, LogPosition.NONE,
				Long.MAX_VALUE - 1, "secret", 60, new RecentRenewals(11, 100_000, 10_000), LATE));
	}

	@Test
	void rowCountsAsRestoredFromTheLoadingOfADumpUntilTheNextRenewal() {
		boolean cannotTell = this.product.equals("h2");
		Registry registry = open("shop");
		registry.insertCluster(ROW);
		assertThat(registry.mayBeRestored(ROW.version())).isTrue();
		registry.renew(7, 1, 1, 1, 1, 1);
		registry.replaceCluster(1, ROW);
		assertThat(registry.mayBeRestored(ROW.version())).isEqualTo(cannotTell);
		assertThat(registry.mayBeRestored(1)).isTrue();
		this.admin.execute("CREATE TABLE dumped AS SELECT * FROM submarine_cluster");
		// MySQL stores the creation time of a table in seconds.
		long second = Instant.now().getEpochSecond();
		await().until(() -> Instant.now().minusMillis(100).getEpochSecond() > second);
		this.admin.execute("DROP TABLE submarine_cluster");
		open("shop");
		this.admin.execute("INSERT INTO submarine_cluster SELECT * FROM dumped");
		assertThat(registry.mayBeRestored(ROW.version())).isTrue();
		assertThat(registry.replaceCluster(ROW.version(), ROW)).isTrue();
		assertThat(registry.mayBeRestored(ROW.version())).isTrue();
		this.clock.advance(Duration.ofMinutes(1));
		registry.renew(7, 2, 1, 1, 1, 1);
		assertThat(registry.mayBeRestored(2)).isEqualTo(cannotTell);
	}

	@Test
	void abandonedBackupsAreDeletedExceptForTheNewest() {
		Registry registry = open("shop");
		List<LogPosition> positions = IntStream.rangeClosed(1, 5)
			.mapToObj((term) -> new LogPosition(1, term, 1))
			.toList();
		positions
			.forEach((position) -> registry.writeChunk(position, 0, new Chunk(ByteString.EMPTY, position.term() == 1)));
		registry.deleteAbandonedBackups(positions.get(4));
		assertThat(positions).filteredOn((position) -> registry.readChunk(position, 0) != null)
			.extracting(LogPosition::term)
			.containsExactly(1L, 4L, 5L);
	}

	@Test
	void instanceRowsAreInsertedUpdatedAndDeleted() {
		Registry registry = open("shop");
		Stream.of(instance(1, 1), instance(2, 1), instance(1, 2), instance(1, 2)).forEach(registry::writeInstance);
		assertThat(registry.readInstances()).containsExactly(instance(1, 2), instance(2, 1));
		registry.deleteInstance(1);
		assertThat(registry.readInstances()).containsExactly(instance(2, 1));
	}

	@Test
	void backupIsIgnoredUntilAllItsChunksExist() {
		Registry registry = open("shop");
		byte[] bytes = new byte[Chunk.MAX_BYTES];
		new Random(1).nextBytes(bytes);
		Chunk full = new Chunk(ByteString.copyFrom(bytes), false);
		Chunk last = new Chunk(ByteString.EMPTY, true);
		registry.writeChunk(EARLY, 0, full);
		assertThat(registry.newestBackup()).isEqualTo(LogPosition.NONE);
		registry.writeChunk(EARLY, 1, last);
		registry.writeChunk(LATE, 1, last);
		assertThat(registry.newestBackup()).isEqualTo(EARLY);
		registry.writeChunk(LATE, 0, full);
		registry.writeChunk(LATE, 0, last);
		assertThat(registry.newestBackup()).isEqualTo(LATE);
		registry.deleteBackupsBefore(EARLY, LogPosition.NONE);
		registry.deleteBackupsBefore(LATE, EARLY);
		assertThat(registry.readChunk(EARLY, 0)).isNotNull();
		registry.deleteBackupsBefore(LATE, LogPosition.NONE);
		assertThat(registry.readChunk(EARLY, 0)).isNull();
		assertThat(registry.readChunk(LATE, 0)).isEqualTo(full);
		assertThat(registry.readChunk(LATE, 1)).isEqualTo(last);
	}

	@Test
	void clustersWhoseNamesDifferInCaseAreSeparate() {
		Registry registry = open("shop");
		registry.insertCluster(ROW);
		registry.writeInstance(instance(1, 1));
		registry.writeChunk(EARLY, 0, new Chunk(ByteString.EMPTY, true));
		Registry other = open("Shop");
		assertThat(other.readCluster()).isNull();
		assertThat(other.readInstances()).isEmpty();
		assertThat(other.newestBackup()).isEqualTo(LogPosition.NONE);
		assertThat(other.readChunk(EARLY, 0)).isNull();
		assertThat(other.renew(7, 1, 1, 1, 1, 1)).isFalse();
		assertThat(other.replaceCluster(ROW.version(), ROW)).isFalse();
		other.deleteInstance(1);
		other.deleteBackupsBefore(LATE, LogPosition.NONE);
		assertThat(registry.readInstances()).hasSize(1);
		assertThat(registry.newestBackup()).isEqualTo(EARLY);
	}

	@Test
	void onlyOneOfTwentyConcurrentInstancesInsertsOrReplacesTheClusterRow() throws Exception {
		Phaser together = new Phaser(20);
		AtomicInteger inserts = new AtomicInteger();
		AtomicInteger takeovers = new AtomicInteger();
		ExecutorService threads = Executors.newCachedThreadPool();
		this.resources.push(threads::shutdownNow);
		List<Future<?>> starts = IntStream.range(0, 20).<Future<?>>mapToObj((id) -> threads.submit(() -> {
			try {
				Registry registry = new JdbcRegistry("shop", Access.CREATE, () -> pool(this.url),
						together::arriveAndAwaitAdvance, Duration.ZERO, this.clock);
				this.resources.push(registry::close);
				registry.open();
				together.arriveAndAwaitAdvance();
				inserts.addAndGet(registry.insertCluster(ROW) ? 1 : 0);
				together.arriveAndAwaitAdvance();
				takeovers.addAndGet(
						registry.replaceCluster(ROW.version(), new ClusterRow(id, id, 0, 0, 0, EARLY, 0, "secret")) ? 1
								: 0);
				// By default, PostgreSQL's driver prepares a statement at its fifth use.
				IntStream.range(0, 8).forEach((heartbeat) -> registry.writeInstance(instance(id, heartbeat)));
			}
			finally {
				together.arriveAndDeregister();
			}
		})).toList();
		for (Future<?> start : starts) {
			start.get();
		}
		assertThat(inserts).hasValue(1);
		assertThat(takeovers).hasValue(1);
		assertThat(open("shop").readInstances()).hasSize(20);
	}

	/**
	 * H2 adds the primary key after the table has become visible, and holds its lock on
	 * the metadata in between. The test stops in that state.
	 */
	@Test
	void startupWaitsForAnotherInstanceThatIsCreatingTheLastTableOnH2() throws Exception {
		assumeTrue(this.product.equals("h2"), "The other databases create a table atomically");
		open("shop");
		this.admin.batchUpdate("ALTER TABLE submarine_backup DROP PRIMARY KEY", "SET DEFAULT_LOCK_TIMEOUT 60000");
		ExecutorService thread = Executors.newSingleThreadExecutor();
		this.resources.push(thread::shutdownNow);
		try (Connection creator = DriverManager.getConnection(this.url); Statement ddl = creator.createStatement()) {
			SessionLocal session = (SessionLocal) ((JdbcConnection) creator).getSession();
			session.getDatabase().lockMeta(session);
			Future<Registry> start = thread.submit(() -> open("shop"));
			await().atMost(Duration.ofSeconds(30))
				.until(() -> start.isDone() || Stream.of(session.getDatabase().getSessions(false))
					.anyMatch((other) -> other.getWaitForLock() != null));
			ddl.execute("ALTER TABLE submarine_backup ADD PRIMARY KEY (%s)".formatted(Schema.BACKUP_KEY));
			assertThat(start.get().insertCluster(ROW)).isTrue();
		}
	}

	@Test
	void sharedConnectionCommitsEachStatementAndKeepsItsSettings() throws SQLException {
		SingleConnectionDataSource shared = new SingleConnectionDataSource(this.url, true);
		this.resources.push(shared);
		shared.setAutoCommit(false);
		open("shop", Access.CREATE, shared).insertCluster(ROW);
		assertThat(open("shop").readCluster()).isEqualTo(ROW);
		assertThat(shared.getConnection().getAutoCommit()).isFalse();
		assertThat(shared.getConnection().getNetworkTimeout()).isZero();
	}

	@Test
	void schemaFileWorksWithFlyway(@TempDir Path migrations) throws IOException {
		assertStartFails(Access.WRITE, this.url, "does not exist", schemaFile());
		Files.write(migrations.resolve("V1__cluster.sql"), new ClassPathResource(schemaFile()).getContentAsByteArray());
		Flyway.configure().dataSource(forMigrations()).locations("filesystem:" + migrations).load().migrate();
		assertThat(open("shop", Access.WRITE, pool(this.url)).insertCluster(ROW)).isTrue();
	}

	@Test
	void changelogWorksWithLiquibase() throws Exception {
		SpringLiquibase liquibase = new SpringLiquibase();
		liquibase.setAnalyticsEnabled(false);
		liquibase.setDataSource(forMigrations());
		liquibase.setResourceLoader(new DefaultResourceLoader());
		liquibase.setChangeLog("classpath:io/submarine/cluster/jdbc/changelog.yaml");
		liquibase.afterPropertiesSet();
		assertThat(open("shop", Access.WRITE, pool(this.url)).insertCluster(ROW)).isTrue();
	}

	@Test
	void unrelatedTableWithTheSameNameFailsTheStartup() {
		this.admin.execute("CREATE TABLE submarine_cluster (id INT)");
		assertStartFails(Access.CREATE, this.url, "expected columns", schemaFile());
	}

	@Test
	void missingPrivilegesAndReadOnlyDatabaseFailTheStartup() {
		assumeTrue(!List.of("h2", "pgbouncer").contains(this.product), "The test needs a server with several users");
		boolean postgres = this.product.equals("postgresql");
		String limited = this.url.replaceFirst("user=.*", "user=limited&password=limited");
		this.admin.execute("CREATE USER limited %s 'limited'".formatted(postgres ? "PASSWORD" : "IDENTIFIED BY"));
		this.admin.execute(postgres ? "REVOKE CREATE ON SCHEMA public FROM PUBLIC" : "GRANT SHOW VIEW ON * TO limited");
		assertStartFails(Access.CREATE, limited + "-wrong", "rejected the login", "password");
		assertStartFails(Access.CREATE, limited, "lacks a privilege", schemaFile());
		open("shop").insertCluster(ROW);
		String grant = "GRANT %s ON " + (postgres ? "ALL TABLES IN SCHEMA public" : "*") + " TO limited";
		for (String privilege : List.of("SELECT", "INSERT", "UPDATE", "DELETE")) {
			assertStartFails(Access.CREATE, limited, "lacks a privilege", "Grant SELECT");
			this.admin.execute(grant.formatted(privilege));
			assertThat(open("shop", Access.READ, pool(limited)).readCluster()).isEqualTo(ROW);
		}
		open("shop", Access.CREATE, pool(limited));
		String readOnly = postgres ? "ALTER USER limited SET default_transaction_read_only = "
				: "SET GLOBAL read_only = ";
		this.admin.execute(readOnly + "ON");
		this.resources.push(() -> this.admin.execute(readOnly + "OFF"));
		assertStartFails(Access.CREATE, limited, "is read-only", "writable primary");
		// PostgreSQL keeps this connection read-only, like a connection to a former
		// primary.
		Registry connected = open("shop", Access.READ, pool(limited));
		this.admin.execute(readOnly + "OFF");
		assertThat(connected.renew(7, 1, 1, 1, 1, 1)).isTrue();
	}

	@Test
	void blockedRenewalTimesOutAndBlockedBackupDoesNotDelayRenewals() throws SQLException {
		assumeTrue(!List.of("h2", "pgbouncer").contains(this.product), "One test for each network driver is enough");
		Registry registry = open("shop");
		registry.insertCluster(ROW);
		registry.writeChunk(EARLY, 0, new Chunk(ByteString.EMPTY, true));
		try (Connection blocker = DriverManager.getConnection(this.url);
				Statement statement = blocker.createStatement()) {
			blocker.setAutoCommit(false);
			statement.execute("DELETE FROM submarine_backup");
			statement.execute("DELETE FROM submarine_cluster");
			CompletableFuture<Void> backup = CompletableFuture
				.runAsync(() -> registry.deleteBackupsBefore(LATE, LogPosition.NONE));
			assertThatExceptionOfType(RegistryException.class).isThrownBy(() -> registry.renew(7, 1, 1, 1, 1, 1));
			assertThat(registry.readCluster()).isEqualTo(ROW);
			assertThat(backup).isNotDone();
			blocker.rollback();
			backup.join();
		}
		assertThat(registry.renew(7, 2, 1, 1, 1, 1)).isTrue();
	}

	@Test
	void writesWorkWithStatementBasedReplication() {
		assumeTrue(List.of("mysql", "mariadb").contains(this.product), "The test needs a binary log");
		DataSource pool = pool(this.url + "&sessionVariables=binlog_format=STATEMENT");
		assertThat(open("shop", Access.CREATE, pool).insertCluster(ROW)).isTrue();
	}

	@Test
	void largestBackupChunkCanBeStoredEvenIfEveryByteIsEscaped() {
		Registry registry = open("shop");
		Chunk zeros = new Chunk(ByteString.copyFrom(new byte[Chunk.MAX_BYTES]), true);
		registry.writeChunk(EARLY, 0, zeros);
		assertThat(registry.readChunk(EARLY, 0)).isEqualTo(zeros);
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void firstStartupLogsTheSchemaNameButNoMissingTableError(CapturedOutput log) {
		open("shop");
		assertThat(log).containsPattern("(?i)in the schema '(public|shop\\d+)'").doesNotContain("doesn't exist");
	}

	@Test
	void startupFailsWithAdviceWhenNoConnectionBecomesAvailable() throws SQLException {
		String capped = createUser("capped", 1);
		this.resources.push(DriverManager.getConnection(capped));
		assertStartFails(Access.CREATE, capped, "reached a connection limit", "maximum-pool-size");
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void startupWaitsForAConnectionAndLeavesTheOnlyOneToTheApplication(CapturedOutput log) throws Exception {
		String patient = createUser("patient", 1);
		Connection other = DriverManager.getConnection(patient);
		HikariDataSource application = poolOfOne(patient);
		Registry registry = new JdbcRegistry("shop", Access.WRITE, () -> application, () -> {
		}, Duration.ofMinutes(1), Clock.SYSTEM);
		this.resources.push(registry::close);
		CompletableFuture<Void> opened = CompletableFuture.runAsync(registry::open);
		await().atMost(Duration.ofMinutes(1)).until(() -> log.toString().contains("waits for a database connection"));
		other.close();
		opened.get();
		assertThat(registry.insertCluster(ROW)).isTrue();
		application.getConnection().close();
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void connectionsAreBorrowedWhileTheApplicationsPoolHoldsAllThatTheDatabaseAllows(CapturedOutput log)
			throws SQLException {
		HikariDataSource application = poolOfOne(createUser("greedy", 1));
		application.getConnection().close();
		Registry registry = open("shop", Access.WRITE, application);
		assertThat(registry.insertCluster(ROW)).isTrue();
		assertThat(this.admin.queryForList("SELECT * FROM submarine_cluster")).hasSize(1);
		assertThat(log).containsOnlyOnce("borrows connections from the application's pool");

		this.admin.execute(this.product.equals("postgresql") ? "ALTER USER greedy CONNECTION LIMIT 3"
				: "ALTER USER greedy WITH MAX_USER_CONNECTIONS 3");
		this.clock.advance(FallbackSource.RETRY_INTERVAL);
		this.resources.push(application.getConnection());
		assertThat(registry.readCluster()).as("with a private connection").isEqualTo(ROW);
	}

	/** Creates the tables and a user with a connection limit, and returns its URL. */
	private String createUser(String name, int connections) {
		assumeTrue(!List.of("h2", "pgbouncer").contains(this.product), "The test needs a server with several users");
		open("shop");
		if (this.product.equals("postgresql")) {
			this.admin.execute("CREATE USER %1$s PASSWORD '%1$s' CONNECTION LIMIT %2$s".formatted(name, connections));
			this.admin.execute("GRANT ALL ON ALL TABLES IN SCHEMA public TO " + name);
		}
		else {
			this.admin.execute("CREATE USER %1$s IDENTIFIED BY '%1$s' WITH MAX_USER_CONNECTIONS %2$s".formatted(name,
					connections));
			this.admin.execute("GRANT SELECT, INSERT, UPDATE, DELETE ON * TO " + name);
		}
		return this.url.replaceFirst("user=.*", "user=%1$s&password=%1$s".formatted(name));
	}

	private HikariDataSource poolOfOne(String location) {
		HikariDataSource pool = pool(location);
		pool.setMaximumPoolSize(1);
		this.resources.push(pool);
		return pool;
	}

	@Test
	void startupFailsWithAdviceWhenTheDatabaseOrSchemaIsMissing() {
		assumeTrue(!List.of("h2", "pgbouncer").contains(this.product), "One test for each network driver is enough");
		String noSchema = this.product.equals("postgresql") ? this.url + "&currentSchema=missing"
				: this.url.replaceFirst("\\w+\\?", "?");
		assertStartFails(Access.CREATE, noSchema, "does not select an existing", "hikari.schema");
		assertStartFails(Access.CREATE, this.url.replace("?", "missing?"), "does not select an existing", "exist");
		assertStartFails(Access.WRITE, this.url, "does not exist", "hikari.schema");
	}

	@Test
	void writeThatCompletesAfterItsTimeoutFailsAsUnconfirmed() {
		open("shop").insertCluster(ROW);
		Clock slow = mock(Clock.class);
		given(slow.nanoTime()).willReturn(0L, Duration.ofSeconds(4).toNanos());
		Statements statements = new Statements(() -> DriverManager.getConnection(this.url), 4, slow);
		assertThatExceptionOfType(SQLException.class)
			.isThrownBy(() -> statements.update("UPDATE submarine_cluster SET version = 1"))
			.satisfies((ex) -> assertThat(SqlFailure.of(ex)).isEqualTo(SqlFailure.UNCONFIRMED));
	}

	@Test
	void tableWithoutPrimaryKeyFailsTheStartupAndItsDuplicateRowsAreNotUsed() {
		Registry registry = open("shop");
		registry.insertCluster(ROW);
		this.admin.execute("ALTER TABLE submarine_cluster DROP "
				+ (this.product.startsWith("p") ? "CONSTRAINT submarine_cluster_pkey" : "PRIMARY KEY"));
		assertStartFails(Access.CREATE, this.url, "no primary key", "wait until the restore has finished");
		this.admin.execute("INSERT INTO submarine_cluster SELECT * FROM submarine_cluster");
		assertThatExceptionOfType(RegistryException.class).isThrownBy(registry::readCluster)
			.withMessageContainingAll("contains 2 rows", "highest data_set");
	}

	@Test
	void vanishedRowsAreReinsertedOnlyAfterADelayInCaseARestoreIsRunning() {
		Registry registry = open("shop");
		registry.insertCluster(ROW);
		registry.writeInstance(instance(1, 1));
		assertThat(registry.readCluster()).isEqualTo(ROW);
		this.admin.batchUpdate("DELETE FROM submarine_cluster", "DELETE FROM submarine_instance");
		registry.writeInstance(instance(1, 2));
		assertThat(registry.insertCluster(ROW)).isFalse();
		assertThat(registry.readInstances()).isEmpty();
		this.clock.advance(VanishedRows.DELAY);
		registry.writeInstance(instance(1, 3));
		assertThat(registry.insertCluster(ROW)).isTrue();
		assertThat(registry.readInstances()).containsExactly(instance(1, 3));
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void invalidInstanceRowIsSkippedWithOneWarning(CapturedOutput log) {
		Registry registry = open("shop");
		Stream.of(instance(1, 1), instance(2, 1)).forEach(registry::writeInstance);
		this.admin.execute("UPDATE submarine_instance SET address = '1 Main Street: Springfield' WHERE process_id = 1");
		assertThat(registry.readInstances()).containsExactly(instance(2, 1)).isEqualTo(registry.readInstances());
		assertThat(log).containsOnlyOnce("ignores the invalid row with process_id 1");
	}

	@Test
	void droppedTableIsRecreatedOnlyByAnInstanceThatMayCreateTables() {
		Registry creating = open("shop");
		Registry writing = open("shop", Access.WRITE, pool(this.url));
		this.admin.execute("DROP TABLE submarine_cluster");
		assertTablesStayMissing(writing, 3);
		assertTablesStayMissing(creating, 2);
		assertThat(creating.readCluster()).isNull();
	}

	@Test
	void schemaThatFlywayHasCleanedStaysEmptyUntilTheNextMigration(@TempDir Path migrations) throws IOException {
		Files.writeString(migrations.resolve("V1__orders.sql"), "CREATE TABLE orders (id INT)");
		Flyway flyway = Flyway.configure()
			.dataSource(forMigrations())
			.locations("filesystem:" + migrations)
			.cleanDisabled(false)
			.load();
		flyway.migrate();
		Registry registry = open("shop");
		flyway.clean();
		assertTablesStayMissing(registry, 4);
		assertThat(flyway.migrate().migrationsExecuted).isOne();
		assertTablesStayMissing(registry, 1);
		assertThat(registry.insertCluster(ROW)).isTrue();
	}

	@Test
	void applicationMigrationsRunBeforeTheClusterTablesAreChecked() {
		open("shop");
		Registry registry = new JdbcRegistry("shop", Access.CREATE, () -> pool(this.url),
				() -> this.admin.batchUpdate("DROP TABLE submarine_cluster", "CREATE TABLE orders (id INT)"),
				Duration.ZERO, this.clock);
		this.resources.push(registry::close);
		registry.open();
		assertThat(this.admin.queryForList("SELECT * FROM orders")).isEmpty();
		assertThat(registry.insertCluster(ROW)).isTrue();
	}

	@Test
	void connectionSwitchesToANewUrlAfterMaxLifetimeUnlessReconnectingFails() {
		String moved = databases.get();
		open("shop", Access.CREATE, pool(moved)).insertCluster(ROW);
		HikariDataSource pool = pool(this.url);
		Registry registry = open("shop", Access.CREATE, pool);
		pool.setJdbcUrl("jdbc:postgresql://127.0.0.1:%s/shop".formatted(FreePorts.next()));
		this.clock.advance(Duration.ofMillis(pool.getMaxLifetime()));
		assertThat(registry.readCluster()).isNull();
		pool.setJdbcUrl(moved);
		assertThat(registry.readCluster()).isNull();
		this.clock.advance(Duration.ofMillis(pool.getMaxLifetime()));
		assertThat(registry.readCluster()).isEqualTo(ROW);
	}

	private void assertTablesStayMissing(Registry registry, int polls) {
		for (int poll = 0; poll < polls; poll++) {
			assertThatExceptionOfType(RegistryException.class).isThrownBy(registry::readCluster)
				.withMessageContaining("does not exist");
			this.clock.advance(DroppedTables.QUIET_PERIOD);
		}
	}

	private void assertStartFails(Access access, String location, String cause, String remedy) {
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> open("shop", access, pool(location)))
			.withMessageContaining(cause)
			.satisfies((ex) -> assertThat(ex.action()).contains(remedy));
	}

	private String schemaFile() {
		return Schema.FILES.replace("*", this.product.replace("pgbouncer", "postgresql").replace("mariadb", "mysql"));
	}

	private DataSource forMigrations() {
		return new DriverManagerDataSource(this.url + (this.product.equals("pgbouncer") ? "&prepareThreshold=0" : ""));
	}

	private Registry open(String name) {
		return open(name, Access.CREATE, pool(this.url));
	}

	private Registry open(String name, Access access, DataSource dataSource) {
		Registry registry = new JdbcRegistry(name, access, () -> dataSource, () -> {
		}, Duration.ZERO, this.clock);
		this.resources.push(registry::close);
		registry.open();
		return registry;
	}

	/**
	 * Returns a pool that is never started, with settings that the registry must
	 * override.
	 */
	static HikariDataSource pool(String location) {
		HikariDataSource pool = new HikariDataSource();
		pool.setJdbcUrl(location);
		pool.setAutoCommit(false);
		pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
		return pool;
	}

	static InstanceRow instance(long id, long heartbeat) {
		return new InstanceRow(id, ServerAddress.parse("[fd00::3]:6060"), "host", heartbeat, LATE,
				new ExpiryReport(3, Long.MIN_VALUE),
				(heartbeat % 2 == 0) ? ServerAddress.parse("10.0.0.3:6060") : null);
	}

}
