package io.submarine.cluster.internal.server.raft;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import com.alipay.sofa.jraft.entity.PeerId;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.submarine.cluster.internal.support.concurrent.Loop;

/**
 * Notifies followers promptly that a log entry is committed, so that watches and reads on
 * the followers see the change. JRaft only sends the commit index with the next log entry
 * or regular heartbeat, which on an idle cluster can take up to a third of the election
 * timeout.
 * <p>
 * After an isolated log entry is committed, the leader sends extra heartbeats
 * immediately. During a series of log entries in quick succession, each log entry already
 * carries the commit index of the previous one, so a single timer waits for the series to
 * end and sends the extra heartbeats only then. As a result, no heartbeats are added
 * under load. This class is thread-safe.
 */
public final class CommitNotifier {

	/**
	 * A series of log entries is considered finished when no log entry is proposed for
	 * this long after a commit.
	 */
	private static final long PAUSE_NANOS = 1_000_000;

	/**
	 * The maximum interval at which the timer checks whether a series of log entries has
	 * finished. The interval doubles up to this value while the series continues.
	 */
	private static final long MAX_DELAY_NANOS = 8 * PAUSE_NANOS;

	private final Loop loop;

	private final Followers followers;

	/**
	 * The followers that still need an extra heartbeat, each mapped to the commit index
	 * that the follower has to learn.
	 */
	private final Map<PeerId, Long> uninformed = new ConcurrentHashMap<>();

	/**
	 * Whether no log entry has been proposed since the last commit.
	 */
	@GuardedBy("this")
	private boolean paused = true;

	@GuardedBy("this")
	private long committedNanos;

	@GuardedBy("this")
	private long committedIndex;

	/**
	 * Whether the last log entry is part of a series, meaning that it was proposed less
	 * than {@link #PAUSE_NANOS} after the previous commit, or before that commit.
	 */
	@GuardedBy("this")
	private boolean inSeries;

	@GuardedBy("this")
	private boolean scheduled;

	@GuardedBy("this")
	private long delayNanos = PAUSE_NANOS;

	public CommitNotifier(Loop loop, Followers followers) {
		this.loop = loop;
		this.followers = followers;
		this.committedNanos = loop.clock().nanoTime() - PAUSE_NANOS;
	}

	/**
	 * Records that a log entry is being proposed. Replicating that log entry also sends
	 * the current commit index to the followers, so pending extra heartbeats are
	 * canceled.
	 */
	public synchronized void proposed() {
		this.inSeries = !hasPaused();
		this.paused = false;
		this.uninformed.clear();
		if (!this.inSeries) {
			this.delayNanos = PAUSE_NANOS;
		}
	}

	@GuardedBy("this")
	private boolean hasPaused() {
		return this.paused && this.loop.clock().nanoTime() - this.committedNanos >= PAUSE_NANOS;
	}

	/**
	 * Records that the log is committed up to the given index and that no log entry is in
	 * flight. The followers are notified immediately, or at the end of the current series
	 * of log entries.
	 */
	public void committed(long index) {
		synchronized (this) {
			this.paused = true;
			this.committedNanos = this.loop.clock().nanoTime();
			this.committedIndex = index;
			if (this.inSeries) {
				schedule();
			}
			else {
				addFollowers();
			}
		}
		sendHeartbeats();
	}

	@GuardedBy("this")
	private void schedule() {
		if (!this.scheduled) {
			this.scheduled = !this.loop.schedule(this::checkSeries, this.delayNanos).isDropped();
			this.delayNanos = Math.min(2 * this.delayNanos, MAX_DELAY_NANOS);
		}
	}

	private void checkSeries() {
		synchronized (this) {
			this.scheduled = false;
			// If a log entry is in flight, its commit calls committed() again, which
			// restarts the timer.
			if (!this.inSeries || !this.paused) {
				return;
			}
			if (hasPaused()) {
				addFollowers();
			}
			else {
				schedule();
			}
		}
		sendHeartbeats();
	}

	@GuardedBy("this")
	private void addFollowers() {
		this.followers.all().forEach((follower) -> this.uninformed.put(follower, this.committedIndex));
	}

	/**
	 * Sends the pending extra heartbeats to the followers that have acknowledged the
	 * committed log entry. A heartbeat can only advance a follower's commit index up to
	 * the last log entry that the follower has acknowledged, so this method is also
	 * called after each response to replicated log entries.
	 */
	public void sendHeartbeats() {
		this.uninformed.forEach((follower, index) -> {
			if (this.followers.confirmedIndex(follower) >= index && this.uninformed.remove(follower, index)) {
				this.followers.sendHeartbeat(follower);
			}
		});
	}

	/**
	 * The leader's view of the other voters. Implementations must not block or throw
	 * exceptions.
	 */
	public interface Followers {

		List<PeerId> all();

		/**
		 * Returns the last log index that the follower has acknowledged, or a negative
		 * value if the index is unknown.
		 */
		long confirmedIndex(PeerId follower);

		void sendHeartbeat(PeerId follower);

	}

}
