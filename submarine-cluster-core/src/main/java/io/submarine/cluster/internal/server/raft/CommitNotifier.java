package io.submarine.cluster.internal.server.raft;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.internal.concurrent.Loop;

/**
 * Informs followers that an entry is committed, so that their watches and reads see it.
 * JRaft does that with the next entry or heartbeat, which on an idle cluster may be a
 * fifth of an election timeout later.
 * <p>
 * After a single entry, the leader sends heartbeats at once. In a series, each entry
 * informs the followers of the one before, and one timer finds the end of the series. So
 * under load no heartbeat is added. Thread-safe.
 */
public final class CommitNotifier {

	/** A pause of this length ends a series of entries. */
	private static final long PAUSE_NANOS = 1_000_000;

	/** The longer a series lasts, the less often the timer looks for its end. */
	private static final long MAX_DELAY_NANOS = 8 * PAUSE_NANOS;

	private final Loop loop;

	private final Followers followers;

	/** The followers that still need a heartbeat, with the committed index. */
	private final Map<PeerId, Long> uninformed = new ConcurrentHashMap<>();

	/** Whether no entry was proposed since the last commit. Guarded by this, as below. */
	private boolean paused = true;

	private long committedNanos;

	private long committedIndex;

	/** Whether the last entry was proposed without a pause before it. */
	private boolean inSeries;

	private boolean scheduled;

	private long delayNanos = PAUSE_NANOS;

	public CommitNotifier(Loop loop, Followers followers) {
		this.loop = loop;
		this.followers = followers;
		this.committedNanos = loop.clock().nanoTime() - PAUSE_NANOS;
	}

	/** An entry is proposed, which informs the followers of all commits so far. */
	public synchronized void proposed() {
		this.inSeries = !hasPaused();
		this.paused = false;
		this.uninformed.clear();
		if (!this.inSeries) {
			this.delayNanos = PAUSE_NANOS;
		}
	}

	private boolean hasPaused() {
		return this.paused && this.loop.clock().nanoTime() - this.committedNanos >= PAUSE_NANOS;
	}

	/** The log is committed up to an index, and no entry is in flight. */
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

	private void schedule() {
		if (!this.scheduled) {
			this.scheduled = this.loop.schedule(this::checkSeries, this.delayNanos) != Loop.Task.DROPPED;
			this.delayNanos = Math.min(2 * this.delayNanos, MAX_DELAY_NANOS);
		}
	}

	private void checkSeries() {
		synchronized (this) {
			this.scheduled = false;
			// An entry in flight calls committed() again.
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

	private void addFollowers() {
		this.followers.all().forEach((follower) -> this.uninformed.put(follower, this.committedIndex));
	}

	/**
	 * Sends the heartbeats that are due. A heartbeat commits only what its follower has
	 * confirmed, so this is also called after each response to entries.
	 */
	public void sendHeartbeats() {
		this.uninformed.forEach((follower, index) -> {
			if (this.followers.confirmedIndex(follower) >= index && this.uninformed.remove(follower, index)) {
				this.followers.sendHeartbeat(follower);
			}
		});
	}

	/** The other voters, as their leader knows them. No method blocks or throws. */
	public interface Followers {

		List<PeerId> all();

		/** The last log index that a follower has confirmed; negative if unknown. */
		long confirmedIndex(PeerId follower);

		void sendHeartbeat(PeerId follower);

	}

}
