package io.submarine.cluster.internal.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.concurrent.DaemonThreads;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.concurrent.Ticker;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.liveness.LogClock;
import io.submarine.cluster.internal.server.raft.CommitNotifier;
import io.submarine.cluster.internal.server.raft.LeaderProbe;
import io.submarine.cluster.internal.server.raft.LeadershipTransfer;
import io.submarine.cluster.internal.server.raft.PeerMonitor;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.raft.RaftSettings;
import io.submarine.cluster.internal.server.raft.Replicators;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.server.storage.EnvironmentFile;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.KnownData;
import io.submarine.cluster.internal.server.storage.OldDirectory;
import io.submarine.cluster.internal.server.storage.RaftMetaFile;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.storage.ServerStartException.Problem;
import io.submarine.cluster.internal.server.storage.SnapshotFiles;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.server.voters.ServerReports;
import io.submarine.cluster.internal.server.voters.VoterDriver;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.transport.ClusterPort;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import io.submarine.cluster.internal.transport.raft.RaftTransport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a server, from its start to its stop. The constructor opens the port and the
 * data directory and connects the parts. Then the Raft node starts, and calls
 * {@link RaftStateMachine}.
 */
final class ServerRuntime {

	private static final Logger logger = LoggerFactory.getLogger(ServerRuntime.class);

	private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long DISK_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

	private static final long WRITES_BEFORE_STOP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	private static final long TRANSFER_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

	private static final long BATCH_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	private static final int BATCH_CHECKS = 500;

	private static final long READ_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	/** An orderly stop waits for a snapshot that is being written. */
	private static final int STOP_TIMEOUTS = 6;

	private static final int CLOSE_ATTEMPTS = 30;

	/** What a message between servers contains besides a log entry. */
	private static final int MESSAGE_OVERHEAD = 64 * 1024;

	final ServerSettings settings;

	final Instrumentation instrumentation;

	/** Closes what is open, in this order. */
	private final Deque<Runnable> open;

	final ServerFailure failure = new ServerFailure();

	final Watchdog watchdog;

	/** The thread that closes this server, once that has begun. Guarded by this. */
	private @Nullable Thread closing;

	final Threads threads;

	final Ticker ticker;

	final ClusterPort port;

	final RaftTransport raft;

	final ServerAddress address;

	final DataDirectory directory;

	final Restarts restarts;

	final SnapshotFiles snapshotFiles;

	final Replica replica;

	final ServerReports reports;

	final RaftNode node;

	final StateReader reader;

	final StatusTracker status;

	final LogClock clock = new LogClock();

	final GroupCommit commits;

	final Replicators replicators;

	private final LeaderContact leaderContact;

	final int maxCommandBytes;

	final Liveness liveness;

	final SnapshotPolicy snapshots;

	final CorruptionCheck corruption;

	final LeadershipTransfer transfer;

	final VoterDriver voters;

	private final long startedMillis = Clock.SYSTEM.wallMillis();

	/** The end of the log in the data directory that is to be restored; else 0. */
	private final LogId restoredEnd;

	private final long restoredDataSet;

	private final RaftStateMachine stateMachine;

