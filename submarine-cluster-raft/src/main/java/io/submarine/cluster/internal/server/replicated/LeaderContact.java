package io.submarine.cluster.internal.server.replicated;

import java.util.Objects;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.ServerStatus;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * Detects a follower that receives heartbeats from the Raft leader but still cannot serve
 * clients. This happens if the follower cannot call the leader, for example because of a
 * stale DNS record or a firewall, or if it receives no log entries. Such a follower
 * cannot serve linearizable reads, so its clients must switch to another server. Used
 * only on the timer thread.
 */
final class LeaderContact {

	private static final String NO_RESPONSE = "this server receives messages from the Raft leader %s, but its calls to "
			+ "the leader get no response. Check the leader's DNS record, and the network and firewalls between the two servers";

	private static final String NO_ENTRIES = "this server is waiting for writes that the Raft leader %s has already "
			+ "committed. Either a snapshot is being transferred, or the disk or network is slow";

	private final ServerParts parts;

	private final StallTimer reads = new StallTimer();

	private final StallTimer renewals = new StallTimer();

	private final StallTimer entries = new StallTimer();

	private @Nullable ServerAddress leader;

	private long checkedNanos = Clock.SYSTEM.nanoTime();

	LeaderContact(ServerParts parts) {
		this.parts = parts;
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
		ServerStatus status = this.parts.status().now();
		ServerAddress followed = (status.leading() || status.client()) ? null : status.leader();
		boolean same = Objects.equals(followed, this.leader);
		this.leader = followed;
		if (followed == null || !same) {
			this.reads.reset();
			this.renewals.reset();
			this.entries.reset();
			return true;
		}
		Liveness liveness = this.parts.liveness();
		StateReader reader = this.parts.reader();
		long limit = this.parts.settings().quorumLossAfter().plus(this.parts.node().timeoutExtension()).toNanos();
		boolean renewalsFail = this.renewals.observe(elapsed, liveness.awaitsLeader(),
				liveness.leaderResponseCount()) > limit;
		boolean readsFail = this.reads.observe(elapsed, reader.awaitsLeader() || this.parts.raft().isDown(followed),
				reader.leaderResponseCount()) > limit;
		boolean entriesMissing = this.entries.observe(elapsed, reader.awaitsEntries(),
				this.parts.replica().appliedIndex()) > limit;
		if (this.parts.status().stalenessMillis() > this.parts.settings().electionTimeout().toMillis() / 2) {
			// The leader's heartbeats have stopped as well, so an election will resolve
			// the problem.
			return !renewalsFail;
		}
		if (renewalsFail || readsFail || entriesMissing) {
			String reason = (renewalsFail || readsFail) ? NO_RESPONSE : NO_ENTRIES;
			this.parts.status().outOfTouch(followed, reason.formatted(followed));
		}
		return !renewalsFail;
	}

}
