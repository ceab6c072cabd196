package io.submarine.cluster.internal.event;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventListenerRegistry;
import io.submarine.cluster.event.DeadLetter;
import io.submarine.cluster.internal.support.classpath.BeanMethods;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.ScopeNotActiveException;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationEventPublisherAware;
import org.springframework.context.Lifecycle;
import org.springframework.util.ClassUtils;

/**
 * Manages all cluster event listeners of this instance. Creates a listener for each
 * {@link ClusterEventListener} method, and starts and stops the listeners with the
 * application context. Startup fails if a listener method could never be called.
 * Thread-safe.
 */
public final class ClusterEventListeners extends PhasedLifecycle implements ClusterEventListenerRegistry,
		BeanPostProcessor, BeanFactoryAware, ApplicationEventPublisherAware, SmartInitializingSingleton {

	private static final Logger logger = Loggers.get(ClusterEventListener.class);

	/**
	 * A post-processor is created before the application's beans. Those can load state
	 * long before their listeners start, and must not miss the events in between.
	 */
	private final long created = Clock.SYSTEM.nanoTime();

	private final Map<String, ListenerContainer> listeners = new ConcurrentSkipListMap<>();

	/**
	 * The class of each bean by bean name, recorded before the bean is wrapped in a
	 * proxy. Set to null once all singletons have been instantiated.
	 */
	private volatile @Nullable Map<String, Class<?>> types = new ConcurrentHashMap<>();

	private @Nullable ConfigurableListableBeanFactory beanFactory;

	private ApplicationEventPublisher results = (event) -> {
	};

	private ObserverFactory observers = (cluster, listener, lag) -> ListenerObserver.NONE;

	/**
	 * Creates an empty registry.
	 * @param phase the lifecycle phase in which the listeners start, which must be later
	 * than the phase of the cluster client
	 */
	public ClusterEventListeners(int phase) {
		super(phase);
	}

	/**
	 * Returns whether a class has listener methods. Beans of such a class must be
	 * excluded from lazy initialization.
	 * @param type the bean class
	 * @return {@code true} if any method is annotated with {@link ClusterEventListener}
	 */
	public static boolean isListener(Class<?> type) {
		return !methods(ClassUtils.getUserClass(type)).isEmpty();
	}

	private static Set<Method> methods(Class<?> type) {
		try {
			return BeanMethods.annotatedWith(type, ClusterEventListener.class);
		}
		catch (IllegalStateException ex) {
			// A method signature refers to a class that is not on the classpath. Such a
			// bean is never created, so it can be ignored.
			logger.debug("Cannot inspect {} for @ClusterEventListener methods", type, ex);
			return Set.of();
		}
	}

	@Override
	public void setBeanFactory(BeanFactory beanFactory) {
		this.beanFactory = (ConfigurableListableBeanFactory) beanFactory;
	}

	@Override
	public void setApplicationEventPublisher(ApplicationEventPublisher publisher) {
		this.results = publisher;
	}

	@Override
	public Object postProcessBeforeInitialization(Object bean, String beanName) {
		Map<String, Class<?>> known = this.types;
		if (known != null) {
			known.put(beanName, bean.getClass());
		}
		return bean;
	}

	@Override
	public void afterSingletonsInstantiated() {
		ConfigurableListableBeanFactory beans = beans();
		Map<String, Class<?>> known = Objects.requireNonNullElse(this.types, Map.of());
		this.types = null;
		List<ListenerMethod> found = new ArrayList<>();
		for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
			Class<?> type = known.get(name);
			type = (type != null && !FactoryBean.class.isAssignableFrom(type)) ? type : beans.getType(name, false);
			// Skip scoped proxies. The target of a scoped proxy is a separate bean,
			// which this loop visits under its own name.
			if (type != null && !ScopedObject.class.isAssignableFrom(type) && isListener(type)) {
				checkScope(name, beans);
				found.addAll(methods(name, ClassUtils.getUserClass(type), beans));
			}
		}
		if (found.isEmpty() || clusters().isEmpty()) {
			return;
		}
		ListenerIds ids = new ListenerIds(found);
		Map<String, List<ListenerMethod>> shared = new LinkedHashMap<>();
		for (ListenerMethod method : found) {
			if (method.order() != null) {
				shared.computeIfAbsent(ids.of(method), (id) -> new ArrayList<>()).add(method);
			}
			else {
				add(ids.of(method), List.of(method));
			}
		}
		shared.forEach(this::add);
	}

	private ConfigurableListableBeanFactory beans() {
		return Objects.requireNonNull(this.beanFactory, "The bean factory has not been set");
	}

	private List<EventSource> clusters() {
		return beans().getBeanProvider(EventSource.class).stream().toList();
	}

	/**
	 * Fails if the bean's scope is not active on the current thread. Like the current
	 * thread, the threads that deliver events have no web request or session, so they
	 * would not be able to obtain the bean either.
	 */
	private static void checkScope(String name, ConfigurableListableBeanFactory beans) {
		if (!beans.isSingleton(name) && !beans.isPrototype(name)) {
			try {
				beans.getBean(name);
			}
			catch (ScopeNotActiveException ex) {
				throw new IllegalStateException(
						("The @ClusterEventListener methods of bean '%s' would never be called because its scope "
								+ "'%s' is not active on the threads that deliver cluster events. Move the methods to a "
								+ "singleton bean.")
							.formatted(name, beans.getMergedBeanDefinition(name).getScope()),
						ex);
			}
		}
	}

	private List<ListenerMethod> methods(String name, Class<?> type, ConfigurableListableBeanFactory beans) {
		String seen = ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name;
		List<ListenerMethod> all = methods(type).stream()
			.map((method) -> new ListenerMethod(beans, this.results, seen, type, method))
			.toList();
		List<ListenerMethod> gapMethods = all.stream().filter(ListenerMethod::isGapMethod).toList();
		List<ListenerMethod> listeners = all.stream().filter((method) -> !method.isGapMethod()).toList();
		if (listeners.isEmpty()) {
			throw new IllegalStateException(
					("Listener method %s would never be called. A FeedGap method is notified when other "
							+ "listener methods of the same bean miss events, but this bean has no other listener "
							+ "methods. Move the method to the bean that handles the events.")
						.formatted(gapMethods.get(0).method));
		}
		listeners.forEach((method) -> method.callAfterGap(gapMethods));
		return listeners;
	}

	private void add(String id, List<ListenerMethod> methods) {
		ListenerMethod first = methods.get(0);
		ListenerTarget target = (first.order() != null) ? new OrderedMethods(id, methods) : first;
		String autoStartup = first.resolve(first.annotation.autoStartup());
		ListenerContainer.Options options = new ListenerContainer.Options(first.annotation.ownEvents(),
				autoStartup.isEmpty() || Boolean.parseBoolean(autoStartup), true);
		String selected = first.resolve(first.annotation.cluster());
		String name = selected.isEmpty() ? beans().getBean(Cluster.class).name() : selected;
		Optional<EventSource> source = clusters().stream().filter((cluster) -> cluster.name().equals(name)).findFirst();
		if (source.isEmpty() && !selected.isEmpty()) {
			throw new IllegalArgumentException(
					("Listener '%s' is configured for cluster '%s', but this instance does not belong to that "
							+ "cluster. Check the 'cluster' attribute of @ClusterEventListener.")
						.formatted(id, name));
		}
		// If there is no source, the application has replaced the primary Cluster bean,
		// for example with a mock, and the listener is not created.
		source.map((cluster) -> new ListenerContainer(id, cluster.events(), target, options))
			.ifPresent((listener) -> add(options.autoStartup() ? listener.receivingSince(this.created) : listener));
	}

	private synchronized void add(ListenerContainer listener) {
		if (this.listeners.putIfAbsent(listener.id, listener) != null) {
			throw new IllegalArgumentException(
					("Two listeners have the same ID '%s'. Give one of them a different ID, or annotate both "
							+ "methods with @Order so that they share one listener.")
						.formatted(listener.id));
		}
		observe(listener);
		if (isRunning() && listener.autoStartup) {
			listener.start();
		}
	}

	/**
	 * Registers a function as a listener. The listener starts together with the other
	 * listeners, or immediately if they are already running. Its position is not saved to
	 * disk, so after each application restart it receives only the events that are
	 * published after it has started.
	 * @param events the event template of the cluster to listen to
	 * @param id the ID of the listener
	 * @param type the payload class to receive, including its subclasses
	 * @param function the function, which is called in the same way as a
	 * {@link ClusterEventListener} method
	 * @param <T> the type of the payloads
	 * @return the listener
	 */
	public <T> Lifecycle listen(ClusterEventTemplate events, String id, Class<T> type,
			Consumer<ClusterEvent<T>> function) {
		ListenerContainer listener = new ListenerContainer(id, events, new FunctionTarget<>(List.of(type), function),
				new ListenerContainer.Options(true, true, false));
		add(listener);
		return listener;
	}

	@Override
	public Lifecycle get(String id) {
		ListenerContainer found = this.listeners.get(id);
		if (found == null) {
			throw new IllegalArgumentException(
					"No listener has the ID '%s'. The available IDs are %s.".formatted(id, ids()));
		}
		return found;
	}

	/**
	 * Returns the IDs of all listeners.
	 * @return the IDs in sorted order
	 */
	public Set<String> ids() {
		return this.listeners.keySet();
	}

	/**
	 * Attaches an observer to every listener, including listeners that are added later.
	 * @param factory the factory that creates the observers
	 */
	public synchronized void observe(ObserverFactory factory) {
		this.observers = factory;
		this.listeners.values().forEach(this::observe);
	}

	private void observe(ListenerContainer listener) {
		listener.observe(this.observers.create(listener.cluster(), listener.id, listener::lag));
	}

	/**
	 * Returns a future that completes when all running listeners of a cluster have
	 * determined their starting positions in the change feed. The listeners receive every
	 * event that is published after that point.
	 * @param cluster the name of the cluster
	 * @return the future, which fails with a cancellation if a listener is stopped before
	 * it has determined its position
	 */
	public CompletableFuture<Void> positioned(String cluster) {
		return CompletableFuture.allOf(this.listeners.values()
			.stream()
			.filter((listener) -> listener.cluster().equals(cluster))
			.map(ListenerContainer::positioned)
			.toArray(CompletableFuture[]::new));
	}

	@Override
	public synchronized void start() {
		super.start();
		this.listeners.values().stream().filter((listener) -> listener.autoStartup).forEach(ListenerContainer::start);
	}

	/**
	 * Signals all listeners to stop and then waits for each of them, so that they shut
	 * down concurrently.
	 */
	@Override
	public void stop() {
		super.stop();
		this.listeners.values().stream().map(ListenerContainer::beginStop).toList().forEach(Runnable::run);
	}

	/**
	 * Callback interface for recording the metrics of one listener. The methods are
	 * called on the listener's thread, so they must return quickly and must not block or
	 * throw exceptions.
	 */
	public interface ListenerObserver {

		/**
		 * An observer that records nothing.
		 */
		ListenerObserver NONE = new ListenerObserver() {
		};

		/**
		 * Called when the listener has handled an event successfully.
		 * @param nanos the duration of the successful attempt, in nanoseconds
		 */
		default void delivered(long nanos) {
		}

		/**
		 * Called when a call to the listener has failed.
		 * @param nanos the duration of the failed attempt, in nanoseconds
		 */
		default void failed(long nanos) {
		}

		/**
		 * Called when a failed call to the listener is about to be retried.
		 */
		default void retried() {
		}

		/**
		 * Called when the listener has given up on an event and a {@link DeadLetter} has
		 * been published for it.
		 */
		default void deadLettered() {
		}

		/**
		 * Called when an event was skipped instead of being handled.
		 * @param reason why the event was skipped
		 */
		default void skipped(SkipReason reason) {
		}

		/**
		 * Called when the listener has missed changes that the cluster no longer retains.
		 */
		default void gap() {
		}

	}

	/**
	 * The reason why a listener skipped an event.
	 */
	public enum SkipReason {

		/**
		 * This instance published the event, and the listener is configured to ignore the
		 * instance's own events.
		 */
		OWN,

		/**
		 * The event did not satisfy the listener's condition.
		 */
		CONDITION,

		/**
		 * The event type is not registered on this instance.
		 */
		UNKNOWN_TYPE,

		/**
		 * The listener failed to handle the event, and no {@link DeadLetter} could be
		 * published for it.
		 */
		FAILED

	}

	/**
	 * Creates a {@link ListenerObserver} for each listener.
	 */
	@FunctionalInterface
	public interface ObserverFactory {

		/**
		 * Creates the observer for one listener.
		 * @param cluster the name of the cluster from which the listener receives events
		 * @param listener the ID of the listener
		 * @param lag supplies the number of changes by which the listener is behind the
		 * cluster
		 * @return the observer
		 */
		ListenerObserver create(String cluster, String listener, LongSupplier lag);

	}

	private record FunctionTarget<T>(List<Class<?>> payloads,
			Consumer<ClusterEvent<T>> function) implements ListenerTarget {

		// The cast is safe because this target receives only events whose payload is a
		// T.
		@Override
		@SuppressWarnings("unchecked")
		public void handle(ClusterEvent<?> event) {
			this.function.accept((ClusterEvent<T>) event);
		}

	}

}
