package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import javax.sql.DataSource;

import io.submarine.cluster.internal.actuator.health.ClusterHealthIndicator;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.testing.PostgresServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Starts an application while the only server cannot reach the database. These tests need
 * PostgreSQL, because H2 cannot show that its rows were not restored from a dump.
 */
@Tag("server")
@EnabledIf(value = "io.submarine.cluster.testing.PostgresServer#isInstalled",
		disabledReason = "PostgreSQL is not installed")
class RespondingServerTests {

	private static final Duration LIMIT = Duration.ofMinutes(1);

	@AutoClose
	private static final PostgresServer POSTGRES = PostgresServer.start();

	private final String url = POSTGRES.createDatabase();

	private final JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(this.url));

	private final DriverManagerDataSource serverDatabase = new DriverManagerDataSource(this.url) {

		@Override
		public Connection getConnection() throws SQLException {
			if (RespondingServerTests.this.partitioned) {
				throw new SQLException("Connection refused", "08001");
			}
			return super.getConnection();
		}

	};

	private final ExecutorService starter = Executors.newSingleThreadExecutor();

	private final List<ConfigurableApplicationContext> contexts = new CopyOnWriteArrayList<>();

	private volatile boolean partitioned;

	private ClusterInstance server;

	@TempDir
	private Path directory;

	@BeforeEach
	void partitionTheOnlyServerFromTheDatabase() {
		this.server = start(this.serverDatabase);
		this.server.metadata().put("written", true);
		// The position from the bootstrap would show a server that is waiting for a
		// quorum.
		await().atMost(LIMIT)
			.until(() -> !LogPosition
				.parse(this.admin.queryForObject("SELECT log_position FROM submarine_instance", String.class))
				.exists());
		this.partitioned = true;
		ClusterParts parts = ClusterParts.of(this.server, List.of(this.server));
		await().atMost(LIMIT)
			.until(() -> new ClusterHealthIndicator(parts).health().toString().contains("Connection refused"));
	}

	@AfterEach
	void stop() throws InterruptedException {
		this.partitioned = false;
		this.starter.shutdownNow();
		assertThat(this.starter.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
		this.contexts.forEach(ConfigurableApplicationContext::close);
	}

	@Test
	void newInstanceWaitsUntilItHasJoinedAServerThatResponds() {
		// ServerProbeTests covers the timeout with a simulated clock.
		Future<ClusterInstance> started = startAnother("submarine.cluster.heartbeat-timeout=10m");
		await().atMost(LIMIT)
			.until(() -> this.admin.queryForObject("SELECT idle_ms FROM submarine_cluster", Long.class) > 8000);
		assertThat(started).isNotDone();

		this.partitioned = false;
		assertThat(started).succeedsWithin(LIMIT)
			.satisfies((cluster) -> assertThat(cluster.metadata().get("written", Boolean.class)).contains(true));
	}

	@Test
	void newInstanceDoesNotWaitForAFrozenServerWhosePortIsOpen() throws IOException {
		try (ServerSocket frozen = listInsteadOfTheServer()) {
			assertThat(startAnother()).succeedsWithin(LIMIT).matches(ClusterInstance::isReady);
			frozen.accept().close();
		}
	}

	@Test
	void instancesThatARestoredDumpListsAreNotContacted() throws IOException {
		try (ServerSocket production = listInsteadOfTheServer()) {
			// Like a restore, this update changes the transaction that has written the
			// row.
			this.admin.update("UPDATE submarine_cluster SET name = name");
			assertThat(startAnother()).succeedsWithin(LIMIT).matches(ClusterInstance::isReady);
			assertThatExceptionOfType(SocketTimeoutException.class).isThrownBy(production::accept);
		}
	}

	private ServerSocket listInsteadOfTheServer() throws IOException {
		ServerSocket socket = new ServerSocket(FreePorts.next(), 50, InetAddress.getLoopbackAddress());
		socket.setSoTimeout(100);
		this.admin.update("UPDATE submarine_instance SET address = ?", "127.0.0.1:" + socket.getLocalPort());
		return socket;
	}

	private Future<ClusterInstance> startAnother(String... properties) {
		return this.starter.submit(() -> start(new DriverManagerDataSource(this.url), properties));
	}

	private ClusterInstance start(DataSource database, String... properties) {
		ConfigurableApplicationContext started = PendingTakeoverTests
			.application(database, FreePorts.next(), this.directory)
			.properties("submarine.cluster.database.lease=1h")
			.properties(properties)
			.run();
		this.contexts.add(0, started);
		return started.getBean(ClusterInstance.class);
	}

}
