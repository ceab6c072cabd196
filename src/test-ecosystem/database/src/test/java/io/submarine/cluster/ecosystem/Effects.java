package io.submarine.cluster.ecosystem;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.task.Task;

import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Calls each feature that follows transactions, and observes the effects from a thread
 * that has no transaction. All effects of one call have the same name.
 */
@EnableCaching
class Effects {

	static final Duration LIMIT = Duration.ofSeconds(30);

	static final String CACHES = "submarine.cluster.caches=prices";

	/** Spring Modulith would run its own transactions around each event listener. */
	static final String WITHOUT_MODULITH = "spring.autoconfigure.exclude="
			+ "org.springframework.modulith.events.config.EventPublicationAutoConfiguration,"
			+ "org.springframework.modulith.events.config.EventExternalizationAutoConfiguration,"
			+ "org.springframework.modulith.events.jdbc.JdbcEventPublicationAutoConfiguration";

	static final Set<Kind> ALL = EnumSet.allOf(Kind.class);

	private final Cluster cluster;

	private final Cache cache;

	private final Received events = new Received();

	private final Received messages = new Received();

	Effects(Cluster cluster, CacheManager caches) {
		this.cluster = cluster;
		this.cache = caches.getCache("prices");
		cluster.topics().subscribe("orders", Ordered.class, this.messages::add);
	}

	@Bean
	static CacheManager cacheManager() {
		return new ConcurrentMapCacheManager();
	}

	@ClusterEventListener
	void onOrdered(Ordered event) {
		this.events.add(event);
	}

	static String newName() {
		return UUID.randomUUID().toString();
	}

	static <T> T elsewhere(Supplier<T> work) {
		return CompletableFuture.supplyAsync(work, Thread.ofVirtual()::start).join();
	}

	void enqueue(String name) {
		this.cluster.tasks().enqueue(task(name));
	}

	static Task task(String name) {
		return Task.of("ship", "parcel").id(name);
	}

	void publish(String name) {
		this.cluster.events().publishAsync(new Ordered(name)).join();
		this.cluster.topics().publish("orders", new Ordered(name));
	}

	/**
	 * Puts one entry and evicts another. The evicted entry then returns, as it does if
	 * another thread reads the old row before the commit.
	 */
	void changeCache(String name) {
		this.cache.put(name, "new");
		this.cache.evict("stale " + name);
		assertThat(entries().put("stale " + name, "old")).isNull();
	}

	boolean isCached(String name) {
		return entries().containsKey(name);
	}

	boolean isStale(String name) {
		return isCached("stale " + name);
	}

	@SuppressWarnings("unchecked")
	private Map<Object, Object> entries() {
		return (Map<Object, Object>) this.cache.getNativeCache();
	}

	void lockAndClose(String name) {
		this.cluster.locks().acquire(name).close();
	}

	boolean isLocked(String name) {
		return elsewhere(() -> this.cluster.locks().holder(name).isPresent());
	}

	void awaitUnlocked(String name) {
		awaitThat(() -> !isLocked(name));
	}

	static void awaitThat(Callable<Boolean> condition) {
		await().atMost(LIMIT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(2)).until(condition);
	}

	/** Returns the effects that have reached the cluster, and fails on duplicates. */
	Set<Kind> arrived(String name) {
		Set<Kind> arrived = EnumSet.noneOf(Kind.class);
		catchUp();
		if (this.events.contains(name)) {
			arrived.add(Kind.EVENT);
		}
		if (this.messages.contains(name)) {
			arrived.add(Kind.MESSAGE);
		}
		if (elsewhere(() -> this.cluster.tasks().find("ship", name)).isPresent()) {
			arrived.add(Kind.TASK);
		}
		return arrived;
	}

	void assertOrder(String... names) {
		catchUp();
		assertThat(this.events.names).containsSubsequence(names);
		assertThat(this.messages.names).containsSubsequence(names);
	}

	/** Waits for a marker, which follows everything that has been sent. */
	private void catchUp() {
		Ordered marker = new Ordered(newName());
		elsewhere(() -> {
			this.cluster.topics().immediately().publish("orders", marker);
			return this.cluster.events().immediately().publish(marker);
		});
		this.events.takeUntil(marker);
		this.messages.takeUntil(marker);
	}

	enum Kind {

		TASK, EVENT, MESSAGE

	}

	@ClusterEventType("ordered")
	record Ordered(String name) {
	}

	private static final class Received {

		private final BlockingQueue<Ordered> queue = new LinkedBlockingQueue<>();

		private final List<String> names = new ArrayList<>();

		void add(Ordered received) {
			this.queue.add(received);
		}

		synchronized void takeUntil(Ordered marker) {
			for (Ordered next = take(); !next.equals(marker); next = take()) {
				this.names.add(next.name());
			}
		}

		private Ordered take() {
			try {
				Ordered next = this.queue.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
				assertThat(next).as("the marker").isNotNull();
				return next;
			}
			catch (InterruptedException ex) {
				throw new IllegalStateException(ex);
			}
		}

		synchronized boolean contains(String name) {
			assertThat(this.names).doesNotHaveDuplicates();
			return this.names.contains(name);
		}

	}

}
