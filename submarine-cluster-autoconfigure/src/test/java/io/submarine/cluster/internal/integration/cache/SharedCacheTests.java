package io.submarine.cluster.internal.integration.cache;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.internal.lock.ThreadLocks;
import io.submarine.cluster.internal.support.caller.ReactiveTransactions;
import io.submarine.cluster.internal.support.caller.SpringTransactions;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.member.MemberEvent;
import io.submarine.cluster.member.MemberEvent.Kind;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.metrics.CacheMetricsAutoConfiguration;
import org.springframework.boot.cache.metrics.CacheMeterBinderProvider;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.interceptor.AbstractCacheInvoker;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.SimpleCacheErrorHandler;
import org.springframework.cache.interceptor.SimpleCacheResolver;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.SimpleTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import org.springframework.transaction.support.TransactionTemplate;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.BDDMockito.given;

@Tag("server")
@InBothModes
class SharedCacheTests {

	@RegisterExtension
	final Instances instances = new Instances(SharedCacheAutoConfiguration.class, CacheAutoConfiguration.class,
			CacheMetricsAutoConfiguration.class);

	private Instance start(Class<?> beans, String... properties) {
		Instance instance = new Instance(this.instances.start(beans,
				Stream.concat(Stream.of("submarine.cluster.caches[0]=prices", "submarine.cluster.caches[1]=marks",
						"spring.cache.cache-names=prices,marks,private", "spring.cache.caffeine.spec=recordStats"),
						Stream.of(properties))
					.toArray(String[]::new)));
		awaitSubscription(instance);
		return instance;
	}

	/**
	 * The subscription can begin with a gap, which clears the caches in the background.
	 */
	private static void awaitSubscription(Instance instance) {
		String mark = UUID.randomUUID().toString();
		instance.prices().find(mark, () -> 1);
		instance.context()
			.getBean(ClusterEventPublisher.class)
			.publish(new Eviction.Batch("test", List.of(Eviction.of("prices", mark))));
		IntSupplier miss = () -> {
			throw new NoSuchElementException();
		};
		await().untilAsserted(() -> assertThatThrownBy(() -> instance.prices().find(mark, miss))
			.isInstanceOf(NoSuchElementException.class));
	}

	/**
	 * Waits until all earlier evictions of one instance have reached the other instance.
	 */
	private static void sync(Instance from, Instance to) {
		sync(from, to, "prices");
	}

	/**
	 * Waits for the evictions of the given cache, because evictions are ordered only
	 * within a cache.
	 */
	private static void sync(Instance from, Instance to, String cache) {
		String mark = UUID.randomUUID().toString();
		to.cache(cache).putIfAbsent(mark, "");
		from.cache(cache).evict(mark);
		await().until(() -> !to.keys(cache).contains(mark));
	}

	@Test
	void updatesAndEvictionsInvalidateOtherInstancesButCacheLoadsDoNot() {
		Instance a = start(Prices.class);
		Instance b = start(Prices.class);
		for (Instance each : List.of(b, a)) {
			Stream.of("tea", "milk", "salt").forEach((key) -> each.prices().find(key, () -> 1));
			each.prices().findOnce("rice", () -> 1);
			each.cache("private").put("tea", 1);
		}
		a.prices().update("tea", 2);
		a.prices().remove("milk");
		sync(a, b);
		sync(b, a);
		assertThat(b.keys("prices")).containsOnly("salt", "rice");
		assertThat(b.keys("private")).containsOnly("tea");
		assertThat(a.prices().find("tea", () -> 0)).isEqualTo(2);
		a.cache("prices").clear();
		await().until(() -> b.keys("prices").isEmpty());
		assertThat(a.context()
			.getBean(MeterRegistry.class)
			.get("cache.gets")
			.tags("cache", "prices", "result", "hit")
			.functionCounter()
			.count()).isOne();
		assertThat(a.context().getBean(CacheManager.class)).isInstanceOf(CaffeineCacheManager.class);
		b.prices().find("tea", () -> 1);
		a.context().getBean(CacheManager.class).resetCaches();
		await().until(() -> b.keys("prices").isEmpty());
	}

