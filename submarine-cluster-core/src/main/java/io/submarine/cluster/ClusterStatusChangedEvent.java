package io.submarine.cluster;

/**
 * A Spring application event that is published when the {@link ClusterStatus} of a
 * cluster changes from the perspective of this instance. You can receive it with an
 * {@code @EventListener} method. Events are published in order and one at a time, on a
 * thread that listeners are allowed to block.
 *
 * @param before the view of the cluster before the change
 * @param now the view of the cluster after the change
 */
public record ClusterStatusChangedEvent(ClusterView before, ClusterView now) {

	/**
	 * Returns the status after the change.
	 * @return the new status
	 */
	public ClusterStatus status() {
		return this.now.status();
	}

}
