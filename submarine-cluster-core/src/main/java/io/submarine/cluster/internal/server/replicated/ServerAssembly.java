package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.ApplyEffects;
import io.submarine.cluster.internal.server.DataRequests;
import io.submarine.cluster.internal.server.InitialState;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.server.StateChecksums;
import io.submarine.cluster.internal.server.lifecycle.ServerFailure;
import io.submarine.cluster.internal.server.lifecycle.ServerLifecycle;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.liveness.LogClock;
import io.submarine.cluster.internal.server.raft.CommitNotifier;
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
import io.submarine.cluster.internal.server.storage.DiskUsage;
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
import io.submarine.cluster.internal.server.voters.RecoveryCheck;
import io.submarine.cluster.internal.server.voters.ServerReports;
import io.submarine.cluster.internal.server.voters.VoterDriver;
import io.submarine.cluster.internal.server.voters.VoterReporter;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.support.concurrent.Ticker;
import io.submarine.cluster.internal.transport.ClusterPort;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import io.submarine.cluster.internal.transport.raft.RaftTransport;

/**
 * Opens the cluster port and the data directory, and wires the components of one
 * {@link ServerRuntime} together. Components that depend on each other in a circle are
 * connected through the methods of this class, which nothing calls before {@link #start}.
 */
final class ServerAssembly {

	private static final long BATCH_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	private static final int BATCH_CHECKS = 500;

	private static final long READ_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	/**
	 * The number of bytes reserved in a message between servers for everything other than
	 * the log entry.
	 */
	private static final int MESSAGE_OVERHEAD = 64 * 1024;

	private final ServerContext context;

	private final ServerLifecycle<ServerRuntime> lifecycle;

	/** The fields of this server's report that stay the same until it stops. */
	private final ServerReport fixedReport;

	private final StateChecksums checksums;

	private final RaftStateMachine stateMachine;

	private final ServerParts parts;

	private final PeriodicChecks checks;

	private final ServerRuntime runtime;

