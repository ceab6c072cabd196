package io.submarine.cluster.internal.server.raft;

import java.util.concurrent.Executor;

import io.submarine.cluster.internal.protocol.CommitNotice;

/**
 * Lets a follower apply log entries as soon as it hears that they are committed. JRaft
 * learns that only from the next log entry or heartbeat. A notice can arrive before its
 * log entries are on the disk, and is then kept until they are. This class is thread-safe
 * and does not block.
 */
final class CommitReceiver {

	private final JRaftNode node;

	private final Executor blocking;

	private volatile CommitNotice latest = CommitNotice.getDefaultInstance();

	/** The last notice that does not need another attempt. */
	private volatile CommitNotice finished = CommitNotice.getDefaultInstance();

	CommitReceiver(JRaftNode node, Executor blocking) {
		this.node = node;
		this.blocking = blocking;
	}

	void receive(CommitNotice notice) {
		synchronized (this) {
			if (!covers(this.latest, notice)) {
				this.latest = notice;
			}
		}
		retry();
	}

	private static boolean covers(CommitNotice known, CommitNotice notice) {
		return known.getTerm() == notice.getTerm() && known.getIndex() >= notice.getIndex()
				&& known.getLeader().equals(notice.getLeader());
	}

	/** Called whenever further log entries have reached the disk. */
	void retry() {
		if (!covers(this.finished, this.latest) && !this.node.tryWriteLocked(this::commit, false)) {
			this.blocking.execute(() -> this.node.writeLocked(this::commit));
		}
	}

	private boolean commit() {
		CommitNotice notice = this.latest;
		if (this.node.commit(notice)) {
			this.finished = notice;
		}
		return true;
	}

}