	private ServerRuntime(ServerSettings settings, TransportSettings transport, ClusterService service,
			List<BiConsumer<ClusterView, ClusterView>> listeners, ClusterView before, @Nullable String recovering,
			Instrumentation instrumentation, ToLongFunction<Path> freeSpace, Restarts restarts, Deque<Runnable> open) {
		this.settings = settings;
		this.restarts = restarts;
		this.instrumentation = instrumentation;
		this.open = open;
		this.threads = new Threads(settings.cluster() + "@" + settings.self(), this.failure::report);
		open.push(this.threads::close);
		this.ticker = new Ticker(this.threads.timer, Liveness.TICK_NANOS, Liveness.IDLE_TICK_NANOS);
		this.port = new ClusterPort(settings.cluster(), settings.bind(), transport);
		open.push(this.port::close);
		this.raft = new RaftTransport(this.port);
		RaftEnvironment.registerProcessors(this.raft.server(), this.threads.raft, this.threads.entries);
		this.port.serve(service);
		this.address = bind(this.port, settings);
		this.raft.identify(this.address);
		this.directory = DataDirectory.open(settings.dataDirectory(), settings.minFreeDisk());
		open.addLast(this.directory::close);
		this.snapshotFiles = new SnapshotFiles(settings.cluster(), settings.formatLevel());
		EnvironmentFile.check(settings.dataDirectory(), transport.environment());
		IdentityFile identity = this.directory.check(settings.cluster(), settings.self(), settings.peers(),
				settings.instance() != null, this.address, this.snapshotFiles);
		EnvironmentFile.write(settings.dataDirectory(), transport.environment());

		this.replica = new Replica(ClusterState.empty(settings.cluster(), DefaultLimits.limits()));
		DiskMonitor disk = new DiskMonitor(settings.dataDirectory(), settings.minFreeDisk(),
				() -> this.replica.state().snapshotBytes(), freeSpace);
		this.reports = new ServerReports(this.address, disk, settings.storeShare(), this::report, this::exchange,
				Clock.SYSTEM);
		this.node = new RaftNode(settings.cluster(), identity.peer(), this.raft::instances, disk, this.threads.raft,
				this.failure::report);
		Executor retry = (read) -> this.threads.timer.schedule(read, READ_RETRY_NANOS);
		this.reader = new StateReader(this.replica, this.node, retry, this.threads.readers, this.threads.streams,
				settings.electionTimeout());
		List<ServerAddress> peers = (settings.self().port() == 0) ? List.of(this.address)
				: (identity.isVoter() && !identity.instance()) ? PeerIds.addresses(identity.voters())
						: settings.peers().stream().sorted().toList();
		this.status = new StatusTracker(settings, this.address, peers,
				RaftMetaFile.read(this.directory.metaFolder()).term(), this.replica, this.node, this.reports, listeners,
				this.threads.listeners, before, recovering, this.reader::quorumLost);
		this.replicators = new Replicators(this.node, this.raft::replicators);
		CommitNotifier followers = new CommitNotifier(this.threads.timer, this.replicators);
		this.raft.afterResponseToEntries(followers::sendHeartbeats);
		this.commits = new GroupCommit(settings.writes(), this.threads.timer, new RuntimeCommitHost(this, followers));
		this.maxCommandBytes = transport.limits().messageBytes() - MESSAGE_OVERHEAD
				- Math.toIntExact(settings.writes().maxBatchBytes());
		this.liveness = new Liveness(this.address, settings.reportInterval(), new RuntimeLivenessHost(this));
		open.push(this.liveness::close);
		this.snapshots = new SnapshotPolicy(settings.snapshots(), this.snapshotFiles::bytes, this.directory::logBytes,
				(done) -> snapshot(done, BATCH_CHECKS), this.threads.background);
		disk.watchLog(this.snapshots::isLogFull);
		this.corruption = new CorruptionCheck(this.node::voters, this.threads.background, instrumentation);
		this.transfer = new LeadershipTransfer(this.address, this.node, this.reports, this.threads.timer,
				settings.electionTimeout());
		Path old = settings.restoreFrom();
		OldDirectory.Replaced kept = (identity.instance() && !this.directory.hasData())
				? OldDirectory.replaced(settings.dataDirectory(), identity) : null;
		this.restoredDataSet = (kept != null) ? kept.dataSet() : 0;
		this.restoredEnd = (kept != null) ? kept.end()
				: (old != null && !identity.instance() && Files.isDirectory(old) && !this.directory.hasData())
						? OldDirectory.end(old, settings.cluster()) : new LogId();
		// With port 0, the files name the port of the first run.
		boolean freePort = settings.self().port() == 0;
		VoterDriver.Run run = new VoterDriver.Run(this.address,
				freePort ? List.of(identity.server()) : settings.peers().stream().sorted().toList(), freePort,
				old != null, settings.electionTimeout(), Clock.SYSTEM.nanoTime(), settings.instance());
		// These only store the reference; they use it from start() on.
		this.voters = new VoterDriver(run, identity, KnownData.isRemembered(settings.dataDirectory()),
				new RuntimeVoterHost(this), this.reports, this.threads.background, this.threads.raft, Clock.SYSTEM,
				new Random());
		this.stateMachine = new RaftStateMachine(this);
		this.leaderContact = new LeaderContact(this);
		this.watchdog = new Watchdog(this);
	}

	private static ServerAddress bind(ClusterPort port, ServerSettings settings) {
		try {
			if (settings.self().port() != 0) {
				// Before the first call can arrive.
				port.identify(settings.self());
				port.otherServers(settings.peers());
			}
			ServerAddress bound = port.start();
			return (settings.self().port() != 0) ? settings.self()
					: new ServerAddress(settings.self().host(), bound.port());
		}
		catch (IllegalStateException ex) {
			throw new ServerStartException(Problem.PORT_UNAVAILABLE,
					"cluster port %s could not be opened: %s".formatted(settings.bind(), ex.getMessage()), ex);
		}
	}

