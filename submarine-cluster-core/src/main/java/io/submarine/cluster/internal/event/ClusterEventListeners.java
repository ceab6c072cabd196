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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
import org.springframework.context.SmartLifecycle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;

/**
 * All listeners of a process: creates one for each {@link ClusterEventListener} method,
 * starts them with the application, and stops them. A method that could never be called
 * fails the start. Thread-safe.
 */
public final class ClusterEventListeners implements ClusterEventListenerRegistry, BeanPostProcessor, BeanFactoryAware,
		ApplicationEventPublisherAware, SmartInitializingSingleton, SmartLifecycle {

	private static final Logger logger = LoggerFactory.getLogger(ClusterEventListener.class);

	private final int phase;

	private final Map<String, ListenerContainer> listeners = new ConcurrentSkipListMap<>();

	/** The classes of beans before any proxy hides them. Not needed after the start. */
	private volatile @Nullable Map<String, Class<?>> types = new ConcurrentHashMap<>();

	private @Nullable ConfigurableListableBeanFactory beanFactory;

	private ApplicationEventPublisher results = (event) -> {
	};

	private ObserverFactory observers = (cluster, listener, lag) -> ListenerObserver.NONE;

	private volatile boolean running;

	/**
	 * Creates a registry without listeners.
	 * @param phase the phase in which listeners start: after the client of the cluster
	 */
	public ClusterEventListeners(int phase) {
		this.phase = phase;
	}

	/**
	 * Whether a class has listener methods. Beans of such a class must not be lazy.
	 * @param type the class of a bean
	 * @return true if a method is annotated
	 */
	public static boolean isListener(Class<?> type) {
		return !methods(ClassUtils.getUserClass(type)).isEmpty();
	}

	private static Map<Method, ClusterEventListener> methods(Class<?> type) {
		if (!AnnotationUtils.isCandidateClass(type, ClusterEventListener.class)) {
			return Map.of();
		}
		try {
			return MethodIntrospector.selectMethods(type,
					(MethodIntrospector.MetadataLookup<@Nullable ClusterEventListener>) (
							method) -> AnnotatedElementUtils.findMergedAnnotation(method, ClusterEventListener.class));
		}
		catch (IllegalStateException ex) {
			// A method names a class that is absent. Such a bean is never created.
			logger.debug("The methods of {} cannot be searched for listeners", type, ex);
			return Map.of();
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
			// The target of a scoped proxy is a bean with its own name.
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
			String id = ids.of(method);
			if (method.order() != null) {
				shared.computeIfAbsent(id, (key) -> new ArrayList<>()).add(method);
			}
			else {
				add(id, List.of(method));
			}
		}
		shared.forEach(this::add);
	}

	private ConfigurableListableBeanFactory beans() {
		return Objects.requireNonNull(this.beanFactory, "no bean factory");
	}

	private List<EventSource> clusters() {
		return beans().getBeanProvider(EventSource.class).stream().toList();
	}

	/** Events arrive on a thread without a request or session, as this one. */
	private static void checkScope(String name, ConfigurableListableBeanFactory beans) {
		if (!beans.isSingleton(name) && !beans.isPrototype(name)) {
			try {
				beans.getBean(name);
			}
			catch (ScopeNotActiveException ex) {
				throw new IllegalStateException(
						"listener methods of bean '%s' would never be called: its scope '%s' is not active where cluster events arrive. Move them to a singleton"
							.formatted(name, beans.getMergedBeanDefinition(name).getScope()),
						ex);
			}
		}
	}

	private List<ListenerMethod> methods(String name, Class<?> type, ConfigurableListableBeanFactory beans) {
		String seen = ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name;
		List<ListenerMethod> all = methods(type).entrySet()
			.stream()
			.map((method) -> new ListenerMethod(beans, this.results, seen, type, method.getKey(), method.getValue()))
			.toList();
		List<ListenerMethod> gapMethods = all.stream().filter(ListenerMethod::isGapMethod).toList();
		List<ListenerMethod> listeners = all.stream().filter((method) -> !method.isGapMethod()).toList();
		if (listeners.isEmpty()) {
			throw new IllegalStateException(
					"listener method %s would never be called: it receives the gaps of the other listener methods of its bean, and there are none. Move it to the bean whose events it is about"
						.formatted(gapMethods.get(0).method()));
		}
		listeners.forEach((method) -> method.callAfterGap(gapMethods));
		return listeners;
	}

	private void add(String id, List<ListenerMethod> methods) {
		ListenerMethod first = methods.get(0);
		ListenerTarget target = (first.order() != null) ? new OrderedMethods(id, methods) : first;
		String autoStartup = first.resolve(first.annotation().autoStartup());
		ListenerContainer.Options options = new ListenerContainer.Options(first.annotation().ownEvents(),
				autoStartup.isEmpty() || Boolean.parseBoolean(autoStartup), true);
		String selected = first.resolve(first.annotation().cluster());
		String name = selected.isEmpty() ? beans().getBean(Cluster.class).name() : selected;
		Optional<EventSource> source = clusters().stream().filter((cluster) -> cluster.name().equals(name)).findFirst();
		if (source.isEmpty() && !selected.isEmpty()) {
			throw new IllegalArgumentException(
					"a listener selects cluster '%s', but this process does not belong to it".formatted(name));
		}
		// Otherwise the application has replaced the first cluster, as by a mock.
		source.ifPresent((cluster) -> add(new ListenerContainer(id, cluster.events(), target, options)));
	}

	private synchronized void add(ListenerContainer listener) {
		if (this.listeners.putIfAbsent(listener.id(), listener) != null) {
			throw new IllegalArgumentException(
					"there are two listeners with the id '%s': give one another id, or methods an @Order to share one"
						.formatted(listener.id()));
		}
		observe(listener);
		if (this.running && listener.isAutoStartup()) {
			listener.start();
		}
	}

	/**
	 * Adds a function as a listener. It starts with the others, or at once if they are
	 * running. Its position is not stored: in each process it receives only events that
	 * are published after its start.
	 * @param events the events of one cluster
	 * @param id the id of the listener
	 * @param type the class of the payloads to receive, subclasses included
	 * @param function called like a {@link ClusterEventListener} method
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
			throw new IllegalArgumentException("there is no listener with the id '%s', only %s".formatted(id, ids()));
		}
		return found;
	}

	/**
	 * The ids of all listeners.
	 * @return the ids, sorted
	 */
	public Set<String> ids() {
		return this.listeners.keySet();
	}

	/**
	 * Sets the observers of all listeners, also of those that are added later.
	 * @param factory creates the observers
	 */
	public synchronized void observe(ObserverFactory factory) {
		this.observers = factory;
		this.listeners.values().forEach(this::observe);
	}

	private void observe(ListenerContainer listener) {
		listener.observe(this.observers.create(listener.cluster(), listener.id(), listener::lag));
	}

	/**
	 * Waits for the running listeners of a cluster to find their positions. From then on,
	 * they receive all events that are published.
	 * @param cluster the name of the cluster
	 * @return completes when all have found it; cancelled if a listener is stopped first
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
		this.running = true;
		this.listeners.values().stream().filter(ListenerContainer::isAutoStartup).forEach(ListenerContainer::start);
	}

	/** Stops all listeners at the same time, then waits for each. */
	@Override
	public void stop() {
		this.running = false;
		this.listeners.values().stream().map(ListenerContainer::beginStop).toList().forEach(Runnable::run);
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	/** Spring pauses idle test contexts. A member must stay active. */
	@Override
	public boolean isPauseable() {
		return false;
	}

	@Override
	public int getPhase() {
		return this.phase;
	}

	/**
	 * Counts what a listener does. Called on the listener's thread: an implementation
	 * must be quick, must not block and must not throw.
	 */
	public interface ListenerObserver {

		/** Counts nothing. */
		ListenerObserver NONE = new ListenerObserver() {
		};

		/**
		 * An event was handled.
		 * @param nanos how long the successful attempt took
		 */
		default void delivered(long nanos) {
		}

		/**
		 * An attempt failed.
		 * @param nanos how long it took
		 */
		default void failed(long nanos) {
		}

		/** A failed attempt is repeated. */
		default void retried() {
		}

		/** An event was abandoned and published as a {@link DeadLetter}. */
		default void deadLettered() {
		}

		/**
		 * An event was not handled.
		 * @param reason why
		 */
		default void skipped(SkipReason reason) {
		}

		/**
		 * Changes were missed that the cluster no longer keeps.
		 * @param revisions how many
		 */
		default void gap(long revisions) {
		}

	}

	/** Why a listener did not handle an event. */
	public enum SkipReason {

		/** This process published it, and the listener ignores such events. */
		OWN,

		/** The condition of the listener was not met. */
		CONDITION,

		/** The type of the event is not registered in this process. */
		UNKNOWN_TYPE,

		/** The event was abandoned, and no {@link DeadLetter} could be published. */
		FAILED

	}

	/** Creates the observer of each listener. */
	@FunctionalInterface
	public interface ObserverFactory {

		/**
		 * Creates the observer of one listener.
		 * @param cluster the cluster whose events the listener receives
		 * @param listener the id of the listener
		 * @param lag the number of revisions that the listener is behind
		 * @return the observer
		 */
		ListenerObserver create(String cluster, String listener, LongSupplier lag);

	}

	private record FunctionTarget<T>(List<Class<?>> payloads,
			Consumer<ClusterEvent<T>> function) implements ListenerTarget {

		// It only receives events whose payload is a T.
		@Override
		@SuppressWarnings("unchecked")
		public void handle(ClusterEvent<?> event) {
			this.function.accept((ClusterEvent<T>) event);
		}

	}

}
