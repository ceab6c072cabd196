package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.autoconfigure.ClusterProperties.Role;
import io.submarine.cluster.discovery.ClusterMemberCustomizer;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.discovery.FeedClusterDirectory;
import io.submarine.cluster.internal.event.ClusterEventListeners;
import io.submarine.cluster.internal.event.ClusterEventTemplate;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.metadata.MetadataTemplates;
import io.submarine.cluster.internal.server.JRaftClusterServer;
import io.submarine.cluster.internal.server.storage.KnownData;
import io.submarine.cluster.internal.transport.GrpcConnector;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.metadata.MetadataSerializer;
import io.submarine.cluster.workbench.ShutdownRequest;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.thread.Threading;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Makes a cluster from its properties and the beans of the application. */
final class ClusterFactory implements SmartInitializingSingleton {

	private final ConfigurableApplicationContext context;

	private final Environment environment;

	private final LastClosed last;

	private final ViewChangePublisher applicationEvents;

	private final ClusterEventListeners listeners;

	private final String application;

	private final ObservationRegistry observations;

	private final MetadataSerializer serializer;

	private final JsonMapper mapper;

	private final List<Class<?>> eventTypes;

	ClusterFactory(ConfigurableApplicationContext context, LastClosed last, ClusterEventListeners listeners) {
		this.context = context;
		this.environment = context.getEnvironment();
		this.last = last;
		this.applicationEvents = new ViewChangePublisher(context);
		this.listeners = listeners;
		this.application = applicationName();
		this.observations = context.getBeanProvider(ObservationRegistry.class)
			.getIfUnique(() -> ObservationRegistry.NOOP);
		this.mapper = mapper();
		this.serializer = context.getBeanProvider(MetadataSerializer.class)
			.getIfAvailable(() -> new JsonMetadataSerializer(this.mapper));
		this.eventTypes = EventTypes.of(context);
	}

	/** Stays the same from start to start. */
	private String applicationName() {
		String name = this.environment.getProperty("spring.application.name");
		if (StringUtils.hasText(name)) {
			return name;
		}
		return AutoConfigurationPackages.has(this.context) ? AutoConfigurationPackages.get(this.context).get(0)
				: "application";
	}

	private JsonMapper mapper() {
		JsonMapper.Builder builder = JsonMetadataSerializer.mapperBuilder();
		this.context.getBeanProvider(ClusterJsonMapperBuilderCustomizer.class)
			.orderedStream()
			.forEach((customizer) -> customizer.customize(builder));
		return builder.build();
	}

	@Override
	public void afterSingletonsInstantiated() {
		new PropertyCheck(this.environment).warnOfUnknownNames();
		this.applicationEvents.publishEarly();
	}

	RunningCluster create(ClusterName name) {
		ClusterProperties properties = name.bind(this.environment);
		ClusterPlacement placement = ClusterPlacement.of(name, this.environment, properties);
		// Again, because conditions do not run in an application that was processed ahead
		// of time.
		SupportedLibraries.check();
		if (placement.server()) {
			SupportedLibraries.checkForServer();
			JRaftVersion.check(ClusterFactory.class.getClassLoader(), name, properties.untestedJraftVersion());
		}
		EngineSettings settings = new EngineSettings(name, placement, properties, options(name),
				this.context.getBeanProvider(SslBundles.class).getIfAvailable());
		// What is added later is closed earlier.
		Path data = placement.server()
				? this.last.add(ServerDirectory.of(name, placement, properties, this.application)).path() : null;
		JRaftClusterServer server = (data != null) ? server(settings, data) : null;
		String clientName = clientName();
		RoutedClusterClient client = client(placement, settings, server, clientName);
		Duration timeout = properties.operationTimeout();
		OwnMembers own = new OwnMembers(name, placement, properties.member(), server, this.application, clientName,
				this.environment, this.context.getBeanProvider(ClusterMemberCustomizer.class));
		CompletableFuture<Void> accepted = accepted(server);
		ClusterRegistration registration = new ClusterRegistration(client, own, settings.heartbeats(),
				() -> settings.usage(data), settings.registered(), this::closeOrphan,
				() -> CompletableFuture.allOf(this.listeners.positioned(name.cluster()), accepted));
		FeedClusterDirectory members = new FeedClusterDirectory(client, registration::id,
				properties.heartbeatInterval(), timeout);
		this.last.add(members::stop);
		TicketLocks locks = new TicketLocks(client, own::id, properties.heartbeatTimeout(), timeout,
				this.context::publishEvent);
		this.last.add(locks::stop);
		ClusterEventTemplate events = events(settings, client, own::id, data);
		if (properties.events().allowShutdown()) {
			obeyShutdownRequests(name, events);
		}
		if (!placement.server() && properties.role() == Role.AUTO && properties.self() == null) {
			endIfListedLater(name, placement, properties, client);
		}
		return new RunningCluster(this.context, this.applicationEvents, placement, QuorumWait.of(properties), server,
				client, registration, members,
				MetadataTemplates.of(client, this.serializer, timeout, this.observations), events, locks);
	}

