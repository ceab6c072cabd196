package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Gatherers;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.job.ClusterScheduler;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.ratelimit.ClusterProxyManager;
import io.submarine.cluster.session.ClusterSessionRepository;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskHandler;
import io.submarine.cluster.task.Workflow;
import io.submarine.cluster.testing.PostgresServer;
import io.submarine.cluster.testing.TcpProxy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.boot.web.context.servlet.AnnotationConfigServletWebApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.mock.web.MockServletContext;
import org.springframework.session.Session;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Counts the round trips and the commits of each feature on PostgreSQL, in a cluster of
 * two instances. Heartbeats and periodic polls can only add to a count, so the lowest
 * count of several calls is exact.
 */
@Tag("server")
class DatabaseRoundTripsTests {

	private static final Semaphore runs = new Semaphore(0);

	private static final List<AutoCloseable> resources = new ArrayList<>();

	private static TcpProxy proxy;

	private static JdbcTemplate admin;

	private static ConfigurableApplicationContext measured;

	private final Cluster cluster = measured.getBean(Cluster.class);

	private final ClusterMetadataOperations entries = this.cluster.metadata();

	private final TransactionTemplate transactions = new TransactionTemplate(
			measured.getBean(PlatformTransactionManager.class));

	@BeforeAll
	static void start(@TempDir Path directory) throws IOException {
		assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
		PostgresServer server = closeLater(PostgresServer.start());
		String url = server.createDatabase();
		admin = new JdbcTemplate(closeLater(new SingleConnectionDataSource(url, true)));
		proxy = closeLater(new TcpProxy(server.port()));
		instance(url, directory.resolve("other"), Object.class);
		measured = instance(proxy.inFrontOf(url), directory.resolve("measured"), Handler.class);
	}

	private static ConfigurableApplicationContext instance(String url, Path directory, Class<?> beans) {
		AnnotationConfigServletWebApplicationContext context = new AnnotationConfigServletWebApplicationContext();
		context.setServletContext(new MockServletContext());
		TestPropertyValues
			.of("submarine.server.addr=database:shop", "spring.datasource.url=" + url,
					"submarine.cluster.data-dir=" + directory, "submarine.cluster.operation-timeout=30s",
					"submarine.cluster.rate-limits.timeout=30s")
			.applyTo(context);
		context.register(beans);
		context.register(Configurations.getClasses(AutoConfigurations.of(ClusterAutoConfiguration.class,
				DataSourceAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class,
				SessionAutoConfiguration.class, integration("session.ClusterSessionAutoConfiguration"),
				integration("ratelimit.ClusterProxyManagerAutoConfiguration"),
				integration("outbox.OutboxAutoConfiguration"),
				integration("scheduling.ClusterSchedulingAutoConfiguration"))));
		closeLater(context).refresh();
		return context;
	}

	private static Class<?> integration(String name) {
		return ClassUtils.resolveClassName("io.submarine.cluster.internal.integration." + name, null);
	}

	private static <T extends AutoCloseable> T closeLater(T resource) {
		resources.addFirst(resource);
		return resource;
	}

	@AfterAll
	static void stop() throws Exception {
		for (AutoCloseable resource : resources) {
			resource.close();
		}
	}

	@Test
	void putTakesOneTripAndOneCommit() {
		assertThat(count(() -> this.entries.put("put", "value"))).isEqualTo(new Count(1, 1));
	}

	@Test
	void getTakesOneTrip() {
		assertThat(count(() -> this.entries.get("get", String.class))).isEqualTo(new Count(1, 0));
	}

	@Test
	void updateTakesOneTripAndOneCommit() {
		assertThat(count(() -> this.entries.update("update", Integer.class, (old) -> (old != null) ? old + 1 : 0)))
			.isEqualTo(new Count(1, 1));
	}

	@Test
	void eventTakesOneTripAndOneCommit() {
		assertThat(count(() -> this.cluster.events().publish(new Placed(1)))).isEqualTo(new Count(1, 1));
	}

	@Test
	void freeLockTakesOneWriteToAcquireAndOneToRelease() {
		assertThat(count(() -> this.cluster.locks().acquire("free").close())).isEqualTo(new Count(2, 2));
	}

