package io.submarine.cluster.internal.server.replicated;

import java.util.List;

import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.server.ApplyEffects;
import io.submarine.cluster.internal.server.StateChecksums;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.raft.CommitNotifier;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;

/**
 * Tells the components of a server that its replica has changed. Used only on JRaft's
 * state machine thread, which must not block.
 */
record ApplyListener(StatusTracker status, StateChecksums checksums, StateReader reader, Liveness liveness,
		SnapshotPolicy snapshots, CommitNotifier followers, ApplyEffects effects) {

	void applied(ClusterState before, Applied applied, long index) {
		this.checksums.applied(applied.state(), index);
		if (this.status.hasCaughtUp()) {
			this.effects.applied(before, applied);
		}
		else if (!applied.endedSessions().isEmpty()) {
			this.effects.skipEndedSessions(applied.state());
		}
	}

	void loaded(ClusterState state, long index) {
		this.checksums.loaded(state, index);
		this.effects.skipEndedSessions(state);
	}

	/**
	 * Called after a batch of log entries has been applied or a snapshot has been loaded.
	 */
	void published(long entries, long commands, long bytes) {
		if (entries > 0) {
			this.reader.published(bytes);
		}
		else {
			this.reader.published();
		}
		this.snapshots.applied(entries, commands, bytes);
	}

	void countEventsAfter(long revision) {
		this.effects.countEventsAfter(revision);
	}

	void appliedAsLeader(long term, long index, List<Reply> replies) {
		this.followers.committed(term, index);
		for (Reply reply : replies) {
			if (reply.hasLease()) {
				this.liveness.granted(reply.getLease().getId());
			}
		}
		this.effects.countEvents(replies);
	}

}
