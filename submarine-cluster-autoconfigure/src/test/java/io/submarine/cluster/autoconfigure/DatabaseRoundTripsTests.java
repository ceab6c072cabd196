package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Gatherers;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.job.ClusterScheduler;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.ratelimit.ClusterProxyManager;
import io.submarine.cluster.session.ClusterSessionRepository;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskContext;
import io.submarine.cluster.task.TaskHandler;
import io.submarine.cluster.task.Workflow;
import io.submarine.cluster.testing.PostgresServer;
import io.submarine.cluster.testing.TcpProxy;
import org.awaitility.core.ConditionFactory;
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

	private static final int CALLS = 20;

	/** The key of each run's lock, which exists until the run has finished. */
	private static final Queue<String> runs = new ConcurrentLinkedQueue<>();

	private static final List<AutoCloseable> resources = new ArrayList<>();

	private static TcpProxy proxy;

	private static JdbcTemplate admin;

	private static ConfigurableApplicationContext measured;

	/** Shows when work has finished, because its reads do not pass the proxy. */
	private static Cluster other;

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
		other = instance(url, directory.resolve("other"), Object.class).getBean(Cluster.class);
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
		assertCount(new Count(1, 1), () -> this.entries.put("put", "value"));
	}

	@Test
	void getTakesOneTrip() {
		assertCount(new Count(1, 0), () -> this.entries.get("get", String.class));
	}

	@Test
	void updateTakesOneTripAndOneCommit() {
		assertCount(new Count(1, 1),
				() -> this.entries.update("update", Integer.class, (old) -> (old != null) ? old + 1 : 0));
	}

	@Test
	void eventTakesOneTripAndOneCommit() {
		assertCount(new Count(1, 1), () -> this.cluster.events().publish(new Placed(1)));
	}

	@Test
	void freeLockTakesOneWriteToAcquireAndOneToRelease() {
		assertCount(new Count(2, 2), () -> this.cluster.locks().acquire("free").close());
	}

	@Test
	void allowedRequestTakesOneWriteAndDeniedRequestTakesOneRead() {
		Bucket bucket = measured.getBean(ClusterProxyManager.class)
			.getProxy("alice",
					() -> BucketConfiguration.builder()
						.addLimit((limit) -> limit.capacity(1000).refillIntervally(1000, Duration.ofHours(1)))
						.build());
		assertCount(new Count(1, 1), () -> assertThat(bucket.tryConsume(1)).isTrue());
		bucket.tryConsumeAsMuchAsPossible();
		assertCount(new Count(1, 0), () -> assertThat(bucket.tryConsume(1)).isFalse());
	}

	@Test
	void sessionTakesOneTripToReadAndAWriteToChange() {
		ClusterSessionRepository sessions = measured.getBean(ClusterSessionRepository.class);
		Session created = sessions.createSession();
		sessions.save(created);
		AtomicLong visits = new AtomicLong();
		assertCount(new Count(1, 0), () -> sessions.save(sessions.findById(created.getId())));
		assertCount(new Count(2, 1), () -> {
			Session session = sessions.findById(created.getId());
			session.setAttribute("visits", visits.incrementAndGet());
			sessions.save(session);
		});
	}

	@Test
	void taskTakesOneWriteToStartAndOneToFinish() {
		assertCount(new Count(2, 2), () -> {
			this.cluster.tasks().enqueue(order());
			awaitRuns(1);
		});
	}

	@Test
	void workflowTakesOneWriteToStartAndOneForEachStage() {
		assertCount(new Count(3, 3), () -> {
			this.cluster.workflows().start(Workflow.of(order()).then(order()));
			awaitRuns(2);
		});
	}

	/**
	 * The other three trips insert the outbox's row, commit it and read it. That commit
	 * is not a row of the log, and the row's deletion is shared with later tasks.
	 */
	@Test
	void taskInATransactionTakesOneWriteToStartAndOneToFinish() {
		assertCount(new Count(5, 2), () -> {
			this.transactions.executeWithoutResult((status) -> this.cluster.tasks().enqueue(order()));
			awaitRuns(1);
		});
	}

	/** The other four trips insert the outbox's row, commit it, read it and delete it. */
	@Test
	void eventInATransactionTakesOneWriteToRelayIt() {
		assertCount(new Count(5, 1), () -> {
			this.transactions.executeWithoutResult((status) -> this.cluster.events().publish(new Placed(1)));
			awaitQuickly().until(() -> admin.queryForList("SELECT id FROM submarine_outbox").isEmpty());
		});
	}

	@Test
	void runOfAJobTakesOneWriteToStartAndOneToFinish() {
		ClusterScheduler scheduler = measured.getBean(ClusterScheduler.class);
		BlockingQueue<Count> totals = new LinkedBlockingQueue<>();

		scheduler.schedule("job", JobSchedule.fixedDelay(Duration.ofMillis(1)), () -> totals.add(total()));
		try {
			assertLowestStep(new Count(2, 2), () -> List.copyOf(totals));
		}
		finally {
			scheduler.remove("job");
		}
	}

	private static Task order() {
		return Task.of("order", new Placed(1));
	}

	/** Listing the tasks would relay the outbox, which costs a write. */
	private static void awaitRuns(int number) {
		awaitQuickly().until(() -> runs.size() == number && runs.stream().noneMatch(DatabaseRoundTripsTests::isHeld));
		runs.clear();
	}

	private static boolean isHeld(String key) {
		return other.metadata().commit(Transaction.when(key).isPresent().thenGet(key).otherwiseGet(key)).succeeded();
	}

	private static ConditionFactory awaitQuickly() {
		return await().atMost(Duration.ofSeconds(60)).pollInSameThread().pollInterval(Duration.ofMillis(2));
	}

	private static void assertCount(Count expected, Runnable call) {
		List<Count> totals = new ArrayList<>(List.of(total()));
		assertLowestStep(expected, () -> {
			call.run();
			totals.add(total());
			return totals;
		});
	}

	/** A slow machine needs more calls until one of them meets no periodic statement. */
	private static void assertLowestStep(Count expected, Callable<List<Count>> totals) {
		awaitQuickly().untilAsserted(() -> {
			List<Count> steps = totals.call()
				.stream()
				.gather(Gatherers.windowSliding(2))
				.map((two) -> two.getLast().minus(two.getFirst()))
				.sorted(Comparator.comparingLong(Count::commits).thenComparingLong(Count::trips))
				.toList();
			assertThat(steps).hasSizeGreaterThanOrEqualTo(CALLS).first().isEqualTo(expected);
		});
	}

	private static Count total() {
		return new Count(proxy.roundTrips(), admin.queryForObject("SELECT MAX(idx) FROM submarine_log", Long.class));
	}

	record Count(long trips, long commits) {

		Count minus(Count earlier) {
			return new Count(this.trips - earlier.trips, this.commits - earlier.commits);
		}
	}

	@ClusterEventType("placed")
	record Placed(int number) {
	}

	static class Handler {

		@TaskHandler("order")
		void handle(Placed order, TaskContext run) {
			runs.add(run.lock().key());
		}

	}

}
