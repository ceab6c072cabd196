package io.submarine.cluster.internal.integration.cache;

import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.internal.event.ClusterEventTemplate;
import io.submarine.cluster.internal.lock.ThreadLocks;
import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import io.submarine.cluster.internal.support.caller.ReactiveTransactions;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.member.MemberEvent;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.context.event.EventListener;

/**
 * Propagates cache evictions between this instance and the other instances. Publishes the
 * local evictions of the caches that are listed in {@code submarine.cluster.caches}, and
 * applies the evictions that other instances publish. Thread-safe.
 */
final class CacheEvictions implements BeanPostProcessor, BeanFactoryInitializer<ListableBeanFactory>,
		SmartInitializingSingleton, DisposableBean, WatchListener<ClusterEvent<Eviction.Batch>> {

	private static final Logger logger = Loggers.get(CacheEvictions.class);

	/**
	 * Set while the current thread performs an eviction that must not be published. A
	 * cache manager can delegate to the caches of another, proxied manager, which would
	 * otherwise send a received eviction back to the cluster.
	 */
	private static final ScopedValue<Boolean> LOCAL_ONLY = ScopedValue.newInstance();

	/** The version of each cache name and key at the thread's last miss, oldest first. */
	private static final ThreadLocal<SequencedMap<List<Object>, Long>> misses = ThreadLocal
		.withInitial(LinkedHashMap::new);

	private static final int MAX_MISSES_PER_THREAD = 1_000;

	private static final int MAX_KEYS_PER_LOCK = 10_000;

	private final String sender = UUID.randomUUID().toString();

	private final Set<String> names;

	/**
	 * Supplies the event publisher. The result is empty if the cluster is a mock, which
	 * does not support events.
	 */
	private final Supplier<Optional<ClusterEventTemplate>> events;

	private final List<CacheManager> managers = new CopyOnWriteArrayList<>();

	/**
	 * The listed caches that a resolver has found outside of the manager beans. They are
	 * keyed by their native cache, because a resolver may create a decorator per call.
	 */
	private final Map<String, Map<Object, Cache>> resolved = new ConcurrentHashMap<>();

	private final EvictionQueue outgoing = new EvictionQueue();

	/**
	 * The queues of received evictions, by cache name. Each cache has a separate queue,
	 * because an eviction can block while a value is being loaded for the same key and
	 * must not delay other caches.
	 */
	private final Map<String, EvictionQueue> inboxes;

	final KeyVersions versions = new KeyVersions();

	/** The cache names and keys that have been read under each lock. */
	private final Map<ClusterLock, Set<List<Object>>> readUnderLock = Collections.synchronizedMap(new WeakHashMap<>());

	private final LogLimiter keyWarning = new LogLimiter();

	private final LostMembers lostMembers;

	private volatile @Nullable ClusterEventTemplate publisher;

	CacheEvictions(Set<String> names, Supplier<Optional<ClusterEventTemplate>> events) {
		this.names = names;
		this.events = events;
		this.inboxes = names.stream().collect(Collectors.toMap((name) -> name, (name) -> new EvictionQueue()));
		// Instances that start later do not know that a member is missing.
		this.lostMembers = new LostMembers(Scheduler.SYSTEM, this::clearAll,
				() -> names.stream().map(Eviction::ofAll).forEach(this::evictEverywhere));
	}

	/**
	 * Wraps each {@link CacheManager} and {@link CacheResolver} bean in a proxy that
	 * returns a {@link SharedCache} for the listed caches. The proxy is a subclass where
	 * possible, because applications may inject such a bean by its concrete class.
	 */
	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (bean instanceof CacheManager manager) {
			this.managers.add(manager);
		}
		else if (!(bean instanceof CacheResolver)) {
			return bean;
		}
		ProxyFactory proxy = new ProxyFactory(bean);
		proxy.setProxyTargetClass(!Modifier.isFinal(bean.getClass().getModifiers()));
		proxy.addAdvice((MethodInterceptor) (call) -> {
			Object result = call.proceed();
			if (call.getMethod().getName().equals("resolveCaches") && result instanceof Collection<?> caches) {
				return caches.stream().map((cache) -> share((Cache) cache)).toList();
			}
			if (call.getMethod().getName().equals("resetCaches")) {
				this.names.stream().map(Eviction::ofAll).forEach(this::send);
			}
			return (result instanceof Cache cache && call.getMethod().getReturnType() == Cache.class
					&& this.names.contains(cache.getName())) ? SharedCache.of(cache, this) : result;
		});
		return proxy.getProxy();
	}

	/**
	 * A {@code CachingConfigurer} can supply a manager or resolver that is not a bean.
	 */
	@Override
	public void initialize(ListableBeanFactory beans) {
		for (CacheAspectSupport aspect : beans.getBeansOfType(CacheAspectSupport.class, false, false).values()) {
			CacheResolver resolver = aspect.getCacheResolver();
			if (resolver != null) {
				aspect.setCacheResolver((call) -> resolver.resolveCaches(call).stream().map(this::share).toList());
			}
		}
	}

	private Cache share(Cache cache) {
		if (SharedCache.isShared(cache) || !this.names.contains(cache.getName())) {
			return cache;
		}
		this.resolved.computeIfAbsent(cache.getName(), (name) -> Collections.synchronizedMap(new IdentityHashMap<>()))
			.putIfAbsent(cache.getNativeCache(), cache);
		return SharedCache.of(cache, this);
	}

	@Override
	public void afterSingletonsInstantiated() {
		if (this.managers.isEmpty()) {
			logger.warn("submarine.cluster.caches lists the caches {}, but no CacheManager bean has been created "
					+ "yet. Evictions are propagated to other instances only for caches that are obtained from "
					+ "such a bean or through Spring's cache annotations. For other caches, publish a cluster event.",
					this.names);
		}
		this.events.get().ifPresent(this::connect);
	}

	private void connect(ClusterEventTemplate events) {
		this.publisher = events;
		this.inboxes.forEach(
				(name, inbox) -> inbox.start("cluster-cache-" + name, (evictions) -> evictions.forEach(this::apply)));
		// Subscribe from the first revision. The caches may be populated before the
		// cluster responds, and evictions that are published in the meantime must not be
		// missed.
		events.subscribe(Eviction.Batch.class, this, WatchOptions.of(WatchOptions.after(0),
				WatchOptions.executor(Scheduler.SYSTEM.newPool("cluster-cache-feed", 1))));
		this.outgoing.start("cluster-cache-evictions",
				(evictions) -> events.immediately().publish(new Eviction.Batch(this.sender, evictions)));
	}

	@Override
	public void destroy() {
		this.lostMembers.stop();
		this.outgoing.stop();
		this.inboxes.values().forEach(EvictionQueue::stop);
	}

	void send(String cache, Object key) {
		Eviction eviction = Eviction.of(cache, key);
		if (eviction.key() == null && this.keyWarning.onceFor(cache)) {
			logger.warn("A cache key of {} cannot be sent to other instances, so changing its entry clears the "
					+ "entire cache '{}' on those instances. To evict individual entries, use short keys that "
					+ "consist of String, Long, Integer, Boolean or UUID values.", key.getClass(), cache);
		}
		send(eviction);
	}

	void send(Eviction eviction) {
		if (!isLocalOnly()) {
			if (CurrentTransaction.frame() == null) {
				// The change may belong to any of the open reactive transactions.
				ReactiveTransactions.afterEach(new Repeat(this, eviction, false),
						new Repeat(this, Eviction.ofAll(eviction.cache()), false));
			}
			this.outgoing.add(eviction);
			// Send the eviction again after the transaction, because other instances can
			// reload the old value until the transaction commits. A row in the outbox
			// survives a crash, but not a rollback.
			ClusterEventTemplate events = this.publisher;
			boolean stored = events != null && events.storeEviction(new Eviction.Batch(this.sender, List.of(eviction)));
			PendingCorrections.once((committed) -> {
				if (!(stored && committed)) {
					this.outgoing.add(eviction);
				}
			});
		}
	}

	/**
	 * Evicts a loaded value if any of the open reactive transactions is rolled back,
	 * because the value may contain that transaction's changes.
	 */
	void loaded(String cache, Object key) {
		if (ReactiveTransactions.isAnyOpen() && CurrentTransaction.frame() == null) {
			ReactiveTransactions.afterEach(new Repeat(this, Eviction.of(cache, key), true),
					new Repeat(this, Eviction.ofAll(cache), true));
		}
	}

	void missed(String cache, Object key) {
		SequencedMap<List<Object>, Long> own = misses.get();
		own.put(List.of(this.sender, cache, key), this.versions.ofLoad(cache, key));
		if (own.size() > MAX_MISSES_PER_THREAD) {
			own.pollFirstEntry();
		}
	}

	@Nullable Long takeMiss(String cache, Object key) {
		return misses.get().remove(List.of(this.sender, cache, key));
	}

	/**
	 * Returns whether the cached value may be older than a lock of the current thread.
	 * The evictions of the previous holder can arrive after the lock, or be lost with
	 * that holder, so such a value must be loaded again.
	 */
	boolean isFirstReadUnderLock(String cache, Object key) {
		boolean first = false;
		Set<ClusterLock> locks = ThreadLocks.all();
		// A lost lock protects nothing, and stays with its thread if it is never closed.
		locks.removeIf(ThreadLocks::wasLost);
		for (ClusterLock lock : locks) {
			Set<List<Object>> read = this.readUnderLock.computeIfAbsent(lock,
					(absent) -> ConcurrentHashMap.newKeySet());
			List<Object> entry = List.of(cache, key);
			first |= (read.size() < MAX_KEYS_PER_LOCK) ? read.add(entry) : !read.contains(entry);
		}
		if (first) {
			this.versions.discardLoads(cache, key);
		}
		return first;
	}

	/** Returns whether evictions of other instances may be overdue. */
	boolean isBehind() {
		ClusterEventTemplate events = this.publisher;
		return events != null && events.isBehind();
	}

	@Override
	public void onNext(ClusterEvent<Eviction.Batch> event) {
		if (!this.sender.equals(event.payload().sender())) {
			event.payload()
				.evictions()
				.stream()
				.filter((eviction) -> this.names.contains(eviction.cache()))
				.forEach(this::receive);
		}
	}

	@Override
	public void onGap(FeedGap gap) {
		clearAll();
	}

	@Override
	public void onError(Throwable error) {
		logger.warn("Cannot read an eviction event from another instance. The caches {} are cleared to avoid "
				+ "serving stale values.", this.names, error);
		clearAll();
	}

	@EventListener
	void onMember(MemberEvent event) {
		this.lostMembers.onMember(event);
	}

	private void clearAll() {
		this.names.stream().map(Eviction::ofAll).forEach(this::receive);
	}

	private void receive(Eviction eviction) {
		this.versions.changed(eviction.cache(), eviction.toKey());
		Objects.requireNonNull(this.inboxes.get(eviction.cache())).add(eviction);
	}

	private void apply(Eviction eviction) {
		String name = eviction.cache();
		for (CacheManager manager : this.managers) {
			// Check the name first, because getCache may create a cache that does not
			// exist yet.
			evict(eviction, manager, () -> manager.getCacheNames().contains(name) ? manager.getCache(name) : null);
		}
		for (Cache cache : this.resolved.getOrDefault(name, Map.of()).values().toArray(new Cache[0])) {
			evict(eviction, "a CacheResolver", () -> cache);
		}
	}

	private static void evict(Eviction eviction, Object owner, Supplier<@Nullable Cache> lookup) {
		Object key = eviction.toKey();
		try {
			Cache cache = lookup.get();
			if (cache != null) {
				locally((key != null) ? () -> cache.evictIfPresent(key) : cache::invalidate);
			}
		}
		catch (RuntimeException ex) {
			logger.error("Cache '{}' of {} may serve stale values because an eviction received from another "
					+ "instance could not be applied", eviction.cache(), owner, ex);
		}
	}

	static boolean isLocalOnly() {
		return LOCAL_ONLY.isBound();
	}

	static void locally(Runnable change) {
		ScopedValue.where(LOCAL_ONLY, true).run(change);
	}

	private void evictEverywhere(Eviction eviction) {
		receive(eviction);
		this.outgoing.add(eviction);
	}

	private record Repeat(CacheEvictions evictions, Eviction eviction, boolean load) implements Consumer<Boolean> {

		@Override
		public void accept(Boolean committed) {
			if (!this.load) {
				this.evictions.evictEverywhere(this.eviction);
			}
			else if (!committed) {
				this.evictions.receive(this.eviction);
			}
		}

	}

}
