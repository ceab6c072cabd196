package io.submarine.cluster.internal.server.raft;

import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.PeerId;
import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.submarine.cluster.internal.protocol.CommitNotice;

/**
 * Notifies followers promptly that a log entry is committed, so that watches and reads on
 * the followers see the change. JRaft only sends the commit index with the next log entry
 * or regular heartbeat, which on an idle cluster can take up to a third of the election
 * timeout. No notice is sent while further writes are pending, because their log entries
 * carry the commit index. This class is thread-safe.
 *
 * @see CommitReceiver
 */
public final class CommitNotifier {

	private final String self;

	private final Consumer<CommitNotice> followers;

	@GuardedBy("this")
	private long term;

	/** The index that has not been announced yet, or 0. */
	@GuardedBy("this")
	private long index;

	/**
	 * Creates the notifier of a server.
	 * @param followers sends a notice to all other servers without blocking
	 */
	public CommitNotifier(PeerId self, Consumer<CommitNotice> followers) {
		this.self = self.toString();
		this.followers = followers;
	}

	/**
	 * Records that a log entry that this server has proposed is committed. The term must
	 * be the entry's term. The notice then remains true if this server is replaced as the
	 * leader before it is sent.
	 */
	public synchronized void committed(long term, long index) {
		this.term = term;
		this.index = index;
	}

	/** Announces the last commit, because no further log entry is about to follow. */
	public void idle() {
		CommitNotice notice;
		synchronized (this) {
			if (this.index == 0) {
				return;
			}
			notice = CommitNotice.newBuilder().setLeader(this.self).setTerm(this.term).setIndex(this.index).build();
			this.index = 0;
		}
		this.followers.accept(notice);
	}

}
