package io.submarine.cluster.internal.server;

import java.util.List;

import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;

/**
 * Tells the components of a server that its replica has changed. Used only on JRaft's
 * state machine thread, which must not block.
 */
final class ApplyListener {

	private final StatusTracker status;

	private final CorruptionCheck corruption;

	private final StateReader reader;

	private final Liveness liveness;

	private final SnapshotPolicy snapshots;

	private final ApplyEffects effects;

	ApplyListener(StatusTracker status, CorruptionCheck corruption, StateReader reader, Liveness liveness,
			SnapshotPolicy snapshots, ApplyEffects effects) {
		this.status = status;
		this.corruption = corruption;
		this.reader = reader;
		this.liveness = liveness;
		this.snapshots = snapshots;
		this.effects = effects;
	}

	void applied(ClusterState before, Applied applied, long index) {
		this.corruption.applied(applied.state(), index);
		if (this.status.hasCaughtUp()) {
			this.effects.applied(before, applied);
		}
		else if (!applied.endedSessions().isEmpty()) {
			this.effects.skipEndedSessions(applied.state());
		}
	}

	void loaded(ClusterState state, long index) {
		this.corruption.loaded(state, index);
		this.effects.skipEndedSessions(state);
	}

	/**
	 * Called after a batch of log entries has been applied or a snapshot has been loaded.
	 */
	void published(long entries, long commands, long bytes) {
		this.reader.published();
		this.snapshots.applied(entries, commands, bytes);
	}

	void countEventsAfter(long revision) {
		this.effects.countEventsAfter(revision);
	}

	void appliedAsLeader(List<Reply> replies) {
		for (Reply reply : replies) {
			if (reply.hasLease()) {
				this.liveness.granted(reply.getLease().getId());
			}
		}
		this.effects.countEvents(replies);
	}

}