	/**
	 * Creates the components without starting the Raft node.
	 * @param before the last view that the listeners received
	 * @param recovering the reason why the instance acts as a client until this server
	 * has caught up, or {@code null} if this is not a restart after a failure
	 * @param open receives the actions that close the opened resources, in the order in
	 * which they must run
	 */
	ServerAssembly(ServerContext context, ServerLifecycle<ServerRuntime> lifecycle, ServerAddress bind,
			ClusterView before, @Nullable String recovering, Deque<Runnable> open) {
		this.context = context;
		this.lifecycle = lifecycle;
		long startedMillis = Clock.SYSTEM.wallMillis();
		ServerSettings settings = context.settings();
		TransportSettings transport = context.transport();
		Instrumentation instrumentation = context.instrumentation();
		ServerFailure failure = new ServerFailure();
		Threads threads = Threads.create(settings.cluster() + "@" + settings.self(), failure::report);
		open.push(threads::close);
		Ticker ticker = new Ticker(threads.timer(), Liveness.TICK_NANOS, Liveness.IDLE_TICK_NANOS);

		ClusterPort port = new ClusterPort(settings.cluster(), bind, transport);
		open.push(port::close);
		RaftTransport raft = new RaftTransport(port, ticker.timeoutExtension());
		RaftEnvironment.registerProcessors(raft.server(), threads.raft(), threads.entries());
		ClusterService calls = new ServerCalls(context, lifecycle, false);
		port.serve(calls);
		raft.serveKeepAlives(calls);

		// Lock the directory before opening the port. The address may have been read from
		// the directory, so a directory that is in use would be reported as a busy port.
		Path root = settings.dataDirectory();
		DataDirectory directory = DataDirectory.open(root, settings.minFreeDisk());
		open.addLast(directory::close);
		ServerAddress address = bind(port, settings, failure);
		raft.identify(address);
		SnapshotFiles snapshotFiles = new SnapshotFiles(settings.cluster(), settings.formatLevel());
		EnvironmentFile.check(root, transport.environment());
		IdentityFile identity = directory.check(settings.cluster(), settings.self(), settings.peers(), address,
				snapshotFiles);
		EnvironmentFile.write(root, transport.environment());
		LockTrustFile lockTrust = new LockTrustFile(root);
		Path old = settings.restoreFrom();
		InitialState initialState = new InitialState(old, settings.cluster(), settings.displayName(), snapshotFiles);
		LogId restoredEnd = (old != null && Files.isDirectory(old) && !directory.hasData())
				? OldDirectory.end(old, settings.cluster()) : new LogId();
		this.fixedReport = ServerReport.newBuilder()
			.setRestoreTerm(restoredEnd.getTerm())
			.setRestoreIndex(restoredEnd.getIndex())
			.setStartedMillis(startedMillis)
			.setLockTrustMillis(settings.recoveryDelay().toMillis())
			.setRecoveryDelayMillis(lockTrust.millisAtStart())
			.setIndexAtStart(directory.lastIndex())
			.setFormatLevel(settings.formatLevel())
			.setLimits(settings.wantedLimits())
			.build();

		Replica replica = new Replica(ClusterState.empty(settings.cluster(), DefaultLimits.limits()));
		DiskMonitor disk = new DiskMonitor(root, settings.minFreeDisk(), () -> replica.state().snapshotBytes(),
				context.freeSpace());
		ServerReports reports = new ServerReports(address, disk, settings.storeCapacity(), this::report, this::exchange,
				Clock.SYSTEM);
		RaftNode node = new RaftNode(settings.cluster(), identity.peer(), disk, ticker.timeoutExtension(), raft::isDown,
				() -> reports.committedIndex(dataSet()), raft::replicators, threads.timer(), threads.raft(),
				failure::report);
		StateReader reader = new StateReader(replica, this::history, node,
				(read) -> threads.timer().schedule(read, READ_RETRY_NANOS), threads.readers(), threads.streams(),
				settings.electionTimeout(), this::readWaits, Clock.SYSTEM);
		boolean freePort = settings.self().port() == 0;
		List<ServerAddress> listed = settings.peers().stream().sorted().toList();
		List<ServerAddress> peers = freePort ? List.of(address)
				: identity.isVoter() ? PeerIds.addresses(identity.voters()) : listed;
		StatusListeners listeners = new StatusListeners(settings.displayName(), context.listeners(),
				threads.listeners(), lifecycle::isShuttingDown, before);
		StatusTracker status = new StatusTracker(settings, address, peers,
				RaftMetaFile.read(directory.metaDirectory()).term(), replica, node, reports, Clock.SYSTEM, listeners,
				recovering, reader::quorumLost);

		LogClock clock = new LogClock(Clock.SYSTEM::wallMillis, () -> Clock.SYSTEM.nanoTime() / 1_000_000);
		Replicators replicators = new Replicators(node, raft::replicators);
		CommitNotifier followers = new CommitNotifier(identity.peer(), raft::announceCommit);
		raft.serveCommitNotices(node::commitNoticed);
		GroupCommit commits = new GroupCommit(settings.writes(), threads.timer(),
				new RuntimeCommitHost(node, status, replica, clock, followers, instrumentation));
		Liveness liveness = new Liveness(address, settings.reportInterval(), replica, clock, reader, ticker,
				instrumentation, Clock.SYSTEM, new RuntimeLivenessHost(status, commits, raft));
		TopicRelay relay = new TopicRelay(settings.topicBufferBytes(), Scheduler.SYSTEM, threads.streams());
		SnapshotPolicy snapshots = new SnapshotPolicy(settings.snapshots(), snapshotFiles::bytes, directory::logBytes,
				(done) -> snapshot(done, BATCH_CHECKS), threads.background(), Clock.SYSTEM);
		disk.watchLog(snapshots::isLogFull);
		this.checksums = new StateChecksums(() -> node.voters().size() > 1, threads.background());
		LeadershipTransfer transfer = new LeadershipTransfer(address, node, reports, threads.timer(),
				settings.electionTimeout());

		// If port 0 is configured, the stored identity contains the port that was
		// assigned at the first startup, so use that address as the server list.
		VoterDriver.Run run = new VoterDriver.Run(settings.displayName(), address,
				freePort ? List.of(identity.server()) : listed, freePort, old != null, settings.electionTimeout(),
				Clock.SYSTEM.nanoTime());
		RuntimeVoterHost host = new RuntimeVoterHost(context, address, node, replicators, transfer, directory, replica,
				initialState, status, failure, ticker, threads.raft(), this::startNode, this::restartAsNew);
		VoterDriver voters = new VoterDriver(run, identity, KnownData.isRemembered(root), node, raft, host, host,
				reports, threads.background(), threads.raft(), Clock.SYSTEM, new Random());
		int maxCommandBytes = transport.limits().messageBytes() - MESSAGE_OVERHEAD
				- Math.toIntExact(settings.writes().maxBatchBytes());
		RequestHandler requests = new RequestHandler(settings,
				new DataRequests(maxCommandBytes, replica, commits, reader, instrumentation, Clock.SYSTEM), status,
				failure, voters, reports, replica, commits, snapshots, liveness, relay, node);
		Watchdog watchdog = new Watchdog(settings,
				new RuntimeWatchdogHost(node, replicators, directory, replica, reports, status, commits,
						this::stateMachineThread),
				Clock.SYSTEM, threads.timer(), port.threads(), threads.background());
		this.parts = new ServerParts(settings, address, threads, ticker, failure, port, raft, directory,
				new DiskUsage(directory), snapshotFiles, initialState, replica, reports, node, replicators, reader,
				relay, status, commits, liveness, snapshots, transfer, voters,
				new VoterReporter(voters, node, host, host, reports),
				new RecoveryCheck(voters, host, reports, Clock.SYSTEM), watchdog, requests);
		ClusterConfigurer configurer = new ClusterConfigurer(settings, replica, reports, voters, commits, status);
		RoleChanges roles = new RoleChanges(this.parts, clock, configurer);
		ApplyListener applyListener = new ApplyListener(status, this.checksums, reader, liveness, snapshots, followers,
				new ApplyEffects(relay, ClusterState::history, instrumentation));
		this.stateMachine = new RaftStateMachine(this.parts, clock, applyListener, roles, instrumentation);

		PeerMonitor peerMonitor = new PeerMonitor(address, () -> PeerIds.addresses(node.voters()), node::alive,
				raft::isDown, raft::isRestarting, raft::wasNeverReached, Clock.SYSTEM::nanoTime);
		this.checks = new PeriodicChecks(this.parts, lockTrust, this.checksums,
				new CorruptionCheck(node::voters, this.checksums, instrumentation), configurer, roles,
				new LeaderContact(this.parts), new CatchUpMonitor(this.parts), peerMonitor);
		this.runtime = new ServerRuntime(context, this.parts, lifecycle::isRestarting, open);
	}

