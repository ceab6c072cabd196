package io.submarine.cluster.internal.server.replicated;

import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;

import com.alipay.sofa.jraft.Node;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.server.Backup;
import io.submarine.cluster.internal.server.StateView;
import io.submarine.cluster.internal.server.lifecycle.ServerLifecycle;
import io.submarine.cluster.internal.server.raft.NodeHandle;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.ReplicaView;
import io.submarine.cluster.internal.stats.ServerObserver;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.stats.VotersView;
import io.submarine.cluster.internal.transport.TransportSettings;

/**
 * A cluster server implemented with SOFAJRaft. This class provides the operations and the
 * statistics of the current {@link ServerRuntime}, which the {@link ServerLifecycle}
 * starts and stops.
 * <p>
 * This class is thread-safe. Only startup, shutdown, backup and recovery block.
 */
public final class JRaftClusterServer implements MonitoredServer {

	private final ServerSettings settings;

	private final ServerContext context;

	/**
	 * No method signature of this class may mention {@link ServerRuntime}. Otherwise,
	 * reflecting on this class would load that class, and JRaft with it, even in an
	 * instance that runs no server.
	 */
	private final ServerLifecycle<ServerRuntime> lifecycle;

	private final ServerCalls local;

	private final Node node = NodeHandle.to(this::currentNode);

	/**
	 * Creates a server without starting it.
	 */
	public JRaftClusterServer(ServerSettings settings, TransportSettings transport) {
		this(settings, transport, DiskMonitor::freeSpace);
	}

	JRaftClusterServer(ServerSettings settings, TransportSettings transport, ToLongFunction<Path> freeSpace) {
		this.settings = settings;
		this.context = new ServerContext(settings, transport, freeSpace);
		this.lifecycle = new RuntimeFactory(this.context).lifecycle();
		this.local = new ServerCalls(this.context, this.lifecycle, true);
	}

	private Optional<ServerParts> running() {
		return Optional.ofNullable(this.local.parts());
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
		return this.local.address();
	}

	@Override
	public ClusterView view() {
		return this.local.view();
	}

	@Override
	public ServerStats stats() {
		return running().map(ServerParts::stats).orElse(ServerStats.NONE);
	}

	@Override
	public @Nullable String failure() {
		return running().map((server) -> server.status().failure()).orElse(null);
	}

	@Override
	public long restarts() {
		return this.context.restarts().get();
	}

	@Override
	public long dataLossReports() {
		return this.context.dataLossReports().get();
	}

	@Override
	public long heartbeats() {
		return this.context.instrumentation().heartbeats();
	}

	@Override
	public void observe(ServerObserver observer) {
		this.context.instrumentation().setObserver(observer);
	}

	/**
	 * {@inheritDoc}
	 * @throws ServerStartException if the server cannot start. The exception describes
	 * the remedy
	 */
	@Override
	public void start() {
		this.lifecycle.start();
	}

	public Path dataDirectory() {
		return this.settings.dataDirectory();
	}

	/**
	 * Signals that a graceful shutdown has started. The loss of the quorum is then no
	 * reason for a warning, because the other servers may be shutting down too.
	 */
	@Override
	public void applicationStopping() {
		this.lifecycle.applicationStopping();
	}

	@Override
	public void stop() {
		this.lifecycle.stop();
		this.context.avoidsLeadership().set(false);
	}

	@Override
	public boolean isRunning() {
		return this.lifecycle.runtime() != null;
	}

	@Override
	public CompletableFuture<Void> transferLeadership(Duration timeout) {
		ServerParts server = this.local.parts();
		return (server != null && server.status().now().leading()) ? server.transfer().begin(null, timeout)
				: failed("This server is not the leader");
	}

	@Override
	public CompletableFuture<Void> transferLeadership(ServerAddress target, Duration timeout) {
		ServerParts server = this.local.parts();
		if (target.equals(address()) || !view().servers().contains(target)) {
			return CompletableFuture.failedFuture(new IllegalArgumentException(
					("Cannot transfer leadership to %s because it is not one of the other servers of cluster "
							+ "'%s'. The servers are %s.")
						.formatted(target, this.settings.displayName(), view().servers())));
		}
		if (server == null || !server.status().now().leading()) {
			return failed("This server is not the leader");
		}
		return server.node().alive().contains(target) ? server.transfer().begin(target, timeout)
				: failed("Cannot transfer leadership to server %s because it is not responding".formatted(target));
	}

	private static CompletableFuture<Void> failed(String message) {
		return CompletableFuture.failedFuture(new IllegalStateException(message));
	}

	@Override
	public void avoidLeadership(boolean avoid) {
		ServerParts server = running().orElseThrow(() -> new IllegalStateException("This server is not running"));
		this.context.avoidsLeadership().set(avoid);
		server.avoidLeadership(avoid);
	}

	@Override
	public boolean avoidsLeadership() {
		return this.context.avoidsLeadership().get();
	}

	@Override
	public List<ServerAddress> reachableServers() {
		return running().map((server) -> server.node().alive()).orElse(List.of());
	}

	@Override
	public Optional<ReplicaView> replica() {
		return running().map((server) -> new StateView(server.state()));
	}

	@Override
	public CompletableFuture<Void> takeSnapshot() {
		ServerParts server = this.local.parts();
		if (server == null || server.failure().hasHappened()) {
			return failed((server != null) ? "This server has failed because " + server.failure().reason()
					: "This server is not running");
		}
		return server.snapshots().take();
	}

	@Override
	public InputStream openBackup(boolean local) {
		return running().orElseThrow(() -> Backup.refused("this server is not running", null)).openBackup(local);
	}

	@Override
	public LocalServer local() {
		return this.local;
	}

	/**
	 * Returns a read-only handle to the JRaft node. The handle remains valid across
	 * restarts, and throws {@link IllegalStateException} while the server is stopped. It
	 * returns copies of the node's options and peer IDs, and throws
	 * {@link UnsupportedOperationException} for every method that is not a query.
	 */
	public Node node() {
		return this.node;
	}

	@Nullable Node currentNode() {
		return running().map((server) -> server.node().node()).orElse(null);
	}

	@Override
	public void addListener(BiConsumer<ClusterView, ClusterView> listener) {
		this.context.listeners().add(listener);
	}

	@Override
	public VotersView voters() {
		return running().map((server) -> server.reporter().view()).orElse(VotersView.NONE);
	}

	@Override
	public String recover(Collection<ServerAddress> lost) {
		return ManualRecovery.run(this.lifecycle, this.settings.displayName(), lost);
	}

}
