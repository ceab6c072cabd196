package io.submarine.cluster;

/**
 * The status of a cluster, as this process sees it, has changed. Published as a Spring
 * application event, for {@code @EventListener} methods: in order, one at a time, on a
 * thread that may block.
 *
 * @param before the previous view
 * @param now the view after the change
 */
public record ClusterStatusChangedEvent(ClusterView before, ClusterView now) {

	/**
	 * The new status.
	 * @return the status
	 */
	public ClusterStatus status() {
		return this.now.status();
	}

}
