package io.submarine.cluster.internal.server.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.protocol.LeaderClaims;
import io.submarine.cluster.internal.support.concurrent.Loop;

/**
 * Gets the claim of a leader confirmed by one of its two followers. It asks the faster
 * follower, and the other follower as soon as the first is slow or fails. To find out
 * which follower is faster, it asks both in parallel after such a delay, and at regular
 * intervals. This class is thread-safe.
 */
final class FollowerPoll {

	static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

	/**
	 * How long the result of a comparison is used. A leader with less frequent reads
	 * always asks both followers, and so does not need a timer.
	 */
	static final long COMPARISON_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	private final Heartbeats heartbeats;

	private final Loop timer;

	private final Executor blocking;

	/** All polls share one timer, because scheduling a task wakes up its thread. */
	private final AtomicBoolean checkScheduled = new AtomicBoolean();

	/** The unfinished polls that have asked only one follower, oldest first. */
	@GuardedBy("this")
	private final List<Poll> waiting = new ArrayList<>();

	@GuardedBy("this")
	private @Nullable String faster;

	@GuardedBy("this")
	private long comparedNanos;

	/**
	 * Creates an instance that knows nothing about the followers yet.
	 * @param blocking sends the heartbeat to the second follower, which can block if that
	 * follower has fallen behind in the meantime
	 */
	FollowerPoll(Heartbeats heartbeats, Loop timer, Executor blocking) {
		this.heartbeats = heartbeats;
		this.timer = timer;
		this.blocking = blocking;
	}

	/**
	 * Asks for a confirmation of the claim.
	 * @param done called exactly once, with {@code false} if neither follower confirms
	 */
	void confirm(LeaderClaim claim, Consumer<Boolean> done) {
		Poll poll = start(claim, done);
		if (poll.first != null) {
			ask(poll, poll.first);
			this.timer.scheduleOnce(this.checkScheduled, this::check, PATIENCE_NANOS);
		}
		else {
			claim.getFollowersList().forEach((follower) -> ask(poll, follower));
		}
	}

	private synchronized Poll start(LeaderClaim claim, Consumer<Boolean> done) {
		long now = this.timer.clock().nanoTime();
		if (this.faster == null || now - this.comparedNanos >= COMPARISON_NANOS
				|| !claim.getFollowersList().contains(this.faster)) {
			this.comparedNanos = now;
			return new Poll(claim, null, now, done);
		}
		Poll poll = new Poll(claim, this.faster, now, done);
		this.waiting.add(poll);
		return poll;
	}

	private void ask(Poll poll, String follower) {
		this.heartbeats.send(follower, (stated) -> {
			boolean confirmed = stated != null && LeaderClaims.isConfirmed(poll.claim, stated);
			if (finishes(poll, follower, confirmed)) {
				poll.done.accept(confirmed);
			}
			else {
				askSecond(poll);
			}
		});
	}

	private synchronized boolean finishes(Poll poll, String follower, boolean confirmed) {
		poll.responses++;
		if (poll.finished || (!confirmed && poll.responses < poll.claim.getFollowersCount())) {
			return false;
		}
		poll.finished = true;
		this.waiting.remove(poll);
		if (poll.first == null) {
			this.faster = confirmed ? follower : null;
		}
		return true;
	}

	private void check() {
		for (Poll oldest = oldest(); oldest != null; oldest = oldest()) {
			long remaining = oldest.startedNanos + PATIENCE_NANOS - this.timer.clock().nanoTime();
			if (remaining > 0) {
				this.timer.scheduleOnce(this.checkScheduled, this::check, remaining);
				return;
			}
			askSecond(oldest);
		}
	}

	private synchronized @Nullable Poll oldest() {
		return this.waiting.isEmpty() ? null : this.waiting.getFirst();
	}

	private void askSecond(Poll poll) {
		synchronized (this) {
			if (!this.waiting.remove(poll)) {
				return;
			}
			this.faster = null;
		}
		String second = poll.claim.getFollowers(poll.claim.getFollowers(0).equals(poll.first) ? 1 : 0);
		this.blocking.execute(() -> ask(poll, second));
	}

	/** One confirmation. Its mutable fields are guarded by the enclosing instance. */
	private static final class Poll {

		private final LeaderClaim claim;

		/** The follower that is asked first, or {@code null} if both are compared. */
		private final @Nullable String first;

		private final long startedNanos;

		private final Consumer<Boolean> done;

		private int responses;

		private boolean finished;

		Poll(LeaderClaim claim, @Nullable String first, long startedNanos, Consumer<Boolean> done) {
			this.claim = claim;
			this.first = first;
			this.startedNanos = startedNanos;
			this.done = done;
		}

	}

	interface Heartbeats {

		/**
		 * Sends a heartbeat to a follower, and never throws an exception.
		 * @param onResponse called exactly once, with {@code null} if the heartbeat has
		 * failed
		 */
		void send(String follower, Consumer<@Nullable FollowerTerm> onResponse);

	}

}
