package io.submarine.cluster.internal.server.voters;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.random.RandomGenerator;

import com.alipay.sofa.jraft.entity.LogId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.DatabaseDriver;
import io.submarine.cluster.internal.database.DatabaseSettings;
import io.submarine.cluster.internal.database.FixedRoutes;
import io.submarine.cluster.internal.database.InMemoryRegistry;
import io.submarine.cluster.internal.database.LocalLog;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.database.Registry;
import io.submarine.cluster.internal.database.RegistryException;
import io.submarine.cluster.internal.database.RegistryPoller;
import io.submarine.cluster.internal.server.lifecycle.DatabaseServerMode;
import io.submarine.cluster.internal.server.lifecycle.ServerFiles;
import io.submarine.cluster.internal.server.lifecycle.ServerLifecycle;
import io.submarine.cluster.internal.server.lifecycle.Supervisor;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.storage.ServerStartException.Problem;
import io.submarine.cluster.internal.server.voters.VoterNetwork.Disk;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Pool;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * A process in a {@link DatabaseSimulation}. It provides clocks, threads and a database
 * connection, and runs its server with the real {@link ServerLifecycle}. The settings can
 * be changed until the first turn.
 */
final class DatabaseProcess implements ServerLifecycle.Host<DatabaseNode>, Scheduler, Clock {

	final ServerAddress address;

	final Disk disk;

	final Set<ServerAddress> contacted = new TreeSet<>();

	Duration lease = Duration.ofSeconds(30);

	Duration lockTime = Duration.ofSeconds(6);

	Duration clockError = Duration.ZERO;

	int formatLevel = 1;

	String zone = "";

	boolean becomesReady = true;

	/** Whether the Raft node receives heartbeats but no log entries. */
	boolean lags;

	/** Whether the lock of the Raft node is taken, so that its log cannot be read. */
	boolean logIsBusy;

	boolean portIsInUse;

	boolean reachesDatabase = true;

	boolean readsFromReplica;

	/** A database on which writes fail for lack of a standby, but become visible. */
	@Nullable InMemoryRegistry formerPrimary;

	InMemoryRegistry tables;

	/**
	 * Executes the statements that reach the database. Scenarios replace it to add
	 * faults.
	 */
	InMemoryRegistry.Link link = (operation, statement) -> statement.apply(this.tables);

	/** Runs when the Raft node is about to stop for a takeover. */
	Runnable beforeNodeStop = () -> {
	};

	/** Runs when this process has won a takeover, but has not changed its files yet. */
	Runnable beforeInstall = () -> {
	};

	RegistryPoller poller;

	DatabaseDriver database;

	ServerLifecycle<DatabaseNode> lifecycle;

	/** The runtime whose Raft node is running, if any. */
	@Nullable DatabaseNode node;

	private final DatabaseSimulation simulation;

	private final List<SimulatedThread> threads = new ArrayList<>();

	private final Loop main;

	private final long readyMillis;

	private boolean filesAreOpen;

	private boolean hasStarted;

	private boolean signaledReady;

	private boolean signaledStopping;

	/** The name of the innermost simulated thread of this process that is running. */
	private String currentThread = "";

	private ServerLifecycle<DatabaseNode>.@Nullable Shutdown shutdown;

	private long resumeMillis;

	private long sleptNanos;

	private boolean leaving;

	private long applicationStopMillis;

	DatabaseProcess(DatabaseSimulation simulation, Disk disk) {
		this.simulation = simulation;
		this.disk = disk;
		this.address = disk.identity.server();
		this.tables = simulation.tables;
		this.readyMillis = simulation.wallMillis() + simulation.random.nextInt(1_000, 6_000);
		this.main = newLoop("main");
		this.main.execute(this::launch);
		this.main.repeat(this::runApplication, 1);
	}

