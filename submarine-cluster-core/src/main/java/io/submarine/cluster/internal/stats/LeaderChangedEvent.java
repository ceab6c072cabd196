package io.submarine.cluster.internal.stats;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * Another server leads a cluster, as this process sees it, or none does. Published as a
 * Spring application event, for metrics. Of several changes in quick succession, only the
 * last one may be published.
 *
 * @param before the previous view
 * @param now the view after the change
 */
public record LeaderChangedEvent(ClusterView before, ClusterView now) {

	/**
	 * The new leader.
	 * @return the leader; {@code null} while no server leads
	 */
	public @Nullable ServerAddress leader() {
		return this.now.leader();
	}

}
