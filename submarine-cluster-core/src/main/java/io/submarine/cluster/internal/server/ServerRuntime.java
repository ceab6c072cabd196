package io.submarine.cluster.internal.server;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.lifecycle.ServerFailure;
import io.submarine.cluster.internal.server.lifecycle.ServerLifecycle;
import io.submarine.cluster.internal.server.lifecycle.Supervisor;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.liveness.LogClock;
import io.submarine.cluster.internal.server.liveness.RestState;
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
import io.submarine.cluster.internal.server.read.TopicRelay;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.server.storage.EnvironmentFile;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.KnownData;
import io.submarine.cluster.internal.server.storage.LockTrustFile;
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
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.support.concurrent.Ticker;
import io.submarine.cluster.internal.transport.ClusterPort;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import io.submarine.cluster.internal.transport.raft.RaftTransport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds the components of a server from one startup to the next shutdown or failure. Each
 * restart creates a new runtime. The constructor opens the cluster port and the data
 * directory, and wires the components together. The Raft node is started afterward and
 * drives the {@link RaftStateMachine}.
 */
final class ServerRuntime implements Supervisor.Server, RuntimeVoterHost.Owner {

	private static final Logger logger = Loggers.get(ServerRuntime.class);

	private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long DISK_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

	private static final long RESTING_UPKEEP_NANOS = TimeUnit.SECONDS.toNanos(30);

	private static final long WRITES_BEFORE_STOP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	private static final long SNAPSHOT_BEFORE_STOP_NANOS = TimeUnit.SECONDS.toNanos(2);

	private static final long TRANSFER_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

	private static final long BATCH_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	private static final int BATCH_CHECKS = 500;

	private static final long READ_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	/**
	 * The number of stall timeouts that a graceful shutdown may take. The limit is
	 * generous because the shutdown waits for a snapshot that is being written.
	 */
	private static final int STOP_TIMEOUTS = 6;

	private static final int CLOSE_ATTEMPTS = 30;

	/**
	 * The number of bytes reserved in a message between servers for everything other than
	 * the log entry.
	 */
	private static final int MESSAGE_OVERHEAD = 64 * 1024;

	private final ServerSettings settings;

	private final Instrumentation instrumentation;

	/**
	 * The actions that close the open resources, in the order in which they must run.
	 */
	private final Deque<Runnable> open;

	private final ServerFailure failure = new ServerFailure();

	private final Watchdog watchdog;

	/**
	 * The thread that closes this runtime, or {@code null} if closing has not started.
	 * Guarded by {@code this}.
	 */
	private @Nullable Thread closing;

	private final Threads threads;

	private final Ticker ticker;

	private final RestState rest = new RestState(Clock.SYSTEM, this::restEnded);

	private final ClusterPort port;

	private final RaftTransport raft;

	private final ServerAddress address;

	private final DataDirectory directory;

	private final LockTrustFile lockTrust;

	private final Host host;

	private final InitialState initialState;

	private final Replica replica;

	private final ServerReports reports;

	private final RaftNode node;

	private final StateReader reader;

	private final TopicRelay relay;

	private final StatusTracker status;

	private final LogClock clock = new LogClock();

	private final GroupCommit commits;

	private final Replicators replicators;

	private final LeaderContact leaderContact;

	private final CatchUpMonitor newcomers;

	private final Liveness liveness;

	private final SnapshotPolicy snapshots;

	private final CorruptionCheck corruption;

	private final LeadershipTransfer transfer;

	private final VoterDriver voters;

	private final long startedMillis = Clock.SYSTEM.wallMillis();

	/**
	 * The ID of the last log entry in the old data directory that this server could
	 * restore. Index and term are 0 if there is no such directory.
	 */
	private final LogId restoredEnd;

	private final ClusterConfigurer configurer;

	private final RoleChanges roles;

	private final RaftStateMachine stateMachine;

	private final RequestHandler requests;

