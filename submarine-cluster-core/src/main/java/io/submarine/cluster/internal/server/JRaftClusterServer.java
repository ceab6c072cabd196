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
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.concurrent.DaemonThreads;
import io.submarine.cluster.internal.concurrent.Loggers;
import io.submarine.cluster.internal.database.DatabaseDriver;
import io.submarine.cluster.internal.database.DatabaseHost;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.database.RegistryPoller;
import io.submarine.cluster.internal.database.ServerState;
import io.submarine.cluster.internal.database.Tables;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.server.raft.NodeHandle;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.voters.PromotionSettings;
import io.submarine.cluster.internal.server.voters.VoterRules;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.ReplicaView;
import io.submarine.cluster.internal.stats.ServerObserver;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.stats.VotersView;
import io.submarine.cluster.internal.transport.TransportSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A cluster server implemented with SOFAJRaft.
 * <p>
 * This class is thread-safe. Startup and shutdown are mutually exclusive, and with DNS
 * discovery, shutdown also waits until another instance has taken over as voter. The only
 * other operations that block are backup and recovery.
 */
public final class JRaftClusterServer implements MonitoredServer {

	private static final Logger logger = Loggers.get(JRaftClusterServer.class);

	private static final long RELEASE_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

	/**
	 * How long a shutdown waits for another instance to take over before it logs that it
	 * is waiting.
	 */
	private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);

	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final ServerSettings settings;

	private final TransportSettings transport;

	private final ToLongFunction<Path> freeSpace;

	private final List<BiConsumer<ClusterView, ClusterView>> listeners = new CopyOnWriteArrayList<>();

	private final Instrumentation instrumentation = new Instrumentation();

	/**
	 * The current runtime, or {@code null} if the server is not running. No method
	 * signature of this class may mention {@link ServerRuntime}. Otherwise, reflecting on
	 * this class would load that class, and JRaft with it, even in an instance that runs
	 * no server.
	 */
	private final AtomicReference<@Nullable ServerRuntime> running = new AtomicReference<>();

	private final LocalServer local = new ServerCalls.Local(this, this.running);

	private final Node node = NodeHandle.to(this::currentNode);

	private final @Nullable DatabaseDriver database;

	private volatile boolean applicationStopped;

	private volatile boolean starting;

	/**
	 * Whether the server has been started and not yet stopped. Remains {@code true}
	 * during an internal restart, when there is no runtime.
	 */
	private volatile boolean started;

	/**
	 * Whether this server should avoid being the Raft leader. The setting survives an
	 * automatic restart after a failure, but is reset when the server is stopped.
	 */
	private volatile boolean avoidsLeadership;

	/**
	 * The last Raft term known before the current runtime started.
	 */
	private volatile long term;

	/**
	 * Guarded by {@code this}.
	 */
	private @Nullable Supervisor<?> supervisor;

	private final AtomicLong restarts = new AtomicLong();

	private final AtomicLong discarded = new AtomicLong();

	private final AtomicLong dataLossReports = new AtomicLong();

	private volatile boolean applicationReady;

	/**
	 * The time at which the graceful shutdown started, or {@code null} if no shutdown is
	 * in progress.
	 */
	private volatile @Nullable Long leavingNanos;

	public JRaftClusterServer(ServerSettings settings, TransportSettings transport) {
		this(settings, transport, DiskMonitor::freeSpace);
	}

	JRaftClusterServer(ServerSettings settings, TransportSettings transport, ToLongFunction<Path> freeSpace) {
		this.settings = settings;
		this.transport = transport;
		this.freeSpace = freeSpace;
		RegistryPoller poller = settings.database();
		this.database = (poller != null) ? new DatabaseDriver(poller, new DatabaseAccess()) : null;
	}

	@Override
	public String cluster() {
		return this.settings.cluster();
	}

	/**
	 * {@inheritDoc} If port 0 is configured, the address contains the actual port while
	 * the server is running.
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
		return new ClusterView(cluster(), this.settings.self().toString(), RaftRole.FOLLOWER,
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
	public long dataLossReports() {
		return this.dataLossReports.get();
	}

	@Override
	public void observe(ServerObserver observer) {
		this.instrumentation.setObserver(observer);
	}

	/**
	 * {@inheritDoc}
	 * @throws ServerStartException if the server cannot start. The exception describes
	 * the remedy
	 */
	@Override
	public void start() {
		if (this.database != null) {
			this.database.start();
		}
		startRun();
	}

	private synchronized void startRun() {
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
			this.supervisor = new Supervisor<>(cluster() + "@" + this.settings.self(), this.running, launcher,
					this::reportApplication, Clock.SYSTEM);
			this.supervisor.start();
		}
		finally {
			this.starting = false;
		}
	}

	public Path dataDirectory() {
		return this.settings.dataDirectory();
	}

	/**
	 * Signals that the application has finished starting. With DNS discovery, this makes
	 * the instance eligible for promotion to voter.
	 */
	public void applicationReady() {
		this.applicationReady = true;
		reportApplication();
	}

	/**
	 * Returns whether this instance is a standby while the Raft leader is copying the
	 * data to a new voter. If the instance became ready now, a rolling update would stop
	 * the next voter and could leave the data on a single disk.
	 */
	public boolean isStandbyDuringCopy() {
		ServerRuntime server = this.running.get();
		return server != null && server.status.now().client() && server.reports.isCopying(server.status.leader());
	}

	/**
	 * Signals that a graceful shutdown has started. With DNS discovery, the cluster
	 * starts replacing this instance as a voter, and {@link #stop} waits for that
	 * handover.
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
				if (this.applicationStopped) {
					server.voters.applicationStopped(leaving);
				}
			}
			else if (this.applicationReady) {
				server.voters.applicationReady();
			}
		}
	}

	/**
	 * Stops the current runtime, applies the given change to the data directory, and
	 * starts the server again.
	 */
	private void whileStopped(Consumer<DataDirectory> change) {
		endRun();
		try (DataDirectory directory = DataDirectory.open(this.settings.dataDirectory(), 0)) {
			change.accept(directory);
		}
		finally {
			startRun();
		}
	}

	@Override
	public void stop() {
		PromotionSettings instance = this.settings.instance();
		if (instance != null) {
			this.applicationStopped = this.database != null;
			applicationStopping();
			awaitRelease(PromotionSettings.HANDOVER_TIMEOUT);
		}
		synchronized (this) {
			this.started = false;
			if (this.database != null) {
				new DatabaseAccess().stopAndRelease(this.database);
			}
			endRun();
			this.leavingNanos = null;
			this.applicationStopped = false;
		}
		if (this.database != null) {
			this.database.stop();
		}
	}

	/**
	 * Waits until another instance has taken over or the timeout expires. The caller must
	 * not hold the lock, because the server may need to restart during the wait.
	 */
	private void awaitRelease(Duration limit) {
		Long since = this.leavingNanos;
		if (since == null) {
			return;
		}
		// In database mode, the last voter decides only after the application has
		// stopped.
		long begun = (this.database != null) ? Clock.SYSTEM.nanoTime() : since;
		boolean logged = false;
		while (!mayStop() && !Thread.currentThread().isInterrupted()) {
			long now = Clock.SYSTEM.nanoTime();
			if (now - begun >= limit.toNanos()) {
				logger.warn("The server of cluster '{}' at {} is shutting down although its handover did not complete "
						+ "within {} s.", cluster(), address(), limit.toSeconds());
				return;
			}
			if (!logged && now - begun > QUIET_NANOS) {
				logged = true;
				logger.info("The server of cluster '{}' at {} is delaying its shutdown until another instance has "
						+ "taken over. It will shut down anyway if no instance starts to take over within {} s.",
						cluster(), address(), limit.toSeconds());
			}
			LockSupport.parkNanos(RELEASE_CHECK_NANOS);
		}
	}

	private synchronized boolean mayStop() {
		ServerRuntime server = this.running.get();

		return server == null || server.failure.isPermanent() || server.voters.mayStop();
	}

	/**
	 * Stops the server without waiting for another instance to take over.
	 */
	void halt() {
		synchronized (this) {
			this.started = false;
			endRun();
		}
		if (this.database != null) {
			this.database.stop();
		}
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
				: failed("This server is not the leader");
	}

	@Override
	public CompletableFuture<Void> transferLeadership(ServerAddress target, Duration timeout) {
		ServerRuntime server = this.running.get();
		if (target.equals(address()) || !view().servers().contains(target)) {
			return CompletableFuture.failedFuture(new IllegalArgumentException(
					("Cannot transfer leadership to %s because it is not one of the other servers of cluster "
							+ "'%s'. The servers are %s.")
						.formatted(target, cluster(), view().servers())));
		}
		if (server == null || !server.status.now().leading()) {
			return failed("This server is not the leader");
		}
		return server.node.alive().contains(target) ? server.transfer.begin(target, timeout)
				: failed("Cannot transfer leadership to server %s because it is not responding".formatted(target));
	}

	private static CompletableFuture<Void> failed(String message) {
		return CompletableFuture.failedFuture(new IllegalStateException(message));
	}

	@Override
	public void avoidLeadership(boolean avoid) {
		ServerRuntime server = this.running.get();
		if (server == null) {
			throw new IllegalStateException("This server is not running");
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
	public List<ServerAddress> reachableServers() {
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
			return failed((server != null) ? "This server has failed because " + server.failure.reason()
					: "This server is not running");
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
	 * Returns the interface through which the client in the same JVM calls this server.
	 * The returned object remains valid across restarts, and rejects calls while the
	 * server is stopped.
	 */
	public LocalServer local() {
		return this.local;
	}

	/**
	 * Returns a handle to the JRaft node for advanced use. The handle remains valid
	 * across restarts, and throws {@link IllegalStateException} while the server is
	 * stopped. It cannot be used to apply tasks or to start or stop the node.
	 */
	public Node node() {
		return this.node;
	}

	@Nullable Node currentNode() {
		ServerRuntime server = this.running.get();
		return (server != null) ? server.node.node() : null;
	}

	@Override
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
		// A recovery releases all locks, but the lost servers may have confirmed a lock
		// just before they were lost. Wait until no holder can still consider its lock
		// valid.
		long end = Clock.SYSTEM.nanoTime()
				+ Objects.requireNonNull(this.running.get()).reports.recoveryDelay().toNanos();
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
			throw new UncheckedIOException("The recovery failed: %s. %s".formatted(ex.getMessage(), ex.action()),
					new IOException(ex));
		}
		String advice = (this.settings.instance() != null)
				? ("The cluster continues with the data of %s. The other instances will discard their local "
						+ "data and rejoin the cluster.")
					.formatted(address())
				: ("The cluster continues with the data of %s, which is now the only voter. Start all other "
						+ "servers with empty data directories. Never start %s with the old data, because the lost "
						+ "servers could form a second cluster.")
					.formatted(address(), VoterRules.names(lost));
		logger.warn("Cluster '{}' was recovered. {} All HTTP sessions and rate limits in the cluster were deleted, "
				+ "so users have to log in again.", cluster(), advice);
		return advice;
	}

	private void checkRecovery(Collection<ServerAddress> lost) {
		ServerRuntime server = this.running.get();
		if (server != null && server.failure.hasHappened()) {
			throw new IllegalStateException("this server has failed because " + server.failure.reason());
		}
		String refusal = (server != null) ? server.voters.recoveryRefusal(lost) : "this server is not running";
		if (refusal != null) {
			throw new IllegalStateException(refusal);
		}
	}

	/**
	 * Gives the {@link DatabaseDriver} access to the current runtime.
	 */
	private final class DatabaseAccess implements DatabaseHost {

		private @Nullable ServerRuntime healthy() {
			ServerRuntime server = JRaftClusterServer.this.running.get();
			return (server != null && !server.failure.hasHappened()) ? server : null;
		}

		@Override
		public @Nullable ServerState server() {
			ServerRuntime server = healthy();
			return (server != null) ? server.voters.serverState() : null;
		}

		@Override
		public @Nullable Snapshot leaderSnapshot() {
			ServerRuntime server = healthy();
			if (server == null) {
				return null;
			}
			ServerStatus status = server.status.now();
			return !status.leading() ? null : server.replica.withIndex((state,
					index) -> new Snapshot(new LogPosition(server.voters.dataSet(), status.term(), index), state));
		}

		@Override
		public boolean isShuttingDown() {
			return JRaftClusterServer.this.leavingNanos != null;
		}

		@Override
		public int formatLevel() {
			return JRaftClusterServer.this.settings.formatLevel();
		}

		@Override
		public void whileStopped(Consumer<StoppedServer> task) {
			synchronized (JRaftClusterServer.this) {
				ServerRuntime server = healthy();
				if (server == null) {
					return;
				}
				Tables tables = Objects.requireNonNull(server.settings.database()).tables();
				if (server.settings.restoreFrom() != null && tables != null
						&& !LogPosition.NONE.equals(tables.backup())) {
					logger
						.warn("Cluster '{}' is not restoring {} (submarine.cluster.restore-from), because the database "
								+ "already contains its data. To replace that data, stop all instances and delete the rows of "
								+ "this cluster from the tables submarine_cluster and submarine_backup.", cluster(),
								server.settings.restoreFrom());
				}
				try {
					JRaftClusterServer.this.whileStopped((directory) -> {
						// Free the heap for the state of the new data set.
						server.replica.publish(ClusterState.empty(cluster(), DefaultLimits.limits()), 0);
						task.accept(new StoppedRuntime(server, directory, false));
					});
				}
				finally {
					if (!isRunning()) {
						// Keep trying to start on another thread, without renewing the
						// lease.
						new Launcher().restart(server, (directory) -> {
						});
					}
				}
			}
		}

		void stopAndRelease(DatabaseDriver driver) {
			ServerRuntime server = JRaftClusterServer.this.running.get();
			if (server == null) {
				return;
			}
			ServerState last = server();
			boolean leading = server.status.now().leading();
			endRun();
			// The directory cannot be locked unless the Raft node has really stopped.
			try (DataDirectory directory = DataDirectory.open(dataDirectory(), 0)) {
				driver.release(last, new StoppedRuntime(server, directory, leading),
						server.settings.finalBackupMaxSessionBytes());
			}
			catch (ServerStartException ex) {
				reportDataLoss("could not read its files for a final backup. If it was the last server, the writes "
						+ "since the last backup are lost. Cause: " + ex.getMessage());
			}
		}

		@Override
		public void reportDataLoss(String message) {
			logger.error("The server of cluster '{}' at {} {}.", cluster(), address(), message);
			JRaftClusterServer.this.dataLossReports.incrementAndGet();
		}

		@Override
		public void pause() {
			LockSupport.parkNanos(RETRY_NANOS / 10);
		}

	}

	/**
	 * Creates the first {@link ServerRuntime} of this server, and a new one for each
	 * restart.
	 */
	private final class Launcher implements UnaryOperator<ServerRuntime>, ServerRuntime.Restarts {

		ServerRuntime start(ClusterView before, @Nullable String recovering) {
			JRaftClusterServer server = JRaftClusterServer.this;
			return ServerRuntime.start(server.settings, server.transport, new ServerCalls(server.running),
					server.listeners, before, recovering, server.instrumentation, server.freeSpace, this);
		}

		/**
		 * Restarts the server on a new thread. The caller is one of the runtime's own
		 * threads, which terminate when the runtime stops.
		 */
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
						logger.error("The server of cluster '{}' at {} failed to restart and will keep retrying",
								cluster(), address(), ex);
					}
				}
				while (!tryToStart()) {
					LockSupport.parkNanos(RETRY_NANOS);
				}
			}).start();
		}

		/**
		 * Starts the server if it should be running, and returns {@code false} if the
		 * attempt failed. The caller must retry, because no {@link Supervisor} exists
		 * while there is no runtime.
		 */
		private boolean tryToStart() {
			synchronized (JRaftClusterServer.this) {
				try {
					if (JRaftClusterServer.this.started) {
						startRun();
					}
					return true;
				}
				catch (RuntimeException ex) {
					logger.debug("The server of cluster '{}' at {} failed to restart", cluster(), address(), ex);
					return false;
				}
			}
		}

		@Override
		public @Nullable DatabaseDriver database() {
			return JRaftClusterServer.this.database;
		}

		@Override
		public void dataDiscarded() {
			JRaftClusterServer.this.discarded.incrementAndGet();
		}

		@Override
		public void dataLossReported() {
			JRaftClusterServer.this.dataLossReports.incrementAndGet();
		}

		@Override
		public ServerRuntime apply(ServerRuntime failed) {
			// Fail if the identity file is missing. Otherwise a volume that has
			// disappeared would make the server restart as a new server without data.
			IdentityFile.read(failed.settings.dataDirectory());
			ServerRuntime next = start(failed.status.view(),
					"this server has restarted and has not caught up yet. It had failed because "
							+ failed.failure.reason());
			next.transfer.avoidLeadership(JRaftClusterServer.this.avoidsLeadership);
			JRaftClusterServer.this.restarts.incrementAndGet();
			return next;
		}

	}

}