	private void launch() {
		note("starts");
		this.poller = new RegistryPoller(
				new DatabaseSettings("test", "test", this.address, "host-" + this, this.lease, this.lockTime),
				InMemoryRegistry.through(this::execute), new FixedRoutes(), this, this.simulation.random);
		this.lifecycle = new ServerLifecycle<>("server", Duration.ZERO, this, this,
				(created) -> new DatabaseServerMode(created, this.poller,
						new DatabaseServerMode.Settings(Path.of("data"), null, this.formatLevel, 0)));
		this.database = this.lifecycle.mode().database();
		this.lifecycle.start();
		this.hasStarted = true;
	}

	/** Signals each step of the application exactly once, as Spring does. */
	private void runApplication() {
		long now = this.simulation.wallMillis();
		if (!this.leaving) {
			if (this.becomesReady && now >= this.readyMillis && !this.signaledReady) {
				this.signaledReady = true;
				this.lifecycle.applicationReady();
			}
			return;
		}
		if (!this.signaledStopping) {
			this.signaledStopping = true;
			this.lifecycle.applicationStopping();
		}
		if (this.shutdown == null && now >= this.applicationStopMillis) {
			this.shutdown = this.lifecycle.beginShutdown();
		}
		if (this.shutdown != null && this.shutdown.tryComplete()) {
			VoterNetwork.require(this.node == null, () -> this + " runs its server after the shutdown");
			note("exits and leaves " + this.tables.readCluster());
			this.simulation.processes.remove(this);
		}
	}

	/** Stops the Raft node gracefully. The node can acknowledge writes until then. */
	void stopNode() {
		if (this.currentThread.startsWith("database-backup")) {
			this.beforeNodeStop.run();
		}
		maybeBlock(3);
		closeNode();
	}

	void closeNode() {
		if (this.node != null) {
			this.node.running = false;
			this.node = null;
		}
	}

	ServerFiles openFiles(DatabaseNode stopped) {
		if (this.node != null) {
			throw new ServerStartException(Problem.DIRECTORY_LOCKED, "the data directory is in use", null);
		}
		LogId end = this.disk.lastLogId();
		return new Files(this.disk.log.isEmpty() ? LocalLog.EMPTY
				: this.disk.voters()
					.describe(this.disk.identity.peer(),
							new LogPosition(this.disk.identity.dataSet(), end.getTerm(), end.getIndex()),
							stopped.abandonedChangeTerm()));
	}

	/** Makes the server fail, as a stalled disk does. The process keeps running. */
	void failServer() {
		if (this.node != null) {
			note("has a failed server");
			this.node.failure().report("the disk hangs", null, false);
		}
	}

	void turn() {
		if (this.node != null && !this.node.running) {
			crash();
		}
		if (this.node != null) {
			this.node.paused = isPaused();
		}
		List.copyOf(this.threads).forEach(SimulatedThread::turn);
	}

	/** Starts a graceful shutdown. */
	void stop() {
		if (!this.leaving) {
			note("is told to stop");
			this.leaving = true;
			this.applicationStopMillis = this.simulation.wallMillis() + this.simulation.random.nextInt(2_000);
		}
	}

	/** Starts a graceful shutdown that has to wait for a request or a job. */
	void stopAfterWork(Duration work) {
		stop();
		this.applicationStopMillis = this.simulation.wallMillis() + work.toMillis();
	}

	/** Returns whether the application is finishing its work during a shutdown. */
	boolean isFinishingWork() {
		return isRunning() && this.leaving && this.simulation.wallMillis() < this.applicationStopMillis;
	}

	void crash() {
		if (this.simulation.processes.remove(this)) {
			note("crashes");
			closeNode();
		}
	}

	/** Pauses the process. If the machine sleeps, the monotonic clock stops as well. */
	void freeze(Duration duration, boolean sleeps) {
		if (!isPaused()) {
			note("is frozen for " + duration);
			this.resumeMillis = this.simulation.wallMillis() + duration.toMillis();
			this.sleptNanos += sleeps ? duration.toNanos() : 0;
			if (this.node != null) {
				this.node.paused = true;
			}
		}
	}

	boolean isRunning() {
		return this.simulation.processes.contains(this);
	}

