package io.submarine.cluster.internal.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

import com.alipay.sofa.jraft.Node;
import io.submarine.cluster.ClusterRole;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.concurrent.DaemonThreads;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.server.raft.NodeHandle;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.voters.InstanceSettings;
import io.submarine.cluster.internal.server.voters.StopDeadline;
import io.submarine.cluster.internal.server.voters.VoterRules;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.ReplicaView;
import io.submarine.cluster.internal.stats.ServerObserver;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.stats.VotersView;
import io.submarine.cluster.internal.transport.TransportSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server of the cluster, on SOFAJRaft.
 * <p>
 * Thread-safe. Starting and stopping wait for each other, and the stop of an instance for
 * the handover of its vote; apart from them, only backup and recovery block.
 */
public final class JRaftClusterServer implements MonitoredServer {

	private static final Logger logger = LoggerFactory.getLogger(JRaftClusterServer.class);

	private static final long RELEASE_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

	/** A handover that takes longer is logged. */
	private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);

	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final ServerSettings settings;

	private final TransportSettings transport;

	private final ToLongFunction<Path> freeSpace;

	private final List<BiConsumer<ClusterView, ClusterView>> listeners = new CopyOnWriteArrayList<>();

	private final Instrumentation instrumentation = new Instrumentation();

	/**
	 * The server while it runs. No method of this class has that type in its signature:
	 * reflection in a process without a server would load it, and JRaft with it.
	 */
	private final AtomicReference<@Nullable ServerRuntime> running = new AtomicReference<>();

	private final LocalServer local = new ServerCalls.Local(this, this.running);

	private final Node node = NodeHandle.to(this::presentNode);

	private volatile boolean starting;

	/** From the start to the stop, also between two runs. */
	private volatile boolean started;

	/** Lasts over a restart after a failure, but not over a stop. */
	private volatile boolean avoidsLeadership;

	/** The last term known before this run. */
	private volatile long term;

	/** Guarded by this. */
	private @Nullable Supervisor supervisor;

	private final AtomicLong restarts = new AtomicLong();

	private final AtomicLong discarded = new AtomicLong();

	private volatile boolean applicationReady;

	/** When an orderly stop of an instance began; {@code null} if none has. */
	private volatile @Nullable Long leavingNanos;

	public JRaftClusterServer(ServerSettings settings, TransportSettings transport) {
		this(settings, transport, DiskMonitor::freeSpace);
	}

	JRaftClusterServer(ServerSettings settings, TransportSettings transport, ToLongFunction<Path> freeSpace) {
		this.settings = settings;
		this.transport = transport;
		this.freeSpace = freeSpace;
	}

	@Override
	public String cluster() {
		return this.settings.cluster();
	}

	/**
	 * {@inheritDoc} If the settings have port 0, this is the port in use while the server
	 * runs.
	 */
	@Override
	public ServerAddress address() {
		ServerRuntime server = this.running.get();
		return (server != null) ? server.address : this.settings.self();
	}

	@Override
	public ClusterView view() {
		ServerRuntime server = this.running.get();
		if (server != null) {
			return server.status.view();
		}
		return new ClusterView(cluster(), this.settings.self().toString(), ClusterRole.FOLLOWER,
				this.starting ? ClusterStatus.STARTING : ClusterStatus.STOPPED, null, this.term, 0, 0,
				this.settings.peers(), Duration.ZERO, null);
	}

	@Override
	public ServerStats stats() {
		ServerRuntime server = this.running.get();
		return (server != null) ? StatsCollector.collect(server) : ServerStats.NONE;
	}

	@Override
	public @Nullable String failure() {
		ServerRuntime server = this.running.get();
		return (server != null) ? server.status.failure() : null;
	}

	@Override
	public long restarts() {
		return this.restarts.get();
	}

	@Override
	public long dataDiscarded() {
		return this.discarded.get();
	}

	@Override
	public void observe(ServerObserver observer) {
		this.instrumentation.setObserver(observer);
	}

	/**
	 * {@inheritDoc}
	 * @throws ServerStartException which says what to do
	 */
	@Override
	public synchronized void start() {
		if (this.running.get() != null) {
			return;
		}
		this.term = DataDirectory.term(this.settings.dataDirectory());
		ClusterView before = view();
		this.starting = true;
		try {
			Launcher launcher = new Launcher();
			this.running.set(launcher.start(before, null));
			this.started = true;
			reportApplication();
			this.supervisor = new Supervisor(cluster() + "@" + this.settings.self(), this.running, launcher,
					this::reportApplication);
			this.supervisor.start();
		}
		finally {
			this.starting = false;
		}
	}

	public Path dataDirectory() {
		return this.settings.dataDirectory();
	}

	/** The application has finished starting, so an instance is fit for a vote. */
	public void applicationReady() {
		this.applicationReady = true;
		reportApplication();
	}

	/**
	 * An orderly stop begins. An instance has its vote passed on, which {@link #stop}
	 * waits for.
	 */
	public void applicationStopping() {
		if (this.leavingNanos == null && this.started) {
			this.leavingNanos = Clock.SYSTEM.nanoTime();
		}
		reportApplication();
	}

	private void reportApplication() {
		ServerRuntime server = this.running.get();
		if (server != null && this.settings.instance() != null) {
			Long leaving = this.leavingNanos;
			if (leaving != null) {
				server.voters.applicationStopping(leaving);
			}
			else if (this.applicationReady) {
				server.voters.applicationReady();
			}
		}
	}

	/** Changes the files of this server between a stop and a start. */
	private void whileStopped(Consumer<DataDirectory> change) {
		endRun();
		try (DataDirectory directory = DataDirectory.open(this.settings.dataDirectory(), 0)) {
			change.accept(directory);
		}
		finally {
			start();
		}
	}

	@Override
	public void stop() {
		InstanceSettings instance = this.settings.instance();
		if (instance != null) {
			applicationStopping();
			awaitRelease(instance.stopTimeout());
		}
		synchronized (this) {
			halt();
			this.leavingNanos = null;
		}
	}

	/** Without the lock, because the server may have to start again meanwhile. */
	private void awaitRelease(Duration limit) {
		Long since = this.leavingNanos;
		if (since == null) {
			return;
		}
		StopDeadline deadline = new StopDeadline(since, limit);
		boolean logged = false;
		while (!mayStop() && !Thread.currentThread().isInterrupted()) {
			long now = Clock.SYSTEM.nanoTime();
			ServerRuntime server = this.running.get();
			if (deadline.hasPassed(now, server != null && !server.voters.newcomers().isEmpty())) {
				logger.warn(
						"{} at {} stops, although no other instance has taken over within {} s (spring.lifecycle.timeout-per-shutdown-phase)."
								+ " If it is the last voter, the entries now exist only in {}",
						cluster(), address(), limit.toSeconds(), this.settings.dataDirectory());
				return;
			}
			if (!logged && now - since > QUIET_NANOS) {
				logged = true;
				logger.info("{} at {} stops when another instance has taken over, or if none has begun to within {} s",
						cluster(), address(), limit.toSeconds());
			}
			LockSupport.parkNanos(RELEASE_CHECK_NANOS);
		}
	}

	private synchronized boolean mayStop() {
		ServerRuntime server = this.running.get();

		return server == null || server.failure.isPermanent() || server.voters.mayStop();
	}

	/** Stops without waiting for other instances. */
	synchronized void halt() {
		this.started = false;
		endRun();
	}

	private void endRun() {
		if (this.supervisor != null) {
			this.supervisor.stop(this.settings.stallTimeout());
			this.supervisor = null;
		}
		ServerRuntime server = this.running.get();
		if (server != null) {
			server.stop();
			this.term = server.status.now().term();
			this.running.set(null);
			this.avoidsLeadership = false;
		}
	}

	@Override
	public boolean isRunning() {
		return this.running.get() != null;
	}

	@Override
	public CompletableFuture<Void> transferLeadership(Duration timeout) {
		ServerRuntime server = this.running.get();
		return (server != null && server.status.now().leading()) ? server.transfer.begin(null, timeout)
				: failed("this server is not the leader");
	}

	@Override
	public CompletableFuture<Void> transferLeadership(ServerAddress target, Duration timeout) {
		ServerRuntime server = this.running.get();
		if (target.equals(address()) || !view().peers().contains(target)) {
			return CompletableFuture.failedFuture(
					new IllegalArgumentException("%s is not another server of cluster '%s', whose servers are %s"
						.formatted(target, cluster(), view().peers())));
		}
		if (server == null || !server.status.now().leading()) {
			return failed("this server is not the leader");
		}
		return server.node.alive().contains(target) ? server.transfer.begin(target, timeout)
				: failed("server %s does not answer".formatted(target));
	}

	private static CompletableFuture<Void> failed(String message) {
		return CompletableFuture.failedFuture(new IllegalStateException(message));
	}

	@Override
	public void avoidLeadership(boolean avoid) {
		ServerRuntime server = this.running.get();
		if (server == null) {
			throw new IllegalStateException("this server is not running");
		}
		this.avoidsLeadership = avoid;
		server.transfer.avoidLeadership(avoid);
		server.ticker.tickSoon();
	}

	@Override
	public boolean avoidsLeadership() {
		return this.avoidsLeadership;
	}

	@Override
	public List<ServerAddress> reachablePeers() {
		ServerRuntime server = this.running.get();
		return (server != null) ? server.node.alive() : List.of();
	}

	@Override
	public Optional<ReplicaView> replica() {
		ServerRuntime server = this.running.get();
		return (server != null) ? Optional.of(new StateView(server.replica.state())) : Optional.empty();
	}

	@Override
	public CompletableFuture<Void> takeSnapshot() {
		ServerRuntime server = this.running.get();
		if (server == null || server.failure.hasHappened()) {
			return failed((server != null) ? "this server has failed: " + server.failure.reason()
					: "this server is not running");
		}
		return server.snapshots.take();
	}

	@Override
	public void backup(OutputStream out) throws IOException {
		openBackup(false).transferTo(out);
		out.flush();
	}

	@Override
	public InputStream openBackup(boolean local) {
		return Backup.open(this.running.get(), local);
	}

	/**
	 * The server for the client in its process. Remains valid when the server stops and
	 * starts again, and refuses calls in between.
	 */
	public LocalServer local() {
		return this.local;
	}

	/**
	 * JRaft's node, for experts. Remains valid when the server stops and starts again,
	 * and throws {@link IllegalStateException} in between. It does not apply tasks, start
	 * or stop.
	 */
	public Node node() {
		return this.node;
	}

	@Nullable Node presentNode() {
		ServerRuntime server = this.running.get();
		return (server != null) ? server.node.node() : null;
	}

	/**
	 * Adds a listener, which receives the view before and after each change of status.
	 */
	public void addListener(BiConsumer<ClusterView, ClusterView> listener) {
		this.listeners.add(listener);
	}

	@Override
	public VotersView voters() {
		ServerRuntime server = this.running.get();
		return (server != null) ? server.voters.view() : VotersView.NONE;
	}

	@Override
	public synchronized String recover(Collection<ServerAddress> lost) {
		checkRecovery(lost);
		// A recovery frees all locks, which lost servers may have confirmed just now.
		long end = Clock.SYSTEM.nanoTime() + this.settings.recoveryDelay().toNanos();
		while (end - Clock.SYSTEM.nanoTime() > 0) {
			LockSupport.parkNanos(RELEASE_CHECK_NANOS);
		}
		checkRecovery(lost);
		ServerRuntime server = Objects.requireNonNull(this.running.get());
		List<Long> replaces = server.voters.dataSetsToReplace();
		try {
			whileStopped((directory) -> directory.recover(replaces, server::firstState));
		}
		catch (ServerStartException ex) {
			throw new UncheckedIOException("the recovery failed: %s. %s".formatted(ex.getMessage(), ex.action()),
					new IOException(ex));
		}
		String advice = (this.settings.instance() != null)
				? "The cluster continues with the data of %s. The other instances give up theirs, and join it"
					.formatted(address())
				: ("The cluster continues with the data of %s, its only voter. Start all other servers with empty data directories."
						+ " Never start %s with the old data: they could form a second cluster")
					.formatted(address(), VoterRules.names(lost));
		logger.warn("{} was recovered. {}", cluster(), advice);
		return advice;
	}

	private void checkRecovery(Collection<ServerAddress> lost) {
		ServerRuntime server = this.running.get();
		if (server != null && server.failure.hasHappened()) {
			throw new IllegalStateException("this server has failed: " + server.failure.reason());
		}
		String refusal = (server != null) ? server.voters.recoveryRefusal(lost) : "this server is not running";
		if (refusal != null) {
			throw new IllegalStateException(refusal);
		}
	}

	/** Starts the first run of this server, and each one after a failure. */
	private final class Launcher implements UnaryOperator<ServerRuntime>, ServerRuntime.Restarts {

		ServerRuntime start(ClusterView before, @Nullable String recovering) {
			JRaftClusterServer server = JRaftClusterServer.this;
			return ServerRuntime.start(server.settings, server.transport, new ServerCalls(server.running),
					server.listeners, before, recovering, server.instrumentation, server.freeSpace, this);
		}

		/** Called by a thread of the server, which ends with it. */
		@Override
		public void restart(ServerRuntime run, Consumer<DataDirectory> change) {
			DaemonThreads.create("submarine-cluster-restart", () -> {
				synchronized (JRaftClusterServer.this) {
					try {
						if (JRaftClusterServer.this.running.get() == run && !run.failure.hasHappened()) {
							whileStopped(change);
						}
					}
					catch (RuntimeException ex) {
						logger.error("{} at {} could not start again, and keeps trying", cluster(), address(), ex);
					}
				}
				while (!tryToStart()) {
					LockSupport.parkNanos(RETRY_NANOS);
				}
			}).start();
		}

		/** Between two runs there is no supervisor that would start the server. */
		private boolean tryToStart() {
			synchronized (JRaftClusterServer.this) {
				try {
					if (JRaftClusterServer.this.started) {
						JRaftClusterServer.this.start();
					}
					return true;
				}
				catch (RuntimeException ex) {
					logger.debug("{} at {} could not start again", cluster(), address(), ex);
					return false;
				}
			}
		}

		@Override
		public void dataDiscarded() {
			JRaftClusterServer.this.discarded.incrementAndGet();
		}

		@Override
		public ServerRuntime apply(ServerRuntime failed) {
			// A volume that has vanished must not make this a new server without data.
			IdentityFile.read(failed.settings.dataDirectory());
			ServerRuntime next = start(failed.status.view(),
					"this server has started again, and has not caught up yet. It had failed because "
							+ failed.failure.reason());
			next.transfer.avoidLeadership(JRaftClusterServer.this.avoidsLeadership);
			JRaftClusterServer.this.restarts.incrementAndGet();
			return next;
		}

	}

}
