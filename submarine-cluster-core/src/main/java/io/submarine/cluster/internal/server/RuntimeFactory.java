package io.submarine.cluster.internal.server;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.server.lifecycle.ServerLifecycle;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.transport.TransportSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Creates a {@link ServerRuntime} whenever the {@link ServerLifecycle} starts the server,
 * and holds the listeners, counters and settings that all those runtimes share. This
 * class is thread-safe.
 */
final class RuntimeFactory implements ServerLifecycle.Host<ServerRuntime>, ServerRuntime.Host {

	private static final Logger logger = Loggers.get(RuntimeFactory.class);

	private final ServerSettings settings;

	private final ServerContext context;

	private final ServerLifecycle<ServerRuntime> lifecycle;

	private final AtomicLong restarts = new AtomicLong();

	private final AtomicLong dataLossReports = new AtomicLong();

	/**
	 * Whether the server should avoid being the Raft leader. The setting survives
	 * restarts, but is reset when the server is shut down.
	 */
	private volatile boolean avoidsLeadership;

	private volatile ClusterView viewWithoutRuntime;

	RuntimeFactory(ServerSettings settings, TransportSettings transport, ToLongFunction<Path> freeSpace) {
		this.settings = settings;
		this.context = new ServerContext(settings, transport, freeSpace, new CopyOnWriteArrayList<>(),
				new Instrumentation());
		this.viewWithoutRuntime = viewWithoutRuntime(ClusterStatus.STOPPED, 0);
		this.lifecycle = new ServerLifecycle<>(settings.cluster() + "@" + settings.self(), settings.stallTimeout(),
				this, Scheduler.SYSTEM);
	}

	@Override
	public ServerContext context() {
		return this.context;
	}

	@Override
	public ServerLifecycle<ServerRuntime> lifecycle() {
		return this.lifecycle;
	}

	@Override
	public ClusterService remoteCalls() {
		return new ServerCalls(this.lifecycle);
	}

	long restarts() {
		return this.restarts.get();
	}

	long dataLossReports() {
		return this.dataLossReports.get();
	}

	boolean avoidsLeadership() {
		return this.avoidsLeadership;
	}

	void avoidLeadership(boolean avoid) {
		this.avoidsLeadership = avoid;
	}

	ClusterView viewWithoutRuntime() {
		return this.viewWithoutRuntime;
	}

	private ClusterView viewWithoutRuntime(ClusterStatus status, long term) {
		boolean restarts = status == ClusterStatus.STARTING && this.lifecycle.isRestarting();
		return new ClusterView(this.settings.cluster(), this.settings.self().toString(), RaftRole.FOLLOWER, status,
				null, term, 0, 0, this.settings.peers(), Duration.ZERO, restarts ? StatusTracker.RESTARTING : null);
	}

	@Override
	public void stoppedIn(long term, boolean restarts) {
		this.viewWithoutRuntime = viewWithoutRuntime(restarts ? ClusterStatus.STARTING : ClusterStatus.STOPPED, term);
	}

	@Override
	public String description() {
		return "The server of cluster '%s' at %s".formatted(this.settings.displayName(), this.settings.self());
	}

	@Override
	public ServerRuntime start() {
		long term = DataDirectory.term(this.settings.dataDirectory());
		this.viewWithoutRuntime = viewWithoutRuntime(ClusterStatus.STARTING, term);
		try {
			return start(this.settings.bind(), this.lifecycle.isRestarting() ? this.viewWithoutRuntime
					: viewWithoutRuntime(ClusterStatus.STOPPED, term), null);
		}
		catch (RuntimeException | Error ex) {
			stoppedIn(term, false);
			throw ex;
		}
	}

	private ServerRuntime start(ServerAddress bind, ClusterView before, @Nullable String recovering) {
		ServerRuntime runtime = ServerRuntime.start(this, bind, before, recovering);
		runtime.avoidLeadership(this.avoidsLeadership);
		return runtime;
	}

	@Override
	public ServerRuntime startAfterFailure(ServerRuntime failed) {
		// Fail if the identity file is missing. Otherwise a volume that has
		// disappeared would make the server restart as a new server without data.
		IdentityFile.read(this.settings.dataDirectory());
		ServerRuntime next = start(bindAfter(failed), failed.status().view(),
				"this server has restarted and has not caught up yet. It had failed because "
						+ failed.failure().reason());
		this.restarts.incrementAndGet();
		return next;
	}

	/**
	 * Returns the address to bind after a failure. A server that was assigned a free port
	 * keeps that port, because other processes may have been given its address. If the
	 * port is in use, the restart fails and is retried, as with a configured port.
	 */
	private ServerAddress bindAfter(ServerRuntime failed) {
		ServerAddress configured = this.settings.bind();
		return (configured.port() == 0) ? new ServerAddress(configured.host(), failed.address().port()) : configured;
	}

	@Override
	public void reportDataLoss(String message) {
		logger.error("{} {}.", description(), message);
		this.dataLossReports.incrementAndGet();
	}

}
