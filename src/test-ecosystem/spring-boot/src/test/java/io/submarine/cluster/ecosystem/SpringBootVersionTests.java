package io.submarine.cluster.ecosystem;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.session.ClusterSessionRepository;
import io.submarine.cluster.task.TaskContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Runs a web application with Actuator on the Spring Boot version that the Maven property
 * {@code tests.spring-boot} selects.
 */
@ExtendWith(OutputCaptureExtension.class)
class SpringBootVersionTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final String SECRET = "--submarine.cluster.security.secret=words-that-nobody-may-see-anywhere";

	private static final String NAME = "--spring.application.name=shop";

	private static final String OBJECT_METHODS = ".*\\.(equals\\(java.lang.Object\\)|(getClass|hashCode|toString)\\(\\))";

	/**
	 * The JDK, the optional libraries that are absent, and our classes that inherit from
	 * theirs.
	 */
	private static final String NOT_CHECKED = "(java|com\\.giffing|net\\.javacrumbs|io\\.submarine\\.cluster\\."
			+ "(session|ratelimit|internal\\.integration(?!\\.localstate))"
			+ "|org\\.springframework\\.(cloud|integration|transaction|boot\\.cache))\\..*";

	@TempDir
	static Path directory;

	private static ConfigurableApplicationContext context;

	@BeforeAll
	static void start() {
		context = SpringApplication.run(Application.class, "--server.port=0", "--server.address=127.0.0.1",
				"--submarine.cluster.data-dir=" + directory, SECRET, NAME, "--server.servlet.session.timeout=90",
				"--management.endpoint.configprops.show-values=always", "--management.endpoint.env.show-values=always",
				"--management.endpoints.web.exposure.include=*", "--management.endpoint.health.probes.enabled=true",
				"--management.endpoint.health.show-details=always");
	}

	@AfterAll
	static void stop() {
		context.close();
	}

	@Test
	void springBootVersionMatchesTheVersionSelectedByTheBuild() {
		assertThat(SpringBootVersion.getVersion()).isEqualTo(System.getProperty("tests.spring-boot"));
	}

	@Test
	void storedValueCanBeReadAndPublishedEventIsDelivered() {
		ClusterMetadataOperations metadata = context.getBean(ClusterMetadataOperations.class);
		metadata.put("greeting", List.of("hello"));
		assertThat(metadata.get("greeting", String[].class).orElseThrow()).containsExactly("hello");
		context.getBean(ClusterEventPublisher.class).publish(new Greeting("hello"));
		await().atMost(TIMEOUT).until(() -> context.getBean(Application.class).heard.equals(List.of("hello")));
	}

	@Test
	void sessionsAreStoredWithTheConfiguredTimeout() {
		ClusterSessionRepository sessions = context.getBean(ClusterSessionRepository.class);
		var session = sessions.createSession();
		sessions.save(session);
		assertThat(sessions.findById(session.getId()).getMaxInactiveInterval()).hasSeconds(90);
	}

	@Test
	void actuatorExposesClusterHealthMetricsAndTheClusterEndpoint() {
		await().atMost(TIMEOUT)
			.untilAsserted(() -> assertThat(get("/actuator/health")).contains("submarineCluster", "\"UP\""));
		assertThat(get("/actuator/metrics/submarine.cluster.leading")).contains("\"value\":1");
		assertThat(get("/actuator/cluster")).contains("AVAILABLE");
		assertThat(get("/actuator/cluster?console=settings")).contains("\"writable\":false");
		assertThat(get("/actuator/cluster?console=console.js")).contains("cluster-console");
		assertThat(get("/actuator/info")).isNotEmpty();
	}

	@Test
	void serverSeesTheWritesAndLocksOfARemoteClient() {
		Cluster server = context.getBean(Cluster.class);
		try (ConfigurableApplicationContext other = startClient();
				ClusterLock lock = other.getBean(Cluster.class).locks().acquire("work")) {
			other.getBean(Cluster.class).metadata().put("token", lock.token());
			assertThat(server.metadata().get("token", Long.class)).contains(lock.token());
			assertThat(server.locks().tryAcquire("work", Duration.ZERO)).isNull();
		}
	}

	@Test
	void onlyMethodsOnTheClusterSchedulerRunWithAClusterLock() {
		Jobs jobs = context.getBean(Jobs.class);
		await().atMost(TIMEOUT).until(() -> jobs.heldLock.size() == 3);
		assertThat(jobs.heldLock).isEqualTo(Map.of("cron", true, "fixedDelay", true, "local", false));
		// The names identify the jobs in the store, and are derived from Spring's
		// internals.
		assertThat(get("/actuator/cluster/submarine-server/jobs")).contains("shop/jobs.cron", "shop/jobs.fixedDelay")
			.doesNotContain("jobs.local");
	}

	@Test
	void eachScheduledTimeRunsOnOnlyOneInstance() {
		Jobs jobs = context.getBean(Jobs.class);
		await().atMost(TIMEOUT).until(() -> jobs.heldLock.size() == 3);
		try (ConfigurableApplicationContext other = startClient()) {
			Jobs otherJobs = other.getBean(Jobs.class);
			// The write shows that the client is connected and can compete for the jobs.
			other.getBean(Cluster.class).metadata().put("connected", true);
			await().atMost(TIMEOUT).until(() -> otherJobs.heldLock.containsKey("local"));
			int runs = jobs.cronRuns.size() + otherJobs.cronRuns.size();
			await().atMost(TIMEOUT).until(() -> jobs.cronRuns.size() + otherJobs.cronRuns.size() >= runs + 3);
			assertThat(Stream.concat(jobs.cronRuns.stream(), otherJobs.cronRuns.stream())).doesNotHaveDuplicates();
		}
	}

	@Test
	void clusterLockedMethodAcquiresASeparateLockPerKey() {
		try (ConfigurableApplicationContext other = startClient()) {
			Stock stock = context.getBean(Stock.class);
			try (ClusterLock lock = other.getBean(Cluster.class).locks().acquire("stock/7")) {
				assertThatExceptionOfType(LockTimeoutException.class).isThrownBy(() -> stock.tryRestock(7));
				assertThat(stock.restock(8)).isGreaterThan(lock.token());
			}
			assertThat(stock.restock(7)).isPositive();
		}
	}

	@Test
	void propertiesAreShownWithoutTheSecret() {
		assertThat(get("/actuator/configprops/submarine"))
			.contains("\"heartbeatTimeout\":\"PT9S\"", "\"secret\":[\"******\"]", "\"prefix\":\"submarine.server\"")
			.doesNotContain("nobody-may-see-anywhere");
		assertThat(get("/actuator/env/submarine.cluster.security.secret")).contains("******")
			.doesNotContain("nobody-may-see-anywhere");
	}

	@Test
	void protobufDoesNotWarnAboutTheMessagesOfJRaft(CapturedOutput log) {
		assertThat(log).doesNotContain("com.alipay.sofa.jraft.rpc.RpcRequests");
	}

	/**
	 * Inspects the bytecode, so it also detects missing methods and fields in code that
	 * no test executes.
	 */
	@Test
	void everyReferencedMethodAndFieldExistsInTheSelectedDependencyVersions() {
		JavaClasses library = new ClassFileImporter()
			.importUrls(List.of(Cluster.class.getProtectionDomain().getCodeSource().getLocation(),
					JRaftClusterServer.class.getProtectionDomain().getCodeSource().getLocation(),
					ClusterAutoConfiguration.class.getProtectionDomain().getCodeSource().getLocation()));
		assertThat(library.size()).isGreaterThan(500);
		assertThat(library.stream()
			.flatMap((type) -> type.getAccessesFromSelf().stream())
			.map((access) -> access.getTarget())
			.filter((target) -> !target.getOwner().isArray() && !target.getOwner().getName().matches(NOT_CHECKED))
			// Spring Boot 4.0.0 lacks this type, and the library checks for it.
			.filter((target) -> !target.getOwner().getSimpleName().equals("SessionTimeout"))
			.distinct()
			.filter((target) -> target.resolveMember().isEmpty())
			// ArchUnit does not know that an interface has the methods of Object.
			.filter((target) -> !target.getFullName().matches(OBJECT_METHODS))
			.map((target) -> target.getFullName())).isEmpty();
	}

	private static ConfigurableApplicationContext startClient() {
		return SpringApplication.run(Application.class, SECRET, NAME, "--spring.main.web-application-type=none",
				"--submarine.cluster.role=client", "--submarine.cluster.operation-timeout=30s",
				"--submarine.server.addr=" + context.getBean(Cluster.class).server().orElseThrow().address());
	}

	private static String get(String path) {
		return RestClient.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port"))
			.get()
			.uri(path)
			.exchange((request, response) -> new String(response.getBody().readAllBytes(), StandardCharsets.UTF_8));
	}

	@ClusterEventType("greeting")
	record Greeting(String text) {

	}

	static class Jobs {

		/** Records for each method that has run whether it held a cluster lock. */
		final Map<String, Boolean> heldLock = new ConcurrentHashMap<>();

		final List<Instant> cronRuns = new CopyOnWriteArrayList<>();

		@Scheduled(cron = "* * * * * *", scheduler = "clusterScheduler")
		void cron() {
			recordRun("cron");
			this.cronRuns.add(TaskContext.current().orElseThrow().planned());
		}

		@Scheduled(fixedDelay = 1_000, scheduler = "clusterScheduler")
		void fixedDelay() {
			recordRun("fixedDelay");
		}

		@Scheduled(fixedDelay = 1_000)
		void local() {
			recordRun("local");
		}

		private void recordRun(String method) {
			this.heldLock.merge(method, ClusterLock.current().isPresent(), Boolean::logicalAnd);
		}

	}

	static class Stock {

		@ClusterLocked(name = "stock", key = "#item")
		long restock(long item) {
			return ClusterLock.current().orElseThrow().token();
		}

		@ClusterLocked(name = "stock", key = "#item", acquireTimeout = "0s")
		void tryRestock(long item) {
		}

	}

	@EnableScheduling
	@SpringBootApplication(excludeName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
	static class Application {

		final List<String> heard = new CopyOnWriteArrayList<>();

		@Bean
		Jobs jobs() {
			return new Jobs();
		}

		@Bean
		Stock stock() {
			return new Stock();
		}

		@ClusterEventListener
		void on(Greeting greeting) {
			this.heard.add(greeting.text());
		}

	}

}
