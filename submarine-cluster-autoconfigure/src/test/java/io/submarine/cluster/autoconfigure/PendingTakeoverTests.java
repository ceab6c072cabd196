package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterStatusChangedEvent;
import io.submarine.cluster.internal.actuator.health.ClusterHealthIndicator;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.workbench.ShutdownRequest;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Starts applications after the only server has crashed. The lease of that server lasts
 * until the test lets it expire.
 */
@Tag("server")
class PendingTakeoverTests {

	private static final Duration LIMIT = Duration.ofMinutes(1);

	private static final String NO_DISK_SPACE = "submarine.cluster.min-free-disk=100000TB";

	private final DataSource database = new DriverManagerDataSource(
			"jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID()));

	private final JdbcTemplate admin = new JdbcTemplate(this.database);

	private final List<ConfigurableApplicationContext> contexts = new CopyOnWriteArrayList<>();

	private final List<Thread> threads = new ArrayList<>();

	private final int crashedPort = FreePorts.next();

	@TempDir
	private Path directory;

	@BeforeEach
	void crashTheOnlyServer() {
		try (ConfigurableApplicationContext context = application(this.crashedPort).run()) {
			context.getBean(Cluster.class).metadata().put("written", true);
		}
		this.admin.update("UPDATE submarine_cluster SET released_at = NULL, idle_ms = 3000, lease_ms = 3600000");
		this.admin.update(
				"INSERT INTO submarine_instance (name, process_id, address, host_name, heartbeat, log_position) "
						+ "VALUES ('submarine-server/shop', 1, ?, 'host', 1, ?)",
				"127.0.0.1:" + this.crashedPort, LogPosition.NONE.toString());
	}

	@AfterEach
	void stop() throws InterruptedException {
		for (Thread thread : this.threads) {
			thread.interrupt();
			thread.join();
		}
		this.contexts.forEach(ConfigurableApplicationContext::close);
	}

	@Test
	void instancesAreReadyAndRejectCallsUntilTheTakeover() {
		List<ClusterStatus> statuses = new CopyOnWriteArrayList<>();
		List<CompletableFuture<ConfigurableApplicationContext>> starting = Stream.of(this.crashedPort, FreePorts.next())
			.map((port) -> start(application(port).listeners((event) -> {
				if (event instanceof PayloadApplicationEvent<?> published
						&& published.getPayload() instanceof ClusterStatusChangedEvent change) {
					statuses.add(change.status());
				}
			})))
			.toList();
		List<ConfigurableApplicationContext> started = starting.stream().map(PendingTakeoverTests::result).toList();
		for (ConfigurableApplicationContext context : started) {
			assertThat(context.getBean(ApplicationAvailability.class).getReadinessState())
				.isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
			ClusterInstance cluster = context.getBean(ClusterInstance.class);
			assertThat(new ClusterHealthIndicator(ClusterParts.of(cluster, List.of(cluster))).health().getStatus())
				.isEqualTo(Status.OUT_OF_SERVICE);
			assertCallsAreRejected(cluster);
		}

		expireLease();
		for (ConfigurableApplicationContext context : started) {
			Cluster cluster = context.getBean(Cluster.class);
			await().atMost(LIMIT).until(() -> cluster.status() == ClusterStatus.AVAILABLE);
			assertThat(cluster.metadata().get("written", Boolean.class)).contains(true);
		}
		await().atMost(LIMIT).until(() -> statuses.contains(ClusterStatus.AVAILABLE));
		assertThat(statuses).doesNotContain(ClusterStatus.STOPPED);
	}

	@Test
	void runnerWaitsForTheTakeoverWhileRequestsAreRejected() {
		CompletableFuture<Cluster> running = new CompletableFuture<>();
		CompletableFuture<?> started = start(
				application(FreePorts.next()).initializers((GenericApplicationContext context) -> context
					.registerBean(ApplicationRunner.class, () -> (arguments) -> write(context, running))));
		Cluster cluster = result(running);
		CallingThread.setHandlesRequest(true);
		try {
			assertCallsAreRejected(cluster);
		}
		finally {
			CallingThread.setHandlesRequest(false);
		}
		expireLease();
		result(started);
	}

	@Test
	void lastListenerOfTheReadyEventWaitsForTheTakeover() {
		CompletableFuture<Cluster> running = new CompletableFuture<>();
		CompletableFuture<?> started = start(application(FreePorts.next()).listeners((event) -> {
			if (event instanceof AvailabilityChangeEvent<?> change
					&& change.getState().equals(ReadinessState.ACCEPTING_TRAFFIC)) {
				write((ApplicationContext) change.getSource(), running);
			}
		}));
		assertCallsAreRejected(result(running));
		expireLease();
		result(started);
	}

	@Test
	void startupFailsIfItIsStoppedWhileItWaitsForARunningServer() {
		this.admin.update("UPDATE submarine_instance SET log_position = ?", new LogPosition(1, 1, 1).toString());
		CompletableFuture<?> started = start(application(FreePorts.next()));
		// The heartbeat shows a server that has lost its quorum.
		await().atMost(LIMIT).until(() -> {
			this.admin.update("UPDATE submarine_instance SET heartbeat = heartbeat + 1 WHERE process_id = 1");
			return this.admin.queryForObject("SELECT idle_ms FROM submarine_cluster", Long.class) > 6000;
		});
		assertThat(started).isNotDone();
		this.threads.get(0).interrupt();
		assertThat(started).failsWithin(LIMIT)
			.withThrowableThat()
			.havingRootCause()
			.withMessageContaining("was stopped while it was waiting to join its cluster");
	}

	@Test
	void instanceThatLacksTheDiskSpaceForATakeoverIsReady() {
		expireLease();
		assertIsReadyAndReports(application(FreePorts.next()).properties(NO_DISK_SPACE), "min-free-disk");
	}

	@Test
	void instanceThatCannotReadTheBackupIsReady() {
		this.admin.update("UPDATE submarine_backup SET content = ?", (Object) new byte[100]);
		expireLease();
		assertIsReadyAndReports(application(FreePorts.next()), "the newest backup");
	}

	@Test
	void onlyServerThatRestartsWithoutDiskSpaceIsReady() {
		expireLease();
		String disk = "submarine.cluster.data-dir=" + this.directory.resolve("kept");
		result(start(application(this.crashedPort).properties(disk))).close();
		assertIsReadyAndReports(application(this.crashedPort).properties(disk, NO_DISK_SPACE), "min-free-disk");
	}

	private void assertIsReadyAndReports(SpringApplicationBuilder application, String problem) {
		ClusterInstance cluster = result(start(application)).getBean(ClusterInstance.class);
		assertThat(cluster.isReady()).isTrue();
		await().atMost(LIMIT).untilAsserted(() -> assertThat(cluster.view().detail()).contains(problem));
	}

	private static void write(ApplicationContext context, CompletableFuture<Cluster> running) {
		Cluster cluster = context.getBean(Cluster.class);
		running.complete(cluster);
		cluster.metadata().put("startup", true);
	}

	private static void assertCallsAreRejected(Cluster cluster) {
		List<ThrowingCallable> calls = List.of(() -> cluster.metadata().put("a", 1),
				() -> cluster.metadata().get("a", Integer.class), () -> cluster.metadata().list("a/", Integer.class),
				() -> cluster.metadata().async().put("a", 1).join(), () -> cluster.locks().acquire("a"),
				() -> cluster.locks().withLock("a", LIMIT, (lock) -> CompletableFuture.completedFuture(1)).join(),
				() -> cluster.events().publish(new ShutdownRequest("test")), () -> cluster.members().list(),
				() -> cluster.jobs().list());
		calls.forEach((call) -> assertThatExceptionOfType(RuntimeException.class).isThrownBy(call)
			.withMessageContaining("started while the cluster was waiting for a takeover"));
	}

	private void expireLease() {
		// The new version makes an addition of idle time to the previous row fail.
		this.admin.update("UPDATE submarine_cluster SET idle_ms = lease_ms + lock_ms, version = 0");
	}

	private CompletableFuture<ConfigurableApplicationContext> start(SpringApplicationBuilder application) {
		return CompletableFuture.supplyAsync(() -> {
			ConfigurableApplicationContext context = application.run();
			this.contexts.add(context);
			return context;
		}, (task) -> {
			Thread thread = new Thread(task);
			this.threads.add(thread);
			thread.start();
		});
	}

	private static <T> T result(CompletableFuture<T> future) {
		assertThat(future).succeedsWithin(LIMIT);
		return future.join();
	}

	private SpringApplicationBuilder application(int port) {
		return application(this.database, port, this.directory);
	}

	/** Returns an application with an empty data directory. */
	static SpringApplicationBuilder application(DataSource database, int port, Path directory) {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.registerShutdownHook(false)
			.initializers((GenericApplicationContext context) -> context.registerBean(DataSource.class, () -> database))
			.properties("submarine.server.addr=database:shop", "submarine.cluster.self=127.0.0.1:" + port,
					"submarine.cluster.operation-timeout=30s",
					"submarine.cluster.data-dir=" + directory.resolve(UUID.randomUUID().toString()));
	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration(ClusterAutoConfiguration.class)
	static class Application {

	}

}