	private ServerRuntime(Host host, ServerAddress bind, ClusterView before, @Nullable String recovering,
			Deque<Runnable> open) {
		ServerContext context = host.context();
		ServerSettings settings = context.settings();
		TransportSettings transport = context.transport();
		this.settings = settings;
		this.host = host;
		this.instrumentation = context.instrumentation();
		this.open = open;
		this.threads = new Threads(settings.cluster() + "@" + settings.self(), this.failure::report);
		open.push(this.threads::close);
		this.ticker = new Ticker(this.threads.timer(), Liveness.TICK_NANOS, RestState.MAX_TICK_NANOS);
		this.port = new ClusterPort(settings.cluster(), bind, transport);
		open.push(this.port::close);
		this.raft = new RaftTransport(this.port, this.ticker.timeoutExtension());
		RaftEnvironment.registerProcessors(this.raft.server(), this.threads.raft(), this.threads.entries());
		ClusterService calls = host.remoteCalls();
		this.port.serve(calls);
		this.raft.serveKeepAlives(calls);
		// Lock the directory before opening the port. The address may have been read from
		// the directory, so a directory that is in use would be reported as a busy port.
		this.directory = DataDirectory.open(settings.dataDirectory(), settings.minFreeDisk());
		open.addLast(this.directory::close);
		this.address = bind(this.port, settings, this.failure);
		this.raft.identify(this.address);
		SnapshotFiles snapshotFiles = new SnapshotFiles(settings.cluster(), settings.formatLevel());
		this.initialState = new InitialState(settings, snapshotFiles);
		EnvironmentFile.check(settings.dataDirectory(), transport.environment());
		IdentityFile identity = this.directory.check(settings.cluster(), settings.self(), settings.peers(),
				this.address, snapshotFiles);
		EnvironmentFile.write(settings.dataDirectory(), transport.environment());

		this.lockTrust = new LockTrustFile(settings.dataDirectory());
		this.replica = new Replica(ClusterState.empty(settings.cluster(), DefaultLimits.limits()));
		DiskMonitor disk = new DiskMonitor(settings.dataDirectory(), settings.minFreeDisk(),
				() -> this.replica.state().snapshotBytes(), context.freeSpace());
		this.reports = new ServerReports(this.address, disk, settings.storeShare(), this::report, this::exchange,
				Clock.SYSTEM);
		this.node = new RaftNode(settings.cluster(), identity.peer(), disk, this.ticker.timeoutExtension(),
				this.threads.raft(), this.failure::report);
		Executor retry = (read) -> this.threads.timer().schedule(read, READ_RETRY_NANOS);
		this.reader = new StateReader(this.replica, this::history, this.node, retry, this.threads.readers(),
				this.threads.streams(), settings.electionTimeout(), this.rest::wake, Clock.SYSTEM);
		List<ServerAddress> peers = (settings.self().port() == 0) ? List.of(this.address) : identity.isVoter()
				? PeerIds.addresses(identity.voters()) : settings.peers().stream().sorted().toList();
		LongSupplier dataSet = this::dataSet;
		this.status = new StatusTracker(settings, this.address, peers,
				RaftMetaFile.read(this.directory.metaDirectory()).term(), this.replica,
				new RuntimeStatusHost(this.node, this.reports, host.lifecycle()), Clock.SYSTEM, context.listeners(),
				this.threads.listeners(), before, recovering, this.reader::quorumLost);
		this.replicators = new Replicators(this.node, this.raft::replicators);
		CommitNotifier followers = new CommitNotifier(this.threads.timer(), this.replicators);
		this.raft.afterResponseToEntries(followers::sendHeartbeats);
		this.commits = new GroupCommit(settings.writes(), this.threads.timer(), new RuntimeCommitHost(this.node,
				this.status, this.replica, this.clock, followers, this.instrumentation));
		this.liveness = new Liveness(this.address, settings.reportInterval(),
				new RuntimeLivenessHost(this.status, this.replica, this.clock, this.commits, this.reader, this.raft,
						this.ticker, this.rest, this.instrumentation));
		this.relay = new TopicRelay(settings.topicBufferBytes(), Scheduler.SYSTEM, this.threads.streams());
		this.snapshots = new SnapshotPolicy(settings.snapshots(), snapshotFiles::bytes, this.directory::logBytes,
				(done) -> snapshot(done, BATCH_CHECKS), this.threads.background(), Clock.SYSTEM);
		disk.watchLog(this.snapshots::isLogFull);
		this.corruption = new CorruptionCheck(this.node::voters, this.threads.background(), this.instrumentation);
		this.transfer = new LeadershipTransfer(this.address, this.node, this.reports, this.threads.timer(),
				settings.electionTimeout());
		Path old = settings.restoreFrom();
		this.restoredEnd = (old != null && Files.isDirectory(old) && !this.directory.hasData())
				? OldDirectory.end(old, settings.cluster()) : new LogId();
		// If port 0 is configured, the stored identity contains the port that was
		// assigned at the first startup, so use that address as the server list.
		boolean freePort = settings.self().port() == 0;
		VoterDriver.Run run = new VoterDriver.Run(settings.displayName(), this.address,
				freePort ? List.of(identity.server()) : settings.peers().stream().sorted().toList(), freePort,
				old != null, settings.electionTimeout(), Clock.SYSTEM.nanoTime());
		// Passing 'this' is safe here, because the reference is not used before start().
		RuntimeVoterHost voterHost = new RuntimeVoterHost(settings, this.address, this.node, this.raft,
				this.replicators, this.transfer, this.directory, this.replica, this.initialState, this.status,
				this.failure, this.ticker, this.threads.raft(), this);
		this.voters = new VoterDriver(run, identity, KnownData.isRemembered(settings.dataDirectory()), voterHost,
				this.reports, this.threads.background(), this.threads.raft(), Clock.SYSTEM, new Random());
		this.configurer = new ClusterConfigurer(settings, this.replica, this.reports, this.voters, this.commits);
		this.roles = new RoleChanges(this.node, this.status, this.voters, this.clock, this.commits, this.reader,
				this.liveness, this.transfer, this.configurer);
		ApplyListener applyListener = new ApplyListener(this.status, this.corruption, this.reader, this.liveness,
				this.snapshots, new ApplyEffects(this.relay, ClusterState::history, this.instrumentation));
		this.stateMachine = new RaftStateMachine(settings, this.replica, this.clock, snapshotFiles, dataSet,
				applyListener, this.roles, this.threads.background(), this.ticker, this.failure, this.instrumentation);
		int maxCommandBytes = transport.limits().messageBytes() - MESSAGE_OVERHEAD
				- Math.toIntExact(settings.writes().maxBatchBytes());
		this.requests = new RequestHandler(settings,
				new DataRequests(maxCommandBytes, this.replica, this.commits, this.reader, this.instrumentation,
						Clock.SYSTEM),
				this.status, this.failure, this.rest, this.voters, this.reports, this.replica, this.commits,
				this.snapshots, this.liveness, this.relay);
		this.newcomers = new CatchUpMonitor(settings, this.address, this.node, this.voters, this.replicators,
				voterHost::cancelCopy);
		this.leaderContact = new LeaderContact(settings, this.status, this.node, this.raft, this.replica, this.reader,
				this.liveness);
		this.watchdog = new Watchdog(settings,
				new RuntimeWatchdogHost(this.node, this.replicators, this.directory, this.replica, this.reports,
						this.status, this.commits, this.stateMachine, this.ticker, this.rest, this.port),
				Clock.SYSTEM, this.threads.timer(), this.port.threads(), this.threads.background());
	}