	@Test
	void cacheOfAnotherProviderKeepsItsMetrics() {
		Instance a = start(OtherProvider.class, "spring.cache.type=simple");
		MeterRegistry meters = a.context().getBean(MeterRegistry.class);
		a.cache("marks").put("tea", 1);
		assertThat(a.cache("marks")).isInstanceOf(SharedCache.class);
		assertThat(meters.get("entries").tags("cache", "marks").gauge().value()).isOne();
	}

	@Test
	void simpleKeysAreEvictedIndividuallyAndUnsupportedKeysClearTheRemoteCache() {
		Instance a = start(Prices.class);
		Instance b = start(Prices.class);
		List<Object> keys = List.of(7, 7L, true, "long:8", UUID.randomUUID(), new SimpleKey("a", 7L), SimpleKey.EMPTY);
		Stream.concat(keys.stream(), Stream.of("7", 8L)).forEach((key) -> b.prices().find(key, () -> 1));
		keys.forEach(a.prices()::remove);
		sync(a, b);
		assertThat(b.keys("prices")).containsOnly("7", 8L);
		for (Object other : List.of(Duration.ZERO, "x".repeat(100_000), new SimpleKey("a", null))) {
			b.prices().find(other, () -> 1);
			a.prices().remove(other);
			await().until(() -> b.keys("prices").isEmpty());
		}
	}

	@Test
	void valueIsNotCachedIfAnotherInstanceUpdatesItDuringTheLoad() {
		Instance a = start(Prices.class);
		Instance b = start(Prices.class);
		b.prices().find("tea", () -> {
			a.prices().update("tea", 2);
			sync(a, b);
			return 1;
		});

		assertThat(b.keys("prices")).doesNotContain("tea");
	}

	@Test
	void putIfAbsentDiscardsAValueThatWasLoadedBeforeAnEviction() {
		Instance a = start(Prices.class);
		Instance b = start(Prices.class);
		Cache kept = b.cache("prices");
		Cache asynchronous = b.cache("prices");
		Stream.of("tea", "milk", "salt").forEach((key) -> assertThat(kept.get(key)).isNull());
		assertThat(asynchronous.get("rice")).isNull();
		Stream.of("tea", "milk", "rice").forEach(a.prices()::remove);
		sync(a, b);
		kept.putIfAbsent("tea", 1);
		b.cache("prices").putIfAbsent("milk", 1);
		kept.putIfAbsent("salt", 1);
		CompletableFuture.runAsync(() -> asynchronous.putIfAbsent("rice", 1), Thread.ofPlatform()::start).join();
		assertThat(b.keys("prices")).containsOnly("salt");
	}

	@Test
	void cachesAreSharedIfTheirManagerIsNotABean() {
		for (Class<?> beans : List.of(ConfiguredManager.class, ResolverBean.class)) {
			Prices a = start(beans).prices();
			Prices b = start(beans).prices();
			assertThat(b.find("tea", () -> 1)).isOne();
			assertThat(b.find("tea", () -> 2)).isOne();
			a.remove("tea");
			await().until(() -> b.find("tea", () -> 3) == 3);
		}
	}

	@Test
	void evictionIsBroadcastAgainAfterTheTransactionCommits() {
		Instance a = start(Prices.class);
		Instance b = start(Prices.class);
		TransactionSynchronizationManager.initSynchronization();
		try {
			a.prices().remove("tea");
			sync(a, b);
			b.prices().find("tea", () -> 1);
			TransactionSynchronizationUtils.triggerAfterCompletion(TransactionSynchronization.STATUS_COMMITTED);
		}
		finally {
			TransactionSynchronizationManager.clear();
		}
		await().until(() -> b.keys("prices").isEmpty());
	}

	@Test
	void commitEvictsConcurrentlyLoadedValuesAndRollbackEvictsUncommittedUpdates() {
		Instance writer = start(Prices.class);
		inTransaction(TransactionSynchronization.STATUS_COMMITTED, () -> {
			writer.prices().remove("tea");
			writer.prices().update("milk", 2);
			writer.prices().update("rice", 2);
			CompletableFuture.runAsync(() -> {
				writer.prices().remove("rice");
				Stream.of("tea", "rice").forEach((key) -> writer.prices().find(key, () -> 1));
			}, Thread.ofPlatform()::start).join();
		});
		inTransaction(TransactionSynchronization.STATUS_ROLLED_BACK, () -> writer.prices().update("salt", 2));
		assertThat(writer.keys("prices")).containsOnly("milk");
	}

