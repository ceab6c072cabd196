package io.submarine.cluster.internal.server.replicated;

import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.server.Backup;
import io.submarine.cluster.internal.server.InitialState;
import io.submarine.cluster.internal.server.StateView;
import io.submarine.cluster.internal.server.lifecycle.ServerFailure;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.raft.LeadershipTransfer;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.raft.Replicators;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.server.read.TopicRelay;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.DiskUsage;
import io.submarine.cluster.internal.server.storage.SnapshotFiles;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.server.voters.RecoveryCheck;
import io.submarine.cluster.internal.server.voters.ServerReports;
import io.submarine.cluster.internal.server.voters.VoterDriver;
import io.submarine.cluster.internal.server.voters.VoterReporter;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.support.concurrent.Ticker;
import io.submarine.cluster.internal.transport.ClusterPort;
import io.submarine.cluster.internal.transport.raft.RaftTransport;

/**
 * The components of a server from one startup to the next shutdown or failure, and the
 * operations that involve several of them. Only code that drives the whole server uses
 * this record. The components themselves receive just the collaborators that they need.
 */
record ServerParts(ServerSettings settings, ServerAddress address, Threads threads, Ticker ticker,
		ServerFailure failure, ClusterPort port, RaftTransport raft, DataDirectory directory, DiskUsage usage,
		SnapshotFiles snapshotFiles, InitialState initialState, Replica replica, ServerReports reports, RaftNode node,
		Replicators replicators, StateReader reader, TopicRelay relay, StatusTracker status, GroupCommit commits,
		Liveness liveness, SnapshotPolicy snapshots, LeadershipTransfer transfer, VoterDriver voters,
		VoterReporter reporter, RecoveryCheck recovery, Watchdog watchdog, RequestHandler requests) {

	ClusterState state() {
		return this.replica.state();
	}

	/**
	 * Returns the history ID. The state of a new cluster gets the ID of the data set with
	 * its first command.
	 */
	long history() {
		long applied = state().history();
		return (applied != 0) ? applied : this.voters.dataSet();
	}

	ServerStats stats() {
		ClusterState state = state();
		return new ServerStats(this.node.lastIndex(), this.node.lastCommitted(), this.node.lastApplied(),
				this.node.alive().size(), this.replicators.lag(List.of()), this.commits.stats(),
				this.reader.feedStats(), StateView.store(state), StateView.members(state), this.usage.last(),
				this.port.stats());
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

	void avoidLeadership(boolean avoid) {
		this.transfer.avoidLeadership(avoid);
		this.ticker.tickSoon();
	}

	/** Changes the files of this server after it has stopped. */
	void changeFiles(Consumer<DataDirectory> change) {
		// The directory cannot be locked unless the Raft node has really stopped.
		try (DataDirectory locked = DataDirectory.open(this.settings.dataDirectory(), 0)) {
			// The change and the next runtime need the heap space.
			discardState();
			change.accept(locked);
		}
	}

	void discardState() {
		this.replica.publish(ClusterState.empty(this.settings.cluster(), DefaultLimits.limits()), 0);
	}

	/** Asks the Raft leader for prompt changes, because a reader is waiting for them. */
	void hurry() {
		this.raft.hurry(this.status::leader);
	}

}
