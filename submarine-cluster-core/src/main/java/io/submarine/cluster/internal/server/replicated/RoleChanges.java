package io.submarine.cluster.internal.server.replicated;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import com.alipay.sofa.jraft.entity.PeerId;

import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.liveness.LogClock;
import io.submarine.cluster.internal.server.raft.LeadershipTransfer;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.read.PendingRead;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.server.voters.VoterDriver;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * Tells the components of a server that the server has become the Raft leader, has
 * stopped being the leader, or follows another leader. Except for {@link #catchUp}, the
 * methods are called on JRaft's state machine thread, which must not block.
 */
final class RoleChanges {

	private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(5);

	private final RaftNode node;

	private final StatusTracker status;

	private final VoterDriver voters;

	private final LogClock clock;

	private final GroupCommit commits;

	private final StateReader reader;

	private final Liveness liveness;

	private final LeadershipTransfer transfer;

	private final ClusterConfigurer configurer;

	private final AtomicBoolean catchingUp = new AtomicBoolean();

	/**
	 * The term in which this server was elected leader but is still waiting for the
	 * cluster to be bootstrapped, or 0 if it is not waiting.
	 */
	private long waitingTerm;

	RoleChanges(RaftNode node, StatusTracker status, VoterDriver voters, LogClock clock, GroupCommit commits,
			StateReader reader, Liveness liveness, LeadershipTransfer transfer, ClusterConfigurer configurer) {
		this.node = node;
		this.status = status;
		this.voters = voters;
		this.clock = clock;
		this.commits = commits;
		this.reader = reader;
		this.liveness = liveness;
		this.transfer = transfer;
		this.configurer = configurer;
	}

	/**
	 * Called when this server has become the Raft leader and has applied all log entries
	 * of earlier terms.
	 */
	void leaderStarted(long term) {
		this.waitingTerm = term;
		this.voters.decideSoon();
		lead();
	}

	void configurationCommitted() {
		// Ignore this event during node startup, when it only reports the configuration
		// stored in the snapshot.
		if (this.node.isStarted()) {
			this.voters.decideSoon();
			lead();
		}
	}

	private void lead() {
		long term = this.waitingTerm;
		if (term != 0 && this.voters.isBootstrapped()) {
			this.waitingTerm = 0;
			this.clock.caughtUp();
			this.liveness.startLeading(term);
			this.node.leaderStarted(term);
			this.commits.startLeading(term);
			// The format level determines the first revision of a new cluster, so it must
			// precede the writes of clients.
			this.configurer.configure();
			this.status.becameLeader(term);
			this.reader.advanced();
		}
	}

	void leaderStopped(boolean quorumTimedOut) {
		this.waitingTerm = 0;
		if (quorumTimedOut) {
			this.node.quorumLost();
		}
		this.status.leaderLost();
		this.liveness.stopLeading();
		this.reader.leadershipLost(RequestRefusals.notLeader(null));
		this.commits.stopLeading();
		this.voters.decideSoon();
	}

	void startedFollowing(PeerId leader, long term) {
		this.status.follows(leader, term);
		this.transfer.succeeded();
		catchUp();
	}

	void stoppedFollowing() {
		this.status.leaderLost();
	}

	/**
	 * Issues a linearizable read to detect when this server has applied the log entries
	 * that it missed, for example after startup or after its disk was full. Called
	 * periodically.
	 */
	void catchUp() {
		if (this.status.canCatchUp() && this.voters.hasVote() && this.status.leader() != null
				&& this.catchingUp.compareAndSet(false, true)) {
			this.reader.await(Query.Consistency.LINEARIZABLE, 0, null,
					new PendingRead(Clock.SYSTEM.nanoTime() + CATCH_UP_NANOS, () -> {
						this.clock.caughtUp();
						this.status.caughtUp();
						this.catchingUp.set(false);
					}, (refusal) -> this.catchingUp.set(false)));
		}
	}

}
