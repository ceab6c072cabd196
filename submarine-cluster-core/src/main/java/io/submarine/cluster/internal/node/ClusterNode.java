package io.submarine.cluster.internal.node;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterRole;
import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RetryQueueView;
import io.submarine.cluster.discovery.MemberEvent;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.discovery.FeedClusterDirectory;
import io.submarine.cluster.internal.event.ClusterEventTemplate;
import io.submarine.cluster.internal.event.EventSource;
import io.submarine.cluster.internal.job.Jobs;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.registration.ClusterRegistration;
import io.submarine.cluster.internal.registration.ClusterRegistration.Registrant;
import io.submarine.cluster.internal.registration.HeartbeatSettings;
import io.submarine.cluster.internal.registration.UsageSampler;
import io.submarine.cluster.internal.server.JRaftClusterServer;
import io.submarine.cluster.internal.server.ServerSettings;
import io.submarine.cluster.internal.transport.GrpcConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.lock.LeadershipEvent;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * This process in one cluster: creates its parts, and starts, drains and stops them in
 * order. The page of the package shows that order. Thread-safe.
 */
public final class ClusterNode implements EventSource {

	private static final Logger log = LoggerFactory.getLogger(ClusterNode.class);

	private static final Duration WATCH_LIMIT = Duration.ofSeconds(10);

	private final Application application;

	private final ProcessRole role;

	private final QuorumWait quorumWait;

	/** How long the start of an instance waits for a leader, without failing. */
	private final Duration beginning;

	private final @Nullable JRaftClusterServer server;

	private final RoutedClusterClient client;

	private final ClusterRegistration registration;

	private final FeedClusterDirectory members;

	private final ClusterMetadataTemplate metadata;

	private final ClusterEventTemplate events;

	private final TicketLocks locks;

	private final Jobs jobs;

	private boolean publishing;

	/** Whether the application has started and does not stop. Guarded by the locks. */
	private boolean joined;

	/**
	 * Starts nothing.
	 * @param closeLater takes each part as soon as it exists, and has to close the newest
	 * first: a client closes its session through the server
	 */
	public ClusterNode(Settings settings, Application application, Consumer<AutoCloseable> closeLater) {
		this.application = application;
		this.role = settings.role();
		this.quorumWait = new QuorumWait(settings.awaitQuorum());
		this.beginning = (settings.server() != null) ? settings.server().timeToBegin() : Duration.ZERO;
		this.server = (settings.server() != null) ? new JRaftClusterServer(settings.server(), settings.transport())
				: null;
		if (this.server != null) {
			closeLater.accept(this.server);
		}
		String cluster = this.role.cluster();
		GrpcConnector connector = new GrpcConnector(cluster, settings.client().memberName(), settings.transport());
		closeLater.accept(connector);
		this.client = new RoutedClusterClient(settings.client(), connector,
				(this.server != null) ? this.server.local() : null);
		closeLater.accept(this.client);
		this.client.afterStartByCall(() -> QuorumWait.awaitBeginning(this.client, this.beginning));
		publishViews(this.server, this.client, application);

		Registrant self = application.member(this.server);
		CompletableFuture<Void> accepted = accepted(this.server);
		HeartbeatSettings heartbeats = settings.heartbeats();
		this.registration = new ClusterRegistration(this.client, self, heartbeats, settings.usage(),
				settings.registered(), application::orphaned,
				() -> CompletableFuture.allOf(application.listenersPositioned(), accepted));
		Duration timeout = settings.client().operationTimeout();
		this.members = new FeedClusterDirectory(this.client, this.registration::id, heartbeats.interval(), timeout);
		closeLater.accept(this.members::stop);
		this.locks = new TicketLocks(this.client, self::id, heartbeats.timeout(), timeout,
				application::leadershipChanged);
		closeLater.accept(this.locks::stop);
		this.jobs = new Jobs(this.client, this.locks, self::id, timeout, settings.maxJobDelay());
		this.events = application.events(this.client, self::id);
		this.metadata = application.metadata(this.client);
	}

