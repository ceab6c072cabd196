package io.submarine.cluster.internal.server;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.server.lifecycle.ServerFailure;
import io.submarine.cluster.internal.server.raft.LeadershipTransfer;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.raft.Replicators;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.KnownData;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.storage.ServerStartException.Problem;
import io.submarine.cluster.internal.server.voters.NodeAccess;
import io.submarine.cluster.internal.server.voters.StatusAccess;
import io.submarine.cluster.internal.server.voters.StorageAccess;
import io.submarine.cluster.internal.server.voters.TransportAccess;
import io.submarine.cluster.internal.server.voters.VoterDriver;
import io.submarine.cluster.internal.server.voters.Voters;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Ticker;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import io.submarine.cluster.internal.transport.raft.RaftTransport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Gives a {@link VoterDriver} access to the Raft node, the data directory and the status
 * of the server.
 */
record RuntimeVoterHost(ServerSettings settings, ServerAddress address, RaftNode node, RaftTransport raft,
		Replicators replicators, LeadershipTransfer transfer, DataDirectory directory, Replica replica,
		InitialState initialState, StatusTracker tracker, ServerFailure failure, Ticker ticker, Executor blocking,
		Owner owner) implements NodeAccess, TransportAccess, StorageAccess, StatusAccess {

	private static final Logger logger = Loggers.get(RuntimeVoterHost.class);

	@Override
	public Status status() {
		ServerStatus now = this.tracker.now();
		return new Status(now.leading(), now.leader(), now.term());
	}

	@Override
	public Data data() {
		boolean stored = this.directory.hasData();
		return new Data(stored, this.directory.isReplaced(), this.node.isStarted(),
				stored || this.node.lastIndex() > 0);
	}

	@Override
	public Store store() {
		ClusterState state = this.replica.state();
		// Require heap space only if the store's size limit is derived from the heap
		// sizes, not if it is configured. Cap the requirement at the limit: the store
		// can exceed the limit by using its reserve, but a heap as large as those of the
		// other servers must always be sufficient.
		Limits configured = this.settings.limits();
		long bytes = state.storeBytes() + state.transientBytes();
		long neededBytes = (configured != null && configured.getMaxStoreBytes() == 0)
				? Math.min(bytes, state.limits().getMaxStoreBytes()) : 0;
		return new Store(state.history() != 0, state.formatLevel(), neededBytes);
	}

	@Override
	public boolean isLeader() {
		return this.node.isLeader();
	}

	@Override
	public @Nullable Voters loggedVoters() {
		return this.node.loggedVoters();
	}

	@Override
	public LogId lastLogId() {
		return this.node.lastLogId();
	}

	@Override
	public Map<ServerAddress, Long> replicationLag(List<PeerId> further) {
		return this.replicators.lag(further);
	}

	@Override
	public boolean isDown(ServerAddress other) {
		return this.raft.isDown(other);
	}

	@Override
	public boolean isAbsent(ServerAddress other) {
		return this.raft.isAbsent(other);
	}

	@Override
	public int connected() {
		return this.raft.connected();
	}

	@Override
	public List<String> rejectedConnections() {
		return this.raft.refusals();
	}

	@Override
	public void keepConnected(List<ServerAddress> others) {
		this.raft.keepConnected(others);
	}

	@Override
	public void storeIdentity(IdentityFile identity) {
		this.directory.change(identity);
	}

	@Override
	public void rememberData(boolean known) {
		if (known) {
			KnownData.remember(this.directory.root());
		}
		else {
			KnownData.forget(this.directory.root());
		}
	}

	@Override
	public IdentityFile bootstrap(IdentityFile identity) {
		IdentityFile first = identity.bootstrapping();
		if (this.settings.restoreFrom() != null) {
			// Start from a restored state so that revisions, and therefore fencing
			// tokens, are higher than in any earlier cluster. The data set ID in the
			// state stays 0, which makes the cluster wait for all
			// listed servers.
			this.directory.replace(first, this.initialState.load().restored(0, Clock.SYSTEM.wallMillis()));
		}
		this.directory.change(first);
		return first;
	}

	@Override
	public void checkBackup() {
		Path file = this.settings.restoreFrom();
		// Validate the backup only if it exists. A missing backup must not prevent this
		// server from joining the other servers.
		if (file != null && Files.isRegularFile(file)) {
			this.initialState.snapshotFiles().readBackup(file);
		}
	}

	@Override
	public void ignoreBackup(String reason) {
		logger.info(
				"The server of cluster '{}' at {} is not restoring the backup {} because {}. A backup is "
						+ "restored only by the server that bootstraps the cluster, and only if all listed servers "
						+ "start without data.",
				this.settings.displayName(), this.address, this.settings.restoreFrom(), reason);
	}

	@Override
	public ServerStartException dataIsKnown() {
		return new ServerStartException(Problem.DATA_KNOWN,
				("data directory %s contains no data, but this instance has previously seen data on the "
						+ "listed server %s")
					.formatted(this.directory.root(), this.address),
				null);
	}

	@Override
	public void startNode(@Nullable PeerId firstVoter) {
		this.owner.startNode(firstVoter);
	}

	@Override
	public void setVoters(List<PeerId> voters) {
		this.node.setVoters(voters);
	}

	@Override
	public void suspendElections(boolean hold) {
		this.node.suspendElections(hold);
	}

	@Override
	public void electNow() {
		this.node.electAfterRestart();
	}

	@Override
	public void changeVoters(List<PeerId> before, List<PeerId> after, Consumer<@Nullable String> done) {
		this.node.changeVoters(before, after,
				(status) -> done.accept(status.isOk() ? null : String.valueOf(status.getErrorMsg())));
	}

	@Override
	public void transferLeadership() {
		var unused = this.transfer.begin(null, this.settings.electionTimeout());
	}

	void cancelCopy(List<PeerId> newcomers) {
		// JRaft has no API to abort a catch-up, but it gives up on a server that is
		// unresponsive for an election timeout.
		this.raft.suspend(PeerIds.addresses(newcomers),
				this.settings.electionTimeout().plus(this.node.timeoutExtension()).multipliedBy(3));
	}

	@Override
	public void reportDataLoss(String message) {
		this.owner.reportDataLoss(message);
	}

	@Override
	public void restartAsNew() {
		this.owner.restartAsNew();
	}

	@Override
	public void retire() {
		// Stop the node on another thread. Stopping waits for any snapshot in progress,
		// which the current thread has to write, so stopping here could deadlock.
		if (!this.directory.isReplaced()) {
			this.blocking.execute(this.node::stop);
		}
		this.directory.markReplaced();
	}

	@Override
	public void fail(String reason) {
		this.failure.report(reason);
	}

	@Override
	public void voteWith(List<ServerAddress> voters) {
		this.tracker.votesWith(voters);
	}

	@Override
	public void becomeClient(String reason, @Nullable ServerAddress leader, long term, List<ServerAddress> voters) {
		this.tracker.client(reason, leader, term, voters);
	}

	@Override
	public void waitFor(@Nullable String reason) {
		this.tracker.waiting(reason);
	}

	@Override
	public void tickSoon() {
		this.ticker.tickSoon();
	}

	/**
	 * The operations that involve the whole server.
	 */
	interface Owner {

		/**
		 * Starts the Raft node.
		 * @param firstVoter this server's peer ID if it bootstraps a cluster, otherwise
		 * {@code null}
		 */
		void startNode(@Nullable PeerId firstVoter);

		/**
		 * Restarts the server in the background, with a new server ID unless it has data.
		 */
		void restartAsNew();

		void reportDataLoss(String message);

	}

}
