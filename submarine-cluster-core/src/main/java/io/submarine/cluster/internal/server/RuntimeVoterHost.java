package io.submarine.cluster.internal.server;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.KnownData;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.storage.ServerStartException.Problem;
import io.submarine.cluster.internal.server.voters.VoterDriver;
import io.submarine.cluster.internal.server.voters.VoterHost;
import io.submarine.cluster.internal.server.voters.Voters;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The production implementation of {@link VoterHost}. Gives a {@link VoterDriver} access
 * to the Raft node, the data directory and the status of the {@link ServerRuntime}.
 */
final class RuntimeVoterHost implements VoterHost {

	private static final Logger logger = Loggers.get(RuntimeVoterHost.class);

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
		// Require heap space only if the store's size limit is derived from the heap
		// sizes, not if it is configured. Cap the requirement at the limit: the store
		// can exceed the limit by using its reserve, but a heap as large as those of the
		// other servers must always be sufficient.
		Limits configured = this.server.settings.limits();
		long bytes = state.storeBytes() + state.transientBytes();
		long neededBytes = (configured != null && configured.getMaxStoreBytes() == 0)
				? Math.min(bytes, state.limits().getMaxStoreBytes()) : 0;
		return new Store(state.history() != 0, state.formatLevel(), neededBytes, state.revision(), bytes,
				state.sessionCount(), state.list(Keys.LEAVING_CLIENTS, "", 0).getEntriesCount());
	}

	@Override
	public long leaderlessMillis() {
		return this.server.status.leaderlessMillis();
	}

	@Override
	public boolean hasCaughtUp() {
		return this.server.status.hasCaughtUp();
	}

	@Override
	public long abandonedChangeTerm() {
		return this.server.node.abandonedChangeTerm();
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
		return this.server.lastLogId();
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
	public boolean isPortClosed(ServerAddress other) {
		return this.server.raft.isPortClosed(other);
	}

	@Override
	public Duration timeoutExtension() {
		return this.server.node.timeoutExtension();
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
		if (this.server.settings.restoreFrom() != null) {
			// Start from a restored state so that revisions, and therefore fencing
			// tokens, are higher than in any earlier cluster. The data set ID in the
			// state stays 0, which makes a cluster with a server list wait for all
			// listed servers.
			this.server.directory.replace(first, this.server.firstState().restored(0, Clock.SYSTEM.wallMillis()));
		}
		this.server.directory.change(first);
		return first;
	}

	@Override
	public void checkBackup() {
		Path file = this.server.settings.restoreFrom();
		// Validate the backup only if it exists. A missing backup must not prevent this
		// server from joining the other servers.
		if (file != null && Files.isRegularFile(file)) {
			this.server.snapshotFiles.readBackup(file);
		}
	}

	@Override
	public void ignoreBackup(String reason) {
		logger.info(
				"The server of cluster '{}' at {} is not restoring the backup {} because {}. A backup is "
						+ "restored only by the server that bootstraps the cluster, and only if all listed servers "
						+ "start without data.",
				this.server.settings.displayName(), this.server.address, this.server.settings.restoreFrom(), reason);
	}

	@Override
	public ServerStartException dataIsKnown() {
		return new ServerStartException(Problem.DATA_KNOWN,
				("data directory %s contains no data, but this instance has previously seen data on the "
						+ "listed server %s")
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
	public void suspendElections(boolean hold) {
		this.server.node.suspendElections(hold);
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
	public void locate(Map<Integer, ServerAddress> addresses) {
		this.server.raft.locate(addresses);
		this.server.status.update();
	}

	@Override
	public void cancelCopy(List<PeerId> newcomers) {
		this.server.cancelCopy(newcomers);
	}

	@Override
	public void reportDataLoss(String message) {
		this.server.factory.reportDataLoss(message);
	}

	@Override
	public void switchDataSet(long dataSet, @Nullable String reason) {
		this.server.factory.lifecycle.switchDataSet(this.server, dataSet, reason);
	}

	@Override
	public void retire() {
		// Stop the node on another thread. Stopping waits for any snapshot in progress,
		// which the current thread has to write, so stopping here could deadlock.
		if (!this.server.directory.isReplaced()) {
			this.server.threads.raft.execute(this.server.node::stop);
		}
		this.server.directory.markReplaced();
	}

	@Override
	public void restartAsNew() {
		logger.info("The cluster that this server was about to join no longer exists. The server is looking "
				+ "for another cluster to join.");
		switchDataSet(0, null);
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
	public String displayName() {
		return this.server.settings.displayName();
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
