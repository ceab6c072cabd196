package io.submarine.cluster.internal.server;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.KnownData;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.storage.ServerStartException.Problem;
import io.submarine.cluster.internal.server.voters.InstanceSettings;
import io.submarine.cluster.internal.server.voters.VoterDriver;
import io.submarine.cluster.internal.server.voters.VoterHost;
import io.submarine.cluster.internal.server.voters.Voters;
import io.submarine.cluster.internal.state.ClusterState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a {@link VoterDriver} to the Raft node, the files and the status of a real
 * server.
 */
final class RuntimeVoterHost implements VoterHost {

	private static final Logger logger = LoggerFactory.getLogger(RuntimeVoterHost.class);

	private final ServerRuntime server;

	RuntimeVoterHost(ServerRuntime server) {
		this.server = server;
	}

	@Override
	public Status status() {
		ServerStatus now = this.server.status.now();
		return new Status(now.leading(), now.leader(), now.term());
	}

	@Override
	public Data data() {
		boolean stored = this.server.directory.hasData();
		return new Data(stored, this.server.directory.isReplaced(), this.server.node.isStarted(),
				stored || this.server.node.lastIndex() > 0, this.server.status.nodeTerm());
	}

	@Override
	public Store store() {
		ClusterState state = this.server.replica.state();
		// A configured limit does not depend on heaps. With its reserve, the store may
		// exceed the limit: a heap that is as large as the others is always enough.
		Limits configured = this.server.settings.limits();
		long neededBytes = (configured != null && configured.getMaxStoreBytes() == 0)
				? Math.min(state.storeBytes(), state.limits().getMaxStoreBytes()) : 0;
		return new Store(state.dataSet() != 0, state.formatLevel(), neededBytes);
	}

	@Override
	public boolean isLeader() {
		return this.server.node.isLeader();
	}

	@Override
	public @Nullable Voters loggedVoters() {
		return this.server.node.loggedVoters();
	}

	@Override
	public LogId lastLogId() {
		return (this.server.node.isStarted() || this.server.settings.instance() == null) ? this.server.node.lastLogId()
				: new LogId(this.server.directory.lastIndex(), this.server.directory.lastTerm());
	}

	@Override
	public Map<ServerAddress, Long> replicationLag(List<PeerId> further) {
		return StatsCollector.replicationLag(this.server, further);
	}

	@Override
	public boolean isDown(ServerAddress other) {
		return this.server.raft.isDown(other);
	}

	@Override
	public boolean isAbsent(ServerAddress other) {
		return this.server.raft.isAbsent(other);
	}

	@Override
	public int connected() {
		return this.server.raft.connected();
	}

	@Override
	public List<String> rejectedConnections() {
		return this.server.raft.refusals();
	}

	@Override
	public void keepConnected(List<ServerAddress> others) {
		this.server.raft.keepConnected(others);
	}

	@Override
	public void storeIdentity(IdentityFile identity) {
		this.server.directory.change(identity);
	}

	@Override
	public void rememberData(boolean known) {
		if (known) {
			KnownData.remember(this.server.directory.root());
		}
		else {
			KnownData.forget(this.server.directory.root());
		}
	}

	@Override
	public IdentityFile bootstrap(IdentityFile identity) {
		IdentityFile first = identity.bootstrapping();
		if (first.instance() || this.server.settings.restoreFrom() != null) {
			// Revisions, and so fencing tokens, continue above those of any earlier
			// cluster.
			// Without a data set in its state, a server list waits for all of its
			// servers.
			this.server.directory.replace(first, this.server.firstState().restored(0, Clock.SYSTEM.wallMillis()));
		}
		if (first.instance()) {
			logger.info("{} begins a new cluster, because no instance has data", this.server.address);
		}
		this.server.directory.change(first);
		return first;
	}

	@Override
	public void checkBackup() {
		Path file = this.server.settings.restoreFrom();
		// A missing one must not keep this server from joining the others.
		if (file != null && Files.isRegularFile(file)) {
			this.server.snapshotFiles.readBackup(file);
		}
	}

