package io.submarine.cluster;

import org.jspecify.annotations.Nullable;

/**
 * A Spring application event that is published when this instance sees that the Raft
 * leader of a cluster has changed or that there is no leader anymore. If several changes
 * happen in quick succession, it is possible that only the last one is published.
 * <p>
 * The events are published in order, on a separate thread. They are meant for monitoring.
 * To run work on only one instance, use a
 * {@link io.submarine.cluster.lock.LeaderElection} instead.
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
