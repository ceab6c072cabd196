package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.github.bucket4j.BucketConfiguration;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.actuator.metrics.ClusterMetrics;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.ratelimit.ClusterProxyManager;
import io.submarine.cluster.session.ClusterSessionRepository;
import io.submarine.cluster.session.SessionUnavailableException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.util.ClassUtils;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Caches, sessions, rate limits and topics in database mode on H2. */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class DatabaseModeIntegrationsTests {

	private static final long MB = 1 << 20;

	@TempDir
	private static Path directory;

	private final WebApplicationContextRunner runner = new WebApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class, DataSourceAutoConfiguration.class,
				SessionAutoConfiguration.class, integration("session.ClusterSessionAutoConfiguration"),
				integration("ratelimit.ClusterProxyManagerAutoConfiguration"),
				integration("cache.SharedCacheAutoConfiguration")))
		.withPropertyValues("submarine.server.addr=database:shop", "submarine.cluster.self=127.0.0.1",
				"spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID(), "submarine.cluster.operation-timeout=30s",
				"submarine.cluster.rate-limits.timeout=30s", "submarine.cluster.caches=prices",
				"submarine.cluster.data-dir=" + directory)
		.withBean(CacheManager.class, ConcurrentMapCacheManager::new);

	private static Class<?> integration(String name) {
		return ClassUtils.resolveClassName("io.submarine.cluster.internal.integration." + name, null);
	}

	@Test
	void cacheIsBypassedWhileTheLogCannotBeRead() {
		this.runner.run((context) -> {
			Cache cache = context.getBean(CacheManager.class).getCache("prices");
			AtomicInteger loads = new AtomicInteger();
			await().until(() -> isCached(cache, loads));
			JdbcTemplate database = new JdbcTemplate(context.getBean(DataSource.class));
			database.execute("ALTER TABLE submarine_log RENAME TO hidden");
			await().until(() -> lag(context).toMillis() > 1000);
			assertThat(isCached(cache, loads)).isFalse();
			assertThat(cache.get("tea")).isNull();
			database.execute("ALTER TABLE hidden RENAME TO submarine_log");
			await().until(() -> isCached(cache, loads));
		});
	}

	@Test
	void sessionOperationsOutlastAnOutageThatExceedsTheOperationTimeout() {
		this.runner.withPropertyValues("submarine.cluster.operation-timeout=1s").run((context) -> {
			ClusterSessionRepository sessions = context.getBean(ClusterSessionRepository.class);
			Session existing = sessions.createSession();
			sessions.save(existing);
			Session created = sessions.createSession();
			JdbcTemplate database = new JdbcTemplate(context.getBean(DataSource.class));
			database.execute("ALTER TABLE submarine_log RENAME TO hidden");
			ExecutorService threads = Executors.newCachedThreadPool();
			try {
				CompletableFuture<Session> read = CompletableFuture
					.supplyAsync(() -> sessions.findById(existing.getId()), threads);
				CompletableFuture<Void> save = CompletableFuture.runAsync(() -> sessions.save(created), threads);
				await().until(() -> lag(context).toMillis() > 3000);
				assertThat(save).isNotDone();
				database.execute("ALTER TABLE hidden RENAME TO submarine_log");
				assertThat(read.join().getId()).isEqualTo(existing.getId());
				save.join();
				assertThat(sessions.findById(created.getId())).isNotNull();
			}
			finally {
				threads.shutdown();
			}
		});
	}

	private static boolean isCached(Cache cache, AtomicInteger loads) {
		Integer first = cache.get("tea", loads::incrementAndGet);
		return first.equals(cache.get("tea", loads::incrementAndGet));
	}

	private static Duration lag(ApplicationContext context) {
		return parts(context).database().get().lag();
	}

	private static ClusterParts parts(ApplicationContext context) {
		return ClusterParts.of(context.getBean(Cluster.class), context.getBeanProvider(ClusterInstance.class));
	}

	@Test
	void floodStaysNearTheBudgetsAndAffectsNeitherLocksNorUsers(CapturedOutput log) {
		this.runner.withPropertyValues("submarine.cluster.rate-limits.timeout=30s").run((context) -> {
			Cluster cluster = context.getBean(Cluster.class);
			ClusterSessionRepository sessions = context.getBean(ClusterSessionRepository.class);
			ClusterProxyManager buckets = context.getBean(ClusterProxyManager.class);
			SimpleMeterRegistry meters = new SimpleMeterRegistry();
			new ClusterMetrics(List.of(parts(context)), null).bindTo(meters);
			// Many limits make a bucket large, so that few calls exceed the budget.
			var limits = BucketConfiguration.builder();
			for (int i = 0; i < 200; i++) {
				limits.addLimit((limit) -> limit.capacity(5).refillIntervally(5, Duration.ofHours(1)));
			}
			BucketConfiguration large = limits.build();
			AtomicInteger refusedGuests = new AtomicInteger();
			AtomicInteger deniedCalls = new AtomicInteger();
			Runnable guest = () -> {
				Session session = sessions.createSession();
				session.setAttribute("cart", "x".repeat(50_000));
				try {
					sessions.save(session);
				}
				catch (SessionUnavailableException ex) {
					assertThat(ex).cause().isInstanceOf(NotAppliedException.class).hasMessageContaining("guests");
					refusedGuests.incrementAndGet();
				}
			};
			Runnable call = () -> {
				if (!buckets.getProxy(UUID.randomUUID().toString(), () -> large).tryConsume(1)) {
					deniedCalls.incrementAndGet();
				}
			};
			Runnable message = () -> cluster.topics().publish("chat", "x".repeat(20_000));
			AtomicBoolean stop = new AtomicBoolean();
			ExecutorService threads = Executors.newCachedThreadPool();
			long begin = System.nanoTime();
			try (ClusterLock lock = cluster.locks().acquire("invoices")) {
				List<CompletableFuture<Void>> floods = Stream.of(guest, call, call, call, message)
					.map((request) -> CompletableFuture.runAsync(() -> {
						while (!stop.get()) {
							request.run();
							LockSupport.parkNanos(1_000_000);
						}
					}, threads))
					.toList();
				await().until(() -> floods.stream().anyMatch(CompletableFuture::isDone)
						|| (refusedGuests.get() > 500 && deniedCalls.get() > 500));
				for (int i = 0; i < 20; i++) {
					logInAndOut(sessions);
					buckets.removeProxy("removed" + i);
				}
				stop.set(true);
				floods.forEach(CompletableFuture::join);
				assertThat(lock.isHeld()).isTrue();
			}
			finally {
				stop.set(true);
				threads.shutdown();
			}
			long bytes = new JdbcTemplate(context.getBean(DataSource.class))
				.queryForObject("SELECT SUM(OCTET_LENGTH(content)) FROM submarine_log", Long.class);
			// The three budgets allow 2 MB per second, a burst of one second, the
			// largest session, and the writes that were in flight.
			double seconds = (System.nanoTime() - begin) / 1e9;
			assertThat(bytes).isBetween(2 * MB, (long) ((seconds + 2) * 2 * MB) + MB);
			await().until(() -> meters.find("submarine.cluster.quota.size").gauge() != null);
		});
		assertThat(log).containsOnlyOnce("HTTP sessions are unavailable")
			.containsOnlyOnce("A rate limit is denying requests")
			.doesNotContain("local bucket");
	}

	/**
	 * The logout keeps the session under a new ID, which makes it a new guest's session.
	 */
	private static void logInAndOut(ClusterSessionRepository sessions) {
		Session session = sessions.createSession();
		session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ann");
		sessions.save(session);
		session.removeAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME);
		session.changeSessionId();
		sessions.save(session);
		assertThat(sessions.findByPrincipalName("ann")).isEmpty();
		sessions.deleteById(session.getId());
	}

}