	/**
	 * Starts a server. If that fails, nothing of it stays open.
	 * @param service answers the clients that connect to the port
	 * @param listeners receive the view before and after each change of status
	 * @param before the last view that the listeners have received
	 * @param recovering why the process is a client until this server has caught up;
	 * {@code null} unless it starts after a failure
	 * @param freeSpace the free bytes at a path
	 * @param restarts called when this server has to start again, as another one
	 */
	static ServerRuntime start(ServerSettings settings, TransportSettings transport, ClusterService service,
			List<BiConsumer<ClusterView, ClusterView>> listeners, ClusterView before, @Nullable String recovering,
			Instrumentation instrumentation, ToLongFunction<Path> freeSpace, Restarts restarts) {
		RaftEnvironment.prepare();
		Deque<Runnable> open = new ArrayDeque<>();
		try {
			ServerRuntime server = new ServerRuntime(settings, transport, service, listeners, before, recovering,
					instrumentation, freeSpace, restarts, open);
			server.start();
			return server;
		}
		catch (RuntimeException | Error ex) {
			closeAll(open);
			if (ex instanceof ServerStartException refusal) {
				refusal.setCluster(settings.cluster());
			}
			throw ex;
		}
	}

	private void start() {
		this.reports.disk().check();
		this.threads.disk.repeat(this::checkDisk, DISK_CHECK_NANOS);
		this.open.push(this::stopNode);
		this.raft.serveReports(this.voters::answer, this.threads.raft);
		this.raft.whenConnected(this.voters::connected);
		this.voters.start();

		LeaderProbe probe = new LeaderProbe(this.node, this.threads.raft, this.settings.electionTimeout());
		PeerMonitor peers = new PeerMonitor(this.address, () -> this.node.addresses(this.node.voters()),
				this.node::alive, this.raft::isRestarting);
		CatchUpMonitor newcomers = new CatchUpMonitor(this);

		this.ticker.start(List.of(this.reader::tick, this::tick, this.voters::tick, this.liveness::tick,
				() -> checkLeader(probe)));
		this.directory.updateUsage();
		this.threads.timer.repeat(() -> {
			this.threads.background.execute(this.directory::tidyLog);
			this.threads.background.execute(this.directory::updateUsage);
			peers.check();
			compareState();
			newcomers.check(SECOND_NANOS);
			if (this.status.now().leading()) {
				this.stateMachine.configure();
			}
		}, SECOND_NANOS);
	}

	private long nanoTime() {
		return this.threads.timer.clock().nanoTime();
	}

	private long checkLeader(LeaderProbe probe) {
		ServerStatus now = this.status.now();
		ServerAddress leader = (now.leading() || now.client()) ? null : now.leader();
		// Half a tick more, so that a heartbeat that is a little late causes no probe.
		return (leader != null) ? probe.check(leader) + Liveness.TICK_NANOS / 2 : Long.MAX_VALUE;
	}

	/** Called once a second. */
	private void compareState() {
		this.corruption.tick(this.node.lastApplied(), TimeUnit.SECONDS.toMillis(1));
		if (!this.corruption.isPending()) {
			return;
		}
		Map<ServerAddress, ServerReport> recent = this.reports.since(nanoTime() - ServerReports.VALID_NANOS);
		String reason = this.corruption.compare(Objects.requireNonNull(recent.get(this.address)), recent.values());
		if (reason != null) {
			this.threads.raft.execute(() -> diverged(reason));
		}
		else if (this.corruption.isPending()) {
			this.reports.ask(this.voters.otherVoters(), this.voters::decideSoon);
		}
	}

	/** The mark comes first, because a server that has failed starts again. */
	private void diverged(String reason) {
		try {
			this.directory.markDiverged(reason);
			fail(reason);
		}
		catch (IOException ex) {
			this.failure.report(reason + ". Stop this process, and move its data directory away", ex, true);
		}
	}

	private void checkDisk() {
		if (this.directory.hasVanished()) {
			// Open files still take writes, which no start would find.
			fail("its files in %s were deleted or moved".formatted(this.settings.dataDirectory()));
			return;
		}
		this.reports.disk().check();
		this.reports.disk().checkLog(nanoTime());
		if (this.reports.disk().problem() != null) {
			this.ticker.tickSoon();
		}
	}

	private void exchange(ServerAddress other, ServerReport own, Consumer<ServerReport> answer) {
		this.raft.exchange(other, own, (report) -> {
			answer.accept(report);
			if (!report.getDiskProblem().isEmpty()) {
				this.ticker.tickSoon();
			}
		});
	}

