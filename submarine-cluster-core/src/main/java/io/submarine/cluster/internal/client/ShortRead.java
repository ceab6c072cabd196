package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.protocol.LeaderClaims;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * A linearizable read in one round trip, for which the client asks the leader and a
 * follower at the same time. This receiver holds the leader's result back until the
 * follower's term {@linkplain LeaderClaims#isConfirmed confirms it}. The clock only
 * decides when to stop waiting for the follower.
 */
final class ShortRead implements ReplyReceiver {

	static final long PATIENCE_NANOS = Duration.ofMillis(2).toNanos();

	private final FollowerTerms followers;

	private final CompletableFuture<@Nullable FollowerTerm> term;

	private final Clock clock;

	private final ReplyReceiver receiver;

	private final Runnable repeat;

	private final long sentAt;

	/** When the term is overdue, or {@code null} until the leader has responded. */
	private volatile @Nullable Long dueAt;

	/**
	 * Creates the receiver for a request that is about to be sent to the leader.
	 * @param term the future from {@link FollowerTerms#request}
	 * @param receiver receives a linearizable result, a rejection or a failure
	 * @param repeat called instead of the receiver if the result remains unconfirmed
	 */
	ShortRead(FollowerTerms followers, CompletableFuture<@Nullable FollowerTerm> term, Clock clock,
			ReplyReceiver receiver, Runnable repeat) {
		this.followers = followers;
		this.term = term;
		this.clock = clock;
		this.receiver = receiver;
		this.repeat = repeat;
		this.sentAt = clock.nanoTime();
	}

	@Override
	public void onReply(CallReply reply) {
		if (!reply.hasClaim()) {
			// The server has rejected the query or contacted a majority itself.
			this.followers.drop();
			this.receiver.onReply(reply);
			return;
		}
		// The follower may need two round trips, because the read may have found an
		// earlier request in flight.
		long now = this.clock.nanoTime();
		long due = now + (now - this.sentAt) + PATIENCE_NANOS;
		this.dueAt = due;
		var _ = this.term.thenAccept(Callbacks.logged((stated) -> {
			boolean confirmed = stated != null && LeaderClaims.isConfirmed(reply.getClaim(), stated);
			if (stated != null && (!confirmed || this.clock.nanoTime() - due > 0)) {
				this.followers.drop();
			}
			if (confirmed) {
				this.receiver.onReply(reply);
			}
			else {
				this.repeat.run();
			}
		}));
	}

	@Override
	public void onFailure(LinkException failure) {
		this.receiver.onFailure(failure);
	}

	/** Gives up on the follower if it is overdue. Called periodically. */
	void check(long now) {
		Long due = this.dueAt;
		if (due != null && now - due > 0 && !this.term.isDone()) {
			this.followers.drop();
		}
	}

}