	/**
	 * Completes when the server has started in its cluster. Until then another process
	 * may be the server at its address, whose registration it must not take.
	 */
	private static CompletableFuture<Void> accepted(@Nullable JRaftClusterServer server) {
		if (server == null) {
			return CompletableFuture.completedFuture(null);
		}
		CompletableFuture<Void> accepted = new CompletableFuture<>();
		server.addListener((before, now) -> {
			if (now.status() != ClusterStatus.STARTING && now.status() != ClusterStatus.STOPPED) {
				accepted.complete(null);
			}
		});
		return accepted;
	}

	private void endIfListedLater(ClusterName name, ClusterPlacement placement, ClusterProperties properties,
			RoutedClusterClient client) {
		this.last.add(
				new OwnNameCheck(placement.servers(), LocalAddresses.ofThisMachine(), OwnNameCheck.INTERVAL, (self) -> {
					ClusterView view = client.view();
					if (view.revision() > 0 && view.peers().contains(self)) {
						// The names of all servers may have been switched to empty
						// machines.
						KnownData.remember(ServerDirectory.path(name.cluster(), self, properties.dataDir()));
					}
					shutdown().endForRestart(
							"it runs as a client, but %s in %s is now an address of this machine. To keep it a client, set %s=client"
								.formatted(self, name.addressProperty(), name.property("role")));
				}))
			.start();
	}

	private ProcessShutdown shutdown() {
		return this.context.getBeanProvider(ProcessShutdown.class)
			.getIfAvailable(() -> new ProcessShutdown(this.context, System::exit));
	}

	private ClusterEventTemplate events(EngineSettings settings, ClusterClient client, Supplier<String> memberId,
			@Nullable Path data) {
		try {
			return new ClusterEventTemplate(client, this.eventTypes, this.mapper, memberId,
					(data != null) ? ClusterMember.Kind.SERVER : ClusterMember.Kind.CLIENT,
					(data != null) ? data.resolve("listeners") : null,
					settings.listeners(Threading.VIRTUAL.isActive(this.environment), this.observations));
		}
		catch (IllegalArgumentException ex) {
			throw new ClusterStartException("A type of cluster events is invalid: " + ex.getMessage(),
					"Correct the name in @ClusterEventType.");
		}
	}

	private ClusterOptions options(ClusterName name) {
		ClusterOptions options = new ClusterOptions(name.cluster());
		this.context.getBeanProvider(ClusterCustomizer.class)
			.orderedStream()
			.forEach((customizer) -> customizer.customize(options));
		return options;
	}

	private JRaftClusterServer server(EngineSettings settings, Path directory) {
		return this.last.add(new JRaftClusterServer(settings.server(directory), settings.transport()));
	}

	/**
	 * The id of a client that is given none. Operators find the process by host and
	 * process id, which two containers may share; the rest is random.
	 */
	private String clientName() {
		return "%s@%s:%s-%s".formatted(this.application, LocalAddresses.hostName(), ProcessHandle.current().pid(),
				UUID.randomUUID().toString().substring(0, 8));
	}

	private RoutedClusterClient client(ClusterPlacement placement, EngineSettings settings,
			@Nullable JRaftClusterServer server, String clientName) {
		String name = (placement.self() != null) ? placement.self().toString() : clientName;
		GrpcConnector connector = this.last.add(new GrpcConnector(placement.cluster(), name, settings.transport()));
		RoutedClusterClient client = this.last
			.add(new RoutedClusterClient(settings.client(name), connector, (server != null) ? server.local() : null));
		if (server == null) {
			client.addListener(this.applicationEvents::changed);
		}
		else {
			ViewChangePublisher.ServerProcess views = new ViewChangePublisher.ServerProcess(client::view,
					this.applicationEvents::changed);
			server.addListener(views::serverChanged);
			client.addListener((before, now) -> views.clientChanged());
		}
		return client;
	}

	/**
	 * Ends a process whose start was abandoned: its group has another process, or will
	 * have one. On a separate thread, because the caller's ends with the context.
	 */
	private void closeOrphan() {
		new Thread(this.context::close, "cluster-orphaned-process").start();
	}

	/**
	 * A request that was sent to an earlier process of this member ends no later one: the
	 * listener begins at the end of the feed.
	 */
	private void obeyShutdownRequests(ClusterName name, ClusterEventTemplate events) {
		ProcessShutdown shutdown = shutdown();
		this.listeners.listen(events, "shutdown." + name.cluster(), ShutdownRequest.class, (request) -> {
			if (request.target() != null) {
				shutdown.shutDown(request);
			}
		});
	}

}
