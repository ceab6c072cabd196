package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import io.github.bucket4j.BucketConfiguration;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.noop.NoopDistributionSummary;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.util.ClassUtils;

import io.submarine.cluster.ClusterMember.State;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterStatusChangedEvent;
import io.submarine.cluster.internal.actuator.metrics.ClusterMetrics;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.support.concurrent.LogQueue;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.lock.LeadershipEvent;
import io.submarine.cluster.metadata.WatchOptions;
import io.submarine.cluster.ratelimit.ClusterProxyManager;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.testing.Instances;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

/**
 * Blocks one kind of application code in each test, and verifies that the features that
 * do not need this code keep working.
 */
@Tag("server")
class BlockedApplicationTests {

	private static final Duration LIMIT = Duration.ofSeconds(40);

	private static final int CALLBACK_THREADS = 256;

	@RegisterExtension
	final Instances instances = new Instances(integration("cache.SharedCache"),
			integration("ratelimit.ClusterProxyManager"));

	private final boolean bypassed = Boolean.getBoolean(LogQueue.BYPASS);

	private final CompletableFuture<Void> released = new CompletableFuture<>();

	private final AtomicInteger blocked = new AtomicInteger();

	private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);

	private final Logger jraft = (Logger) LoggerFactory.getLogger("com.alipay.sofa.jraft");

	private final Level jraftLevel = this.jraft.getLevel();

	private final List<String> logged = new CopyOnWriteArrayList<>();

	private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {

		@Override
		protected void append(ILoggingEvent event) {
			block();
			BlockedApplicationTests.this.logged.add(event.getThreadName() + ": " + event.getFormattedMessage());
		}

	};

	private ConfigurableApplicationContext context;

	private ClusterInstance server;

	private static Class<?> integration(String name) {
		return ClassUtils.resolveClassName("io.submarine.cluster.internal.integration." + name + "AutoConfiguration",
				null);
	}

	@BeforeEach
	void startServer() {
		System.setProperty(LogQueue.BYPASS, "false");
		this.appender.start();
		this.context = start();
		this.server = this.context.getBean(ClusterInstance.class);
	}

	@AfterEach
	void release() {
		this.released.complete(null);
		this.root.detachAppender(this.appender);
		this.jraft.setLevel(this.jraftLevel);
		System.setProperty(LogQueue.BYPASS, Boolean.toString(this.bypassed));
	}

	@Test
	void blockedLogAppenderDoesNotBlockFeaturesJRaftOrShutdown() {
		ConfigurableApplicationContext client = start();
		this.jraft.setLevel(Level.DEBUG);
		this.root.addAppender(this.appender);
		assertFeaturesWork(client);
		assertTimeoutPreemptively(LIMIT, () -> {
			client.close();
			this.context.close();
		});
		assertThat(this.blocked).hasValue(1);
	}

	@Test
	void thirdPartyLoggingDoesNotBlockInternalThreadsAfterLogbackIsReconfigured() {
		// Imitate a reconfiguration, but keep the appenders.
		LoggerContext logback = this.root.getLoggerContext();
		logback.resetTurboFilterList();
		logback.getCopyOfListenerList().forEach((listener) -> listener.onReset(logback));
		await().until(() -> !this.root.getLoggerContext().getTurboFilterList().isEmpty());
		this.root.addAppender(this.appender);
		Loop engine = Scheduler.SYSTEM.newLoop("engine");
		try {
			assertThat(CompletableFuture.runAsync(() -> LoggerFactory.getLogger("driver").error("Lost {}", 7), engine))
				.succeedsWithin(LIMIT);
		}
		finally {
			engine.close(Duration.ZERO);
		}
		this.released.complete(null);
		await().until(() -> this.logged.stream().anyMatch((line) -> line.startsWith("engine-1: Lost 7")));
	}

	@Test
	void blockedWatchListenersStopNoOtherFeature() {
		for (int i = 0; i < 3; i++) {
			this.server.metadata().watch("watched", String.class, (change) -> block());
		}
		this.server.metadata().put("watched", "value");
		await().until(() -> this.blocked.get() == 3);
		assertFeaturesWork(start());
	}

	@Test
	void blockedExecutorOfAWatchStopsNoOtherFeature() {
		this.server.metadata().watch("watched", String.class, (change) -> {
		}, WatchOptions.executor((task) -> block()));
		this.server.metadata().put("watched", "value");
		await().until(() -> this.blocked.get() == 1);
		assertFeaturesWork(start());
	}

	@Test
	void blockedCallbacksOfFuturesStopNoOtherFeature() {
		for (int i = 0; i < CALLBACK_THREADS; i++) {
			var _ = this.server.metadata().async().update("key-" + i, String.class, (value) -> {
				block();
				return "value";
			});
		}
		await().until(() -> this.blocked.get() == CALLBACK_THREADS);
		assertFeaturesWork(start());
	}

	@Test
	void blockedMeterStopsNoOtherFeature() {
		bind(new SimpleMeterRegistry() {

			@Override
			protected DistributionSummary newDistributionSummary(Meter.Id id, DistributionStatisticConfig config,
					double scale) {
				return new NoopDistributionSummary(id) {

					@Override
					public void record(double amount) {
						block();
					}

				};
			}

		});
		assertFeaturesWork(assertTimeoutPreemptively(LIMIT, this::start));
		await().until(() -> this.blocked.get() == 1);
	}

	@Test
	void blockedRegistrationOfAMeterStopsNoOtherFeature() {
		SimpleMeterRegistry registry = new SimpleMeterRegistry();
		bind(registry);
		registry.config().onMeterAdded((meter) -> block());
		assertFeaturesWork(start());
		await().until(() -> this.blocked.get() == 1);
	}

	@Test
	void blockedStatusListenerDoesNotPreventTheInitialMemberRegistration(@TempDir Path data) {
		List<String> servers = List.of("127.0.0.1:" + FreePorts.next(), "127.0.0.1:" + FreePorts.next());
		try (ConfigurableApplicationContext first = startListed(servers, 0, data)) {
			first.getBean(Application.class).onStatus = this::block;
			try (ConfigurableApplicationContext second = startListed(servers, 1, data)) {
				await().until(() -> this.blocked.get() == 1);
				await().until(() -> second.getBean(ClusterInstance.class).members().find(servers.get(0)).isPresent());
			}
			finally {
				this.released.complete(null);
			}
		}
	}

	private ConfigurableApplicationContext startListed(List<String> servers, int index, Path data) {
		return this.instances.start(Application.class, "submarine.server.addr=" + String.join(",", servers),
				"submarine.cluster.role=server", "submarine.cluster.self=" + servers.get(index),
				"submarine.cluster.data-dir=" + data.resolve("server-" + index));
	}

	private void bind(SimpleMeterRegistry registry) {
		new ClusterMetrics(List.of(ClusterParts.of(this.server, List.of(this.server))), null).bindTo(registry);
	}

	private ConfigurableApplicationContext start() {
		return this.instances.start(Application.class, "submarine.cluster.caches=prices",
				"submarine.cluster.rate-limits.timeout=30s");
	}

	private void block() {
		this.blocked.incrementAndGet();
		this.released.join();
	}

	private void assertFeaturesWork(ConfigurableApplicationContext client) {
		assertTimeoutPreemptively(LIMIT, () -> {
			this.server.metadata().put("key", "value");
			assertLossIsReported();
			assertEvictionArrives(client);
			assertInternalTopicsAreDelivered(client.getBean(ClusterInstance.class));
			assertRateLimitWorks();
			assertServerUpdatesItsRecord(client.getBean(ClusterInstance.class));
		});
	}

	private void assertLossIsReported() {
		List<Boolean> leading = this.context.getBean(Application.class).leading;
		this.server.locks().election("imports");
		await().until(() -> leading.contains(true));
		leading.clear();
		AtomicBoolean lost = new AtomicBoolean();
		this.server.locks().acquire("work").onLost(() -> lost.set(true));
		this.instances.endLeaseOf("work");
		await().until(() -> lost.get() && leading.contains(false));
	}

	private void assertEvictionArrives(ConfigurableApplicationContext client) {
		Cache prices = this.context.getBean(CacheManager.class).getCache("prices");
		prices.putIfAbsent("tea", 1);
		assertThat(prices.get("tea")).isNotNull();
		client.getBean(CacheManager.class).getCache("prices").evict("tea");
		await().until(() -> prices.get("tea") == null);
	}

	private void assertInternalTopicsAreDelivered(ClusterInstance client) {
		List<ByteString> received = new CopyOnWriteArrayList<>();
		Stream.of("_cluster/sessions/shop", "_cluster/stomp/shop").forEach((topic) -> {
			this.server.topics().subscribeBytes(topic, received::add);
			client.topics().publishBytes(topic, ByteString.copyFromUtf8("message"));
		});
		await().until(() -> received.size() == 2);
	}

	private void assertRateLimitWorks() {
		BucketConfiguration one = BucketConfiguration.builder()
			.addLimit((limit) -> limit.capacity(1).refillIntervally(1, Duration.ofHours(1)))
			.build();
		assertThat(this.context.getBean(ClusterProxyManager.class)
			.withoutFallback()
			.getProxy("key", () -> one)
			.tryConsume(1)).isTrue();
	}

	private void assertServerUpdatesItsRecord(ClusterInstance client) {
		String id = this.server.view().self();
		awaitState(client, id, State.UP);
		this.server.drain(LIMIT);
		awaitState(client, id, State.DRAINING);
		this.server.undrain();
		awaitState(client, id, State.UP);
	}

	private static void awaitState(ClusterInstance observer, String id, State state) {
		await().until(() -> observer.members().find(id).filter((member) -> member.state() == state).isPresent());
	}

	static class Application {

		final List<Boolean> leading = new CopyOnWriteArrayList<>();

		volatile Runnable onStatus = () -> {
		};

		@Bean
		CacheManager cacheManager() {
			return new ConcurrentMapCacheManager("prices");
		}

		@EventListener
		void leadershipChanged(LeadershipEvent event) {
			this.leading.add(event.leader());
		}

		@EventListener
		void statusChanged(ClusterStatusChangedEvent event) {
			if (event.status() != ClusterStatus.STARTING) {
				this.onStatus.run();
			}
		}

	}

}