	@Override
	public void ignoreBackup(String reason) {
		logger.info(
				"{} at {} does not restore {}: {}. Only the server that bootstraps the cluster restores, if all listed servers begin without data",
				this.server.settings.cluster(), this.server.address, this.server.settings.restoreFrom(), reason);
	}

	@Override
	public ServerStartException dataIsKnown() {
		return new ServerStartException(Problem.DATA_KNOWN,
				"%s has no data, but this process has seen some at the listed server %s"
					.formatted(this.server.directory.root(), this.server.address),
				null);
	}

	@Override
	public void startNode(@Nullable PeerId firstVoter) {
		this.server.startNode(firstVoter);
	}

	@Override
	public void setVoters(List<PeerId> voters) {
		this.server.node.setVoters(voters);
	}

	@Override
	public void holdElections(boolean hold) {
		this.server.node.holdElections(hold);
	}

	@Override
	public void electNow() {
		this.server.node.electAfterRestart();
	}

	@Override
	public void changeVoters(List<PeerId> before, List<PeerId> after, Consumer<@Nullable String> done) {
		this.server.node.changeVoters(before, after,
				(status) -> done.accept(status.isOk() ? null : String.valueOf(status.getErrorMsg())));
	}

	@Override
	public void transferLeadership(@Nullable ServerAddress successor) {
		var unused = this.server.transfer.begin(successor, this.server.settings.electionTimeout());
	}

	@Override
	public void lookUp(Consumer<List<ServerAddress>> found) {
		InstanceSettings instance = Objects.requireNonNull(this.server.settings.instance());
		this.server.threads.names.execute(() -> {
			List<ServerAddress> addresses = List.of();
			try {
				addresses = instance.lookUp().get();
			}
			finally {
				found.accept(addresses);
			}
		});
	}

	@Override
	public void locate(Map<Integer, ServerAddress> addresses) {
		this.server.raft.locate(addresses);
		this.server.status.update();
	}

	@Override
	public void cancelCopy(List<PeerId> newcomers) {
		this.server.cancelCopy(newcomers);
	}

	@Override
	public void recover(List<Long> replaces) {
		this.server.restarts.restart(this.server, (directory) -> {
			ClusterState state = directory.recover(replaces, this.server::firstState);
			if (state.revision() == 0) {
				logger.error("{} at {} begins without entries: all instances that had data are gone",
						this.server.settings.cluster(), this.server.address);
			}
			else {
				logger.warn(
						"{} at {} continues without its earlier voters, with the data of {} at revision {}. Later writes are lost, if there were any",
						this.server.settings.cluster(), this.server.address,
						Instant.ofEpochMilli(state.timeMillis() + state.wallOffsetMillis()), state.revision());
			}
		});
	}

	@Override
	public void turnTo(long dataSet, List<Long> replaces, @Nullable String reason) {
		if (reason != null) {
			logger.error(
					"{} at {} gives up its data and joins another cluster, because {}. Writes that only its data has are lost",
					this.server.settings.cluster(), this.server.address, reason);
			this.server.restarts.dataDiscarded();
		}
		this.server.restarts.restart(this.server, (directory) -> directory.turnTo(dataSet, replaces, reason != null));
	}

	@Override
	public void retire() {
		// The node waits for a snapshot in flight, which this thread has to write.
		if (!this.server.directory.isReplaced()) {
			this.server.threads.raft.execute(this.server.node::stop);
		}
		this.server.directory.markReplaced();
	}

	@Override
	public void restartAsNew() {
		logger.info("The cluster that this server was about to join does not exist any more: it looks for another");
		turnTo(0, List.of(), null);
	}

	@Override
	public void fail(String reason) {
		this.server.fail(reason);
	}

	@Override
	public void voteWith(List<ServerAddress> voters) {
		this.server.status.votesWith(voters);
	}

	@Override
	public void becomeClient(String reason, @Nullable ServerAddress leader, long term, List<ServerAddress> voters) {
		this.server.status.client(reason, leader, term, voters);
	}

	@Override
	public void waitFor(@Nullable String reason) {
		this.server.status.waiting(reason);
	}

	@Override
	public void tickSoon() {
		this.server.ticker.tickSoon();
	}

}