	private static void publishViews(@Nullable JRaftClusterServer server, RoutedClusterClient client,
			Application application) {
		if (server == null) {
			client.addListener(application::viewChanged);
			return;
		}
		ServerProcessViews views = new ServerProcessViews(client::view, application::viewChanged);
		server.addListener(views::serverChanged);
		client.addListener((before, now) -> views.clientChanged());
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

	/**
	 * The node of a cluster; empty if the application has replaced that cluster, as by a
	 * mock.
	 */
	public static Optional<ClusterNode> find(Iterable<ClusterNode> nodes, Cluster cluster) {
		return StreamSupport.stream(nodes.spliterator(), false)
			.filter((node) -> node.name().equals(cluster.name()))
			.findFirst();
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
	public RetryQueueView retryQueue() {
		return this.client.retryQueue();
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

	public Jobs jobs() {
		return this.jobs;
	}

	/** What the names of this application's jobs begin with. */
	public String applicationName() {
		return this.application.name();
	}

	@Override
	public ClusterEventTemplate events() {
		return this.events;
	}

	@Override
	public FeedClusterDirectory members() {
		return this.members;
	}

	@Override
	public void refreshAttributes() {
		this.registration.refresh();
	}

	@Override
	public Optional<ClusterServer> server() {
		return Optional.ofNullable(this.server);
	}

	/** The server with its internal methods; {@code null} in a client. */
	public @Nullable JRaftClusterServer raftServer() {
		return this.server;
	}

	/**
	 * Starts the server, the client and the directory.
	 * @throws ClusterStartException if it waits for a quorum in vain
	 */
	public void start() {
		if (this.server != null) {
			this.server.start();
		}
		log.atLevel(this.role.suspicious() ? Level.WARN : Level.INFO)
			.log((this.server != null)
					? this.role.describe(this.server.address()) + ". Its data is in " + this.server.dataDirectory()
					: this.role.describe(null));
		String warning = this.role.warning();
		if (warning != null) {
			log.warn(warning);
		}
		this.locks.start();
		Map<String, CompletableFuture<?>> watches = this.client.startAndOpen();
		this.quorumWait.await(this.client);
		QuorumWait.awaitBeginning(this.client, this.beginning);
		awaitWatches(watches);
		this.members.start();
		if (!this.publishing) {
			this.publishing = true;
			this.members.listen(this.application::memberChanged);
		}
	}

	/**
	 * So beans that keep a copy of entries have it before the first request arrives, if
	 * the cluster answers in time.
	 */
	private static void awaitWatches(Map<String, CompletableFuture<?>> watches) {
		long begun = Clock.SYSTEM.nanoTime();
		while (!watches.values().stream().allMatch(CompletableFuture::isDone)) {
			if (Clock.SYSTEM.nanoTime() - begun >= WATCH_LIMIT.toNanos()) {
				log.warn(
						"The application starts before these watches are open: {}. No server has answered within {} s."
								+ " They will open as soon as a server answers",
						watches.keySet(), WATCH_LIMIT.toSeconds());
				return;
			}
			if (QuorumWait.isProcessEnding() || Thread.currentThread().isInterrupted()) {
				return;
			}
			LockSupport.parkNanos(QuorumWait.PERIOD);
		}
	}

	/**
	 * In place of {@link #stop} when the application closes: its beans may use the
	 * cluster until they are destroyed, and the parts are closed after them. Listeners of
	 * the application are beans too, so they are no longer called.
	 */
	public void prepareToClose() {
		this.members.listen(null);
		this.locks.endWaits();
	}

	/** Stops all parts, so that they can be started again. */
	public void stop() {
		this.members.stop();
		this.locks.stop();
		try {
			// Before the server, through which it closes its session.
			this.client.stop();
		}
		finally {
			if (this.server != null) {
				this.server.stop();
			}
		}
	}

	/** The application has finished starting, so an instance may get a vote. */
	public void applicationReady() {
		if (this.server != null) {
			this.server.applicationReady();
		}
	}

	/** Registers this process, and makes it a candidate in its elections. */
	public synchronized void join() {
		this.registration.start();
		synchronized (this.locks) {
			this.joined = true;
			if (!isDrained()) {
				this.locks.joinElections();
			}
		}
	}

	/**
	 * Undoes {@link #join}. An instance begins to pass its vote on.
	 * @return completes when the jobs that this process runs as a leader have ended
	 */
	public CompletableFuture<?> leave() {
		if (this.server != null) {
			this.server.applicationStopping();
		}
		CompletableFuture<?> resigned;
		synchronized (this.locks) {
			this.joined = false;
			resigned = resign();
		}
		this.registration.stop();
		return resigned;
	}

	/** The elections pass on at once: a job that still runs keeps only its own lock. */
	private CompletableFuture<?> resign() {
		return CompletableFuture.allOf(this.locks.resign(), this.jobs.runsEnded());
	}

	@Override
	public synchronized void drain(Duration timeout) {
		if (isDrained()) {
			return;
		}
		if (this.server != null) {
			this.server.avoidLeadership(true);
		}
		Future<?> resigned = resign();
		this.registration.drain();
		awaitJobs(resigned, timeout);
		log.info("Cluster '{}': this process is drained", name());
		if (this.server != null && this.server.view().role() == ClusterRole.LEADER) {
			handOver(this.server, timeout);
		}
	}

	private void awaitJobs(Future<?> resigned, Duration timeout) {
		try {
			resigned.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
		}
		catch (ExecutionException | TimeoutException ex) {
			log.info(
					"Cluster '{}': jobs still run in this process. Other processes take them over when they have ended",
					name());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private void handOver(ClusterServer leader, Duration timeout) {
		if (leader.reachablePeers().size() < 2) {
			log.info("Cluster '{}': this drained process remains the leader, because no other server answers", name());
			return;
		}
		try {
			leader.transferLeadership(timeout).join();
		}
		catch (CompletionException ex) {
			log.info("Cluster '{}': this drained process remains the leader until another server can take over: {}",
					name(), ex.getMessage());
		}
	}

	@Override
	public synchronized void undrain() {
		if (!isDrained()) {
			return;
		}
		if (this.server != null && this.server.isRunning()) {
			this.server.avoidLeadership(false);
		}
		this.registration.undrain();
		synchronized (this.locks) {
			if (this.joined) {
				this.locks.joinElections();
			}
		}
		log.info("Cluster '{}': this process is in service again", name());
	}

	@Override
	public boolean isDrained() {
		return this.registration.isDrained();
	}

	/**
	 * What the properties say of a node.
	 *
	 * @param role whether it is a server, and why
	 * @param server {@code null} in a client
	 * @param client the settings of its client
	 * @param transport for both the server and the client
	 * @param registered whether it registers as a member
	 * @param heartbeats for its registration, its directory and its locks
	 * @param usage creates a sampler for each registration
	 * @param awaitQuorum how long the start waits for a leader; zero for not at all
	 * @param maxJobDelay how late a time of a job is still made up
	 */
	public record Settings(ProcessRole role, @Nullable ServerSettings server, ClientSettings client,
			TransportSettings transport, boolean registered, HeartbeatSettings heartbeats, Supplier<UsageSampler> usage,
			Duration awaitQuorum, Duration maxJobDelay) {
	}

	/** What a node needs from the application that it runs in, and reports to it. */
	public interface Application {

		/** The same on all instances, and from start to start. */
		String name();

		/** Describes this process, whose server is {@code null} if it is a client. */
		Registrant member(@Nullable ClusterServer server);

		/** Creates the template with the serializer of the application. */
		ClusterMetadataTemplate metadata(ClusterClient client);

		/** Creates the template with the event types of the application. */
		ClusterEventTemplate events(ClusterClient client, Supplier<String> memberId);

		/** Completes when its listeners receive all events that are published later. */
		CompletableFuture<Void> listenersPositioned();

		void viewChanged(ClusterView before, ClusterView now);

		void memberChanged(MemberEvent event);

		void leadershipChanged(LeadershipEvent event);

		/**
		 * The application has to end, because its interpreter group has another process,
		 * or will have one. Must not block.
		 */
		void orphaned();

	}

}
