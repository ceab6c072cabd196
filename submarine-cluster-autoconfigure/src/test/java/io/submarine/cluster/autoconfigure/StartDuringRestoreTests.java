package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.testing.DatabaseServer;
import io.submarine.cluster.testing.MySqlServer;
import io.submarine.cluster.testing.PgBouncer;
import io.submarine.cluster.testing.PostgresServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** A platform restarts an instance while the cluster's tables are being restored. */
@Tag("server")
class StartDuringRestoreTests {

	private static final List<String> TABLES = List.of("submarine_head", "submarine_log", "submarine_snapshot");

	private final Deque<AutoCloseable> servers = new ArrayDeque<>();

	@TempDir
	private Path directory;

	@AfterEach
	void stopServers() throws Exception {
		for (AutoCloseable server : this.servers) {
			server.close();
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "postgresql", "pgbouncer", "mariadb", "mysql" })
	void nothingIsCreatedWhileAnInstanceIsWaitingForItsData(String product) {
		String url = createDatabase(product);
		JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(url));
		ApplicationContextRunner instance = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class, DataSourceAutoConfiguration.class))
			.withPropertyValues("submarine.server.addr=database:shop", "spring.datasource.url=" + url,
					"submarine.cluster.self=127.0.0.1", "submarine.cluster.data-dir=" + this.directory);
		instance.run((running) -> {
			Cluster cluster = running.getBean(Cluster.class);
			cluster.metadata().put("order", "paid");

			TABLES.forEach((table) -> admin.execute("ALTER TABLE %1$s RENAME TO %1$s_dump".formatted(table)));
			assertRefused(instance);
			assertThatExceptionOfType(BadSqlGrammarException.class)
				.isThrownBy(() -> admin.execute("SELECT * FROM submarine_head"));

			admin.execute("CREATE TABLE dump AS SELECT * FROM submarine_log_dump");
			admin.execute("DELETE FROM submarine_log_dump");
			TABLES.forEach((table) -> admin.execute("ALTER TABLE %1$s_dump RENAME TO %1$s".formatted(table)));
			assertRefused(instance);
			assertThat(admin.queryForList("SELECT idx FROM submarine_log")).isEmpty();

			admin.execute("INSERT INTO submarine_log SELECT * FROM dump");
			instance
				.run((restarted) -> assertThat(restarted.getBean(Cluster.class).metadata().get("order", String.class))
					.contains("paid"));
			await().atMost(Duration.ofSeconds(30))
				.ignoreExceptions()
				.untilAsserted(() -> assertThat(cluster.metadata().get("order", String.class)).contains("paid"));
			admin.execute("DELETE FROM submarine_log");
		});
		instance.run((first) -> assertThat(first.getBean(Cluster.class).metadata().get("order", String.class))
			.as("a new cluster after all instances have stopped")
			.isEmpty());
	}

	private static void assertRefused(ApplicationContextRunner instance) {
		instance.run((context) -> assertThat(context).getFailure()
			.hasStackTraceContaining("a running instance is waiting for them to be restored"));
	}

	private String createDatabase(String product) {
		if (product.startsWith("m")) {
			MySqlServer.Product kind = MySqlServer.Product.valueOf(product.toUpperCase(Locale.ROOT));
			assumeTrue(kind.isInstalled(), product + " is not installed");
			return closing(new MySqlServer(kind)).createDatabase();
		}
		assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
		DatabaseServer postgres = closing(PostgresServer.start());
		if (product.equals("postgresql")) {
			return postgres.createDatabase();
		}
		assumeTrue(PgBouncer.isInstalled(), "PgBouncer is not installed");
		return closing(new PgBouncer(postgres.createDatabase())).route(postgres.createDatabase());
	}

	private <T extends AutoCloseable> T closing(T server) {
		this.servers.push(server);
		return server;
	}

}