	ServerRuntime start() {
		this.runtime.start();
		this.checks.start();
		return this.runtime;
	}

	private void startNode(@Nullable PeerId firstVoter) {
		Instrumentation instrumentation = this.context.instrumentation();
		RaftStorageFactory storage = new RaftStorageFactory(this.parts.directory(), instrumentation::begin,
				instrumentation::logFsynced);
		NodeOptions options = RaftSettings.nodeOptions(this.parts.node(), this.parts.settings().electionTimeout(),
				this.parts.settings().writes().maxBatchBytes(), firstVoter, this.parts.directory(), this.stateMachine,
				storage);
		this.parts.settings().nodeOptions().accept(options);
		this.parts.raft().attach(options, this.parts.node()::voter);
		this.parts.raft().replicateToAllVoters(this.parts.node()::isLeader);
		this.parts.node().start(options, storage);
	}

	private void restartAsNew() {
		this.lifecycle.restartSoonWith(this.runtime, () -> this.parts.changeFiles(DataDirectory::renewIfEmpty));
	}

	private ServerReport report() {
		return this.parts.reporter()
			.report()
			.mergeFrom(this.fixedReport)
			.setDurableIndex(Math.min(this.parts.replica().appliedIndex(), this.parts.directory().durableIndex()))
			.setDiskStalled(this.parts.watchdog().isDiskStalled())
			.addAllChecksums(this.checksums.recent())
			.build();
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

	private void readWaits() {
		this.parts.hurry();
	}

	private void restEnded() {
		this.parts.ticker().tickSoon();
		if (this.parts.watchdog().wake()) {
			this.parts.failure().wakeSupervisor();
		}
	}

	private @Nullable Thread stateMachineThread() {
		return this.stateMachine.thread();
	}

	private long dataSet() {
		return this.parts.voters().dataSet();
	}

	/**
	 * Returns the history ID. The state of a new cluster gets the ID of the data set with
	 * its first command.
	 */
	private long history() {
		long applied = this.parts.replica().state().history();
		return (applied != 0) ? applied : dataSet();
	}

	private void exchange(ServerAddress other, ServerReport own, Consumer<ServerReport> answer) {
		this.parts.raft().exchange(other, own, (report) -> {
			answer.accept(report);
			if (!report.getDiskProblem().isEmpty()) {
				this.parts.ticker().tickSoon();
			}
		});
	}

	/**
	 * Requests a snapshot after JRaft has finished applying the current batch of log
	 * entries. JRaft advances its applied index only at the end of a batch, when clients
	 * may already have received their responses. If asked earlier, JRaft could report
	 * success without writing a snapshot. The number of checks is limited so that a
	 * failed node does not cause an endless wait.
	 */
	private void snapshot(Closure done, int checks) {
		boolean waits = checks > 0 && this.parts.node().lastApplied() < this.parts.replica().appliedIndex()
				&& !this.parts.threads()
					.timer()
					.schedule(() -> this.parts.threads().background().execute(() -> snapshot(done, checks - 1)),
							BATCH_CHECK_NANOS)
					.isDropped();
		if (!waits) {
			this.parts.node().snapshot(done);
		}
	}

}
