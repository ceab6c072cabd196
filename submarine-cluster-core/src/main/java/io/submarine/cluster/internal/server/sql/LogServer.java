package io.submarine.cluster.internal.server.sql;

import java.io.InputStream;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.server.Backup;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.server.StateView;
import io.submarine.cluster.internal.sqllog.ClusterTables;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.ReplicaView;
import io.submarine.cluster.internal.stats.ServerObserver;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.stats.VotersView;
import io.submarine.cluster.internal.support.concurrent.Pool;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.support.concurrent.SerialExecutor;

/**
 * The server of an instance in database mode. Clients run one too, because every instance
 * applies the log itself.
 * <p>
 * This class is thread-safe. Only startup, shutdown and backups block.
 */
public final class LogServer implements MonitoredServer {

	private final LogSettings settings;

	private final Identity identity;

	private final Instrumentation instrumentation = new Instrumentation();

	private final LogLifecycle lifecycle;

	private final LogStatus status;

	private final LogCalls calls;

	private final MissingDataSignal signal;

	private final Pool listenerThread;

	/**
	 * Creates a server without accessing the database.
	 * @param startupCheck called while the startup waits. It aborts the startup by
	 * throwing
	 */
	public LogServer(LogSettings settings, ClusterTables tables, Scheduler scheduler, Runnable startupCheck) {
		this.settings = settings;
		this.identity = new Identity(settings, scheduler.newRandom());
		this.listenerThread = scheduler.newPool("cluster-log-status-" + settings.cluster(), 1);
		LogContext context = new LogContext(settings, tables, this.identity, this.instrumentation, scheduler);
		this.lifecycle = new LogLifecycle(context, startupCheck, this::updateStatus);
		this.status = new LogStatus(context, this.lifecycle::phase, new SerialExecutor(this.listenerThread));
		this.calls = new LogCalls(this.lifecycle, this.status, this.identity);
		this.signal = new MissingDataSignal(this.lifecycle, tables.guard());
	}

	private void updateStatus() {
		this.status.update();
	}

	private @Nullable LogRuntime runtime() {
		return this.lifecycle.phase().runtime();
	}

	/**
	 * Returns when this instance has applied the log and has appended to it.
	 * @throws ClusterStartException if the database cannot be used
	 */
	@Override
	public void start() {
		this.lifecycle.prepare();
		this.lifecycle.start();
		this.signal.start();
	}

	@Override
	public void stop() {
		this.lifecycle.stop();
		this.identity.setDrained(false);
		this.listenerThread.stop(Duration.ofSeconds(1));
	}

	@Override
	public void applicationReady() {
		this.identity.setReady();
	}

	@Override
	public LocalServer local() {
		return this.calls;
	}

	/** Returns the state of the database as this instance sees it. */
	public DatabaseView databaseView() {
		LogLifecycle.Phase phase = this.lifecycle.phase();
		LogRuntime runtime = phase.runtime();
		return (runtime != null) ? runtime.databaseView()
				: new DatabaseView(phase.detail(), null, 0, 0, null, Duration.ZERO);
	}

	@Override
	public String cluster() {
		return this.settings.cluster();
	}

	@Override
	public ServerAddress address() {
		return this.identity.address();
	}

	@Override
	public ClusterView view() {
		return this.status.view();
	}

	@Override
	public boolean isRunning() {
		return this.lifecycle.phase().threads() != null;
	}

	@Override
	public void addListener(BiConsumer<ClusterView, ClusterView> listener) {
		this.status.addListener(listener);
	}

	@Override
	public CompletableFuture<Void> transferLeadership(Duration timeout) {
		return CompletableFuture.failedFuture(new IllegalStateException(
				"Database mode has no leadership to transfer, because every instance writes to the database itself"));
	}

	@Override
	public CompletableFuture<Void> transferLeadership(ServerAddress target, Duration timeout) {
		return transferLeadership(timeout);
	}

	@Override
	public String recover(Collection<ServerAddress> lost) {
		throw new IllegalStateException("Database mode needs no recovery, because the database holds all data");
	}

	@Override
	public void avoidLeadership(boolean avoid) {
		this.identity.setDrained(avoid);
		LogRuntime runtime = runtime();
		if (runtime != null) {
			runtime.appender.reportSoon();
		}
	}

	@Override
	public boolean avoidsLeadership() {
		return this.identity.isDrained();
	}

	@Override
	public List<ServerAddress> reachableServers() {
		ClusterView view = view();
		return (view.role() == RaftRole.LEADER) ? view.servers() : List.of();
	}

	@Override
	public VotersView voters() {
		return new VotersView(view().servers()
			.stream()
			.map((server) -> new VotersView.Server(server, null, true, true, null))
			.toList(), null);
	}

	@Override
	public CompletableFuture<Void> takeSnapshot() {
		LogLifecycle.Phase phase = this.lifecycle.phase();
		LogThreads threads = phase.threads();
		LogRuntime runtime = phase.runtime();
		if (threads == null || runtime == null) {
			return CompletableFuture.failedFuture(new IllegalStateException(phase.detail()));
		}
		// Only a new row of this instance includes the latest writes of the others.
		CompletableFuture<Boolean> appended = new CompletableFuture<>();
		runtime.appender.submit((row) -> {
		}, (row) -> appended.complete(true),
				(refusal) -> appended.completeExceptionally(new IllegalStateException(refusal.getMessage())));
		return appended.thenRunAsync(runtime.compactor::takeSnapshot, threads.maintenance());
	}

	@Override
	public InputStream openBackup(boolean local) {
		LogRuntime runtime = runtime();
		if (runtime == null) {
			throw Backup.refused("this instance has not loaded the cluster's state", null);
		}
		return Backup.open(runtime.reader, runtime.replica, local, this.status.now().linearizableReadRefusal());
	}

	@Override
	public Optional<ReplicaView> replica() {
		return Optional.ofNullable(runtime()).map((runtime) -> new StateView(runtime.replica.state()));
	}

	@Override
	public ServerStats stats() {
		LogRuntime runtime = runtime();
		return (runtime != null) ? runtime.stats() : ServerStats.NONE;
	}

	@Override
	public @Nullable String failure() {
		LogLifecycle.Phase phase = this.lifecycle.phase();
		return phase.failed() ? phase.detail() : null;
	}

	@Override
	public long restarts() {
		return this.lifecycle.reloads();
	}

	@Override
	public long dataLossReports() {
		return this.lifecycle.dataLosses();
	}

	@Override
	public long heartbeats() {
		return this.instrumentation.heartbeats();
	}

	@Override
	public void observe(ServerObserver observer) {
		this.instrumentation.setObserver(observer);
	}

}