	private static ServerAddress bind(ClusterPort port, ServerSettings settings, ServerFailure failure) {
		try {
			if (settings.self().port() == 0) {
				// Only a single instance uses a free port, to which usually nothing
				// connects.
				ServerAddress bound = port.startOnDemand((cause) -> failure
					.report("the cluster port could not accept its first connection", cause, false));
				return new ServerAddress(settings.self().host(), bound.port());
			}
			// Set the addresses before opening the port, so that they are known when the
			// first call arrives.
			port.identify(settings.self());
			port.otherServers(settings.peers());
			port.start();
			return settings.self();
		}
		catch (IllegalStateException ex) {
			throw new ServerStartException(Problem.PORT_UNAVAILABLE, String.valueOf(ex.getMessage()), ex);
		}
	}

	/**
	 * Creates and starts a runtime. If the startup fails, all resources that were already
	 * opened are closed.
	 * @param before the last view that the listeners received
	 * @param recovering the reason why the instance acts as a client until this server
	 * has caught up, or {@code null} if this is not a restart after a failure
	 */
	static ServerRuntime start(Host host, ServerAddress bind, ClusterView before, @Nullable String recovering) {
		RaftEnvironment.prepare();
		Deque<Runnable> open = new ArrayDeque<>();
		try {
			ServerRuntime server = new ServerRuntime(host, bind, before, recovering, open);
			server.start();
			return server;
		}
		catch (RuntimeException | Error ex) {
			closeAll(open);
			if (ex instanceof ServerStartException refusal) {
				refusal.setCluster(host.context().settings().cluster());
			}
			throw ex;
		}
	}

