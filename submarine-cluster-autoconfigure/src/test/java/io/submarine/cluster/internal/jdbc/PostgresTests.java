package io.submarine.cluster.internal.jdbc;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.google.protobuf.ByteString;
import com.zaxxer.hikari.HikariDataSource;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.sqllog.LogRow;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.sqllog.LogStoreException.Problem;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.testing.PgBouncer;
import io.submarine.cluster.testing.PostgresServer;
import io.submarine.cluster.testing.PostgresServer.Installation;
import io.submarine.cluster.testing.TestedDatabases;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static io.submarine.cluster.internal.jdbc.JdbcLogStoreTests.assertFails;
import static io.submarine.cluster.internal.jdbc.JdbcLogStoreTests.assertWorks;
import static io.submarine.cluster.internal.sqllog.LogStoreContract.DATA;
import static io.submarine.cluster.internal.sqllog.LogStoreContract.FIRST;
import static io.submarine.cluster.internal.sqllog.LogStoreContract.created;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests how the store handles PostgreSQL results and errors that are easy to
 * misinterpret.
 */
@Tag("server")
@ParameterizedClass
@EnumSource(Installation.class)
class PostgresTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private static final String CANCEL = "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

	private static PostgresServer server;

	private final String url = server.createDatabase();

	private final JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(this.url));

	private final AdvancingClock clock = new AdvancingClock();

	private final Deque<LogStore> stores = new ArrayDeque<>();

	private final String worker = "worker" + UUID.randomUUID().toString().substring(0, 8);

	/** JUnit passes an argument to {@link #startServer} only if the class declares it. */
	@Parameter
	Installation installation;

	@BeforeParameterizedClassInvocation
	static void startServer(Installation installation) {
		assumeTrue(installation.isInstalled(), "This version of PostgreSQL is not installed");
		server = installation.start();
		TestedDatabases.add(PostgresTests.class, server.createDatabase());
	}

	@AfterParameterizedClassInvocation
	static void stopServer() {
		if (server != null) {
			server.close();
			server = null;
		}
	}

	@AfterEach
	void close() {
		requireStandby("");
		this.stores.forEach(LogStore::close);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void appendsThatTimeOutWithoutTheStandbyShowNoRowAndOccupyOneSession(boolean pooled) {
		assumeTrue(!pooled || PgBouncer.isInstalled(), "PgBouncer is not installed");
		try (PgBouncer bouncer = pooled ? new PgBouncer(this.url) : null) {
			LogStore store = created(open("shop", (bouncer != null) ? bouncer.route(this.url) : this.url));
			loseStandby();
			assertFails(() -> store.append(FIRST, 2, 7, DATA), Problem.UNAVAILABLE, true, "database");
			assertFails(() -> store.append(FIRST, 3, 7, DATA), Problem.UNAVAILABLE, true, "synchronous standby");
			assertThat(store.poll(1)).extracting(LogRow::id).containsExactly(FIRST);
			assertThat(this.admin.queryForList("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep' "
					+ "AND query LIKE 'CALL%' AND datname = current_database()"))
				.hasSize(1);
			requireStandby("");
			await().atMost(LIMIT).until(() -> store.poll(1).size() == 2);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "synchronous_commit=on", "synchronous_commit=off", "synchronous_commit=local",
			"client_min_messages=error" })
	void writeNotReplicatedToTheSynchronousStandbyFailsRegardlessOfSessionSettings(String setting) {
		String location = this.url + "&options=-c%20" + setting;
		LogStore store = open("shop", location);
		loseStandby();
		List<Runnable> writes = List.of(() -> store.writeChunk(FIRST, 0, DATA), () -> store.seal(FIRST, 1),
				() -> store.create(FIRST.tag(), 7), () -> store.append(FIRST, 2, 7, DATA));
		for (Runnable write : writes) {
			CompletableFuture<Void> result = CompletableFuture.runAsync(write, Thread.ofPlatform()::start);
			cancel(result);
			assertThatException().isThrownBy(result::join).withMessageContainingAll("did not confirm", "standby");
		}
	}

	@Test
	void insertsFailWhileADatabaseRestoreHasNotYetAddedThePrimaryKeys() {
		LogStore store = open("shop", this.url);
		Stream.of("log", "snapshot")
			.forEach((table) -> this.admin
				.execute("ALTER TABLE submarine_%1$s DROP CONSTRAINT submarine_%1$s_pkey".formatted(table)));
		List<Runnable> inserts = List.of(() -> store.writeChunk(FIRST, 0, DATA), () -> store.seal(FIRST, 1),
				() -> store.create(FIRST.tag(), 7), () -> store.append(FIRST, 2, 7, DATA));
		inserts.forEach((insert) -> assertThatExceptionOfType(LogStoreException.class).isThrownBy(insert::run)
			.withMessageContaining("no primary key"));
	}

	@Test
	void tablesAreNotRecreatedWhilePgRestoreIsConnected() throws SQLException {
		open("shop", this.url);
		try (Connection restore = DriverManager.getConnection(this.url + "&ApplicationName=pg_restore");
				Statement statement = restore.createStatement()) {
			statement.execute("DROP TABLE submarine_head");
			assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> open("shop", this.url))
				.withMessageContaining("being restored");
		}
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', value = { "SELECT 1 | lacks a privilege",
			"REVOKE USAGE ON SCHEMA public FROM PUBLIC | Another schema",
			"ALTER SCHEMA public RENAME TO web | Another schema",
			"GRANT ALL ON ALL TABLES IN SCHEMA public TO PUBLIC; DROP TABLE submarine_outbox | Another schema",
			"GRANT ALL ON ALL TABLES IN SCHEMA public TO PUBLIC; ALTER SCHEMA public RENAME TO web | Another schema" })
	void startupFailsInsteadOfDuplicatingTheTablesInTheUsersOwnSchema(String change, String cause) {
		created(open("shop", this.url));
		this.admin.execute(change);
		String location = createWorker();
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> open("shop", location))
			.withMessageContaining(cause);
		assertThat(this.admin.queryForList("SELECT 1 FROM pg_tables WHERE schemaname = ?", this.worker)).isEmpty();
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void tablesShadowingAnotherSchemaAreLoggedUnlessTheSchemaWasSelectedExplicitly(CapturedOutput log) {
		created(open("shop", this.url));
		String location = createWorker();
		assertThat(open("shop", location + "&currentSchema=" + this.worker).firstIndex()).isZero();
		assertThat(log).doesNotContain("may exist twice");
		open("shop", location);
		assertThat(log).contains("may exist twice", "schema public");
	}

	@Test
	void tablesOfADifferentClusterInAnotherSchemaDoNotPreventStartup() {
		created(open("billing", createWorker()));
		assertWorks(open("shop", this.url));
	}

	@Test
	void startupFailsWhenTheUsersSearchPathHidesTheExistingClusterTables() {
		created(open("shop", this.url));
		String location = createWorker();
		this.admin.execute("ALTER USER %1$s SET search_path = %1$s".formatted(this.worker));
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> open("shop", location))
			.withMessageContaining("Another schema");
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "&binaryTransfer=false", "&preferQueryMode=simple", "&stringtype=unspecified" })
	void appendReturnsItsRowAndTheSmallRowsBeforeIt(String option) {
		LogStore store = created(open("shop", this.url + option));
		store.append(FIRST, Long.MIN_VALUE, 7, DATA);
		store.append(FIRST, 30, 8, ByteString.copyFrom(new byte[20_000]));
		store.append(FIRST, 40, 9, ByteString.copyFrom(new byte[] { 0, '"', '\\', -1 }));
		List<LogRow> returned = store.append(FIRST, 50, 10, DATA).rows();
		List<LogRow> polled = store.poll(1);
		assertThat(returned).containsExactly(polled.get(1), polled.get(3), polled.get(4));
	}

	@Test
	void serverCancelsABlockedPoll() throws SQLException {
		LogStore store = created(open("shop", this.url));
		try (Connection blocker = DriverManager.getConnection(this.url);
				Statement statement = blocker.createStatement()) {
			blocker.setAutoCommit(false);
			statement.execute("LOCK TABLE submarine_log");
			assertFails(() -> store.poll(1), Problem.UNAVAILABLE, false, "statement timeout");
		}
	}

	@Test
	void unrelatedWarningDoesNotFailAWrite() {
		LogStore store = open("shop", this.url);
		this.admin.execute(
				"CREATE FUNCTION warn() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RAISE WARNING 'vacuum'; RETURN NULL; END$$");
		this.admin.execute("CREATE TRIGGER warn AFTER INSERT ON submarine_log EXECUTE FUNCTION warn()");
		assertWorks(store);
	}

	@Test
	void isolationLevelOfTheApplicationIsKeptBehindPgBouncer() {
		assumeTrue(PgBouncer.isInstalled(), "PgBouncer is not installed");
		this.admin.execute("ALTER DATABASE %s SET default_transaction_isolation = 'serializable'"
			.formatted(this.admin.queryForObject("SELECT current_database()", String.class)));
		try (PgBouncer bouncer = new PgBouncer(this.url)) {
			String location = bouncer.route(this.url);
			created(open("shop", location));
			JdbcTemplate application = new JdbcTemplate(new DriverManagerDataSource(location));
			assertThat(application.queryForObject("SHOW transaction_isolation", String.class))
				.isEqualTo("serializable");
		}
	}

	@Test
	void standbyIsRejectedAtStartupAndAtRuntimeUntilItIsPromoted() {
		HikariDataSource pool = JdbcLogStoreTests.pool(this.url);
		LogStore store = created(open("shop", pool));
		try (PostgresServer standby = server.startStandby()) {
			String replica = this.url.replace(":" + server.port() + "/", ":" + standby.port() + "/");
			assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> open("shop", replica))
				.withMessageContaining("replica")
				.satisfies((ex) -> assertThat(ex.action()).contains("writable primary"));
			pool.setJdbcUrl(replica);
			store.close();
			assertFails(() -> store.poll(1), Problem.READ_ONLY, false, "replica");
			assertFails(() -> store.append(FIRST, 2, 7, DATA), Problem.READ_ONLY, false, "read-only");
			standby.promote();
			assertThat(store.poll(1)).hasSize(1);
			store.close();
		}
	}

	/** Every write to the device {@code /dev/full} fails as on a full disk. */
	@Test
	void fullDiskFailsAppendsButNoPollsUntilThereIsSpaceAgain() throws IOException {
		Path full = Path.of("/dev/full");
		assumeTrue(Files.exists(full), "The test needs Linux");
		LogStore store = created(open("shop", this.url));
		Path largeValues = Path.of(this.admin.queryForObject(
				"SELECT current_setting('data_directory') || '/' || "
						+ "pg_relation_filepath(reltoastrelid) FROM pg_class WHERE relname = 'submarine_log'",
				String.class));
		Path saved = Files.move(largeValues, largeValues.resolveSibling("saved"));
		byte[] content = new byte[10_000];
		new Random(1).nextBytes(content);
		try {
			Files.createSymbolicLink(largeValues, full);
			assertFails(() -> store.append(FIRST, 2, 7, ByteString.copyFrom(content)), Problem.UNAVAILABLE, true,
					"disk of the database is full");
			assertThat(store.poll(1)).hasSize(1);
		}
		finally {
			Files.move(saved, largeValues, StandardCopyOption.REPLACE_EXISTING);
		}
		assertThat(store.append(FIRST, 2, 7, ByteString.copyFrom(content)).changed()).isTrue();
	}

	@Test
	void plansThatWereMadeForANearlyEmptyLogDoNotScanALongLog() {
		LogStore store = created(open("shop", this.url));
		this.admin.execute("ALTER TABLE submarine_log SET (autovacuum_enabled = off); ANALYZE");
		for (int writer = 0; writer < 10; writer++) {
			store.append(FIRST, writer, writer, DATA);
			store.poll(1);
		}
		this.admin.execute("INSERT INTO submarine_log SELECT 'shop', i, i, 0, 0, '' FROM generate_series(12, 5000) i");
		assertThat(store.append(new RowId(5000, 5000), 1, 7, DATA).changed()).isTrue();
		assertThat(store.poll(5000)).hasSize(2);
		// A session reports its statistics when it ends.
		store.close();
		await().atMost(LIMIT).until(() -> otherSessions() == 0);
		assertThat(this.admin.queryForObject(
				"SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_user_tables WHERE relname = 'submarine_log'",
				Long.class))
			.isBetween(1L, 1000L);
	}

	@Test
	void connectionForSnapshotsIsClosedWhileItIsIdle() {
		LogStore store = open("shop", this.url);
		await().atMost(LIMIT).until(() -> otherSessions() == 3);
		this.clock.advance(Duration.ofSeconds(10));
		store.poll(1);
		await().atMost(LIMIT).until(() -> otherSessions() == 2);
		assertWorks(store);
	}

	private int otherSessions() {
		return this.admin
			.queryForList("SELECT 1 FROM pg_stat_activity WHERE datname = current_database() "
					+ "AND backend_type = 'client backend' AND pid <> pg_backend_pid()")
			.size();
	}

	@Test
	void unansweredLoginIsAbandonedAndItsSocketIsClosed() throws Exception {
		HikariDataSource application = JdbcLogStoreTests.pool(this.url);
		PrivatePool pool = new PrivatePool(application, "test", this.clock);
		pool.get().close();
		pool.reset();
		try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			application
				.setJdbcUrl("jdbc:postgresql://127.0.0.1:%s/shop?sslmode=disable".formatted(silent.getLocalPort()));
			assertTimeoutPreemptively(LIMIT, () -> {
				assertThatExceptionOfType(SQLException.class).isThrownBy(pool::get);
				try (Socket login = silent.accept()) {
					assertThat(login.getInputStream().readAllBytes()).isNotEmpty();
				}
			});
			application.setJdbcUrl(this.url);
			pool.get().close();
		}
		finally {
			pool.reset();
		}
	}

	@Test
	void slowCredentialsDoNotBlockTheCallerAndTheLateConnectionIsUsed() throws SQLException {
		Semaphore logins = new Semaphore(1);
		HikariDataSource application = new HikariDataSource();
		application.setDataSource(new DriverManagerDataSource(this.url) {
			@Override
			public Connection getConnection() throws SQLException {
				logins.acquireUninterruptibly();
				return super.getConnection();
			}
		});
		PrivatePool pool = new PrivatePool(application, "test", this.clock);
		pool.get().close();
		pool.reset();
		try {
			assertTimeoutPreemptively(LIMIT, () -> assertThatExceptionOfType(SQLException.class).isThrownBy(pool::get)
				.withMessageContaining("within 5 s"));
			logins.release();
			await().atMost(LIMIT).until(() -> logins.availablePermits() == 0);
			pool.get().close();
		}
		finally {
			pool.reset();
			logins.release();
		}
		await().atMost(LIMIT)
			.until(() -> !logins.hasQueuedThreads() && this.admin
				.queryForList(
						"SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()")
				.isEmpty());
	}

	@Test
	void loginThatHangsForAMinuteIsInterrupted() throws SQLException {
		AtomicInteger attempts = new AtomicInteger();
		CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
		HikariDataSource application = new HikariDataSource();
		application.setDataSource(new DriverManagerDataSource(this.url) {
			@Override
			public Connection getConnection() throws SQLException {
				try {
					if (attempts.incrementAndGet() == 2) {
						new Semaphore(0).acquire();
					}
					return super.getConnection();
				}
				catch (InterruptedException ex) {
					interrupted.complete(true);
					throw new SQLException(ex);
				}
			}
		});
		PrivatePool pool = new PrivatePool(application, "test", this.clock);
		pool.get().close();
		pool.reset();
		assertThatExceptionOfType(SQLException.class).isThrownBy(pool::get);
		this.clock.advance(Duration.ofMinutes(1));
		pool.get().close();
		pool.reset();
		assertThat(interrupted).succeedsWithin(LIMIT);
	}

	/** Creates a user who owns a schema, and returns the URL for that user. */
	private String createWorker() {
		this.admin
			.execute("CREATE USER %1$s PASSWORD 'worker'; CREATE SCHEMA AUTHORIZATION %1$s".formatted(this.worker));
		return this.url.replaceFirst("user=.*", "user=%s&password=worker".formatted(this.worker));
	}

	/**
	 * Configures a synchronous standby that does not exist, and waits until commits
	 * block.
	 */
	private void loseStandby() {
		this.admin.execute("CREATE TABLE probe (id INT)");
		requireStandby("missing");
		await().atMost(LIMIT)
			.until(() -> cancel(CompletableFuture.runAsync(() -> this.admin.execute("INSERT INTO probe VALUES (1)"),
					Thread.ofPlatform()::start)));
	}

	private void requireStandby(String name) {
		this.admin.execute("ALTER SYSTEM SET synchronous_standby_names = '%s'".formatted(name));
		this.admin.execute("SELECT pg_reload_conf()");
	}

	/** Cancels a write as an administrator would, and returns whether it was blocked. */
	private boolean cancel(Future<?> write) {
		AtomicInteger canceled = new AtomicInteger();
		await().atMost(LIMIT)
			.until(() -> write.isDone() || canceled.addAndGet(this.admin.queryForList(CANCEL).size()) > 0);
		await().atMost(LIMIT).until(write::isDone);
		return canceled.get() > 0;
	}

	private LogStore open(String name, String location) {
		return open(name, JdbcLogStoreTests.pool(location));
	}

	private LogStore open(String name, DataSource pool) {
		JdbcLogStore store = new JdbcLogStore(name, true, () -> pool, () -> {
		}, Duration.ZERO, this.clock);
		this.stores.push(store);
		store.prepare();
		return store;
	}

}