	private boolean isPaused() {
		return this.simulation.wallMillis() < this.resumeMillis;
	}

	boolean serves() {
		return this.node != null && this.node.status().leading()
				&& this.lifecycle.mode().mayServe(this.node.driver.dataSet());
	}

	String waitingFor() {
		return (this.node != null) ? String.valueOf(this.node.waitingFor) : "is stopped";
	}

	/** Blocks the calling thread, and ends it if the process has crashed meanwhile. */
	void block(Duration duration) {
		this.simulation.blocked++;
		this.simulation.run(duration);
		while (isRunning() && isPaused()) {
			this.simulation.run(DatabaseSimulation.ROUND);
		}
		this.simulation.blocked--;
		endThreadIfCrashed();
	}

	private void endThreadIfCrashed() {
		if (!isRunning()) {
			throw new Killed();
		}
	}

	private void maybeBlock(int calls) {
		if (this.simulation.blocked < 2 && this.simulation.mishap(calls)) {
			block(Duration.ofMillis(this.simulation.random.nextInt(this.simulation.mishap(20) ? 50_000 : 1_500)));
		}
	}

	private Object execute(String operation, Function<Registry, Object> statement) {
		endThreadIfCrashed();
		maybeBlock(100);
		if (!this.reachesDatabase || this.simulation.databaseIsDown) {
			throw new RegistryException("Connection refused", null);
		}
		boolean reads = operation.startsWith("read") || operation.equals("newestBackup");
		if (this.formerPrimary != null) {
			Object result = statement.apply(this.formerPrimary);
			if (reads || Objects.equals(result, false)) {
				return result;
			}
			throw new RegistryException("The wait for the standby was canceled", null);
		}
		if (this.simulation.mishap((this.node == null) ? 8 : 100)) {
			this.simulation
				.after(Duration.ofSeconds(this.simulation.mishap(2) ? this.simulation.random.nextInt(60) : 0), () -> {
					var unused = statement.apply(this.tables);
				});
			throw new RegistryException("Read timed out", null);
		}
		Object result = (reads && this.readsFromReplica) ? statement.apply(this.simulation.replica())
				: this.link.execute(operation, statement);
		maybeBlock((this.node == null) ? 10 : 100);
		return result;
	}

	private void note(String event) {
		this.simulation.note(this + " " + event);
	}

	@Override
	public String description() {
		return "The server " + this;
	}

	@Override
	public DatabaseNode start() {
		endThreadIfCrashed();
		VoterNetwork.require(this.node == null && !this.filesAreOpen,
				() -> this + " starts while its files are in use");
		if (this.portIsInUse || (this.hasStarted && this.simulation.mishap(10))) {
			note("cannot restart its server");
			throw new ServerStartException(Problem.PORT_UNAVAILABLE, "the port is in use", null);
		}
		this.node = new DatabaseNode(this.simulation, this, new PromotionSettings(this.simulation.voters, this.zone,
				this.lockTime.multipliedBy(3).dividedBy(2), this.simulation.shutdownTimeout));
		this.simulation.servers.put(this.address, this.node);
		this.node.start();
		return this.node;
	}

	@Override
	public DatabaseNode startAfterFailure(DatabaseNode failed) {
		return start();
	}

	@Override
	public void supervise(Supervisor<?> supervisor) {
		newLoop("supervisor").repeat(supervisor::step, 1);
	}

	@Override
	public void dataDiscarded() {
		// The loss has already been counted by reportDataLoss.
	}

	@Override
	public void reportDataLoss(String message) {
		note(message);
		this.simulation.reportedLosses++;
	}

	@Override
	public long nanoTime() {
		return this.simulation.nanoTime() - this.sleptNanos;
	}

	@Override
	public long wallMillis() {
		return 1_700_000_000_000L + this.simulation.wallMillis() + this.clockError.toMillis();
	}

	@Override
	public Clock clock() {
		return this;
	}

