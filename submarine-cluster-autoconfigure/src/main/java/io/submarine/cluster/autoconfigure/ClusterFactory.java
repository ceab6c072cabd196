package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.internal.check.Container;
import io.submarine.cluster.internal.check.DeploymentCheck;
import io.submarine.cluster.internal.check.PropertyCheck;
import io.submarine.cluster.internal.check.SupportedLibraries;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.event.ClusterEventListeners;
import io.submarine.cluster.internal.event.ClusterEventTemplate;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.OwnNameCheck;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.integration.locking.AcquiredLocks;
import io.submarine.cluster.internal.outbox.Outboxes;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.ClusterProperties.Role;
import io.submarine.cluster.internal.properties.WebPaths;
import io.submarine.cluster.internal.server.storage.KnownData;
import io.submarine.cluster.internal.setup.ClusterCloser;
import io.submarine.cluster.internal.setup.DataDirectoryChoice;
import io.submarine.cluster.internal.setup.DependencyLogFilter;
import io.submarine.cluster.internal.setup.EventTypes;
import io.submarine.cluster.internal.setup.LocalAddresses;
import io.submarine.cluster.internal.setup.LocalData;
import io.submarine.cluster.internal.setup.LocalMember;
import io.submarine.cluster.internal.setup.MachineName;
import io.submarine.cluster.internal.setup.ModeSetup;
import io.submarine.cluster.internal.setup.PropertyBinder;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.support.json.DefaultMapper;
import io.submarine.cluster.internal.task.TaskEngine;
import io.submarine.cluster.internal.task.TaskTemplate;
import io.submarine.cluster.internal.test.TestHooks;
import io.submarine.cluster.internal.topic.Topics;
import io.submarine.cluster.lock.LeadershipEvent;
import io.submarine.cluster.member.ClusterMemberCustomizer;
import io.submarine.cluster.member.MemberEvent;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.metadata.MetadataSerializer;
import io.submarine.cluster.workbench.ShutdownRequest;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.thread.Threading;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Creates the {@link ClusterInstance} for a cluster from the configuration properties and
 * the application's beans, and starts it in the background.
 */
final class ClusterFactory implements BeanFactoryInitializer<ListableBeanFactory>, SmartInitializingSingleton {

	private final ConfigurableApplicationContext context;

	private final Environment environment;

	private final ClusterCloser closer;

	private final ViewChangePublisher applicationEvents;

	private final ClusterEventListeners listeners;

	private final String application;

	private final ObservationRegistry observations;

	private final MetadataSerializer serializer;

	private final JsonMapper mapper;

	private final List<Class<?>> eventTypes;

	private final DeploymentCheck deployment;

	/**
	 * Names of the clusters for which this factory has created a {@link ClusterInstance}.
	 */
	private final Set<String> created = ConcurrentHashMap.newKeySet();

	ClusterFactory(ConfigurableApplicationContext context, ClusterCloser closer, ClusterEventListeners listeners) {
		this.context = context;
		this.environment = context.getEnvironment();
		this.closer = closer;
		if (ClassUtils.isPresent("ch.qos.logback.classic.LoggerContext", ClusterFactory.class.getClassLoader())) {
			DependencyLogFilter.install(closer);
		}
		this.applicationEvents = new ViewChangePublisher(context);
		this.listeners = listeners;
		this.application = applicationName();
		this.observations = context.getBeanProvider(ObservationRegistry.class)
			.getIfUnique(() -> ObservationRegistry.NOOP);
		this.mapper = mapper();
		this.serializer = context.getBeanProvider(MetadataSerializer.class)
			.getIfAvailable(() -> new JsonMetadataSerializer(this.mapper));
		this.eventTypes = EventTypes.of(context);
		this.deployment = new DeploymentCheck(this.environment, new Container(Path.of("/")));
	}

	/**
	 * Returns {@code spring.application.name}, or the application's base package if that
	 * property is not set. The name must be stable across restarts because it determines
	 * the default data directory of a single-instance cluster.
	 */
	private String applicationName() {
		String name = this.environment.getProperty("spring.application.name");
		return StringUtils.hasText(name) ? name : defaultApplicationName();
	}

	private String defaultApplicationName() {
		return AutoConfigurationPackages.has(this.context) ? AutoConfigurationPackages.get(this.context).get(0)
				: "application";
	}

	private JsonMapper mapper() {
		List<ClusterJsonMapperBuilderCustomizer> customizers = this.context
			.getBeanProvider(ClusterJsonMapperBuilderCustomizer.class)
			.orderedStream()
			.toList();
		if (customizers.isEmpty()) {
			return new DefaultMapper();
		}
		JsonMapper.Builder builder = JsonMetadataSerializer.mapperBuilder();
		customizers.forEach((customizer) -> customizer.customize(builder));
		return builder.build();
	}