	@Test
	void uncommittedValuesAreEvictedAfterAFullOrPartialRollback() {
		Instance writer = start(Prices.class);
		inTransaction(TransactionSynchronization.STATUS_ROLLED_BACK, () -> writer.prices().find("tea", () -> 1));
		inTransaction(TransactionSynchronization.STATUS_COMMITTED, () -> {
			writer.prices().update("milk", 2);
			TransactionSynchronizationManager.getSynchronizations()
				.forEach((callback) -> callback.savepointRollback("savepoint"));
		});
		assertThat(writer.keys("prices")).isEmpty();
	}

	@Test
	void evictionRunsBeforeOtherTransactionCompletionCallbacks() {
		Instance writer = start(Prices.class);
		CompletableFuture<Boolean> evicted = new CompletableFuture<>();
		inTransaction(TransactionSynchronization.STATUS_ROLLED_BACK, () -> {
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

				@Override
				public void afterCompletion(int status) {
					evicted.complete(writer.keys("prices").isEmpty());
				}

			});
			writer.prices().update("milk", 2);
		});
		assertThat(evicted).isCompletedWithValue(true);
	}

	@Test
	void transactionAndOtherThreadsDoNotSeeEachOthersValuesOfAKeyThatItHasChanged() {
		Instance writer = start(Prices.class);
		Prices prices = writer.prices();
		observedTransactions().executeWithoutResult((status) -> {
			prices.remove("tea");
			prices.update("milk", 2);
			prices.update("salt", 2);
			assertThat(List.of(prices.find("tea", () -> 2), prices.findOnce("tea", () -> 2))).containsOnly(2);
			onAnotherThread(() -> Stream.of("tea", "milk")
				.forEach((key) -> assertThat(prices.find(key, () -> 1)).as("the committed value").isOne()));
			assertThat(List.of(prices.find("tea", () -> 2), prices.find("milk", () -> 2))).containsOnly(2);
		});
		assertThat(Stream.of("tea", "milk", "salt").map((key) -> prices.find(key, () -> 3))).containsExactly(3, 3, 2);
	}

	@Test
	void transactionDoesNotCacheAKeyThatHasChangedSinceItsSnapshot() {
		Instance a = start(Prices.class);
		Instance b = start(Prices.class);
		b.prices().find("tea", () -> 1);
		observedTransactions().executeWithoutResult((status) -> {
			onAnotherThread(() -> {
				b.prices().remove("milk");
				a.prices().remove("tea");
				await().until(() -> b.keys("prices").isEmpty());
			});
			b.prices().find("tea", () -> 1);
			b.prices().findOnce("milk", () -> 1);
			b.prices().find("salt", () -> 1);
		});
		assertThat(b.keys("prices")).containsOnly("salt");
	}

	private static TransactionTemplate observedTransactions() {
		JdbcTransactionManager manager = new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
		SpringTransactions.observe(manager, List.of());
		return new TransactionTemplate(manager);
	}

	private static void onAnotherThread(Runnable work) {
		CompletableFuture.runAsync(work, Thread.ofPlatform()::start).join();
	}

	private static void inTransaction(int outcome, Runnable work) {
		TransactionSynchronizationManager.initSynchronization();
		try {
			work.run();
			TransactionSynchronizationUtils.triggerAfterCompletion(outcome);
		}
		finally {
			TransactionSynchronizationManager.clear();
		}
	}

	@Test
	void valueIsNotCachedIfTheSameInstanceEvictsItDuringTheLoad() {
		Instance writer = start(Prices.class);
		writer.prices().find("tea", () -> {
			writer.prices().remove("tea");
			return 1;
		});
		assertThat(writer.keys("prices")).isEmpty();
	}

	@Test
	void slowLoadInOneCacheDelaysNoEvictionInAnother() {
		Instance a = start(Prices.class);
		Instance b = start(Prices.class);
		b.prices().findOnce("tea", () -> {
			a.prices().remove("tea");
			sync(a, b, "marks");
			return 1;
		});
		await().until(() -> b.keys("prices").isEmpty());
	}

	@Test
	void transactionAwareCacheDropsAValueThatWasEvictedRemotelyBeforeTheCommit() {
		Instance a = start(Prices.class);
		Instance b = start(Transactional.class);
		TransactionSynchronizationManager.initSynchronization();
		try {
			b.prices().find("tea", () -> 1);
			CompletableFuture.runAsync(() -> a.prices().remove("tea"), Thread.ofPlatform()::start).join();
			sync(a, b);
			TransactionSynchronizationUtils.triggerAfterCommit();
			TransactionSynchronizationUtils.triggerAfterCompletion(TransactionSynchronization.STATUS_COMMITTED);
		}
		finally {
			TransactionSynchronizationManager.clear();
		}
		assertThat(b.keys("prices")).isEmpty();
	}

	@Test
	void transactionAwareCacheIsCheckedAgainAfterItHasAppliedACommit() {
		Instance a = start(Transactional.class);
		observedTransactions().executeWithoutResult((status) -> {
			Stream.of("tea", "milk").forEach((key) -> a.prices().find(key, () -> 1));
			CompletableFuture.runAsync(() -> a.prices().remove("tea"), Thread.ofPlatform()::start).join();
		});
		assertThat(a.keys("prices")).containsOnly("milk");
	}

	@Test
	void pendingEvictionsAreDeliveredAfterAQuorumLossAndDuringShutdown() {
		Instance server = start(Prices.class);
		Instance client = start(Prices.class, "submarine.cluster.operation-timeout=1s");
		server.prices().find("tea", () -> 1);
		server.context().stop();
		IntStream.range(0, 20_000).forEach(client.cache("prices")::evict);
		if (this.instances.mode() == InBothModes.Mode.DATABASE) {
			// The other instance keeps its quorum, so the evictions need not pile up.
			client.prices().remove("tea");
		}
		server.context().start();
		sync(client, server);
		assertThat(server.keys("prices")).as("so many clear the cache").isEmpty();
		server.prices().find("tea", () -> 1);
		client.prices().remove("tea");
		client.context().close();
		await().until(() -> server.keys("prices").isEmpty());
	}

	@Test
	void changeFeedGapClearsOnlyTheSharedCaches() {
		Instance server = start(Prices.class, "submarine.cluster.feed.max-items=1000");
		Instance away = start(Prices.class);
		away.prices().find("tea", () -> 1);
		away.cache("private").put("tea", 1);
		away.context().stop();
		Transaction many = Transaction.create();
		IntStream.range(0, 100).forEach((i) -> many.thenPut("k" + i, i));
		IntStream.range(0, 30).forEach((i) -> server.context().getBean(Cluster.class).metadata().commit(many));
		away.context().start();
		await().until(() -> away.keys("prices").isEmpty());
		assertThat(away.keys("private")).containsOnly("tea");
	}

	@Test
	void nestedCacheManagersDoNotEchoAnEvictionToItsSender() {
		Instance a = start(TwoManagers.class);
		Instance b = start(TwoManagers.class);
		a.prices().update("tea", 2);
		sync(a, b);
		b.prices().find("tea", () -> 2);
		sync(b, a);
		assertThat(a.keys("prices")).containsOnly("tea");
	}

	@Test
	void failingCacheManagerDoesNotPreventEvictionInOtherCacheManagers() {
		Instance a = start(Prices.class);
		Instance b = start(BrokenManager.class);
		b.prices().find("tea", () -> 1);
		a.prices().remove("tea");
		await().until(() -> b.keys("prices").isEmpty());
	}

	@Test
	void evictionQueueRetriesAFailedBatchAndPreservesTheOrder() {
		List<Eviction> sent = IntStream.range(0, 1000).mapToObj((i) -> Eviction.of("prices", i)).toList();
		List<Eviction> published = new CopyOnWriteArrayList<>();
		AtomicInteger attempts = new AtomicInteger();
		EvictionQueue outbox = new EvictionQueue();
		sent.forEach(outbox::add);
		outbox.start("outbox", (batch) -> {
			if (attempts.incrementAndGet() == 2) {
				throw new IllegalStateException("an observation handler failed");
			}
			published.addAll(batch);
		});
		outbox.stop();
		assertThat(attempts).hasValueGreaterThan(2);
		assertThat(published).isEqualTo(sent);
	}

	@Test
	void missThatIsReportedThroughAFutureMakesTheNextPutALoad() {
		Instance a = start(Prices.class);
		Instance b = start(Prices.class);
		b.prices().find("tea", () -> 1);
		Cache asynchronous = new ConcurrentMapCache("prices") {

			@Override
			public CompletableFuture<?> retrieve(Object key) {
				return CompletableFuture.completedFuture(get(key));
			}

		};
		Cache cache = new SharedCache(asynchronous, a.context().getBean(CacheEvictions.class));
		new AbstractCacheInvoker(new SimpleCacheErrorHandler()) {

			void load() {
				assertThat(doRetrieve(cache, "tea").join()).isNull();
				doPut(cache, "tea", 1);
			}

		}.load();
		sync(a, b);
		assertThat(b.keys("prices")).containsOnly("tea");
	}

	@Test
	void evictionIsRepeatedEverywhereAfterAReactiveTransaction() {
		Instance a = start(Prices.class);
		Instance b = start(Prices.class);
		TransactionExecution transaction = new SimpleTransactionStatus();
		ReactiveTransactions.opened(transaction);
		try {
			a.prices().remove("tea");
			sync(a, b);
			Stream.of(a, b).forEach((each) -> each.prices().find("tea", () -> 1));
		}
		finally {
			ReactiveTransactions.closed(transaction, true);
		}
		await().until(() -> a.keys("prices").isEmpty() && b.keys("prices").isEmpty());
	}

	@Test
	void tooManyEvictionsDuringAReactiveTransactionClearTheCache() {
		Instance a = start(Prices.class);
		a.prices().find("tea", () -> 1);
		TransactionExecution transaction = new SimpleTransactionStatus();
		ReactiveTransactions.opened(transaction);
		try {
			IntStream.rangeClosed(0, 1000).forEach(a.cache("prices")::evict);
			assertThat(a.keys("prices")).containsOnly("tea");
		}
		finally {
			ReactiveTransactions.closed(transaction, true);
		}
		await().until(() -> a.keys("prices").isEmpty());
	}

	@Test
	void valueLoadedDuringAReactiveTransactionIsEvictedOnlyByARollback() {
		Instance a = start(Prices.class);
		for (boolean committed : List.of(true, false)) {
			TransactionExecution transaction = new SimpleTransactionStatus();
			ReactiveTransactions.opened(transaction);
			try {
				a.prices().find(committed ? "tea" : "milk", () -> 1);
			}
			finally {
				ReactiveTransactions.closed(transaction, committed);
			}
		}
		await().untilAsserted(() -> assertThat(a.keys("prices")).containsOnly("tea"));
	}

	@Test
	void cachesAreClearedWhenAMemberCrashesButNotWhenItLeaves() {
		Instance a = start(Prices.class);
		Instance b = start(Prices.class);
		ClusterMember member = new ClusterMember("crashing", ClusterMember.Kind.CLIENT, "submarine-server", "localhost",
				0, null, ClusterMember.State.UP, 1, Instant.EPOCH, Map.of());
		a.prices().find("tea", () -> 1);
		Stream.of(Kind.JOINED, Kind.LEFT, Kind.JOINED)
			.forEach((kind) -> a.context().publishEvent(new MemberEvent(kind, member, 1)));
		sync(b, a);
		assertThat(a.keys("prices")).containsOnly("tea");
		for (Kind crash : List.of(Kind.JOINED, Kind.LOST)) {
			a.prices().find("tea", () -> 1);
			a.context().publishEvent(new MemberEvent(crash, member, 1));
			await().until(() -> a.keys("prices").isEmpty());
		}
	}

	@Test
	void cacheIsBypassedWhileTheInstanceIsDisconnected() {
		Instance instance = start(Prices.class);
		instance.prices().find("tea", () -> 1);
		instance.context().stop();
		assertThat(instance.prices().find("tea", () -> 2)).isEqualTo(2);
	}

	@Test
	void holderOfALockDoesNotReadValuesThatWereCachedBeforeIt() {
		Instance a = start(Prices.class);
		a.prices().find("tea", () -> 1);
		for (int price : List.of(2, 3)) {
			try (ClusterLock lock = a.context().getBean(ClusterLocks.class).acquire("tea")) {
				Runnable unbind = ThreadLocks.bind(lock);
				assertThat(a.prices().find("tea", () -> price)).isEqualTo(price);
				assertThat(a.prices().find("tea", () -> 0)).isEqualTo(price);
				unbind.run();
			}
		}
	}

	@Test
	void putAfterAMissThroughTheCacheInterfaceInvalidatesOtherInstances() {
		Instance a = start(Prices.class);
		Instance b = start(Prices.class);
		b.prices().find("tea", () -> 1);
		Cache cache = a.cache("prices");
		assertThat(cache.get("tea")).isNull();
		cache.put("tea", 2);
		sync(a, b);
		assertThat(b.keys("prices")).isEmpty();
		assertThat(a.keys("prices")).containsOnly("tea");
	}

	@Test
	void listedCacheCanBeCastToCaffeineCache() {
		Instance a = start(Prices.class);
		Instance b = start(Prices.class);
		a.prices().find("tea", () -> 1);
		b.prices().find("tea", () -> 1);
		CaffeineCache cache = (CaffeineCache) a.cache("prices");
		assertThat(cache.getNativeCache().asMap()).containsOnlyKeys("tea");
		cache.evict("tea");
		await().until(() -> b.keys("prices").isEmpty());
	}

	private record Instance(ConfigurableApplicationContext context) {

		Prices prices() {
			return this.context.getBean(Prices.class);
		}

		Cache cache(String name) {
			return this.context.getBean(CacheManager.class).getCache(name);
		}

		Set<Object> keys(String name) {
			return Set.copyOf(
					((com.github.benmanes.caffeine.cache.Cache<?, ?>) cache(name).getNativeCache()).asMap().keySet());
		}

	}

	@EnableCaching
	static class Prices {

		@Bean
		static MeterRegistry meters() {
			return new SimpleMeterRegistry();
		}

		@Cacheable(cacheNames = "prices", key = "#key")
		public int find(Object key, IntSupplier database) {
			return database.getAsInt();
		}

		@Cacheable(cacheNames = "prices", key = "#key", sync = true)
		public int findOnce(Object key, IntSupplier database) {
			return database.getAsInt();
		}

		@CachePut(cacheNames = "prices", key = "#key")
		public int update(Object key, int price) {
			return price;
		}

		@CacheEvict("prices")
		public void remove(Object key) {
		}

	}

	static class OtherProvider extends Prices {

		@Bean
		static MapMeters mapMeters() {
			return new MapMeters();
		}

	}

	static class MapMeters implements CacheMeterBinderProvider<ConcurrentMapCache> {

		@Override
		public MeterBinder getMeterBinder(ConcurrentMapCache cache, Iterable<io.micrometer.core.instrument.Tag> tags) {
			return (meters) -> meters.gaugeMapSize("entries", Tags.concat(tags, "cache", cache.getName()),
					cache.getNativeCache());
		}

	}

	static class Transactional extends Prices {

		@Bean
		static CacheManager manager() {
			return new TransactionAwareCacheManagerProxy(new CaffeineCacheManager());
		}

	}

	static class ConfiguredManager extends Prices {

		@Bean
		static CachingConfigurer configurer() {
			return new CachingConfigurer() {

				@Override
				public CacheManager cacheManager() {
					return new CaffeineCacheManager();
				}

			};
		}

	}

	static class ResolverBean extends Prices {

		@Bean
		static CacheResolver own() {
			return new SimpleCacheResolver(new CaffeineCacheManager());
		}

		@Override
		@Cacheable(cacheNames = "prices", key = "#key", cacheResolver = "own")
		public int find(Object key, IntSupplier database) {
			return database.getAsInt();
		}

	}

	static class BrokenManager extends Prices {

		@Bean
		static CacheManager broken() {
			return new Unreachable();
		}

		@Bean
		@Primary
		@DependsOn("broken")
		static CacheManager working() {
			return new CaffeineCacheManager();
		}

	}

	static class Unreachable extends CaffeineCacheManager {

		@Override
		public Collection<String> getCacheNames() {
			if (Thread.currentThread().getName().startsWith("cluster-")) {
				throw new IllegalStateException("cannot be reached");
			}
			return List.of();
		}

	}

	static class TwoManagers extends Prices {

		@Bean
		static CaffeineCacheManager inner() {
			return new CaffeineCacheManager();
		}

		@Bean
		@Primary
		static CacheManager outer(CaffeineCacheManager inner) {
			return new TransactionAwareCacheManagerProxy(inner);
		}

	}

}
