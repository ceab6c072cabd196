package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.PeerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.InitialState;
import io.submarine.cluster.internal.server.ServerStatus;
import io.submarine.cluster.internal.server.lifecycle.ServerFailure;
import io.submarine.cluster.internal.server.raft.LeadershipTransfer;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.raft.Replicators;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.KnownData;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.ServerStartException.Problem;
import io.submarine.cluster.internal.server.voters.ServerAccess;
import io.submarine.cluster.internal.server.voters.StorageAccess;
import io.submarine.cluster.internal.server.voters.VoterDriver;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Ticker;

/**
 * Gives a {@link VoterDriver} access to the data directory and the other components of
 * the server.
 *
 * @param nodeStart starts the Raft node, with this server's peer ID if it bootstraps a
 * cluster
 * @param restart restarts the server in the background, with a new server ID unless it
 * has data
 */
record RuntimeVoterHost(ServerContext context, ServerAddress address, RaftNode node, Replicators replicators,
		LeadershipTransfer transfer, DataDirectory directory, Replica replica, InitialState initialState,
		StatusTracker tracker, ServerFailure failure, Ticker ticker, Executor blocking,
		Consumer<@Nullable PeerId> nodeStart, Runnable restart) implements StorageAccess, ServerAccess {

	private static final Logger logger = Loggers.get(RuntimeVoterHost.class);

	@Override
	public Status status() {
		ServerStatus now = this.tracker.now();
		return new Status(now.leading(), now.leader(), now.term());
	}

	@Override
	public Data data() {
		boolean stored = this.directory.hasData();
		return new Data(stored, this.directory.markers().isReplaced(), this.node.isStarted(),
				stored || this.node.lastIndex() > 0);
	}

	@Override
	public Store store() {
		ClusterState state = this.replica.state();
		// The servers of a restored cluster have yet to choose the limits, so only the
		// data must fit.
		long limit = state.limits().getMaxStoreBytes();
		long neededBytes = (state.history() != 0) ? limit
				: Math.min(state.storeBytes() + state.transientBytes(), limit);
		return new Store(state.history() != 0, state.formatLevel(), neededBytes);
	}

	@Override
	public Map<ServerAddress, Long> replicationLag(List<PeerId> further) {
		return this.replicators.lag(further);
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
		if (this.context.settings().restoreFrom() != null) {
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
		Path file = this.context.settings().restoreFrom();
		// Validate the backup only if it exists. A missing backup must not prevent this
		// server from joining the other servers.
		if (file != null && Files.isRegularFile(file)) {
			this.initialState.readFile(file);
		}
	}

	@Override
	public void ignoreBackup(String reason) {
		logger.info(
				"The server of cluster '{}' at {} is not restoring the backup {} because {}. A backup is "
						+ "restored only by the server that bootstraps the cluster, and only if all listed servers "
						+ "start without data.",
				this.context.settings().displayName(), this.address, this.context.settings().restoreFrom(), reason);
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
		this.nodeStart.accept(firstVoter);
	}

	@Override
	public void transferLeadership() {
		var _ = this.transfer.begin(null, this.context.settings().electionTimeout());
	}

	@Override
	public void reportDataLoss(String message) {
		logger.error("{} {}.", this.context.description(), message);
		this.context.dataLossReports().incrementAndGet();
	}

	@Override
	public void restartAsNew() {
		this.restart.run();
	}

	@Override
	public void retire() {
		// Stop the node on another thread. Stopping waits for any snapshot in progress,
		// which the current thread has to write, so stopping here could deadlock.
		if (!this.directory.markers().isReplaced()) {
			this.blocking.execute(this.node::stop);
		}
		this.directory.markers().markReplaced();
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

}
