package io.submarine.cluster.internal.server.replicated;

import java.util.Deque;
import java.util.Objects;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.server.StateChecksums;
import io.submarine.cluster.internal.server.lifecycle.ServerLifecycle;
import io.submarine.cluster.internal.server.raft.RaftSettings;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.DiskUsage;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * Assembles one {@link ServerRuntime} from its layers, each of which builds on the
 * earlier ones: {@link ServerBase}, {@link ServerFiles}, {@link Replication},
 * {@link DataServices} and {@link Membership}. A layer reaches later layers only through
 * the methods of this class, which must not be called before {@link #start}.
 */
final class ServerAssembly {

	private final ServerContext context;

	private final ServerLifecycle<ServerRuntime> lifecycle;

	private final ServerFiles files;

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
		ServerBase base = ServerBase.open(context, new ServerCalls(context, lifecycle, false), bind, open);
		this.files = ServerFiles.check(base, startedMillis);
		Replication replication = Replication.create(base, this.files, this::report, () -> parts().voters().dataSet());
		this.checksums = replication.checksums();
		StatusListeners listeners = new StatusListeners(base.settings().displayName(), context.listeners(),
				base.threads().listeners(), lifecycle::isShuttingDown, before);
		DataServices data = DataServices.create(base, this.files, replication, listeners, recovering, this::parts);
		Membership membership = Membership.create(base, this.files, replication, data.status(), this::startNode,
				this::restartAsNew);
		this.parts = collect(base, this.files, replication, data, membership, this::stateMachineThread);

		ClusterConfigurer configurer = new ClusterConfigurer(base.settings(), replication.replica(),
				replication.reports(), membership.voters(), data.commits(), data.status());
		RoleChanges roles = new RoleChanges(this.parts, data.clock(), configurer);
		this.stateMachine = new RaftStateMachine(this.parts, data.clock(),
				data.followLog(this.checksums, context.instrumentation()), roles, context.instrumentation());
		this.checks = new PeriodicChecks(this.parts, this.files.lockTrust(), this.checksums,
				new CorruptionCheck(replication.node()::voters, this.checksums, context.instrumentation()), configurer,
				roles, new LeaderContact(this.parts), new CatchUpMonitor(this.parts), replication.monitorPeers(base));
		this.runtime = new ServerRuntime(context, this.parts, lifecycle::isRestarting, open);
	}

	private static ServerParts collect(ServerBase base, ServerFiles files, Replication replication, DataServices data,
			Membership membership, Supplier<@Nullable Thread> stateMachineThread) {
		Watchdog watchdog = new Watchdog(base.settings(),
				new RuntimeWatchdogHost(replication.node(), replication.replicators(), base.directory(),
						replication.replica(), replication.reports(), data.status(), data.commits(),
						stateMachineThread),
				Clock.SYSTEM, base.threads().timer(), base.port().threads(), base.threads().background());
		return new ServerParts(base.settings(), base.address(), base.threads(), base.ticker(), base.failure(),
				base.port(), base.raft(), base.directory(), new DiskUsage(base.directory()), files.snapshots(),
				files.initialState(), replication.replica(), replication.reports(), replication.node(),
				replication.replicators(), data.reader(), data.relay(), data.status(), data.commits(), data.liveness(),
				data.snapshots(), replication.transfer(), membership.voters(), membership.reporter(),
				membership.recovery(), watchdog, data.handleRequests(base, replication, membership.voters()));
	}

	ServerRuntime start() {
		this.runtime.start();
		this.checks.start();
		return this.runtime;
	}

	private ServerParts parts() {
		return Objects.requireNonNull(this.parts, "A layer has used the server before it was assembled");
	}

	private void startNode(@Nullable PeerId firstVoter) {
		ServerParts server = parts();
		Instrumentation instrumentation = this.context.instrumentation();
		RaftStorageFactory storage = new RaftStorageFactory(server.directory(), instrumentation::begin,
				instrumentation::logFsynced);
		NodeOptions options = RaftSettings.nodeOptions(server.node(), server.settings().electionTimeout(),
				server.settings().writes().maxBatchBytes(), firstVoter, server.directory(), this.stateMachine, storage);
		server.settings().nodeOptions().accept(options);
		server.raft().attach(options, server.node()::voter);
		server.raft().replicateToAllVoters(server.node()::isLeader);
		server.node().start(options, storage);
	}

	private void restartAsNew() {
		this.lifecycle.restartSoonWith(this.runtime, () -> parts().changeFiles(DataDirectory::renewIfEmpty));
	}

	private ServerReport report() {
		ServerParts server = parts();
		return server.reporter()
			.report()
			.mergeFrom(this.files.report())
			.setDurableIndex(Math.min(server.replica().appliedIndex(), server.directory().durableIndex()))
			.setDiskStalled(server.watchdog().isDiskStalled())
			.addAllChecksums(this.checksums.recent())
			.build();
	}

	private @Nullable Thread stateMachineThread() {
		return this.stateMachine.thread();
	}

}