	@Test
	void allowedRequestTakesOneWriteAndDeniedRequestTakesOneRead() {
		Bucket bucket = measured.getBean(ClusterProxyManager.class)
			.getProxy("alice",
					() -> BucketConfiguration.builder()
						.addLimit((limit) -> limit.capacity(1000).refillIntervally(1000, Duration.ofHours(1)))
						.build());
		assertThat(count(() -> assertThat(bucket.tryConsume(1)).isTrue())).isEqualTo(new Count(1, 1));
		bucket.tryConsumeAsMuchAsPossible();
		assertThat(count(() -> assertThat(bucket.tryConsume(1)).isFalse())).isEqualTo(new Count(1, 0));
	}

	@Test
	void sessionTakesOneTripToReadAndAWriteToChange() {
		ClusterSessionRepository sessions = measured.getBean(ClusterSessionRepository.class);
		Session created = sessions.createSession();
		sessions.save(created);
		AtomicLong visits = new AtomicLong();
		assertThat(count(() -> sessions.save(sessions.findById(created.getId())))).isEqualTo(new Count(1, 0));
		assertThat(count(() -> {
			Session session = sessions.findById(created.getId());
			session.setAttribute("visits", visits.incrementAndGet());
			sessions.save(session);
		})).isEqualTo(new Count(2, 1));
	}

	@Test
	void taskTakesOneCommitToStartAndOneToFinish() {
		assertThat(count(() -> {
			this.cluster.tasks().enqueue(order());
			awaitRun();
		}).commits()).isEqualTo(2);
	}

	@Test
	void workflowTakesOneCommitToStartAndOneForEachStage() {
		assertThat(count(() -> {
			String id = this.cluster.workflows().start(Workflow.of(order()).then(order()));
			runs.acquireUninterruptibly(2);
			assertThat(this.cluster.workflows().await(id, Duration.ofSeconds(30))).isPresent();
		}).commits()).isEqualTo(3);
	}

	/** The application's own commit is not a row of the log. */
	@Test
	void taskInATransactionTakesOneCommitEachToRelayStartAndFinishIt() {
		assertThat(count(() -> {
			this.transactions.executeWithoutResult((status) -> this.cluster.tasks().enqueue(order()));
			awaitRun();
		}).commits()).isEqualTo(3);
	}

	@Test
	void eventInATransactionTakesOneCommitToRelayIt() {
		Semaphore received = new Semaphore(0);
		try (var _ = this.cluster.events().subscribe(Placed.class, (event) -> received.release())) {
			assertThat(count(() -> {
				this.transactions.executeWithoutResult((status) -> this.cluster.events().publish(new Placed(1)));
				received.acquireUninterruptibly();
			}).commits()).isOne();
		}
	}

	@Test
	void runOfAJobTakesOneCommitToStartAndOneToFinish() {
		ClusterScheduler scheduler = measured.getBean(ClusterScheduler.class);
		BlockingQueue<Long> indexes = new LinkedBlockingQueue<>();
		scheduler.schedule("job", JobSchedule.fixedDelay(Duration.ofMillis(1)), () -> indexes.add(lastIndex()));
		await().atMost(Duration.ofSeconds(30)).until(() -> indexes.size() > 20);
		scheduler.remove("job");
		assertThat(indexes.stream().gather(Gatherers.windowSliding(2)).map((two) -> two.get(1) - two.get(0)).sorted())
			.first()
			.isEqualTo(2L);
	}

	private static Task order() {
		return Task.of("order", new Placed(1));
	}

	private void awaitRun() {
		runs.acquireUninterruptibly();
		await().pollInterval(Duration.ofMillis(5)).until(() -> this.cluster.tasks().list("order").isEmpty());
	}

	private static Count count(Runnable call) {
		List<Count> counts = new ArrayList<>();
		for (int i = 0; i < 20; i++) {
			long rows = lastIndex();
			long trips = proxy.roundTrips();
			call.run();
			counts.add(new Count(proxy.roundTrips() - trips, lastIndex() - rows));
		}
		return counts.stream()
			.min(Comparator.comparingLong(Count::commits).thenComparingLong(Count::trips))
			.orElseThrow();
	}

	private static long lastIndex() {
		return admin.queryForObject("SELECT MAX(idx) FROM submarine_log", Long.class);
	}

	record Count(long trips, long commits) {
	}

	@ClusterEventType("placed")
	record Placed(int number) {
	}

	static class Handler {

		@TaskHandler("order")
		void handle(Placed order) {
			runs.release();
		}

	}

}
