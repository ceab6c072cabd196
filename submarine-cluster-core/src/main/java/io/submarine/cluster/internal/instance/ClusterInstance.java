package io.submarine.cluster.internal.instance;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.event.ClusterEventTemplate;
import io.submarine.cluster.internal.event.EventSource;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.member.ClusterRegistration.Registrant;
import io.submarine.cluster.internal.member.ClusterRegistration;
import io.submarine.cluster.internal.member.FeedClusterMembers;
import io.submarine.cluster.internal.member.HeartbeatSettings;
import io.submarine.cluster.internal.member.UsageSampler;
import io.submarine.cluster.internal.outbox.Outboxes;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.store.TransientEntries;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.SerialExecutor;
import io.submarine.cluster.internal.task.JobTemplate;
import io.submarine.cluster.internal.task.TaskEngine;
import io.submarine.cluster.internal.task.TaskTemplate;
import io.submarine.cluster.internal.topic.Topics;
import io.submarine.cluster.lock.LeadershipEvent;
import io.submarine.cluster.member.MemberEvent;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.task.ClusterWorkflows;
import io.submarine.cluster.task.Task;

/**
 * Represents this instance in one cluster. It creates the components (server, client,
 * locks and so on), and starts, drains and stops them in the order that the package
 * documentation describes. This class is thread-safe.
 */
public final class ClusterInstance implements EventSource {

	private static final Logger log = Loggers.get(ClusterInstance.class);

	final InstanceMode mode;

	final Application application;

	private final ProcessRole role;

	private final InstanceStartup startup;

	private final DrainControl drainControl;

	final @Nullable MonitoredServer server;

	final RoutedClusterClient client;

	private final ClusterRegistration registration;

	private final FeedClusterMembers members;

	private final ClusterMetadataTemplate metadata;

	private final ClusterEventTemplate events;

	private final Topics topics;

	private final TicketLocks locks;

	private final TransientEntries transientEntries;

	private final TaskEngine engine;

	private final JobTemplate jobs;

	private final TaskTemplate tasks;

	private boolean publishing;

	/**
	 * Creates the components without starting them.
	 * @param closeLater receives each component as soon as it has been created. The
	 * caller must close the components in reverse order, because the client needs the
	 * server to close its session
	 */
	public ClusterInstance(Settings settings, InstanceMode mode, Application application,
			Consumer<AutoCloseable> closeLater) {
		this.application = application;
		this.role = settings.role();
		this.mode = mode;
		QuorumWait quorumWait = new QuorumWait(settings.awaitQuorum());
		this.server = mode.server();
		if (this.server != null) {
			closeLater.accept(this.server);
		}
		Connector connector = mode.connectors().apply(settings.client());
		closeLater.accept(connector);
		this.client = new RoutedClusterClient(settings.client(), connector,
				(this.server != null) ? this.server.local() : null);
		closeLater.accept(this.client);
		this.topics = application.topics(this.client);
		this.client.addTopics(this.topics);
		this.startup = new InstanceStartup(this.client, quorumWait, settings.startupTimeout(),
				this.server == null || this.role.embedded(), () -> locks().endWaits());
		this.client.setStartupWait(this.startup.timeout);
		// The registration and the readiness also depend on status changes, and must not
		// wait for a listener of the application.
		Executor statusEvents = new SerialExecutor(this.client.services());
		publishViews(this.server, this.client, (before, now) -> {
			this.startup.viewChanged();
			statusEvents.execute(() -> application.viewChanged(before, now));
		});

		Registrant self = application.member(monitoredServer());
		CompletableFuture<Void> accepted = accepted(this.server);
		HeartbeatSettings heartbeats = settings.heartbeats();
		this.registration = new ClusterRegistration(this.client, self, heartbeats, settings.usage(),
				settings.registered(), application::orphaned,
				() -> CompletableFuture.allOf(application.listenersPositioned(), accepted));
		Duration timeout = settings.client().operationTimeout();
		this.members = new FeedClusterMembers(this.client, this.registration::id, heartbeats.interval(), timeout);
		closeLater.accept(this.members::stop);
		this.locks = new TicketLocks(this.client, self::id, heartbeats.timeout(), timeout,
				application::leadershipChanged);
		closeLater.accept(this.locks::stop);
		this.engine = new TaskEngine(this.client, self::id,
				new TaskEngine.Settings(application.name(), timeout, heartbeats.timeout(), settings.maxJobDelay(),
						settings.longRunThreshold(), settings.maxConcurrentRuns()));
		this.transientEntries = new TransientEntries(this.client, timeout, settings.client().maxPending());
		this.jobs = new JobTemplate(this.engine);
		this.events = application.events(this.client, self::id);
		this.metadata = application.metadata(this.client);
		TaskTemplate template = application.tasks(this.engine, this.events.outboxes());
		this.client.encodeTasksWith((task) -> template.encode((Task) task));
		this.tasks = template;
		this.drainControl = new DrainControl(this.client.displayName(), mode, this.registration, this.locks,
				this.engine);
	}

