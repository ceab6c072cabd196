package io.submarine.cluster.internal.integration.session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.testing.DatabaseServer;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.testing.MySqlServer;
import io.submarine.cluster.testing.PostgresServer;
import io.submarine.cluster.testing.PostgresServer.Installation;
import io.submarine.cluster.testing.TestedDatabases;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.session.jdbc.autoconfigure.JdbcSessionAutoConfiguration;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.config.SessionRepositoryCustomizer;
import org.springframework.session.jdbc.JdbcIndexedSessionRepository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Runs the setup that the sessions guide recommends for database mode. */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class JdbcSessionSupportTests {

	private static final String CREATE_TABLES = "spring.session.jdbc.initialize-schema=always";

	@TempDir
	Path directory;

	private DatabaseServer server;

	private String url;

	@AfterEach
	void stopDatabase() {
		if (this.server != null) {
			this.server.close();
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "H2", "POSTGRESQL", "NEWEST_POSTGRESQL", "MARIADB", "MYSQL" })
	void instancesThatStartTogetherCreateTheTablesAndSurviveParallelRequests(String product) throws Exception {
		createDatabase(product);
		CyclicBarrier together = new CyclicBarrier(3);
		List<Callable<Object>> instances = new ArrayList<>();
		for (int i = 0; i < together.getParties(); i++) {
			WebApplicationContextRunner instance = instance().withPropertyValues(CREATE_TABLES);
			instances.add(() -> instance.run((context) -> {
				try {
					assertThat(addInParallel(sessions(context))).isEqualTo("second");
				}
				finally {
					together.await(2, TimeUnit.MINUTES);
				}
			}));
		}
		ExecutorService threads = Executors.newCachedThreadPool();
		try {
			for (Future<Object> result : threads.invokeAll(instances)) {
				result.get();
			}
		}
		finally {
			threads.shutdown();
		}
	}

	@Test
	void tablesAreCreatedAfterFlywayAndKeepTheirSessionsAtTheNextStartup() throws IOException {
		createDatabase("POSTGRESQL");
		Files.writeString(this.directory.resolve("V1__orders.sql"), "CREATE TABLE orders (id INT)");
		for (int i = 0; i < 2; i++) {
			instance().withConfiguration(AutoConfigurations.of(FlywayAutoConfiguration.class))
				.withPropertyValues(CREATE_TABLES, "spring.flyway.locations=filesystem:" + this.directory)
				.run((context) -> assertThat(addInParallel(sessions(context))).isEqualTo("second"));
		}
		assertThat(admin().queryForObject("SELECT COUNT(*) FROM spring_session", Integer.class)).isEqualTo(2);
	}

	@ParameterizedTest
	@ValueSource(strings = { "POSTGRESQL", "NEWEST_POSTGRESQL" })
	void existingTableWithoutAKeyKeepsWorking(String product, CapturedOutput log) {
		createDatabase(product);
		admin().execute(
				"""
						CREATE TABLE logins (primary_id TEXT, session_id TEXT, creation_time BIGINT, last_access_time BIGINT,
						max_inactive_interval INT, expiry_time BIGINT, principal_name TEXT);
						CREATE TABLE logins_attributes (session_primary_id TEXT, attribute_name TEXT, attribute_bytes BYTEA)""");
		instance().withPropertyValues("spring.session.jdbc.table-name=logins")
			.run((context) -> assertThat(addInParallel(sessions(context))).isNotNull());
		assertThat(log).contains("The table logins_ATTRIBUTES has no unique key");
		assertThat(admin().queryForObject("SELECT to_regclass('spring_session')", String.class)).isNull();
	}

	@Test
	void applicationsOwnSqlTakesPrecedence() {
		createDatabase("H2");
		instance().withPropertyValues(CREATE_TABLES)
			.withUserConfiguration(OwnSql.class)
			.run((context) -> assertThatExceptionOfType(BadSqlGrammarException.class)
				.isThrownBy(() -> addInParallel(sessions(context)))
				.withStackTraceContaining("OWN_TABLE"));
	}

	/** Adds one attribute to two copies of a session, and returns the stored value. */
	private static <S extends Session> String addInParallel(SessionRepository<S> sessions) {
		S created = sessions.createSession();
		sessions.save(created);
		S first = sessions.findById(created.getId());
		S second = sessions.findById(created.getId());
		first.setAttribute("cart", "first");
		second.setAttribute("cart", "second");
		sessions.save(first);
		sessions.save(second);
		return sessions.findById(created.getId()).getAttribute("cart");
	}

	private static SessionRepository<?> sessions(ApplicationContext context) {
		assertThat(context.getBeanNamesForType(SessionRepository.class)).hasSize(1);
		return context.getBean(JdbcIndexedSessionRepository.class);
	}

	private void createDatabase(String product) {
		if (product.equals("H2")) {
			this.url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
			return;
		}
		if (product.endsWith("POSTGRESQL")) {
			Installation installation = product.startsWith("NEWEST_") ? Installation.NEWEST : Installation.SYSTEM;
			assumeTrue(installation.isInstalled(), product + " is not installed");
			this.server = installation.start();
		}
		else {
			MySqlServer.Product kind = MySqlServer.Product.valueOf(product);
			assumeTrue(kind.isInstalled(), product + " is not installed");
			this.server = new MySqlServer(kind);
		}
		this.url = this.server.createDatabase();
		TestedDatabases.add(JdbcSessionSupportTests.class, this.url);
	}

	private JdbcTemplate admin() {
		return new JdbcTemplate(new DriverManagerDataSource(this.url));
	}

	private WebApplicationContextRunner instance() {
		int port = FreePorts.next();
		return new WebApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class, DataSourceAutoConfiguration.class,
					DataSourceTransactionManagerAutoConfiguration.class, JdbcSessionAutoConfiguration.class,
					SessionAutoConfiguration.class, ClusterSessionAutoConfiguration.class,
					JdbcSessionSupportAutoConfiguration.class))
			.withPropertyValues("submarine.server.addr=database:shop", "spring.datasource.url=" + this.url,
					"submarine.cluster.self=127.0.0.1:" + port,
					"submarine.cluster.data-dir=" + this.directory.resolve("data-" + port));
	}

	static class OwnSql {

		@Bean
		SessionRepositoryCustomizer<JdbcIndexedSessionRepository> ownSql() {
			return (repository) -> repository.setCreateSessionAttributeQuery("INSERT INTO OWN_TABLE VALUES (?, ?, ?)");
		}

	}

}