	/**
	 * Creates the clusters before the application's own singleton beans, which can take a
	 * long time. Spring calls this method after it has registered all bean
	 * post-processors, so the customizers and SSL bundles that a cluster needs are
	 * processed like any other bean.
	 */
	@Override
	public void initialize(ListableBeanFactory beans) {
		for (String name : beans.getBeanNamesForType(ClusterInstance.class, false, false)) {
			beans.getBean(name);
		}
	}

	@Override
	public void afterSingletonsInstantiated() {
		new PropertyCheck(this.environment).warnOfUnknownNames();
		rejectWrappedNodes();
		this.deployment.checkProbes();
	}

	/**
	 * Starts a cluster in its lifecycle phase, when all event listeners exist.
	 */
	void start(ClusterInstance instance) {
		this.applicationEvents.publishEarly();
		instance.start();
	}

	/**
	 * Signals that a {@code SpringApplication} has called its runners.
	 */
	void applicationReady() {
		this.context.getBeansOfType(ClusterInstance.class).values().forEach(ClusterInstance::applicationReady);
	}

	/**
	 * Fails startup if a {@link ClusterInstance} bean has been replaced by a wrapper or
	 * proxy. The lifecycle beans, event listeners and integrations look up the bean by
	 * its concrete type and would silently miss a wrapped bean.
	 */
	private void rejectWrappedNodes() {
		Map<String, Cluster> beans = this.context.getBeansOfType(Cluster.class);
		Set<String> wrapped = new TreeSet<>(this.created);
		beans.forEach((bean, cluster) -> {
			if (this.context.isTypeMatch(bean, ClusterInstance.class)) {
				wrapped.remove(cluster.name());
			}
		});
		if (!wrapped.isEmpty()) {
			throw new ClusterStartException(
					("The Cluster bean for %s was replaced by a wrapper or proxy after it was created. As a "
							+ "result, this instance would not register as a member, receive events or run scheduled "
							+ "jobs.")
						.formatted(String.join(" and ", wrapped)),
					"Exclude beans of type Cluster from the BeanPostProcessor or aspect that wraps them.");
		}
	}

	ClusterInstance create(ClusterName name) {
		ClusterProperties properties = PropertyBinder.bind(name, this.environment);
		ModeSetup setup = ModeSetup.of(name, this.environment, properties);
		ProcessRole processRole = setup.role();
		// OnClusterCondition also checks the libraries, but conditions are not evaluated
		// at runtime in an AOT-processed application.
		SupportedLibraries.check();
		if (processRole.server()) {
			setup.checkServer();
		}
		EngineSettings settings = new EngineSettings(name, processRole, properties, options(name), setup, this.context);
		LocalData local = new LocalData(name, this.environment, properties,
				List.of(this.application, defaultApplicationName()));
		// The closer works in reverse order. Add the data directory first so that it is
		// released after the server has been closed.
		Path data = processRole.server() ? setup.dataDirectory(processRole, local, this.closer) : null;
		String clientName = clientName();
		ClusterInstance instance = new ClusterInstance(settings.instance(data, clientName),
				settings.mode(data, clientName, local, this.closer), new SpringBeans(this, settings, data, clientName),
				this.closer::add);
		instance.locks().onAcquired(AcquiredLocks::register);
		instance.locks().onClosing(AcquiredLocks::protect);
		this.closer.add(instance.locks()::applicationClosed);
		if (properties.events().allowShutdown()) {
			obeyShutdownRequests(name, instance.events());
		}
		setup.warnOfMistakes(processRole, data, local, this.deployment);
		if (!processRole.server() && properties.role() == Role.AUTO && properties.self() == null) {
			exitIfListedLater(name, processRole, properties, instance);
		}
		this.created.add(instance.name());
		if (!endsOnRefresh()) {
			instance.startInBackground();
		}
		return instance;
	}

	/**
	 * Returns whether the JVM exits or takes a CRaC checkpoint before the lifecycle beans
	 * start. No socket or file may be open at that point.
	 */
	private static boolean endsOnRefresh() {
		return Stream
			.of(DefaultLifecycleProcessor.CHECKPOINT_PROPERTY_NAME, DefaultLifecycleProcessor.EXIT_PROPERTY_NAME)
			.map(SpringProperties::getProperty)
			.anyMatch(DefaultLifecycleProcessor.ON_REFRESH_VALUE::equalsIgnoreCase);
	}

	private void exitIfListedLater(ClusterName name, ProcessRole processRole, ClusterProperties properties,
			ClusterInstance instance) {
		LocalAddresses local = new LocalAddresses();
		this.closer.add(new OwnNameCheck(Scheduler.SYSTEM, () -> local.soleLocal(processRole.servers()),
				OwnNameCheck.INTERVAL, (self) -> {
					ClusterView view = instance.view();
					if (view.revision() > 0 && view.servers().contains(self)) {
						// Record that the cluster already has data. The DNS names of all
						// servers may have been moved to empty machines, and this
						// instance must not bootstrap an empty cluster after its
						// restart.
						KnownData.remember(DataDirectoryChoice.path(name.cluster(), self, properties.dataDir()));
					}
					shutdown().exitForRestart(
							("This instance started as a client, but the server address %s in %s now belongs to this "
									+ "machine. The instance can only become that server after a restart. If it should remain "
									+ "a client, set %s=client.")
								.formatted(self, name.addressProperty(), name.property("role")));
				}))
			.start();
	}

