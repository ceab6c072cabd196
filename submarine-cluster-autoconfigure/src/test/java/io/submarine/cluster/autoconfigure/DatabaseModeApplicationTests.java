package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.metrics.micrometer.MicrometerMetricsTrackerFactory;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.actuator.health.ClusterHealthIndicator;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.session.ClusterSessionRepository;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.testing.PgBouncer;
import io.submarine.cluster.testing.PostgresServer;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.flywaydb.core.api.migration.BaseJavaMigration;
import org.flywaydb.core.api.migration.Context;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.liquibase.autoconfigure.LiquibaseAutoConfiguration;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Applications in database mode on PostgreSQL.
 */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class DatabaseModeApplicationTests {

	private static final Duration LIMIT = Duration.ofSeconds(40);

	private static PostgresServer postgres;

	private final String url = postgres.createDatabase();

	private final JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(this.url));

	@TempDir
	private Path directory;

	@BeforeAll
	static void startPostgres() {
		assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
		postgres = PostgresServer.start();
	}

	@AfterAll
	static void stopPostgres() {
		if (postgres != null) {
			postgres.close();
		}
	}

	@Test
	void twoInstancesOnOneMachineFormAClusterWithoutConfiguredPortsOrDirectories(CapturedOutput log) {
		// The host is set only to keep the test on the loopback interface.
		ApplicationContextRunner copy = application().withSystemProperties("user.home=" + this.directory)
			.withPropertyValues("submarine.cluster.self=127.0.0.1");
		copy.run((first) -> copy.run((second) -> {
			write(second);
			assertWritten(first);
			await().atMost(LIMIT).until(() -> node(second).view().servers().size() == 2);
		}));
		assertThat(log).doesNotContain("ERROR", "marked as broken");
	}

	@Test
	void twoInstancesWithTheSameConfiguredIdEndUpWithDifferentOnes() {
		ApplicationContextRunner copy = instance();
		copy.run((first) -> copy.run((second) -> await().atMost(LIMIT).untilAsserted(() -> {
			List<String> ids = List.of(node(first).view().self(), node(second).view().self());
			assertThat(ids).doesNotHaveDuplicates()
				.contains(first.getEnvironment().getProperty("submarine.cluster.self"));
			assertThat(node(first).members().list()).extracting(ClusterMember::id)
				.containsExactlyInAnyOrderElementsOf(ids);
			assertThat(node(second).view().servers()).map(String::valueOf).containsExactlyInAnyOrderElementsOf(ids);
		})));
	}

	@Test
	void noErrorIsLoggedWhenAnInMemoryDatabaseShutsDownBeforeTheCluster(CapturedOutput log) {
		String memory = "jdbc:h2:mem:" + UUID.randomUUID();
		instance().withPropertyValues("spring.datasource.url=" + memory).run((context) -> {
			write(context);
			new JdbcTemplate(new DriverManagerDataSource(memory, "sa", "")).execute("SHUTDOWN");
		});
		assertThat(log).doesNotContain("ERROR");
	}

	@Test
	void httpSessionsSurviveARestart() {
		withSessions((sessions) -> {
			Session session = sessions.createSession();
			session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ann");
			sessions.save(session);
		});
		withSessions((sessions) -> assertThat(sessions.findByPrincipalName("ann")).hasSize(1));
	}

	private void withSessions(Consumer<ClusterSessionRepository> test) {
		int port = FreePorts.next();
		new WebApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class, DataSourceAutoConfiguration.class,
					SessionAutoConfiguration.class,
					ClassUtils.resolveClassName(
							"io.submarine.cluster.internal.integration.session.ClusterSessionAutoConfiguration", null)))
			.withPropertyValues("submarine.server.addr=database:shop", "spring.datasource.url=" + this.url,
					"submarine.cluster.self=127.0.0.1:" + port, "submarine.cluster.operation-timeout=30s",
					"submarine.cluster.data-dir=" + this.directory.resolve("data-" + port))
			.run((context) -> test.accept(context.getBean(ClusterSessionRepository.class)));
	}

	@Test
	void logIsWrittenInTheConfiguredSchemaWhileTheConnectionPoolIsExhausted() {
		this.admin.execute("CREATE SCHEMA shop");
		instance()
			.withPropertyValues("spring.datasource.hikari.maximum-pool-size=1", "spring.datasource.hikari.schema=shop")
			.run((context) -> {
				HikariDataSource pool = context.getBean(HikariDataSource.class);
				try (Connection only = pool.getConnection()) {
					write(context);
					assertThat(this.admin.queryForList("SELECT idx FROM %s.submarine_log".formatted(only.getSchema())))
						.isNotEmpty();
				}
				assertThat(pool.getDataSourceProperties()).isEmpty();
			});
	}

	@ParameterizedTest
	@ValueSource(strings = { "commit", "reenter", "extend" })
	void transactionsThatWaitForTheirLocksDoNotStarveTheHeartbeatsBehindPgBouncer(String step, CapturedOutput log) {
		assumeTrue(PgBouncer.isInstalled(), "PgBouncer is not installed");
		try (PgBouncer bouncer = new PgBouncer(this.url)) {
			instance().withConfiguration(AutoConfigurations.of(DataSourceTransactionManagerAutoConfiguration.class,
					ClassUtils.resolveClassName(
							"io.submarine.cluster.internal.integration.locking.ClusterLockedAutoConfiguration", null),
					ClassUtils.resolveClassName(
							"io.submarine.cluster.internal.integration.shedlock.ClusterLockProviderAutoConfiguration",
							null)))
				.withPropertyValues("spring.datasource.url=" + bouncer.route(this.url) + "&prepareThreshold=0")
				.withBean(Locked.class)
				.run((context) -> {
					Phaser locked = new Phaser(PgBouncer.POOL_SIZE);
					List<CompletableFuture<Void>> commits = IntStream.range(0, PgBouncer.POOL_SIZE)
						.mapToObj((i) -> CompletableFuture.runAsync(
								() -> commitInDoubt(context, "lock-" + i, locked, step),
								(task) -> new Thread(task).start()))
						.toList();
					await().atMost(LIMIT).until(() -> commits.stream().allMatch(CompletableFuture::isDone));
					assertThat(commits).anyMatch(CompletableFuture::isCompletedExceptionally);
					assertThat(log).contains("occupy all connections of PgBouncer");
					await().atMost(LIMIT).until(() -> node(context).status() == ClusterStatus.AVAILABLE);
					write(context);
				});
		}
	}

	private static void commitInDoubt(ApplicationContext context, String name, Phaser locked, String step) {
		Locked service = context.getBean(Locked.class);
		service.run(name, () -> {
			ClusterLock lock = ClusterLock.current().orElseThrow();
			Optional<SimpleLock> task = step.equals("extend") ? context.getBean(LockProvider.class)
				.lock(new LockConfiguration(Instant.now(), name, LIMIT, Duration.ZERO)) : Optional.empty();
			locked.arriveAndAwaitAdvance();
			new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
				.executeWithoutResult((status) -> {
					new JdbcTemplate(context.getBean(HikariDataSource.class)).execute("SELECT 1");
					await().atMost(LIMIT).until(() -> !lock.isHeld());
					if (step.equals("reenter")) {
						service.run(name, status::flush);
					}
					task.ifPresent((held) -> held.extend(LIMIT, Duration.ZERO));
				});
		});
	}

	@Test
	void serverReconnectsToTheDatabaseWithARotatedPassword() {
		instance().run((context) -> assertThat(context).hasNotFailed());
		int loginTimeout = DriverManager.getLoginTimeout();
		instance().withPropertyValues(user("rotating", "ALL")).run((context) -> {
			HikariDataSource pool = context.getBean(HikariDataSource.class);
			SimpleMeterRegistry meters = new SimpleMeterRegistry();
			pool.setMetricsTrackerFactory(new MicrometerMetricsTrackerFactory(meters));
			this.admin.execute("ALTER USER rotating PASSWORD 'second'");
			write(context);
			this.admin.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'rotating'");
			await().atMost(LIMIT)
				.until(() -> String.valueOf(health(context).get("databaseProblem")).contains("rejected the login"));
			pool.getHikariConfigMXBean().setPassword("second");
			await().atMost(LIMIT)
				.until(() -> !health(context).containsKey("databaseProblem")
						&& node(context).status() == ClusterStatus.AVAILABLE);
			// The connection for notifications may still be logging in.
			await().atMost(LIMIT)
				.untilAsserted(() -> assertThat(DriverManager.getLoginTimeout()).isEqualTo(loginTimeout));
			assertThat(meters.getMeters()).isEmpty();
			write(context);
		});
		instance().run(DatabaseModeApplicationTests::assertWritten);
	}

	@Test
	void flywayMigrationCanAcquireALock() {
		withFlyway().withBean(V1__Lock.class).run(DatabaseModeApplicationTests::assertWritten);
	}

	@Test
	void flywayRunsBeforeClusterTablesAreCreatedEvenIfABeanWritesInItsConstructor() throws IOException {
		Files.writeString(this.directory.resolve("V1__orders.sql"), "CREATE TABLE orders (id INT)");
		withFlyway().withBean(EarlyWriter.class).run(DatabaseModeApplicationTests::assertWritten);
		assertThat(this.admin.queryForList("SELECT * FROM orders")).isEmpty();
	}

	@Test
	void liquibaseRunsBeforeClusterTablesAreCreatedEvenIfABeanWritesInItsConstructor() {
		withLiquibase().withBean(EarlyWriter.class).run(DatabaseModeApplicationTests::assertWritten);
		assertThat(this.admin.queryForList("SELECT exectype FROM databasechangelog", String.class))
			.containsOnly("EXECUTED");
		withLiquibase().run(DatabaseModeApplicationTests::assertWritten);
	}

	@Test
	void sharedDataSourceIsClosedOnlyAfterTheLastWrite(CapturedOutput log) {
		instance().withBean(LateWriter.class)
			.withBean(ClosingDataSource.class, () -> new ClosingDataSource(this.url))
			.run((context) -> assertThat(log).contains("keeps two connections of the application's DataSource"));
		instance().run(DatabaseModeApplicationTests::assertWritten);
	}

	@Test
	void firstClusterCallDoesNotCommitTheCallersJdbcTransaction() {
		this.admin.execute("CREATE TABLE orders (id INT)");
		instance().withBean(DataSource.class, () -> new TransactionAwareDataSourceProxy(this.admin.getDataSource()))
			.withBean(TransactionalWriter.class)
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(this.admin.queryForList("SELECT * FROM orders")).isEmpty();
	}

	@Test
	void clusterCanBeStoppedAndStartedWithItsContext() {
		instance().run((context) -> {
			write(context);
			context.stop();
			context.start();
			assertWritten(context);
		});
	}

	@Test
	void backupIsRestoredIntoAnotherEnvironmentOnlyAtTheFirstBootstrap() {
		Path backup = this.directory.resolve("backup");
		instance().run((context) -> {
			write(context);
			try (OutputStream out = Files.newOutputStream(backup)) {
				node(context).server().orElseThrow().backup(out);
			}
		});
		this.admin.batchUpdate("DELETE FROM submarine_log", "DELETE FROM submarine_snapshot");
		String[] staging = { "submarine.cluster.environment=staging", "submarine.cluster.restore-from=" + backup };
		instance().withPropertyValues(staging).run((context) -> {
			assertWritten(context);
			node(context).metadata().put("written", false);
		});
		instance().withPropertyValues(staging)
			.run((context) -> assertThat(node(context).metadata().get("written", Boolean.class)).contains(false));
		assertThat(this.admin.queryForList("SELECT DISTINCT name FROM submarine_log", String.class))
			.containsExactly("submarine-server/shop/staging");
	}

	@Test
	void unusableDatabaseFailsTheStartup() {
		Map.of("lacks a privilege", user("guest", "SELECT"), "does not exist",
				new String[] { "submarine.cluster.database.initialize-schema=never" }, "is read-only",
				new String[] { "spring.datasource.url=" + this.url + "&options=-c%20default_transaction_read_only=on" },
				"is unreachable",
				new String[] { "spring.datasource.url=jdbc:postgresql://127.0.0.1:" + FreePorts.next() + "/shop" })
			.forEach((cause, properties) -> instance().withPropertyValues(properties)
				.run((context) -> assertThat(
						new ClusterFailureAnalyzer().analyze(context.getStartupFailure()).getDescription())
					.contains(cause)));
	}

	private ApplicationContextRunner application() {
		return new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class, DataSourceAutoConfiguration.class))
			.withPropertyValues("submarine.server.addr=database:shop", "spring.datasource.url=" + this.url);
	}

	/**
	 * Returns an instance with short timeouts, a new address and an empty data directory.
	 */
	private ApplicationContextRunner instance() {
		int port = FreePorts.next();
		return application().withPropertyValues("submarine.cluster.self=127.0.0.1:" + port,
				"submarine.cluster.data-dir=" + this.directory.resolve("data-" + port),
				"submarine.cluster.heartbeat-interval=1s", "submarine.cluster.heartbeat-timeout=3s",
				"submarine.cluster.operation-timeout=30s");
	}

	private ApplicationContextRunner withFlyway() {
		return instance().withConfiguration(AutoConfigurations.of(FlywayAutoConfiguration.class))
			.withPropertyValues("spring.flyway.locations=filesystem:" + this.directory);
	}

	private ApplicationContextRunner withLiquibase() {
		return instance().withConfiguration(AutoConfigurations.of(LiquibaseAutoConfiguration.class))
			.withPropertyValues("spring.liquibase.change-log=classpath:io/submarine/cluster/jdbc/changelog.yaml",
					"spring.liquibase.analytics-enabled=false");
	}

	/**
	 * Creates a database user, and returns the properties that log in as that user.
	 */
	private String[] user(String name, String privileges) {
		this.admin.execute("REVOKE CREATE ON SCHEMA public FROM PUBLIC");
		this.admin.execute("CREATE USER %s PASSWORD 'first'".formatted(name));
		this.admin.execute("GRANT %s ON ALL TABLES IN SCHEMA public TO %s".formatted(privileges, name));
		return new String[] { "spring.datasource.url=" + this.url.replaceFirst("\\?.*", ""),
				"spring.datasource.username=" + name, "spring.datasource.password=first" };
	}

	private static ClusterInstance node(ApplicationContext context) {
		return context.getBean(ClusterInstance.class);
	}

	private static Map<String, Object> health(ApplicationContext context) {
		return new ClusterHealthIndicator(ClusterParts.of(node(context), List.of(node(context)))).health().getDetails();
	}

	private static void write(ApplicationContext context) {
		node(context).metadata().put("written", true);
	}

	private static void assertWritten(ApplicationContext context) {
		assertThat(node(context).metadata().get("written", Boolean.class)).contains(true);
	}

	static class EarlyWriter {

		EarlyWriter(Cluster cluster) {
			cluster.metadata().put("written", true);
		}

	}

	static class TransactionalWriter {

		TransactionalWriter(Cluster cluster, DataSource dataSource) {
			new TransactionTemplate(new DataSourceTransactionManager(dataSource)).executeWithoutResult((status) -> {
				new JdbcTemplate(dataSource).update("INSERT INTO orders VALUES (1)");
				cluster.metadata().put("written", true);
				status.setRollbackOnly();
			});
		}

	}

	record LateWriter(Cluster cluster) implements DisposableBean {

		@Override
		public void destroy() {
			this.cluster.metadata().put("written", true);
		}

	}

	static class ClosingDataSource extends DriverManagerDataSource implements DisposableBean {

		ClosingDataSource(String url) {
			super(url);
		}

		@Override
		public void destroy() {
			setUrl("jdbc:closed");
		}

	}

	static class V1__Lock extends BaseJavaMigration {

		private final Cluster cluster;

		V1__Lock(Cluster cluster) {
			this.cluster = cluster;
		}

		@Override
		public void migrate(Context context) {
			try (ClusterLock lock = this.cluster.locks().acquire("migration")) {
				this.cluster.metadata().put("written", lock.isHeld());
			}
		}

	}

	static class Locked {

		@ClusterLocked(name = "work", key = "#p0")
		public void run(String name, Runnable work) {
			work.run();
		}

	}

}
