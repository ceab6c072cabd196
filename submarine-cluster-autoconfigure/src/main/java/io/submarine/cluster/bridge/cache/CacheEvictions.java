package io.submarine.cluster.bridge.cache;

import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Connects the cache managers of this process with those of the others: sends the
 * evictions of the listed caches, and applies those that it receives. Thread-safe.
 */
final class CacheEvictions implements BeanPostProcessor, SmartInitializingSingleton, DisposableBean,
		WatchListener<ClusterEvent<Eviction.Batch>> {

	private static final Logger logger = LoggerFactory.getLogger(CacheEvictions.class);

	private static final boolean TRANSACTIONS = ClassUtils.isPresent(
			"org.springframework.transaction.support.TransactionSynchronizationManager",
			CacheEvictions.class.getClassLoader());

	/** One manager may use the caches of another. They must not send an eviction back. */
	private static final ThreadLocal<Boolean> localOnly = new ThreadLocal<>();

	private final String sender = UUID.randomUUID().toString();

	private final Set<String> names;

	/** Empty for a mock of the cluster, which has no events. */
	private final Supplier<Optional<ClusterEventPublisher>> events;

	private final List<CacheManager> managers = new CopyOnWriteArrayList<>();

	private final EvictionQueue outbox = new EvictionQueue();

	/** One for each cache: an eviction waits while a value is loaded for its key. */
	private final Map<String, EvictionQueue> inboxes;

	/** Counts the changes, made here or received, by the hash codes of their keys. */
	private final AtomicLongArray changes = new AtomicLongArray(1024);

	private final Set<String> warned = ConcurrentHashMap.newKeySet();

	CacheEvictions(Set<String> names, Supplier<Optional<ClusterEventPublisher>> events) {
		this.names = names;
		this.events = events;
		this.inboxes = names.stream().collect(Collectors.toMap((name) -> name, (name) -> new EvictionQueue()));
	}

	/** Returns a subclass, because applications inject managers by their classes. */
	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (!(bean instanceof CacheManager manager)) {
			return bean;
		}
		this.managers.add(manager);
		ProxyFactory proxy = new ProxyFactory(manager);
		proxy.setProxyTargetClass(!Modifier.isFinal(manager.getClass().getModifiers()));
		proxy.addAdvice((MethodInterceptor) (call) -> {
			Object result = call.proceed();
			if (call.getMethod().getName().equals("resetCaches")) {
				this.names.stream().map(Eviction::ofAll).forEach(this::send);
			}
			return (result instanceof Cache cache && call.getMethod().getReturnType() == Cache.class
					&& this.names.contains(cache.getName())) ? new SharedCache(cache, this) : result;
		});
		return proxy.getProxy();
	}

	@Override
	public void afterSingletonsInstantiated() {
		if (this.managers.isEmpty()) {
			logger.warn(
					"submarine.cluster.caches lists {}, but there is no CacheManager bean yet. Only the caches of such beans are evicted on other instances",
					this.names);
		}
		this.events.get().ifPresent(this::connect);
	}

	private void connect(ClusterEventPublisher events) {
		this.inboxes.forEach(
				(name, inbox) -> inbox.start("cluster-cache-" + name, (evictions) -> evictions.forEach(this::apply)));
		// From the beginning: caches may be filled before the cluster answers.
		events.subscribe(Eviction.Batch.class, this, WatchOptions.after(0));
		this.outbox.start("cluster-cache-evictions",
				(evictions) -> events.publish(new Eviction.Batch(this.sender, evictions)));
	}

	@Override
	public void destroy() {
		this.outbox.stop();
		this.inboxes.values().forEach(EvictionQueue::stop);
	}

	void send(String cache, Object key) {
		Eviction eviction = Eviction.of(cache, key);
		if (eviction.key() == null && this.warned.add(cache)) {
			logger.warn(
					"A change of a key of {} clears all of cache '{}' on the other instances."
							+ " To evict single entries, use short keys made of String, Long, Integer, Boolean or UUID",
					key.getClass(), cache);
		}
		send(eviction);
	}

	void send(Eviction eviction) {
		if (!isLocalOnly()) {
			this.outbox.add(eviction);
			// Until the commit, other instances can load the old value again.
			afterTransaction((committed) -> this.outbox.add(eviction));
		}
	}

	/**
	 * The task learns whether it was committed. Does nothing outside of a transaction.
	 */
	static void afterTransaction(Consumer<Boolean> task) {
		if (TRANSACTIONS) {
			AfterTransaction.register(task);
		}
	}

	/**
	 * Makes the loads in flight drop their values; those of all keys if the key is null.
	 */
	void changed(String cache, @Nullable Object key) {
		this.changes.incrementAndGet(slot(cache, key));
	}

	/** A number that changes with each change of the key. */
	long version(String cache, Object key) {
		return this.changes.get(slot(cache, key)) + this.changes.get(slot(cache, null));
	}

	private int slot(String cache, @Nullable Object key) {
		return Math.floorMod(Objects.hash(cache, key), this.changes.length());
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
		logger.warn("An eviction of another instance cannot be read, so the caches {} are cleared", this.names, error);
		clearAll();
	}

	private void clearAll() {
		this.names.stream().map(Eviction::ofAll).forEach(this::receive);
	}

	private void receive(Eviction eviction) {
		changed(eviction.cache(), eviction.toKey());
		Objects.requireNonNull(this.inboxes.get(eviction.cache())).add(eviction);
	}

	private void apply(Eviction eviction) {
		Object key = eviction.toKey();

		for (CacheManager manager : this.managers) {
			try {
				evict(manager, eviction.cache(), key);
			}
			catch (RuntimeException ex) {
				logger.error("Cache '{}' of {} may serve old values: an eviction of another instance failed",
						eviction.cache(), manager, ex);
			}
		}
	}

	private static void evict(CacheManager manager, String name, @Nullable Object key) {
		// Asking for an unknown cache would create it.
		Cache cache = manager.getCacheNames().contains(name) ? manager.getCache(name) : null;
		if (cache != null) {
			locally((key != null) ? () -> cache.evictIfPresent(key) : cache::invalidate);
		}
	}

	static boolean isLocalOnly() {
		return localOnly.get() != null;
	}

	static void locally(Runnable change) {
		localOnly.set(true);
		try {
			change.run();
		}
		finally {
			localOnly.remove();
		}
	}

	/** A class of its own, because its library is optional. */
	private record AfterTransaction(Consumer<Boolean> task) implements TransactionSynchronization {

		static void register(Consumer<Boolean> task) {
			if (TransactionSynchronizationManager.isSynchronizationActive()) {
				TransactionSynchronizationManager.registerSynchronization(new AfterTransaction(task));
			}
		}

		@Override
		public void afterCompletion(int status) {
			this.task.accept(status == STATUS_COMMITTED);
		}

	}

}
