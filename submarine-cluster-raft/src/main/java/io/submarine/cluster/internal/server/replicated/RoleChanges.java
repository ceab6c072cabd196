package io.submarine.cluster.internal.server.replicated;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import com.alipay.sofa.jraft.entity.PeerId;

import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.server.liveness.LogClock;
import io.submarine.cluster.internal.server.read.PendingRead;
import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * Tells the components of a server that the server has become the Raft leader, has
 * stopped being the leader, or follows another leader. Except for {@link #catchUp}, the
 * methods are called on JRaft's state machine thread, which must not block.
 */
final class RoleChanges {

	private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(5);

	private final ServerParts parts;

	private final LogClock clock;

	private final ClusterConfigurer configurer;

	private final AtomicBoolean catchingUp = new AtomicBoolean();

	/**
	 * The term in which this server was elected leader but is still waiting for the
	 * cluster to be bootstrapped, or 0 if it is not waiting.
	 */
	private long waitingTerm;

	RoleChanges(ServerParts parts, LogClock clock, ClusterConfigurer configurer) {
		this.parts = parts;
		this.clock = clock;
		this.configurer = configurer;
	}

	/**
	 * Called when this server has become the Raft leader and has applied all log entries
	 * of earlier terms.
	 */
	void leaderStarted(long term) {
		this.waitingTerm = term;
		this.parts.voters().decideSoon();
		lead();
	}

	void configurationCommitted() {
		// Ignore this event during node startup, when it only reports the configuration
		// stored in the snapshot.
		if (this.parts.node().isStarted()) {
			this.parts.voters().decideSoon();
			lead();
		}
	}

	private void lead() {
		long term = this.waitingTerm;
		if (term != 0 && this.parts.voters().isBootstrapped()) {
			this.waitingTerm = 0;
			this.clock.caughtUp();
			this.parts.liveness().startLeading(term);
			this.parts.node().leaderStarted(term);
			this.parts.commits().startLeading(term);
			// The format level determines the first revision of a new cluster, so it must
			// precede the writes of clients.
			this.configurer.configure();
			this.parts.status().becameLeader(term);
			this.parts.reader().advanced();
			this.parts.reader().leaderFound();
		}
	}

	void leaderStopped(boolean quorumTimedOut) {
		this.waitingTerm = 0;
		if (quorumTimedOut) {
			this.parts.node().quorumLost();
		}
		this.parts.status().leaderLost();
		this.parts.liveness().stopLeading();
		this.parts.reader().leadershipLost(RequestRefusals.notLeader(null));
		this.parts.commits().stopLeading();
		this.parts.voters().decideSoon();
	}

	void startedFollowing(PeerId leader, long term) {
		this.parts.status().follows(leader, term);
		this.parts.transfer().succeeded();
		this.parts.reader().leaderFound();
		catchUp();
	}

	void stoppedFollowing() {
		this.parts.status().leaderLost();
	}

	/**
	 * Issues a linearizable read to detect when this server has applied the log entries
	 * that it missed, for example after startup or after its disk was full. Called
	 * periodically.
	 */
	void catchUp() {
		if (this.parts.status().canCatchUp() && this.parts.voters().hasVote() && this.parts.status().leader() != null
				&& this.catchingUp.compareAndSet(false, true)) {
			this.parts.reader()
				.await(Query.Consistency.LINEARIZABLE, 0, null,
						new PendingRead(Clock.SYSTEM.nanoTime() + CATCH_UP_NANOS, () -> {
							this.clock.caughtUp();
							this.parts.status().caughtUp();
							this.catchingUp.set(false);
						}, (refusal) -> this.catchingUp.set(false)));
		}
	}

}