	private void start() {
		this.reports.disk().check();
		this.open.push(this::stopNode);
		this.raft.serveReports(this.voters::answer, this.threads.raft());
		this.voters.start();

		LeaderProbe probe = new LeaderProbe(this.node, this.status::leader, this.threads.timer(), this.threads.raft(),
				this.settings.electionTimeout());
		this.raft.whenConnectionFails(probe::connectionFailed);
		PeerMonitor peers = new PeerMonitor(this.address, () -> PeerIds.addresses(this.node.voters()), this.node::alive,
				this.raft::isDown, this.raft::isRestarting, this.raft::wasNeverReached, Clock.SYSTEM::nanoTime);
		this.directory.updateUsage();
		Housekeeping housekeeping = new Housekeeping(Clock.SYSTEM, this.rest::isResting);
		AtomicBoolean diskCheckQueued = new AtomicBoolean();
		housekeeping.every(DISK_CHECK_NANOS, 2 * SECOND_NANOS,
				() -> this.threads.disk().scheduleOnce(diskCheckQueued, this::checkDisk, 0));
		housekeeping.every(SECOND_NANOS, SECOND_NANOS, this.relay::expire);
		housekeeping.every(SECOND_NANOS, RESTING_UPKEEP_NANOS, () -> {
			this.threads.background().execute(this.directory::tidyLog);
			this.threads.background().execute(this.directory::updateUsage);
			this.threads.background().execute(this::storeLockTrust);
			peers.check();
			compareState();
			this.newcomers.check(SECOND_NANOS);
			if (this.status.now().leading()) {
				this.configurer.configure();
			}
		});
		this.ticker.start(List.of(this.reader::tick, this::tick, this.voters::tick, () -> this.rest.tick(mayRest()),
				this.liveness::tick, housekeeping::tick));
	}

	/**
	 * Returns whether this server has nothing to monitor.
	 */
	private boolean mayRest() {
		return this.settings.peers().size() == 1 && this.node.leadsAlone() && this.commits.isIdle()
				&& !this.snapshots.isLogFull();
	}

	private void restEnded() {
		this.ticker.tickSoon();
		if (this.watchdog.wake()) {
			this.failure.wakeSupervisor();
		}
	}

	/**
	 * Stores the longest lock trust of the other servers. The value from before the
	 * restart is kept until this server knows the limit of the current Raft leader.
	 */
	private void storeLockTrust() {
		if (this.status.now().leading() || this.reports.lockTrustMillisOfLeader() != 0) {
			long longest = this.reports.longestLockTrustMillis();
			try {
				this.lockTrust.store((longest > this.settings.recoveryDelay().toMillis()) ? longest : 0);
			}
			catch (IOException ex) {
				this.failure.report("the server cannot record how long the other servers trust locks: " + ex, ex,
						false);
			}
		}
	}

	private long dataSet() {
		return this.voters.dataSet();
	}

	/**
	 * Returns the history ID. The state of a new cluster gets the ID of the data set with
	 * its first command.
	 */
	private long history() {
		long applied = this.replica.state().history();
		return (applied != 0) ? applied : dataSet();
	}

	private long nanoTime() {
		return this.threads.timer().clock().nanoTime();
	}

	/**
	 * Drives the {@link CorruptionCheck}, and takes this server out of service if its
	 * state differs from the majority. Called once per second.
	 */
	private void compareState() {
		this.corruption.tick(this.node.lastApplied(), TimeUnit.SECONDS.toMillis(1));
		if (!this.corruption.isPending()) {
			return;
		}
		Map<ServerAddress, ServerReport> recent = this.reports.since(nanoTime() - ServerReports.VALID_NANOS);
		String reason = this.corruption.compare(Objects.requireNonNull(recent.get(this.address)), recent.values());
		this.status.disputed(this.corruption.isDisputed());
		if (reason != null) {
			this.threads.raft().execute(() -> diverged(reason));
		}
		else if (this.corruption.isPending()) {
			this.reports.ask(this.voters.otherVoters(), this.voters::decideSoon);
		}
	}

	/**
	 * Fails this server because its state differs from the majority. The marker file is
	 * written first, because a failed server is restarted automatically and must not
	 * start with the same data. If the marker cannot be written, the failure is reported
	 * as permanent.
	 */
	private void diverged(String reason) {
		try {
			this.directory.markDiverged(reason);
			this.failure.report(reason);
		}
		catch (IOException ex) {
			this.failure.report(reason + ". Stop this instance and move its data directory to a backup location", ex,
					true);
		}
	}

