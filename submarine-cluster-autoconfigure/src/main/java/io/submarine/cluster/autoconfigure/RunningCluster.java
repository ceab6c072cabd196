package io.submarine.cluster.autoconfigure;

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

import com.alipay.sofa.jraft.Node;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterRole;
import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RetryQueueView;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.discovery.FeedClusterDirectory;
import io.submarine.cluster.internal.event.ClusterEventTemplate;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.server.JRaftClusterServer;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import org.springframework.context.ConfigurableApplicationContext;

/**
 * A cluster whose server and client run in this process. {@link ClusterFactory} makes it,
 * {@link ClusterLifecycle} starts and stops it, {@link LastClosed} closes it.
 */
final class RunningCluster implements Cluster {

	private static final Logger log = LoggerFactory.getLogger(RunningCluster.class);

	private static final Duration WATCH_LIMIT = Duration.ofSeconds(10);

	private final ConfigurableApplicationContext context;

	private final ViewChangePublisher applicationEvents;

	private final ClusterPlacement placement;

	private final QuorumWait quorumWait;

	private final @Nullable JRaftClusterServer server;

	private final RoutedClusterClient client;

	private final ClusterRegistration registration;

	private final FeedClusterDirectory members;

	private final ClusterMetadataTemplate metadata;

	private final ClusterEventTemplate events;

	private final TicketLocks locks;

	private boolean publishing;

	/** Whether the application has started and does not stop. Guarded by the locks. */
	private boolean joined;

	RunningCluster(ConfigurableApplicationContext context, ViewChangePublisher applicationEvents,
			ClusterPlacement placement, QuorumWait quorumWait, @Nullable JRaftClusterServer server,
			RoutedClusterClient client, ClusterRegistration registration, FeedClusterDirectory members,
			ClusterMetadataTemplate metadata, ClusterEventTemplate events, TicketLocks locks) {
		this.context = context;
		this.applicationEvents = applicationEvents;
		this.placement = placement;
		this.quorumWait = quorumWait;
		this.server = server;
		this.client = client;
		this.registration = registration;
		this.members = members;
		this.metadata = metadata;
		this.events = events;
		this.locks = locks;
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

	@Nullable Node raftNode() {
		return (this.server != null) ? this.server.node() : null;
	}

	void start() {
		if (this.server != null) {
			this.server.start();
		}
		log.atLevel(this.placement.suspicious() ? Level.WARN : Level.INFO)
			.log(this.placement.describe((this.server != null) ? this.server.address() : null));
		String warning = this.placement.warning();
		if (warning != null) {
			log.warn(warning);
		}
		this.locks.start();
		Map<String, CompletableFuture<?>> watches = this.client.startAndOpen();
		this.quorumWait.await(this.client);
		awaitWatches(watches);
		this.members.start();
		if (!this.publishing) {
			this.publishing = true;
			this.members.listen(this.applicationEvents::publish);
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
	 * When the context closes, beans may use the cluster until they are destroyed: then
	 * {@link LastClosed} stops it. Application listeners are beans too, so they are no
	 * longer called.
	 */
	void stop() {
		if (this.context.isClosed()) {
			this.members.listen(null);
			this.locks.endWaits();
			return;
		}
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

	synchronized void join() {
		this.registration.start();
		synchronized (this.locks) {
			this.joined = true;
			if (!isDrained()) {
				this.locks.joinElections();
			}
		}
	}

	/** Completes when the jobs that this process runs as a leader have ended. */
	CompletableFuture<?> leave() {
		CompletableFuture<?> resigned;
		synchronized (this.locks) {
			this.joined = false;
			resigned = this.locks.resign();
		}
		this.registration.stop();
		return resigned;
	}

	@Override
	public synchronized void drain(Duration timeout) {
		if (isDrained()) {
			return;
		}
		if (this.server != null) {
			this.server.avoidLeadership(true);
		}
		Future<?> resigned = this.locks.resign();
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
					"Cluster '{}': jobs still run in this process. Another one leads their elections when they have ended",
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

}
