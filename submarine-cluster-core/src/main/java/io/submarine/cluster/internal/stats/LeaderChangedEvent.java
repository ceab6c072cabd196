package io.submarine.cluster.internal.stats;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * A Spring application event that is published for metrics when this instance sees that
 * the Raft leader of a cluster has changed or that there is no leader anymore. If several
 * changes happen in quick succession, it is possible that only the last one is published.
 *
 * @param before the view before the change
 * @param now the view after the change
 */
public record LeaderChangedEvent(ClusterView before, ClusterView now) {

	/**
	 * Returns the new Raft leader.
	 * @return the address of the leader, or {@code null} if there is currently no leader
	 */
	public @Nullable ServerAddress leader() {
		return this.now.leader();
	}

}