	private static void publishViews(@Nullable MonitoredServer server, RoutedClusterClient client,
			BiConsumer<ClusterView, ClusterView> listener) {
		if (server == null) {
			client.addListener(listener);
			return;
		}
		ServerProcessViews views = new ServerProcessViews(client::view, listener);
		server.addListener(views::serverChanged);
		client.addListener((before, now) -> views.clientChanged());
	}

	/**
	 * Returns a future that completes when the local server has finished starting and has
	 * been accepted by its cluster. Registration waits for this future. Until then,
	 * another process may be the legitimate server for this address, and this instance
	 * must not take over the registration of that process.
	 */
	private static CompletableFuture<Void> accepted(@Nullable MonitoredServer server) {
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

	@Override
	public String name() {
		return this.client.cluster();
	}

	@Override
	public ClusterView view() {
		return this.client.view();
	}

	@Override
	public Optional<ClusterMember> self() {
		return this.members.self();
	}

	@Override
	public ClusterMetadataTemplate metadata() {
		return this.metadata;
	}

	@Override
	public TicketLocks locks() {
		return this.locks;
	}

	@Override
	public JobTemplate jobs() {
		return this.jobs;
	}

	@Override
	public TaskTemplate tasks() {
		return this.tasks;
	}

	@Override
	public ClusterWorkflows workflows() {
		return this.tasks.workflows();
	}

	public TransientEntries transientEntries() {
		return this.transientEntries;
	}

	public TaskEngine engine() {
		return this.engine;
	}

	@Override
	public ClusterEventTemplate events() {
		return this.events;
	}

	@Override
	public Topics topics() {
		return this.topics;
	}

	@Override
	public FeedClusterMembers members() {
		return this.members;
	}

	@Override
	public void refreshAttributes() {
		this.registration.refresh();
	}

	@Override
	public Optional<ClusterServer> server() {
		return Optional.ofNullable(monitoredServer());
	}

	/** Returns the server, or {@code null} if this instance is a client. */
	@Nullable MonitoredServer monitoredServer() {
		return this.role.server() ? this.server : null;
	}

	/** Returns the Raft server, or {@code null} for a client and in database mode. */
	public @Nullable MonitoredServer raftServer() {
		return this.mode.raftServer();
	}

	/**
	 * Starts the server and the client on a separate thread and returns immediately, so
	 * that this instance joins the cluster while the application creates its beans. If
	 * the attempt fails, {@link #start} or the first call repeats it and throws the
	 * exception. Closing the components waits for the attempt to finish. Does nothing in
	 * database mode.
	 */
	public void startInBackground() {
		this.mode.earlyStart().accept(() -> {
			try {
				this.client.startIfNew();
			}
			catch (RuntimeException ex) {
				log.debug("Cluster '{}' could not be started in the background. Cause: {}", this.client.displayName(),
						ex.getMessage());
			}
		});
	}

	/**
	 * Starts the server, the client and the member directory.
	 * @throws ClusterStartException if startup is configured to wait for a quorum and the
	 * cluster does not become available, or if the application is stopped during a wait
	 */
	public void start() {
		if (this.server != null) {
			this.server.start();
		}
		log.atLevel(this.role.suspicious() ? Level.WARN : Level.INFO).log(this.mode.descriptions().apply(this.role));
		String warning = this.role.warning();
		if (warning != null) {
			log.warn(warning);
		}
		this.locks.start();
		this.startup.startClient();
		this.members.start();
		if (!this.publishing) {
			this.publishing = true;
			this.members.listen(this.application::memberChanged);
		}
	}

	/**
	 * Prepares for the application context to close. This method is called instead of
	 * {@link #stop}, because application beans may use the cluster until they are
	 * destroyed. The components are closed after those beans.
	 * <p>
	 * Member listeners are application beans that are about to be destroyed, so they are
	 * no longer called. Calls that are waiting for a lock fail.
	 */
	public void prepareToClose() {
		this.startup.timeout.end();
		this.members.listen(null);
		this.locks.endWaits();
	}

	/**
	 * Stops all components in a way that allows them to be started again.
	 */
	public void stop() {
		this.events.flush();
		this.members.stop();
		this.locks.stop();
		try {
			// Stop the client first, because it needs the server to close its session.
			this.client.stop();
		}
		finally {
			if (this.server != null) {
				this.server.stop();
			}
		}
	}

	/**
	 * Signals that the application has finished starting.
	 */
	public void applicationReady() {
		this.startup.timeout.end();
		if (this.server != null) {
			this.server.applicationReady();
		}
		this.startup.applicationReady();
	}

	/**
	 * Returns whether the cluster allows this instance to report readiness. A server must
	 * first join the cluster, because a rolling update stops the next server as soon as
	 * this instance is ready. From then on, the result is always {@code true}, so that a
	 * lost quorum does not take the whole application offline. Clients and
	 * single-instance clusters are always ready.
	 * <p>
	 * Do not call this method before the application itself is ready. An instance that
	 * joined early during a long startup may have lost contact again in the meantime.
	 */
	public boolean isReady() {
		return this.startup.checkReadiness();
	}

	/**
	 * Registers this instance as a member. Unless it is drained, also makes it a
	 * candidate in its leader elections.
	 */
	public void join() {
		this.startup.joined = true;
		this.drainControl.join();
	}

	/**
	 * Reverses {@link #join} by resigning from all leader elections and ending the member
	 * registration.
	 * @return a future that completes when this instance has resigned
	 */
	public CompletableFuture<?> leave() {
		this.startup.timeout.end();
		if (this.server != null) {
			this.server.applicationStopping();
		}
		return this.drainControl.leave();
	}

	/**
	 * Returns a future that completes when the running jobs and tasks have finished.
	 */
	public CompletableFuture<?> runsEnded() {
		return this.engine.runsEnded();
	}

	/**
	 * Leaves the runs that have outlasted the shutdown timeout to other instances.
	 */
	public CompletableFuture<?> abandonRuns() {
		return this.engine.abandonRuns();
	}

	@Override
	public void drain(Duration timeout) {
		this.drainControl.drain(timeout);
	}

	@Override
	public void undrain() {
		this.drainControl.undrain();
	}

	@Override
	public boolean isDrained() {
		return this.drainControl.isDrained();
	}

	/**
	 * The settings of a {@code ClusterInstance}, as derived from the configuration
	 * properties.
	 *
	 * @param role whether this instance is a server or a client, and why
	 * @param client the client settings
	 * @param registered whether this instance registers as a member
	 * @param heartbeats the heartbeat settings for the member registration, the member
	 * directory and the locks
	 * @param usage creates a resource usage sampler for each registration
	 * @param awaitQuorum how long startup waits for a Raft leader before it fails, or
	 * zero to start without waiting
	 * @param startupTimeout how long the calls of a starting application wait for the
	 * cluster
	 * @param maxJobDelay the longest delay with which a missed run of a job is still
	 * caught up
	 * @param maxConcurrentRuns how many registered jobs can run at the same time
	 * @param longRunThreshold the duration after which a run of a job is reported as
	 * long-running
	 */
	public record Settings(ProcessRole role, ClientSettings client, boolean registered, HeartbeatSettings heartbeats,
			Supplier<UsageSampler> usage, Duration awaitQuorum, Duration startupTimeout, Duration maxJobDelay,
			Duration longRunThreshold, int maxConcurrentRuns) {
	}

	/**
	 * The callbacks through which a {@code ClusterInstance} obtains information from the
	 * surrounding application and notifies it of events.
	 */
	public interface Application {

		/**
		 * Returns the application name, which must be the same on all instances and
		 * across restarts.
		 */
		String name();

		/**
		 * Returns the description with which this instance registers as a member. The
		 * given server is {@code null} if this instance is a client.
		 */
		Registrant member(@Nullable ClusterServer server);

		/**
		 * Creates the template for the key-value store, using the application's
		 * serializer.
		 */
		ClusterMetadataTemplate metadata(ClusterClient client);

		/**
		 * Creates the template for tasks, using the application's serializer.
		 */
		TaskTemplate tasks(TaskEngine engine, Outboxes outboxes);

		/**
		 * Creates the template for publishing events, using the application's event
		 * types.
		 */
		ClusterEventTemplate events(ClusterClient client, Supplier<String> memberId);

		/**
		 * Creates the topics, using the application's serializer.
		 */
		Topics topics(ClusterClient client);

		/**
		 * Returns a future that completes when the application's event listeners have
		 * their starting positions, so that they receive every event published afterward.
		 */
		CompletableFuture<Void> listenersPositioned();

		void viewChanged(ClusterView before, ClusterView now);

		void memberChanged(MemberEvent event);

		void leadershipChanged(LeadershipEvent event);

		/**
		 * Notifies the application that it must exit, because another process has taken
		 * over its interpreter group or is going to. Must not block.
		 */
		void orphaned();

	}

}