	private void checkDisk() {
		if (this.directory.hasVanished()) {
			// Writes to the open files would still succeed, but the data would be
			// missing after a restart.
			this.failure
				.report("the server's files in %s were deleted or moved".formatted(this.settings.dataDirectory()));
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
			.setRestoreTerm(this.restoredEnd.getTerm())
			.setRestoreIndex(this.restoredEnd.getIndex())
			.setStartedMillis(this.startedMillis)
			.setLockTrustMillis(this.settings.recoveryDelay().toMillis())
			.setRecoveryDelayMillis(this.lockTrust.millisAtStart())
			.setIndexAtStart(this.directory.lastIndex())
			.setDurableIndex(Math.min(this.replica.appliedIndex(), this.directory.durableIndex()))
			.setDiskStalled(this.watchdog.isDiskStalled())
			.setFormatLevel(this.settings.formatLevel())
			.addAllChecksums(this.corruption.checksums())
			.build();
	}

	@Override
	public void startNode(@Nullable PeerId firstVoter) {
		RaftStorageFactory storage = new RaftStorageFactory(this.directory, this.instrumentation::begin,
				this.instrumentation::logFsynced);
		NodeOptions options = RaftSettings.nodeOptions(this.node, this.settings.electionTimeout(),
				this.settings.writes().maxBatchBytes(), firstVoter, this.directory, this.stateMachine, storage);
		this.settings.nodeOptions().accept(options);
		this.raft.attach(options, this.node::voter);
		this.raft.replicateToAllVoters(this.node::isLeaderWithoutLocking);
		this.node.setDown(this.raft::isDown);
		this.node.setCommitted(() -> this.reports.committedIndex(dataSet()));
		this.node.start(options, storage);
	}

	@Override
	public void restartAsNew() {
		this.host.lifecycle().restartSoonWith(this, () -> changeFiles(DataDirectory::renewIfEmpty));
	}

	/**
	 * Makes this stopped server the only voter of a new data set that starts with its own
	 * data.
	 * @param replaces the data sets that the new data set replaces
	 */
	void recover(List<Long> replaces) {
		changeFiles((files) -> files.recover(replaces, this.initialState::load));
	}

	private void changeFiles(Consumer<DataDirectory> change) {
		// The directory cannot be locked unless the Raft node has really stopped.
		try (DataDirectory locked = DataDirectory.open(this.settings.dataDirectory(), 0)) {
			// The change and the next runtime need the heap space.
			this.replica.publish(ClusterState.empty(this.settings.cluster(), DefaultLimits.limits()), 0);
			change.accept(locked);
		}
	}

	@Override
	public void reportDataLoss(String message) {
		this.host.reportDataLoss(message);
	}

	/**
	 * Requests a snapshot after JRaft has finished applying the current batch of log
	 * entries. JRaft advances its applied index only at the end of a batch, when clients
	 * may already have received their responses. If asked earlier, JRaft could report
	 * success without writing a snapshot. The number of checks is limited so that a
	 * failed node does not cause an endless wait.
	 */
	private void snapshot(Closure done, int checks) {
		this.rest.wake();
		boolean waits = checks > 0 && this.node.lastApplied() < this.replica.appliedIndex()
				&& this.threads.timer()
					.schedule(() -> this.threads.background().execute(() -> snapshot(done, checks - 1)),
							BATCH_CHECK_NANOS) != Loop.Task.DROPPED;
		if (!waits) {
			this.node.snapshot(done);
		}
	}

	/**
	 * Runs the periodic status checks and returns the number of nanoseconds until the
	 * next call is needed.
	 */
	private long tick() {
		this.snapshots.tick();
		this.reports.check(this.status.peers().size(), this.node::alive);
		boolean reachesLeader = this.leaderContact.check(nanoTime());
		this.status.update();
		if (reachesLeader) {
			this.roles.catchUp();
		}
		ServerStatus now = this.status.now();
		if (now.leading() && this.status.peers().size() > 1) {
			this.commits.setRoundTrip(this.raft.quorumRoundTripNanos());
			// An idle leader must not step down because its followers are busy.
			this.ticker.timeoutExtension().recordDelay(this.raft.quorumDelayNanos());
		}
		this.transfer.check(nanoTime(), now.leading());
		if (now.client()) {
			this.relay.disconnect(RequestHandler.NO_RELAY);
		}
		boolean settled = now.status() == ClusterStatus.AVAILABLE && now.leader() != null
				&& this.reports.allHaveDiskSpace() && !(now.leading() && this.transfer.avoidsLeadership());
		if (!settled) {
			this.rest.wake();
		}
		return settled ? Long.MAX_VALUE : 0;
	}

	RequestHandler requests() {
		return this.requests;
	}

	ServerAddress address() {
		return this.address;
	}

	StatusTracker status() {
		return this.status;
	}

	RaftNode node() {
		return this.node;
	}

	ClusterState state() {
		return this.replica.state();
	}

	ServerStats stats() {
		return StatsCollector.collect(state(), this.node, this.replicators, this.commits, this.reader, this.directory,
				this.port);
	}

	InputStream openBackup(boolean local) {
		// Reject a local backup if the server has not caught up since startup, because
		// it has applied only part of its log. Allow it if only the quorum is lost:
		// on-quorum-loss=refuse is meant for application reads and must not prevent an
		// operator from saving the last copy of the data.
		Refusal refusal = this.status.now().localReadRefusal();
		if (local && refusal != null && refusal.getCode() != Refusal.Code.NO_QUORUM) {
			throw Backup.refused(refusal.getMessage(), null);
		}
		return Backup.open(this.reader, this.replica, local, this.status.now().linearizableReadRefusal());
	}

	CompletableFuture<Void> takeSnapshot() {
		return this.snapshots.take();
	}

	/**
	 * Starts a transfer of leadership to the given server, or to any server if the target
	 * is {@code null}.
	 */
	CompletableFuture<Void> transferLeadership(@Nullable ServerAddress target, Duration timeout) {
		return this.transfer.begin(target, timeout);
	}

	void avoidLeadership(boolean avoid) {
		this.transfer.avoidLeadership(avoid);
		this.ticker.tickSoon();
	}

	Duration recoveryDelay() {
		return this.reports.recoveryDelay();
	}

	boolean isResting() {
		return this.rest.isResting() && !this.failure.hasHappened()
				&& this.status.now().status() == ClusterStatus.AVAILABLE;
	}

	CompletionStage<Void> endOfRest() {
		return this.rest.end();
	}

	/**
	 * Renews leases on the calling thread, or returns {@code null} unless this server is
	 * the leader and the only voter.
	 */
	@Nullable KeepAliveReply renewAlone(KeepAlive request) {
		return this.node.leadsAlone() ? this.liveness.renewAlone(request) : null;
	}

	VoterDriver voters() {
		return this.voters;
	}

	@Override
	public String description() {
		return "The server of cluster '%s' at %s".formatted(this.settings.displayName(), this.address);
	}

	@Override
	public ServerFailure failure() {
		return this.failure;
	}

	@Override
	public @Nullable String checkForStall() {
		return this.watchdog.check();
	}

	@Override
	public long nanosUntilStallCheck() {
		return this.watchdog.nanosUntilCheck();
	}

	@Override
	public void restartFailed(String detail) {
		this.status.failed(detail);
	}

	@Override
	public void takeOutOfService(String detail) {
		this.status.failed(detail);
		close(() -> {
			this.commits.close(RequestRefusals.unavailable(detail));
			this.reader.close(RequestRefusals.unavailable(detail));
			this.relay.close();
			// Close the port before stopping the Raft node, which may hang while it
			// continues to send heartbeats.
			this.port.close();
		});
	}

	/**
	 * Shuts down gracefully by transferring leadership to another server, if possible,
	 * and closing all resources. If a component hangs, this method returns after a
	 * timeout so that the process can exit.
	 */
	@Override
	public void stop() {
		boolean restarts = this.host.lifecycle().isRestarting();
		Thread thread = close(() -> {
			this.commits.close(RequestRefusals.unavailable("this server is stopping"));
			// A restart replaces the data set, so a successor would have nothing to
			// serve.
			if (!restarts && this.status.now().leading() && canBeReplaced()) {
				handOverLeadership();
			}
			this.raft.announceStop();
			this.status.stopping(restarts);
			this.reader.close(RequestRefusals.unavailable("server %s is stopping".formatted(this.address)));
			this.relay.close();
			if (!restarts) {
				snapshotBeforeStop();
			}
		});
		boolean hanging = this.failure.hasHappened() || this.watchdog.isDiskStalled();
		Duration limit = this.settings.stallTimeout().multipliedBy(hanging ? 1 : STOP_TIMEOUTS);
		if (!DaemonThreads.join(thread, limit)) {
			logger.warn(
					"The server of cluster '{}' at {} did not stop within {} ms because its disk or one of "
							+ "its threads is hanging. The data directory {} remains locked until the disk or thread "
							+ "responds, or until this process exits.",
					this.settings.displayName(), this.address, limit.toMillis(), this.settings.dataDirectory());
			this.port.close();
		}
		this.status.stopping(restarts);
		this.host.stoppedIn(this.status.now().term(), restarts);
	}

	/**
	 * Starts closing all resources on a dedicated thread, unless closing has already
	 * started, and returns that thread.
	 */
	private synchronized Thread close(Runnable first) {
		Thread thread = this.closing;
		if (thread == null) {
			thread = this.threads.start("closing", () -> {
				this.open.push(first);
				closeAll(this.open);
			});
			this.closing = thread;
			// The local client polls the server's status only while the server is awake.
			this.rest.wake();
		}
		return thread;
	}

	@Override
	public synchronized boolean isClosed() {
		return this.closing != null && !this.closing.isAlive();
	}

	/**
	 * Stops the Raft node. A deadlocked node never stops, so after a failure the node is
	 * abandoned once it can no longer access the network or the files. A hanging disk
	 * write is awaited without a timeout, because it could otherwise modify a file that
	 * the next runtime is using.
	 */
	private void stopNode() {
		if (!this.failure.hasHappened()) {
			this.node.stop();
			return;
		}
		// Use a flag, because an Error can terminate the thread before the node has
		// stopped.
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
			logger.warn("The Raft node of cluster '{}' at {} did not stop and has been abandoned. Its threads "
					+ "remain until this process exits.", this.settings.displayName(), this.address);
			this.node.abandon();
			this.replica.publish(ClusterState.empty(this.settings.cluster(), DefaultLimits.limits()), 0);
		}
	}

