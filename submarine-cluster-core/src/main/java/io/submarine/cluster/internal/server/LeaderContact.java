package io.submarine.cluster.internal.server;

import java.util.Objects;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.server.liveness.Liveness;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a follower receives the heartbeats of its leader, but is of no use to its
 * clients: it cannot call the leader, because of a stale name or a firewall, or it gets
 * no log entries. It can then answer no read, so its clients have to use another server.
 * Used by the thread that ticks.
 */
final class LeaderContact {

	private final ServerRuntime server;

	private final StallTimer reads = new StallTimer();

	private final StallTimer renewals = new StallTimer();

	private final StallTimer entries = new StallTimer();

	private @Nullable ServerAddress leader;

	private long checkedNanos = Clock.SYSTEM.nanoTime();

	LeaderContact(ServerRuntime server) {
		this.server = server;
	}

	/**
	 * Takes this server out of service if its calls have been unanswered for too long. A
	 * linearizable read brings it back.
	 * @return false as long as that read would not help, because renewals fail
	 */
	boolean check(long nowNanos) {
		long elapsed = Math.min(nowNanos - this.checkedNanos, Liveness.IDLE_TICK_NANOS);
		this.checkedNanos = nowNanos;
		ServerStatus status = this.server.status.now();
		ServerAddress followed = (status.leading() || status.client()) ? null : status.leader();
		boolean same = Objects.equals(followed, this.leader);
		this.leader = followed;
		if (followed == null || !same) {
			this.reads.reset();
			this.renewals.reset();
			this.entries.reset();
			return true;
		}
		// Progress counts first, or a server that has just caught up would be taken out
		// again.
		this.renewals.update(this.server.liveness.awaitsLeader(), this.server.liveness.answersOfLeader());
		this.reads.update(this.server.reader.awaitsLeader() || this.server.raft.isDown(followed),
				this.server.reader.answersOfLeader());
		this.entries.update(this.server.reader.awaitsEntries(), this.server.replica.appliedIndex());
		long limit = this.server.settings.quorumLossAfter().toNanos();
		boolean renewalsFail = this.renewals.advance(elapsed) > limit;
		boolean readsFail = this.reads.advance(elapsed) > limit;
		boolean entriesMissing = this.entries.advance(elapsed) > limit;
		if (this.server.status.stalenessMillis() > this.server.settings.electionTimeout().toMillis() / 2) {
			// The leader is silent too, which an election resolves.
			return !renewalsFail;
		}
		if (renewalsFail || readsFail) {
			this.server.status
				.outOfTouch(followed, ("it receives messages from the leader %s, but its calls to it are not answered:"
						+ " check the name of the leader in the DNS, and the network and firewalls on the way there")
					.formatted(followed));
		}
		else if (entriesMissing) {
			this.server.status.outOfTouch(followed,
					"it waits for changes that the leader %s has committed: a snapshot is being copied, or its disk or network is slow"
						.formatted(followed));
		}
		return !renewalsFail;
	}

}