	private ServerReport report() {
		return this.voters.report()
			.setRestoreDataSet(this.restoredDataSet)
			.setRestoreTerm(this.restoredEnd.getTerm())
			.setRestoreIndex(this.restoredEnd.getIndex())
			.setStartedMillis(this.startedMillis)
			.setIndexAtStart(this.directory.lastIndex())
			.setDurableIndex(Math.min(this.replica.appliedIndex(), this.directory.durableIndex()))
			.setFormatLevel(this.settings.formatLevel())
			.addAllChecksums(this.corruption.checksums())
			.build();
	}

	/**
	 * Starts the Raft node.
	 * @param firstVoter this server, if it bootstraps a cluster
	 */
	void startNode(@Nullable PeerId firstVoter) {
		RaftStorageFactory storage = new RaftStorageFactory(this.directory, this.instrumentation::begin,
				this.instrumentation::logFsynced);
		NodeOptions options = RaftSettings.nodeOptions(this.node, this.settings.electionTimeout(),
				this.settings.writes().maxBatchBytes(), firstVoter, this.directory, this.stateMachine, storage);
		this.settings.nodeOptions().accept(options);
		this.raft.attach(options, this.node::voter);
		this.raft.replicateToAllVoters(this.node::leads);
		this.node.setDown(this.raft::isDown);
		this.node.start(options, storage);
	}

	/**
	 * JRaft has no call for this, but abandons a server that is silent for an election
	 * timeout.
	 */
	void cancelCopy(List<PeerId> newcomers) {
		this.raft.suspend(this.node.addresses(newcomers), this.settings.electionTimeout().multipliedBy(3));
	}

	/** The state with which a new cluster begins: that of the backup, or an empty one. */
	ClusterState firstState() {
		if (this.restoredDataSet != 0) {
			// It was chosen for these files. In the next run, another instance is.
			throw new IllegalStateException(
					"the earlier files (before-...) in %s have been deleted, and nothing was recovered: another instance may still have data"
						.formatted(this.settings.dataDirectory()));
		}
		String cluster = this.settings.cluster();
		Path file = this.settings.restoreFrom();
		if (file == null) {
			return ClusterState.empty(cluster, DefaultLimits.limits());
		}
		// Each instance could name another directory, and none knows which is complete.
		ClusterState backup = (Files.isDirectory(file) && this.settings.instance() == null)
				? OldDirectory.state(file, cluster) : this.snapshotFiles.readBackup(file);
		logger.info("{} is restored from {}, with the data of {} at revision {}", cluster, file,
				Instant.ofEpochMilli(backup.timeMillis()), backup.revision());
		return backup;
	}

	/**
	 * JRaft counts a batch of entries as applied only after its last one, when clients
	 * may have their answers already. Before that, it could report a snapshot as written
	 * without writing one. So this waits for the batch, but not for a node that has
	 * failed.
	 */
	private void snapshot(Closure done, int checks) {
		boolean waits = checks > 0 && this.node.lastApplied() < this.replica.appliedIndex()
				&& this.threads.timer.schedule(() -> this.threads.background.execute(() -> snapshot(done, checks - 1)),
						BATCH_CHECK_NANOS) != Loop.Task.DROPPED;
		if (!waits) {
			this.node.snapshot(done);
		}
	}

	/** Returns the nanoseconds until the next call is needed. */
	private long tick() {
		this.snapshots.tick();
		this.reports.check(this.status.peers().size(), this.node::alive);
		boolean reachesLeader = this.leaderContact.check(nanoTime());
		this.status.update();
		if (reachesLeader) {
			this.stateMachine.catchUp();
		}
		ServerStatus now = this.status.now();
		if (now.leading() && this.status.peers().size() > 1) {
			this.commits.setRoundTrip(this.raft.quorumRoundTripNanos());
		}
		this.transfer.check(nanoTime(), now.leading());
		boolean isStandby = now.client() && this.settings.instance() != null && !this.voters.hasVote();
		boolean settled = (now.status() == ClusterStatus.AVAILABLE || isStandby) && now.leader() != null
				&& this.reports.allHaveDiskSpace() && !(now.leading() && this.transfer.avoidsLeadership());
		return settled ? Long.MAX_VALUE : 0;
	}

	/** Has this server close its port and start again. Never blocks. */
	void fail(String reason) {
		this.failure.report(reason, null, false);
	}

	/**
	 * Refuses all calls after a failure, and begins to close everything. Never blocks.
	 */
	void stepAside(String detail) {
		this.status.failed(detail);
		close(() -> {
			this.commits.close(RequestRefusals.unavailable(detail));
			this.reader.close(RequestRefusals.unavailable(detail));
			// Before the node, which may hang and still send heartbeats.
			this.port.close();
		});
	}