	@Override
	public void park(Duration duration) {
		block(DatabaseSimulation.ROUND);
	}

	@Override
	public RandomGenerator newRandom() {
		return this.simulation.random;
	}

	@Override
	public Loop newLoop(String name) {
		SimulatedThread thread = new SimulatedThread(name);
		this.threads.add(thread);
		return thread;
	}

	@Override
	public Pool newPool(String name, int maxThreads) {
		throw new UnsupportedOperationException("Not used in database mode");
	}

	@Override
	public Loop.Task schedule(Runnable task, Duration delay, Executor executor) {
		throw new UnsupportedOperationException("Not used in database mode");
	}

	@Override
	public String toString() {
		return this.address.host();
	}

	private final class Files implements ServerFiles {

		private final LocalLog log;

		Files(LocalLog log) {
			this.log = log;
			DatabaseProcess.this.filesAreOpen = true;
		}

		@Override
		public LocalLog log() {
			return this.log;
		}

		@Override
		public ClusterState state() {
			return DatabaseProcess.this.simulation.state(DatabaseProcess.this.disk,
					DatabaseProcess.this.disk.log.size());
		}

		@Override
		public long logMillis() {
			return wallMillis() - state().wallOffsetMillis();
		}

		@Override
		public ClusterState initialState() {
			return ClusterState.empty("test", DefaultLimits.limits());
		}

		@Override
		public void install(long dataSet, ClusterState state, boolean keepArchive) {
			note("takes over");
			DatabaseProcess.this.beforeInstall.run();
			block(Duration.ZERO);
			maybeBlock(2);
			DatabaseProcess.this.simulation.install(DatabaseProcess.this.disk, dataSet, state);
		}

		@Override
		public void switchDataSet(long dataSet, boolean discardData) {
			Disk files = DatabaseProcess.this.disk;
			if (discardData || files.log.isEmpty()) {
				note("discards its log");
				files.identity = DatabaseProcess.this.simulation.newIdentity(DatabaseProcess.this.address)
					.joining(dataSet, List.of());
				files.log.clear();
				files.term = 0;
			}
		}

		@Override
		public void archive(boolean onlyCopy, Runnable replacement) {
			// The model keeps no archives.
			replacement.run();
		}

		@Override
		public void recover(List<Long> replaces) {
			throw new UnsupportedOperationException("Not used in database mode");
		}

		@Override
		public void close() {
			DatabaseProcess.this.filesAreOpen = false;
		}

	}

	/**
	 * Runs each task in the first round in which it is due, so that a lost wake-up causes
	 * a delay.
	 */
	private final class SimulatedThread implements Loop {

		private final Map<Runnable, Long> dueNanos = new LinkedHashMap<>();

		private final String name;

		private boolean busy;

		private boolean closed;

		SimulatedThread(String name) {
			this.name = name;
		}

		void turn() {
			for (Runnable task : List.copyOf(this.dueNanos.keySet())) {
				Long due = this.dueNanos.get(task);
				if (this.busy || this.closed || !isRunning() || isPaused() || due == null || due - nanoTime() > 0) {
					continue;
				}
				this.dueNanos.remove(task);
				this.busy = true;
				String outer = DatabaseProcess.this.currentThread;
				DatabaseProcess.this.currentThread = this.name;
				try {
					task.run();
					this.busy = false;
				}
				catch (Killed ex) {
					this.closed = true;
				}
				DatabaseProcess.this.currentThread = outer;
			}
		}

		@Override
		public Clock clock() {
			return DatabaseProcess.this;
		}

		@Override
		public Task schedule(Runnable task, long delayNanos) {
			// The same task can be scheduled twice, so each entry needs a separate key.
			Runnable key = () -> task.run();
			this.dueNanos.put(key, nanoTime() + delayNanos);
			return () -> this.dueNanos.remove(key);
		}

		@Override
		public void close(Duration limit) {
			this.closed = true;
		}

	}

	private static final class Killed extends Error {

		Killed() {
			super(null, null, false, false);
		}

	}

}