	private ProcessShutdown shutdown() {
		return new ProcessShutdown(this.context, TestHooks.of(this.context)::exit);
	}

	private ClusterOptions options(ClusterName name) {
		ClusterOptions options = new ClusterOptions(name.cluster());
		this.context.getBeanProvider(ClusterCustomizer.class)
			.orderedStream()
			.forEach((customizer) -> customizer.customize(options));
		return options;
	}

	/**
	 * Generates the member ID for a client that has no configured ID. The ID contains the
	 * host name and process ID so that operators can locate the instance. A random suffix
	 * makes it unique, because two containers can have the same host name and process ID.
	 */
	private String clientName() {
		return "%s@%s:%s-%s".formatted(this.application, MachineName.get(), ProcessHandle.current().pid(),
				UUID.randomUUID().toString().substring(0, 8));
	}

	/**
	 * Registers a listener that shuts down this instance when a {@link ShutdownRequest}
	 * is addressed to it. The listener starts at the end of the change feed, so a request
	 * that was sent before a restart does not shut down the restarted instance.
	 */
	private void obeyShutdownRequests(ClusterName name, ClusterEventTemplate events) {
		ProcessShutdown shutdown = shutdown();
		this.listeners.listen(events, "shutdown." + name.cluster(), ShutdownRequest.class, (request) -> {
			if (request.target() != null) {
				shutdown.shutDown(request);
			}
		});
	}

	/**
	 * Adapts the Spring application context to the callbacks that the
	 * {@link ClusterInstance} of one cluster needs.
	 */
	private record SpringBeans(ClusterFactory factory, EngineSettings settings, @Nullable Path data,
			String clientName) implements ClusterInstance.Application {

		@Override
		public String name() {
			return this.factory.application;
		}

		@Override
		public LocalMember member(@Nullable ClusterServer server) {
			return new LocalMember(this.settings.name(), this.settings.setup(), this.settings.properties().member(),
					server, this.factory.application, this.clientName, this.factory.environment,
					new WebPaths(this.factory.context),
					this.factory.context.getBeanProvider(ClusterMemberCustomizer.class));
		}

		@Override
		public ClusterMetadataTemplate metadata(ClusterClient client) {
			return MetadataTemplates.of(client, this.factory.serializer, this.settings.properties().operationTimeout(),
					this.factory.observations);
		}

		@Override
		public TaskTemplate tasks(TaskEngine engine, Outboxes outboxes) {
			return new TaskTemplate(engine, this.factory.serializer, this.factory.observations, outboxes);
		}

		@Override
		public ClusterEventTemplate events(ClusterClient client, Supplier<String> memberId) {
			try {
				return new ClusterEventTemplate(client, this.factory.eventTypes, this.factory.mapper, memberId,
						this.settings.setup().role().server() ? ClusterMember.Kind.SERVER : ClusterMember.Kind.CLIENT,
						(this.data != null) ? this.data.resolve("listeners") : null,
						this.settings.listeners(Threading.VIRTUAL.isActive(this.factory.environment),
								this.factory.observations))
					.limitDeferredEvents(this.settings.properties().metadata().maxValueSize().toBytes());
			}
			catch (IllegalArgumentException ex) {
				throw new ClusterStartException(
						"Cannot register the application's cluster event types. Cause: " + ex.getMessage(),
						"Correct the name in the @ClusterEventType annotation of the event class.");
			}
		}

		@Override
		public Topics topics(ClusterClient client) {
			return new Topics(this.settings.properties().topics().bufferSize().toBytes(), this.factory.serializer,
					client.scheduler(), client.watchers(), this.settings.properties().operationTimeout());
		}

		@Override
		public CompletableFuture<Void> listenersPositioned() {
			return this.factory.listeners.positioned(this.settings.name().cluster());
		}

		@Override
		public void viewChanged(ClusterView before, ClusterView now) {
			this.factory.applicationEvents.changed(before, now);
		}

		@Override
		public void memberChanged(MemberEvent event) {
			this.factory.applicationEvents.publish(event);
		}

		@Override
		public void leadershipChanged(LeadershipEvent event) {
			this.factory.context.publishEvent(event);
		}

		/**
		 * Closes the application context on a separate thread, because closing the
		 * context stops the calling thread.
		 */
		@Override
		public void orphaned() {
			DaemonThreads.startNonDaemon("cluster-orphaned-process", this.factory.context::close);
		}

	}

}