	/**
	 * Transfers leadership to another server, and closes everything. If a part hangs,
	 * this returns after a while, so that the process can end.
	 */
	void stop() {
		Thread thread = close(() -> {
			this.commits.close(RequestRefusals.unavailable("this server is stopping"));
			if (this.status.now().leading() && canBeReplaced()) {
				transferLeadership();
			}
			this.raft.announceStop();
			this.status.stopping();
			this.reader.close(RequestRefusals.unavailable("server %s is stopping".formatted(this.address)));
		});
		Duration limit = this.settings.stallTimeout().multipliedBy(this.failure.hasHappened() ? 1 : STOP_TIMEOUTS);
		if (!DaemonThreads.join(thread, limit)) {
			logger.warn(
					"{} at {} has not stopped within {} ms: its disk or one of its threads hangs. {} stays locked"
							+ " until they respond, or this process ends",
					this.settings.cluster(), this.address, limit.toMillis(), this.settings.dataDirectory());
			this.port.close();
		}
		this.status.stopping();
	}

	/** Closes everything on a thread of its own, unless that has begun. */
	private synchronized Thread close(Runnable first) {
		Thread thread = this.closing;
		if (thread == null) {
			thread = this.threads.start("closing", () -> {
				this.open.push(first);
				closeAll(this.open);
			});
			this.closing = thread;
		}
		return thread;
	}

	/** Whether the port and the data directory are free for another run. */
	synchronized boolean isClosed() {
		return this.closing != null && !this.closing.isAlive();
	}

	/**
	 * A node with a deadlock never stops. It is abandoned once it can reach neither the
	 * network nor the files. A write that hangs is awaited, however long it takes: it
	 * could otherwise change a file of the next run.
	 */
	private void stopNode() {
		if (!this.failure.hasHappened()) {
			this.node.stop();
			return;
		}
		// An error may end the thread before the node has stopped.
		AtomicBoolean stopped = new AtomicBoolean();
		Thread stopping = this.threads.start("node-stop", () -> {
			this.node.stop();
			stopped.set(true);
		});
		if (DaemonThreads.join(stopping, this.settings.stallTimeout()) && stopped.get()) {
			return;
		}
		this.node.closeStorage();
		this.directory.closeLog();
		this.threads.finishBackground();
		if (!DaemonThreads.join(stopping, this.settings.stallTimeout()) || !stopped.get()) {
			logger.warn(
					"The Raft node of {} at {} does not stop, and is abandoned. Its threads stay until this process ends",
					this.settings.cluster(), this.address);
			this.node.abandon();
			this.replica.publish(ClusterState.empty(this.settings.cluster(), DefaultLimits.limits()), 0);
		}
	}

	/** Without a majority, no other server could take over. */
	private boolean canBeReplaced() {
		int voters = this.status.peers().size();
		return voters > 1 && this.raft.connected() >= voters / 2;
	}

	private void transferLeadership() {
		try {
			this.commits.awaitIdle(WRITES_BEFORE_STOP_NANOS);
			CompletableFuture<?> transferred = this.transfer.begin(null, this.settings.electionTimeout());
			// The other servers may be stopping, too.
			while (!transferred.isDone() && canBeReplaced()) {
				TimeUnit.NANOSECONDS.sleep(TRANSFER_CHECK_NANOS);
			}
			transferred.getNow(null);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		catch (CompletionException ex) {
			logger.info("Leadership was not transferred before the stop: {}", ex.getMessage());
		}
	}

	private static void closeAll(Deque<Runnable> open) {
		for (Runnable close = open.poll(); close != null; close = open.poll()) {
			closePart(close);
		}
	}

	/** The port and the directory must be freed also if the heap is full for a moment. */
	private static void closePart(Runnable close) {
		for (int attempt = 0; attempt < CLOSE_ATTEMPTS; attempt++) {
			try {
				close.run();
				return;
			}
			catch (OutOfMemoryError ex) {
				LockSupport.parkNanos(SECOND_NANOS);
			}
			catch (RuntimeException | Error ex) {
				logger.error("A part of the stopped server could not be closed", ex);
				return;
			}
		}
	}

	/** Starts the server again as another one. Never blocks. */
	interface Restarts {

		/** Changes the files after the stop of a run, unless that has ended already. */
		void restart(ServerRuntime run, Consumer<DataDirectory> change);

		/** Counts that a server gives up its data for that of another cluster. */
		void dataDiscarded();

	}

}