	/**
	 * Returns whether another server could take over as leader, which requires a
	 * connected majority of the voters.
	 */
	private boolean canBeReplaced() {
		int voters = this.status.peers().size();
		return voters > 1 && this.raft.connected() >= voters / 2;
	}

	private void handOverLeadership() {
		try {
			this.commits.awaitIdle(WRITES_BEFORE_STOP_NANOS);
			CompletableFuture<?> transferred = this.transfer.begin(null, this.settings.electionTimeout());
			// Stop waiting if the majority is lost, because the other servers may be
			// shutting down as well.
			while (!transferred.isDone() && canBeReplaced()) {
				TimeUnit.NANOSECONDS.sleep(TRANSFER_CHECK_NANOS);
			}
			transferred.getNow(null);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		catch (CompletionException ex) {
			logger.info("Leadership could not be transferred before shutdown. Cause: {}", ex.getMessage());
		}
	}

	/**
	 * Writes a snapshot if that is quick and spares the next startup from replaying many
	 * log entries.
	 */
	private void snapshotBeforeStop() {
		if (this.watchdog.isDiskStalled() || this.reports.disk().hasNoSpace()
				|| !this.snapshots.isWorthTakingAtShutdown(this.replica.state().snapshotBytes())) {
			return;
		}
		try {
			this.snapshots.take().get(SNAPSHOT_BEFORE_STOP_NANOS, TimeUnit.NANOSECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		catch (ExecutionException | TimeoutException ex) {
			logger.debug("No snapshot was completed before shutdown. The next startup replays the Raft log instead.",
					ex);
		}
	}

	private static void closeAll(Deque<Runnable> open) {
		for (Runnable close = open.poll(); close != null; close = open.poll()) {
			closePart(close);
		}
	}

	/**
	 * Closes one resource, retrying after an {@link OutOfMemoryError}. The cluster port
	 * and the data directory must be released even if the heap is temporarily exhausted.
	 */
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
				logger.error("Failed to close a component of the stopped server", ex);
				return;
			}
		}
	}

	/**
	 * The services that outlive a runtime.
	 */
	interface Host {

		ServerContext context();

		ServerLifecycle<ServerRuntime> lifecycle();

		/**
		 * Returns the service for the requests that arrive at the cluster port.
		 */
		ClusterService remoteCalls();

		void reportDataLoss(String message);

		/**
		 * Records the Raft term that the server reports while it is stopped or
		 * restarting.
		 */
		void stoppedIn(long term, boolean restarts);

	}

}
