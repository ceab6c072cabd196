package io.submarine.cluster.internal.jdbc;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.google.protobuf.ByteString;
import com.zaxxer.hikari.HikariDataSource;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.sqllog.LogRow;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.LogStoreContract;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.sqllog.LogStoreException.Problem;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.sqllog.Seal;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.testing.TcpProxy;
import liquibase.integration.spring.SpringLiquibase;
import org.aopalliance.intercept.MethodInterceptor;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;

/** Tests the contract of the log store on every supported database. */
@Tag("server")
@ParameterizedClass
@ValueSource(strings = { "h2", "postgresql", "newest-postgresql", "pgbouncer", "mariadb", "mysql" })
class JdbcLogStoreTests extends LogStoreContract {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private static final String TAKE_TURN = "SELECT pg_advisory_xact_lock(tableoid::int, hashtext(name)) FROM submarine_head";

	private static ProductServer databases;

	private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

	private final AdvancingClock clock = new AdvancingClock();

	private final ExecutorService threads = Executors.newCachedThreadPool();

	private final String product;

	private final boolean newest;

	private final String url = databases.createDatabase();

	private final JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(this.url));

	JdbcLogStoreTests(String product) {
		this.newest = product.startsWith("newest-");
		this.product = product.replace("newest-", "");
	}

	@BeforeParameterizedClassInvocation
	static void startServer(String product) {
		databases = ProductServer.start(JdbcLogStoreTests.class, product);
	}

	@AfterParameterizedClassInvocation
	static void stopServer() {
		if (databases != null) {
			databases.close();
			databases = null;
		}
	}

	@AfterEach
	void close() throws Exception {
		this.threads.shutdownNow();
		for (AutoCloseable resource : this.resources) {
			resource.close();
		}
	}

	@Override
	protected LogStore newStore() {
		return store("shop", true, pool(this.url));
	}

	@Test
	void concurrentWritersGetConsecutiveIndexesAndEveryConfirmedRowExistsOnce() throws Exception {
		LogStore reader = created(prepared());
		Set<Long> confirmed = ConcurrentHashMap.newKeySet();
		List<String> levels = List.of("READ_UNCOMMITTED", "READ_COMMITTED", "REPEATABLE_READ", "SERIALIZABLE");
		race(8, (writer) -> {
			LogStore store = (writer < levels.size() && !is("pgbouncer"))
					? open("shop", true, shared(levels.get(writer))) : prepared();
			return () -> {
				RowId anchor = FIRST;
				for (int rows = 0; rows < 25;) {
					long tag = ThreadLocalRandom.current().nextLong();
					if (store.append(anchor, tag, writer, DATA).changed()) {
						confirmed.add(tag);
						rows++;
					}
					for (LogRow row : store.poll(anchor.index())) {
						anchor = (row.id().index() == anchor.index() + 1) ? row.id() : anchor;
					}
				}
				return true;
			};
		});
		List<LogRow> rows = reader.poll(2);
		assertThat(indexes(rows)).isEqualTo(LongStream.rangeClosed(2, 201).boxed().toList());
		assertThat(rows).extracting((row) -> row.id().tag()).containsExactlyInAnyOrderElementsOf(confirmed);
	}

	@Test
	void onlyOneOfSeveralRacingStatementsOfAWriterIsInserted() throws Exception {
		List<LogStore> stores = List.of(created(prepared()), prepared(), prepared());
		RowId anchor = FIRST;
		for (int round = 0; round < 30; round++) {
			RowId known = anchor;
			assertThat(race(3, (id) -> () -> stores.get(id).append(known, id, 7, DATA).changed()))
				.containsOnlyOnce(true);
			List<LogRow> rows = stores.get(0).poll(known.index());
			assertThat(rows).hasSize(2);
			anchor = rows.get(1).id();
		}
	}

	@Test
	void instancesThatStartTogetherCreateTheTablesAndExactlyOneCluster() throws Exception {
		int instances = 8;
		Phaser together = new Phaser(instances);
		List<Boolean> results = race(instances, (id) -> () -> {
			try {
				LogStore store = new JdbcLogStore("shop", true, () -> pool(this.url), together::arriveAndAwaitAdvance,
						Duration.ZERO, this.clock);
				this.resources.push(store);
				store.prepare();
				RowId row = new RowId(1, id);
				store.writeChunk(row, 0, DATA);
				store.writeChunk(row, 1, ByteString.copyFromUtf8("upload " + id));
				assertThat(store.seal(row, 2)).isTrue();
				together.arriveAndAwaitAdvance();
				return store.create(id, id);
			}
			finally {
				together.arriveAndDeregister();
			}
		});
		assertThat(results).containsOnlyOnce(true);
		RowId winner = new RowId(1, results.indexOf(true));
		LogStore store = prepared();
		assertThat(store.seals()).extracting(Seal::row).containsExactly(winner);
		assertThat(store.readChunk(winner, 1)).isEqualTo(ByteString.copyFromUtf8("upload " + winner.tag()));
	}

	@Test
	void rowsCarryTheTimeOfTheDatabaseInUtc() {
		String zone = is("h2") ? ";TIME ZONE=Asia/Tokyo"
				: is("mysql", "mariadb") ? "&sessionVariables=time_zone='-09:00'" : "";
		long before = System.currentTimeMillis();
		LogStore store = created(open("shop", true, pool(this.url + zone)));
		append(store, FIRST, 1);
		long after = System.currentTimeMillis();
		assertThat(store.poll(1)).allSatisfy((row) -> assertThat(row.timeMillis()).isBetween(before - 1, after + 1));
	}

	@Test
	void clustersWhoseNamesDifferInCaseAreSeparate() {
		LogStore store = created(prepared());
		RowId last = append(store, FIRST, 1);
		LogStore other = open("Shop");
		assertThat(other.poll(1)).isEmpty();
		assertThat(other.readChunk(FIRST, 0)).isNull();
		append(created(other), FIRST, 1);
		snapshot(other, last);
		other.deleteBelow(last);
		assertThat(store.seals()).extracting(Seal::row).containsExactly(FIRST);
	}

	@Test
	void pollUsesThePrimaryKeyBeforeAndAfterALongLogIsDeleted() {
		LogStore store = created(prepared());
		assertPollUsesThePrimaryKey(1);
		for (int rows = 1; rows < 4096; rows *= 2) {
			this.admin.update("INSERT INTO submarine_log SELECT name, idx + ?, 5, writer, time_ms, content "
					+ "FROM submarine_log", rows);
		}
		RowId last = new RowId(4096, 5);
		assertPollUsesThePrimaryKey(last.index());
		snapshot(store, last);
		store.deleteBelow(last);
		assertThat(store.firstIndex()).isEqualTo(last.index());
		assertPollUsesThePrimaryKey(last.index());
	}

	private void assertPollUsesThePrimaryKey(long anchor) {
		String poll = new LogSql(new Schema(schemaFile(), "")).poll;
		String plan = this.admin.queryForList("EXPLAIN " + poll, LogSql.pollParameters("shop", anchor)).toString();
		assertThat(plan).containsPattern(is("h2") ? "PRIMARY_KEY\\w+: NAME = \\?\\d\\s+AND IDX"
				: is("mysql", "mariadb") ? "table=l, [^}]*type=range, [^}]* key=PRIMARY" : "submarine_log_pkey");
	}

	@Test
	void sharedConnectionCommitsEachStatementAndGetsItsSettingsBack() throws SQLException {
		assumeTrue(!is("pgbouncer"), "PgBouncer does not keep the isolation level");
		SingleConnectionDataSource shared = new SingleConnectionDataSource(this.url, true);
		this.resources.push(shared);
		Connection connection = shared.getConnection();
		connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
		connection.setAutoCommit(false);
		LogStore store = created(open("shop", true, shared));
		assertThat(prepared().firstIndex()).isOne();
		store.close();
		assertThat(connection.getAutoCommit()).isFalse();
		assertThat(connection.getNetworkTimeout()).isZero();
		assertThat(connection.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_READ_UNCOMMITTED);
	}

	@Test
	void pollSeesNoUncommittedRowEvenIfThePoolAllowsDirtyReads() throws SQLException {
		assumeTrue(!is("pgbouncer"), "PgBouncer does not keep the isolation level");
		LogStore store = created(open("shop", true, shared("READ_UNCOMMITTED")));
		uncommitted("INSERT INTO submarine_log VALUES ('shop', 2, 2, 2, 2, '')");
		assertThat(indexes(store.poll(1))).containsExactly(1L);
	}

	@Test
	void appendsAndPollsWorkWhileTheApplicationsPoolIsExhausted() throws SQLException {
		assumeTrue(!is("pgbouncer"), "The pool would change the sessions of PgBouncer");
		HikariDataSource application = poolOfOne(this.url);
		this.resources.push(application.getConnection());
		assertWorks(open("shop", true, application));
		DataSource foreign = shared("READ_COMMITTED");
		LogStore store = open("shop", true, foreign);
		this.resources.push(foreign.getConnection());
		append(store, new RowId(2, 2), 1);
		assertThat(indexes(store.poll(2))).containsExactly(2L, 3L);
	}

	@Test
	void changelogUpgradesADatabaseInWhichTheEarlierChangeSetHasRun(@TempDir Path earlier) throws Exception {
		String changelog = "io/submarine/cluster/jdbc/changelog.yaml";
		String platform = schemaFile().replaceAll(".*-|\\.sql", "");
		Files.createDirectories(earlier.resolve(changelog).getParent());
		Files.writeString(earlier.resolve(changelog), """
				databaseChangeLog:
				  - changeSet:
				      id: create-tables-%s
				      author: submarine-cluster
				      changes:
				        - sql: CREATE TABLE submarine_cluster (name VARCHAR(255))
				""".formatted(platform));
		try (URLClassLoader release = new URLClassLoader(new URL[] { earlier.toUri().toURL() }, null)) {
			runLiquibase(changelog, release);
		}
		runLiquibase(changelog, getClass().getClassLoader());
		assertThat(this.admin.queryForList("SELECT filename FROM DATABASECHANGELOG", String.class))
			.containsExactly(changelog, changelog);
		assertWorks(open("shop", false, pool(this.url)));
	}

	private void runLiquibase(String changelog, ClassLoader resources) throws Exception {
		SpringLiquibase liquibase = new SpringLiquibase();
		liquibase.setAnalyticsEnabled(false);
		liquibase.setDataSource(forMigrations());
		liquibase.setResourceLoader(new DefaultResourceLoader(resources));
		liquibase.setChangeLog("classpath:" + changelog);
		liquibase.afterPropertiesSet();
	}

	@Test
	void unsupportedDatabaseFailsTheStartup() throws SQLException {
		assumeTrue(is("h2"), "The test needs no database");
		DataSource oracle = mock(DataSource.class, RETURNS_DEEP_STUBS);
		given(oracle.getConnection().getMetaData().getDatabaseProductName()).willReturn("Oracle");
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> open("shop", true, oracle))
			.withMessageContaining("does not support Oracle");
	}

	@Test
	void missingPrivilegesFailTheStartupAndLaterAppends() {
		assumeServerWithUsers();
		boolean postgres = is("postgresql");
		String limited = this.url.replaceFirst("user=.*", "user=limited&password=limited");
		this.admin.execute("CREATE USER limited %s 'limited'".formatted(postgres ? "PASSWORD" : "IDENTIFIED BY"));
		this.admin.execute(postgres ? "REVOKE CREATE ON SCHEMA public FROM PUBLIC" : "GRANT SHOW VIEW ON * TO limited");
		assertStartFails(true, limited + "-wrong", "rejected the login", "password");
		assertStartFails(true, limited, "lacks a privilege", schemaFile());
		open("shop");
		this.admin.execute("GRANT SELECT, INSERT ON submarine_head TO limited");
		for (String table : List.of("log", "snapshot", "outbox")) {
			this.admin.execute("GRANT SELECT, INSERT ON submarine_%s TO limited".formatted(table));
			assertStartFails(true, limited, "lacks a privilege", "Grant SELECT");
			this.admin.execute("GRANT DELETE ON submarine_%s TO limited".formatted(table));
		}
		if (postgres) {
			assertStartFails(true, limited, "lacks a privilege", "UPDATE");
			this.admin.execute("GRANT UPDATE ON submarine_log TO limited");
		}
		LogStore store = created(open("shop", true, pool(limited)));
		RowId last = append(store, FIRST, 1);
		snapshot(store, last);
		store.deleteBelow(last);
		this.admin.execute("REVOKE INSERT ON submarine_log FROM limited");
		assertFails(() -> append(store, last, 1), Problem.MISCONFIGURED, postgres, "lacks a privilege");
		this.admin.execute("GRANT INSERT ON submarine_log TO limited");
		append(store, last, 1);
	}

	@Test
	void readOnlyMySqlIsNotUsedEvenByAnAdministrator() {
		assumeTrue(is("mysql", "mariadb"), "PostgresTests uses a standby");
		LogStore store = created(prepared());
		this.admin.execute("SET GLOBAL read_only = ON");
		this.resources.push(() -> this.admin.execute("SET GLOBAL read_only = OFF"));
		assertStartFails(true, this.url, "is read-only", "writable primary");
		assertFails(() -> store.poll(1), Problem.READ_ONLY, false, "replica");
		assertThat(store.append(FIRST, 2, 7, DATA).changed()).isFalse();
		this.admin.execute("SET GLOBAL read_only = OFF");
		append(store, FIRST, 1);
		assertThat(store.poll(1)).hasSize(2);
	}

	@Test
	void storeRecoversAfterARestartOfTheDatabase() {
		assumeServerWithUsers();
		LogStore store = created(prepared());
		RowId last = append(store, FIRST, 1);
		databases.server().crash();
		try {
			assertFails(() -> append(store, last, 1), Problem.UNAVAILABLE, true, "unreachable");
			assertFails(() -> append(store, last, 1), Problem.UNAVAILABLE, false, "unreachable");
			assertFails(() -> store.poll(1), Problem.UNAVAILABLE, false, "unreachable");
		}
		finally {
			databases.server().restart();
		}
		append(store, last, 1);
		assertThat(indexes(store.poll(1))).containsExactly(1L, 2L, 3L);
		assertThat(store.firstIndex()).isOne();
	}

	@Test
	void frozenDatabaseFailsAllStatementsWithinSeconds() {
		assumeOneServerForEachDriver();
		LogStore store = created(prepared());
		LogStore blocked = prepared();
		// The socket's buffers cannot hold this content, so the driver blocks in a write.
		ByteString large = ByteString.copyFromUtf8("x".repeat(7 << 20));
		databases.server().pause();
		try {
			Future<?> unsent = this.threads.submit(
					() -> assertFails(() -> blocked.append(FIRST, 3, 8, large), Problem.UNAVAILABLE, true, "database"));
			Future<?> append = this.threads
				.submit(() -> assertFails(() -> append(store, FIRST, 1), Problem.UNAVAILABLE, true, "database"));
			assertTimeoutPreemptively(Duration.ofSeconds(9), () -> {
				assertFails(() -> store.poll(1), Problem.UNAVAILABLE, false, "database");
				append.get();
				unsent.get();
			});
		}
		finally {
			databases.server().resume();
		}
		await().atMost(LIMIT).until(() -> store.append(FIRST, 9, 9, DATA).changed());
		assertThat(store.poll(1)).extracting(LogRow::writer).contains(9L);
	}

	@Test
	void blockedAppendTimesOutWithoutDelayingPollsAndSnapshots() throws SQLException {
		assumeOneServerForEachDriver();
		LogStore store = created(prepared());
		Connection blocker = uncommitted(is("postgresql") ? TAKE_TURN : "SELECT * FROM submarine_head FOR UPDATE");
		Future<?> append = this.threads
			.submit(() -> assertFails(() -> append(store, FIRST, 1), Problem.UNAVAILABLE, true, "in time"));
		store.writeChunk(new RowId(2, 2), 0, DATA);
		assertThat(store.poll(1)).hasSize(1);
		assertThat(append).isNotDone().succeedsWithin(LIMIT);
		if (!is("postgresql")) {
			assertFails(() -> append(store, FIRST, 1), Problem.UNAVAILABLE, true,
					"has locked the cluster's row in submarine_head");
		}
		blocker.rollback();
		append(store, FIRST, 1);
	}

	@Test
	void forgottenRowLocksDoNotBlockAppendsOnPostgres() throws SQLException {
		assumeTrue(is("postgresql", "pgbouncer"), "MySQL has no other lock that ends with the transaction");
		LogStore store = created(prepared());
		uncommitted("UPDATE submarine_head SET name = name; SELECT * FROM submarine_head, submarine_log FOR UPDATE");
		append(store, FIRST, 1);
		assertThat(indexes(store.poll(1))).containsExactly(1L, 2L);
	}

	@Test
	void otherClustersAndSchemasDoNotWaitForATurnOnPostgres() throws SQLException {
		assumeTrue(is("postgresql"), "PgBouncer does not preserve the schema");
		open("shop");
		uncommitted(TAKE_TURN);
		assertWorks(open("billing"));
		this.admin.execute("CREATE SCHEMA staging");
		assertWorks(open("shop", true, pool(this.url + "&currentSchema=staging")));
	}

	/**
	 * The instance freezes before each message of an append in turn. An append with an
	 * outdated anchor inserts nothing, but still takes its turn. Tracing tools put a
	 * comment before each statement.
	 */
	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void instanceThatFreezesDuringAnAppendDoesNotDelayTheOthers(boolean inserts) throws Exception {
		assumeTrue(!is("h2"), "The database must be reached through a socket");
		LogStore store = created(prepared());
		TcpProxy proxy = new TcpProxy(URI.create(this.url.substring("jdbc:".length())).getPort());
		this.resources.push(proxy);
		LogStore frozen = open("shop", true, withComments(proxy.inFrontOf(this.url)));
		this.resources.push(() -> proxy.set(TcpProxy.State.REJECTING));
		append(frozen, FIRST, 2);
		for (int passed = 0;; passed++) {
			RowId last = store.poll(1).getLast().id();
			long tag = 100L + passed;
			AtomicInteger messages = new AtomicInteger(passed);
			Future<?> freeze = proxy.freezeBefore((type) -> messages.getAndDecrement() == 0);
			Future<Boolean> unfinished = this.threads
				.submit(() -> frozen.append(inserts ? last : FIRST, tag, 7, DATA).changed());
			await().atMost(LIMIT)
				.pollInterval(Duration.ofMillis(5))
				.until(() -> freeze.isDone() || unfinished.isDone());
			if (!freeze.isDone()) {
				assertThat(passed).isPositive();
				return;
			}
			assertThat(store.append(last, -tag, -tag, DATA).changed()).isTrue();
			proxy.set(TcpProxy.State.OPEN);
			assertThat(unfinished).succeedsWithin(LIMIT).isEqualTo(inserts);
			assertThat(store.poll(last.index())).hasSize(inserts ? 3 : 2);
		}
	}

	@Test
	void deletionDoesNotScanTheDeletedRowsThatALongTransactionKeeps() throws SQLException {
		assumeTrue(is("postgresql"), "The test reads the statistics of PostgreSQL");
		LogStore store = created(prepared());
		int rows = 20_000;
		this.admin.execute("ALTER TABLE submarine_log SET (autovacuum_enabled = off)");
		this.admin.update("INSERT INTO submarine_log SELECT 'shop', i, i, 0, 0, '' FROM generate_series(2, ?) i", rows);
		this.admin.execute("ANALYZE submarine_log");
		RowId sealed = new RowId(rows, rows);
		snapshot(store, sealed);
		Connection report = uncommitted("SELECT txid_current()");
		store.deleteBelow(sealed);
		assertThat(indexes(store.poll(rows - 1))).containsExactly((long) rows);
		// A session reports its statistics when it ends.
		report.close();
		store.close();
		await().atMost(LIMIT)
			.until(() -> this.admin
				.queryForList("SELECT 1 FROM pg_stat_activity WHERE datname = current_database() "
						+ "AND backend_type = 'client backend' AND pid <> pg_backend_pid()")
				.isEmpty());
		assertThat(
				this.admin.queryForObject(
						"SELECT seq_tup_read + idx_tup_read FROM pg_stat_user_tables t "
								+ "JOIN pg_stat_user_indexes USING (relid) WHERE t.relname = 'submarine_log'",
						Long.class))
			.isBetween((long) rows, 4L * rows);
	}

	/** A restore can bring back older rows between two steps of a deletion. */
	@Test
	void stepOfADeletionLeavesNoGapInTheLog() {
		LogStore store = created(prepared());
		RowId sealed = append(store, FIRST, 3);
		snapshot(store, sealed);
		assertThat(this.admin.update(LogSql.DELETE.formatted("submarine_log"), "shop", 2, 4, "shop", sealed.index(),
				sealed.tag(), "shop", 1))
			.isZero();
	}

	@Test
	void announcementsReachListenersOnlyOnADirectConnectionToPostgres() {
		LogStore sender = prepared();
		LogStore receiver = prepared();
		List<Long> received = new CopyOnWriteArrayList<>();
		receiver.listen(8, received::add);
		if (!is("postgresql")) {
			await().atMost(LIMIT).until(() -> !isListening());
			sender.announce(7, 5);
			assertThat(received).isEmpty();
			assertThat(receiver.isListening()).isFalse();
			return;
		}
		for (int connection = 0; connection < 2; connection++) {
			received.clear();
			await().atMost(LIMIT).until(() -> {
				sender.announce(8, 4);
				this.admin.execute("NOTIFY %s, 'from 1 tool'".formatted(Notifications.channel("shop")));
				sender.announce(7, 5);
				return received.size() > 2;
			});
			assertThat(received).containsOnly(5L);
			assertThat(receiver.isListening()).isTrue();
			assertThat(this.admin.queryForList("SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity "
					+ "WHERE datname = current_database() AND query LIKE 'LISTEN%'"))
				.hasSize(1);
		}
		receiver.close();
		assertThat(receiver.isListening()).isFalse();
		await().atMost(LIMIT).until(() -> !isListening());
	}

	private static boolean isListening() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.anyMatch((thread) -> thread.getName().contains("cluster-notifications"));
	}

	@Test
	void droppedTablesAreRecreatedOnlyByAStartingInstance() {
		LogStore running = created(prepared());
		append(running, FIRST, 1);
		this.admin.batchUpdate("DROP TABLE submarine_log", "DROP TABLE submarine_snapshot");
		running.prepare();
		assertFails(() -> running.poll(1), Problem.MISSING_TABLES, false, "Restore the tables");
		assertFails(() -> append(running, FIRST, 1), Problem.MISSING_TABLES, is("postgresql", "pgbouncer"),
				"Restore the tables");
		assertWorks(open("shop", true, pool(this.url)));
		assertThat(running.poll(1)).hasSize(2);
	}

	@Test
	void headRowIsReinsertedByAStartingInstance() {
		created(prepared());
		LogStore store = open("shop", false, pool(this.url));
		this.admin.execute("DELETE FROM submarine_head");
		assertFails(() -> store.poll(1), Problem.MISSING_TABLES, false, "submarine_head has no row");
		assertThat(store.append(FIRST, 2, 7, DATA).changed()).isFalse();
		open("shop", false, pool(this.url));
		append(store, FIRST, 1);
	}

	@Test
	void tableWithoutPrimaryKeyFailsTheStartup() {
		open("shop");
		this.admin.execute("ALTER TABLE submarine_log DROP "
				+ (this.product.startsWith("p") ? "CONSTRAINT submarine_log_pkey" : "PRIMARY KEY"));
		assertStartFails(true, this.url, "no primary key", "wait until the restore has finished");
	}

	@Test
	void connectionSwitchesToANewUrlAfterMaxLifetimeUnlessReconnectingFails() {
		String moved = databases.createDatabase();
		created(open("shop", true, pool(moved)));
		HikariDataSource pool = pool(this.url);
		LogStore store = open("shop", true, pool);
		pool.setJdbcUrl("jdbc:postgresql://127.0.0.1:%s/shop".formatted(FreePorts.next()));
		this.clock.advance(Duration.ofMillis(pool.getMaxLifetime()));
		assertThat(store.poll(1)).isEmpty();
		assertThat(store.poll(1)).isEmpty();
		pool.setJdbcUrl(moved);
		assertThat(store.poll(1)).isEmpty();
		this.clock.advance(Duration.ofMillis(pool.getMaxLifetime()));
		store.poll(1);
		assertThat(store.poll(1)).hasSize(1);
	}

	@Test
	void reconnectReplacesTheConnectionsToAFormerPrimary() {
		String promoted = databases.createDatabase();
		created(open("shop", true, pool(promoted)));
		HikariDataSource pool = pool(this.url);
		LogStore store = open("shop", true, pool);
		pool.setJdbcUrl(promoted);
		assertThat(store.append(FIRST, 2, 7, DATA).changed()).isFalse();
		store.reconnect();
		append(store, FIRST, 1);
		assertThat(store.poll(1)).hasSize(2);
	}

	/**
	 * H2 adds the primary key after the table has become visible, and holds its lock on
	 * the metadata in between. The test stops in that state.
	 */
	@Test
	void startupWaitsForAnotherInstanceThatIsCreatingTheLastTableOnH2() throws Exception {
		assumeTrue(this.product.equals("h2"), "The other databases create a table atomically");
		open("shop");
		this.admin.batchUpdate("ALTER TABLE submarine_outbox DROP PRIMARY KEY", "SET DEFAULT_LOCK_TIMEOUT 60000");
		try (Connection creator = DriverManager.getConnection(this.url); Statement ddl = creator.createStatement()) {
			SessionLocal session = (SessionLocal) ((JdbcConnection) creator).getSession();
			session.getDatabase().lockMeta(session);
			Future<LogStore> start = this.threads.submit(() -> open("shop"));
			await().atMost(Duration.ofSeconds(30))
				.until(() -> start.isDone() || Stream.of(session.getDatabase().getSessions(false))
					.anyMatch((other) -> other.getWaitForLock() != null));
			ddl.execute("ALTER TABLE submarine_outbox ADD PRIMARY KEY (%s)".formatted("id"));
			assertWorks(start.get());
		}
	}

	@Test
	void schemaFileWorksWithFlyway(@TempDir Path migrations) throws IOException {
		assertStartFails(false, this.url, "does not exist", schemaFile());
		Files.write(migrations.resolve("V1__cluster.sql"), new ClassPathResource(schemaFile()).getContentAsByteArray());
		Flyway.configure().dataSource(forMigrations()).locations("filesystem:" + migrations).load().migrate();
		assertWorks(open("shop", false, pool(this.url)));
	}

	@Test
	void unrelatedTableWithTheSameNameFailsTheStartup() {
		this.admin.execute("CREATE TABLE submarine_head (id INT)");
		assertStartFails(true, this.url, "expected columns", schemaFile());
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
		assertStartFails(true, capped, "reached a connection limit", "maximum-pool-size");
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void startupWaitsForAConnectionAndLeavesTheOnlyOneToTheApplication(CapturedOutput log) throws Exception {
		String patient = createUser("patient", 1);
		Connection other = DriverManager.getConnection(patient);
		HikariDataSource application = poolOfOne(patient);
		JdbcLogStore store = new JdbcLogStore("shop", false, () -> application, () -> {
		}, Duration.ofMinutes(1), Clock.SYSTEM);
		this.resources.push(store);
		CompletableFuture<Void> opened = CompletableFuture.runAsync(store::prepare, Thread.ofPlatform()::start);
		await().atMost(Duration.ofMinutes(1)).until(() -> log.toString().contains("waits for a database connection"));
		other.close();
		opened.get();
		assertWorks(store);
		application.getConnection().close();
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void connectionsAreBorrowedWhileTheApplicationsPoolHoldsAllThatTheDatabaseAllows(CapturedOutput log)
			throws SQLException {
		HikariDataSource application = poolOfOne(createUser("greedy", 1));
		application.getConnection().close();
		JdbcLogStore store = open("shop", false, application);
		assertWorks(store);
		assertThat(this.admin.queryForList("SELECT * FROM submarine_head")).hasSize(1);
		assertThat(log).containsOnlyOnce("takes connections from the application's pool");

		this.admin.execute(this.product.equals("postgresql") ? "ALTER USER greedy CONNECTION LIMIT 4"
				: "ALTER USER greedy WITH MAX_USER_CONNECTIONS 4");
		this.clock.advance(FallbackSource.RETRY_INTERVAL);
		this.resources.push(application.getConnection());
		assertThat(store.poll(1)).as("with a private connection").hasSize(2);
	}

	@Test
	void startupFailsWithAdviceWhenTheDatabaseOrSchemaIsMissing() {
		assumeTrue(!List.of("h2", "pgbouncer").contains(this.product), "One test for each network driver is enough");
		String noSchema = this.product.equals("postgresql") ? this.url + "&currentSchema=missing"
				: this.url.replaceFirst("\\w+\\?", "?");
		assertStartFails(true, noSchema, "does not select an existing", "hikari.schema");
		assertStartFails(true, this.url.replace("?", "missing?"), "does not select an existing", "exist");
		assertStartFails(false, this.url, "does not exist", "hikari.schema");
	}

	@Test
	void writeThatCompletesAfterItsTimeoutFailsAsUnconfirmed() {
		created(open("shop"));
		Clock slow = mock(Clock.class);
		given(slow.nanoTime()).willReturn(0L, Duration.ofSeconds(4).toNanos());
		Statements statements = new Statements(() -> DriverManager.getConnection(this.url), 4, true, slow);
		this.resources.push(statements::close);
		assertThatExceptionOfType(SQLException.class).isThrownBy(() -> statements.update("DELETE FROM submarine_log"))
			.satisfies((ex) -> assertThat(SqlFailure.of(ex)).isEqualTo(SqlFailure.UNCONFIRMED));
	}

	@Test
	void applicationMigrationsRunBeforeTheClusterTablesAreChecked() {
		open("shop");
		JdbcLogStore store = new JdbcLogStore("shop", true, () -> pool(this.url),
				() -> this.admin.batchUpdate("DROP TABLE submarine_head", "CREATE TABLE orders (id INT)"),
				Duration.ZERO, this.clock);
		this.resources.push(store);
		store.prepare();
		assertThat(this.admin.queryForList("SELECT * FROM orders")).isEmpty();
		assertWorks(store);
	}

	/** Creates the tables and a user with a connection limit, and returns its URL. */
	private String createUser(String name, int connections) {
		assumeServerWithUsers();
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

	private void assertStartFails(boolean create, String location, String cause, String remedy) {
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> open("shop", create, pool(location)))
			.withMessageContaining(cause)
			.satisfies((ex) -> assertThat(ex.action()).contains(remedy));
	}

	private String schemaFile() {
		return Schema.FILES.replace("*", this.product.replace("pgbouncer", "postgresql").replace("mariadb", "mysql"));
	}

	private DataSource forMigrations() {
		return new DriverManagerDataSource(this.url + (this.product.equals("pgbouncer") ? "&prepareThreshold=0" : ""));
	}

	/**
	 * Returns a pool that is never started, with settings that the store must override.
	 */
	static HikariDataSource pool(String location) {
		HikariDataSource pool = new HikariDataSource();
		pool.setJdbcUrl(location);
		pool.setAutoCommit(false);
		pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
		return pool;
	}

	private boolean is(String... products) {
		return List.of(products).contains(this.product);
	}

	private void assumeServerWithUsers() {
		assumeTrue(!is("h2", "pgbouncer"), "The test needs a direct connection to a server");
	}

	private void assumeOneServerForEachDriver() {
		assumeTrue(!is("h2", "pgbouncer") && !this.newest, "One test for each network driver is enough");
	}

	/** Prepares the tasks one after another, and then starts them together. */
	private List<Boolean> race(int count, IntFunction<Callable<Boolean>> tasks) throws Exception {
		Phaser together = new Phaser(count);
		List<Future<Boolean>> running = IntStream.range(0, count)
			.mapToObj(tasks)
			.map((task) -> this.threads.submit(() -> {
				together.arriveAndAwaitAdvance();
				return task.call();
			}))
			.toList();
		List<Boolean> results = new ArrayList<>();
		for (Future<Boolean> result : running) {
			results.add(result.get());
		}
		return results;
	}

	private Connection uncommitted(String sql) throws SQLException {
		Connection connection = DriverManager.getConnection(this.url);
		this.resources.push(connection);
		connection.setAutoCommit(false);
		try (Statement statement = connection.createStatement()) {
			statement.execute(sql);
		}
		return connection;
	}

	/**
	 * Returns a pool whose prepared statements start with a comment. They have no
	 * timeout, because the stalled cancellation would block the driver's only timer
	 * thread.
	 */
	private static DataSource withComments(String location) {
		HikariDataSource pool = new HikariDataSource();
		pool.setDataSource(new DriverManagerDataSource(location) {
			@Override
			public Connection getConnection() throws SQLException {
				return intercept(Connection.class, super.getConnection(), (call) -> {
					if (!call.getMethod().getName().equals("prepareStatement")) {
						return call.proceed();
					}
					call.getArguments()[0] = "/* traced */ " + call.getArguments()[0];
					return intercept(PreparedStatement.class, call.proceed(),
							(use) -> use.getMethod().getName().equals("setQueryTimeout") ? null : use.proceed());
				});
			}
		});
		return pool;
	}

	private static <T> T intercept(Class<T> type, Object target, MethodInterceptor interceptor) {
		ProxyFactory factory = new ProxyFactory(type, interceptor);
		factory.setTarget(target);
		return type.cast(factory.getProxy());
	}

	/** Returns a pool of three connections that the store cannot copy. */
	private DataSource shared(String isolation) {
		HikariDataSource pool = pool(this.url);
		pool.setMaximumPoolSize(3);
		pool.setMinimumIdle(0);
		pool.setTransactionIsolation("TRANSACTION_" + isolation);
		this.resources.add(pool);
		return new DelegatingDataSource(pool) {
			@Override
			public boolean isWrapperFor(Class<?> type) {
				return false;
			}
		};
	}

	static void assertWorks(LogStore store) {
		append(created(store), FIRST, 1);
		assertThat(indexes(store.poll(1))).containsExactly(1L, 2L);
	}

	static void assertFails(ThrowingCallable call, Problem problem, boolean mayHaveCommitted, String message) {
		assertThatExceptionOfType(LogStoreException.class).isThrownBy(call)
			.withMessageContaining(message)
			.extracting(LogStoreException::problem, LogStoreException::mayHaveCommitted)
			.containsExactly(problem, mayHaveCommitted);
	}

	private LogStore open(String name) {
		return open(name, true, pool(this.url));
	}

	private JdbcLogStore open(String name, boolean create, DataSource dataSource) {
		JdbcLogStore store = store(name, create, dataSource);
		store.prepare();
		return store;
	}

	private JdbcLogStore store(String name, boolean create, DataSource dataSource) {
		JdbcLogStore store = new JdbcLogStore(name, create, () -> dataSource, () -> {
		}, Duration.ZERO, this.clock);
		this.resources.push(store);
		return store;
	}

}
