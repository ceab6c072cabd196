package io.submarine.cluster.internal.server.replicated;

import java.util.Objects;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.ServerStatus;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.transport.raft.RaftTransport;

/**
 * Detects a follower that receives heartbeats from the Raft leader but still cannot serve
 * clients. This happens if the follower cannot call the leader, for example because of a
 * stale DNS record or a firewall, or if it receives no log entries. Such a follower
 * cannot serve linearizable reads, so its clients must switch to another server. Used
 * only on the timer thread.
 */
final class LeaderContact {

	private final ServerSettings settings;

	private final StatusTracker status;

	private final RaftNode node;

	private final RaftTransport raft;

	private final Replica replica;

	private final StateReader reader;

	private final Liveness liveness;

	private final StallTimer reads = new StallTimer();

	private final StallTimer renewals = new StallTimer();

	private final StallTimer entries = new StallTimer();

	private @Nullable ServerAddress leader;

	private long checkedNanos = Clock.SYSTEM.nanoTime();

	LeaderContact(ServerSettings settings, StatusTracker status, RaftNode node, RaftTransport raft, Replica replica,
			StateReader reader, Liveness liveness) {
		this.settings = settings;
		this.status = status;
		this.node = node;
		this.raft = raft;
		this.replica = replica;
		this.reader = reader;
		this.liveness = liveness;
	}

	/**
	 * Takes this server out of service if its calls to the leader have gone unanswered,
	 * or it has waited for log entries, for too long. The server returns to service after
	 * a successful linearizable read.
	 * @return {@code false} while lease renewals are failing, in which case a successful
	 * read must not return the server to service
	 */
	boolean check(long nowNanos) {
		long elapsed = Math.min(nowNanos - this.checkedNanos, Liveness.IDLE_TICK_NANOS);
		this.checkedNanos = nowNanos;
		ServerStatus status = this.status.now();
		ServerAddress followed = (status.leading() || status.client()) ? null : status.leader();
		boolean same = Objects.equals(followed, this.leader);
		this.leader = followed;
		if (followed == null || !same) {
			this.reads.reset();
			this.renewals.reset();
			this.entries.reset();
			return true;
		}
		// Record progress before advancing the timers. Otherwise a server that has just
		// caught up would be taken out of service again.
		this.renewals.update(this.liveness.awaitsLeader(), this.liveness.leaderResponseCount());
		this.reads.update(this.reader.awaitsLeader() || this.raft.isDown(followed), this.reader.leaderResponseCount());
		this.entries.update(this.reader.awaitsEntries(), this.replica.appliedIndex());
		long limit = this.settings.quorumLossAfter().plus(this.node.timeoutExtension()).toNanos();
		boolean renewalsFail = this.renewals.advance(elapsed) > limit;
		boolean readsFail = this.reads.advance(elapsed) > limit;
		boolean entriesMissing = this.entries.advance(elapsed) > limit;
		if (this.status.stalenessMillis() > this.settings.electionTimeout().toMillis() / 2) {
			// The leader's heartbeats have stopped as well, so an election will resolve
			// the problem.
			return !renewalsFail;
		}
		if (renewalsFail || readsFail) {
			this.status.outOfTouch(followed,
					("this server receives messages from the Raft leader %s, but its calls to the leader get "
							+ "no response. Check the leader's DNS record, and the network and firewalls between the "
							+ "two servers")
						.formatted(followed));
		}
		else if (entriesMissing) {
			this.status
				.outOfTouch(followed,
						("this server is waiting for writes that the Raft leader %s has already committed. Either "
								+ "a snapshot is being transferred, or the disk or network is slow")
							.formatted(followed));
		}
		return !renewalsFail;
	}

}
