package io.submarine.cluster.internal.integration.outbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContextManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.BDDMockito.willReturn;
import static org.mockito.Mockito.mock;

/**
 * Verifies that the outbox needs no setup, and never keeps an application from starting.
 */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class OutboxSetupTests {

	private static final String TEST_DATABASE = "jdbc:h2:mem:outbox-setup;DB_CLOSE_DELAY=-1";

	@RegisterExtension
	final Instances instances = new Instances(OutboxAutoConfiguration.class);

	private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

	@Test
	void cachedTestContextsShareADatabaseButNotTheirRows() throws Exception {
		List<TestContextManager> tests = List.of(new TestContextManager(FirstContext.class),
				new TestContextManager(SecondContext.class));
		try {
			for (TestContextManager test : tests) {
				ApplicationContext context = test.getTestContext().getApplicationContext();
				context.getBean(OutboxRegistrar.class).stop();
				transactions(context).executeWithoutResult((status) -> {
					context.getBean(ClusterTasks.class).enqueue(mail());
					new JdbcTemplate(context.getBean(DataSource.class)).execute("COMMIT");
					status.setRollbackOnly();
				});
			}
			assertThat(jdbc(TEST_DATABASE).queryForList("SELECT DISTINCT name FROM submarine_outbox")).hasSize(2);
			ApplicationContext last = tests.getLast().getTestContext().getApplicationContext();
			assertThat(last.getBean(ClusterTasks.class).find("mail", "1")).isPresent();
		}
		finally {
			tests.forEach((test) -> test.getTestContext().markApplicationContextDirty(HierarchyMode.EXHAUSTIVE));
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "hikari", "tiny", "embedded" })
	void everyKindOfDataSourceWorksAndIsReleasedByTheShutdown(String kind) {
		ConfigurableApplicationContext context = start(Database.class, "kind=" + kind);
		assertEnqueues(context);
		context.close();
		await().until(() -> Thread.getAllStackTraces()
			.keySet()
			.stream()
			.noneMatch((thread) -> thread.getName().contains("outbox")));
		assertThat(jdbc(this.url).queryForList("SELECT 1 FROM INFORMATION_SCHEMA.SESSIONS")).hasSize(1);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void transactionDuringTheStartupGetsTheTableAfterFlywaysFirstRun(boolean databaseMode, @TempDir Path migrations)
			throws IOException {
		Files.writeString(migrations.resolve("V1__orders.sql"), "CREATE TABLE orders (id INT)");
		ConfigurableApplicationContext context = start(EarlyTransaction.class,
				"spring.flyway.locations=filesystem:" + migrations, "pool-size=5",
				"submarine.server.addr=" + (databaseMode ? "database:shop" : "single-instance"),
				"submarine.cluster.role=auto");
		assertThat(context.getBean(ClusterTasks.class).find("mail", "1")).isPresent();
		assertThat(jdbc(this.url).queryForList("SELECT * FROM orders")).isEmpty();
	}

	@Test
	void missingTableIsReportedWithItsSchemaFile(CapturedOutput log) {
		ConfigurableApplicationContext context = start(Database.class,
				"submarine.cluster.database.initialize-schema= Never");
		await().until(() -> log.getAll().contains("io/submarine/cluster/jdbc/schema-h2.sql"));
		assertOnlyDirectCallsWork(context);
	}

	@Test
	void userWhoMayNotCreateTheTableCanStart(CapturedOutput log) {
		jdbc(this.url).execute("CREATE USER shop PASSWORD 'secret'");
		assertOnlyDirectCallsWork(
				start(Database.class, "url=" + this.url.replaceFirst(";.*", ";USER=shop;PASSWORD=secret")));
		assertThat(log).contains("Not enough rights", "schema-h2.sql");
	}

	@ParameterizedTest
	@ValueSource(strings = { "unsupported", "single" })
	void dataSourceThatCannotHaveAnOutboxGetsNoTable(String kind) {
		assertOnlyDirectCallsWork(start(Database.class, "kind=" + kind));
		assertThat(jdbc(this.url).queryForList("SHOW TABLES")).isEmpty();
	}

	@Test
	void databaseThatIsDownAtTheStartupGetsTheTableLater() {
		ConfigurableApplicationContext context = start(Database.class, "url=" + this.url + ";IFEXISTS=TRUE");
		context.getBean(Cluster.class).metadata().put("started", true);
		jdbc(this.url).execute("SELECT 1");
		await().ignoreExceptions().until(() -> OutboxTests.rows(this.url) == 0);
		assertEnqueues(context);
	}

	private static void assertEnqueues(ApplicationContext context) {
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		transactions(context).executeWithoutResult((status) -> tasks.enqueue(mail()));
		assertThat(tasks.findData("mail", "1", String.class)).contains("x");
	}

	private static void assertOnlyDirectCallsWork(ApplicationContext context) {
		assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> assertEnqueues(context))
			.withMessageContaining("submarine_outbox");
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		tasks.enqueue(mail());
		assertThat(tasks.find("mail", "1")).isPresent();
	}

	private ConfigurableApplicationContext start(Class<?> beans, String... properties) {
		return this.instances.start(beans,
				Stream.concat(Stream.of("url=" + this.url), Stream.of(properties)).toArray(String[]::new));
	}

	private static Task mail() {
		return Task.of("mail", "x").id("1");
	}

	private static TransactionTemplate transactions(ApplicationContext context) {
		return new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
	}

	private static JdbcTemplate jdbc(String url) {
		return new JdbcTemplate(new DriverManagerDataSource(url));
	}

	static class Database {

		@Bean
		DataSource dataSource(Environment environment) {
			String url = environment.getRequiredProperty("url");
			HikariDataSource pool = new HikariDataSource();
			pool.setJdbcUrl(url);
			pool.setMaximumPoolSize(environment.getProperty("pool-size", Integer.class, 1));
			return switch (environment.getProperty("kind", "hikari")) {
				case "tiny" -> new ForeignPool(pool, "H2");
				case "unsupported" -> new ForeignPool(pool, "Oracle");
				case "single" -> new SingleConnectionDataSource(url, true);
				case "embedded" ->
					new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2).generateUniqueName(true).build();
				default -> pool;
			};
		}

		@Bean
		JdbcTransactionManager transactionManager(DataSource dataSource) {
			return new JdbcTransactionManager(dataSource);
		}

	}

	/** A pool that the library cannot copy, whose database has the given product name. */
	static final class ForeignPool extends DelegatingDataSource implements AutoCloseable {

		private final HikariDataSource pool;

		private final String product;

		ForeignPool(HikariDataSource pool, String product) {
			super(pool);
			this.pool = pool;
			this.product = product;
		}

		@Override
		public Connection getConnection() throws SQLException {
			Connection real = this.pool.getConnection();
			DatabaseMetaData metaData = mock(DatabaseMetaData.class, delegatesTo(real.getMetaData()));
			willReturn(this.product).given(metaData).getDatabaseProductName();
			Connection connection = mock(Connection.class, delegatesTo(real));
			willReturn(metaData).given(connection).getMetaData();
			return connection;
		}

		@Override
		public boolean isWrapperFor(Class<?> type) {
			return false;
		}

		@Override
		public void close() {
			this.pool.close();
		}

	}

	/** Uses a transaction in a bean that is created before Flyway's. */
	@ImportAutoConfiguration(FlywayAutoConfiguration.class)
	static class EarlyTransaction extends Database {

		@Bean
		Object early(PlatformTransactionManager manager, ClusterTasks tasks) {
			new TransactionTemplate(manager).executeWithoutResult((status) -> tasks.enqueue(mail()));
			return new Object();
		}

	}

	@ImportAutoConfiguration({ ClusterAutoConfiguration.class, OutboxAutoConfiguration.class })
	static class TestApplication extends Database {

	}

	@SpringBootTest(classes = TestApplication.class, properties = "url=" + TEST_DATABASE)
	static class FirstContext {

	}

	@SpringBootTest(classes = TestApplication.class, properties = { "url=" + TEST_DATABASE, "second=true" })
	static class SecondContext {

	}

}
