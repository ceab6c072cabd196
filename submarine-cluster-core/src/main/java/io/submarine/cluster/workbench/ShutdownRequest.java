package io.submarine.cluster.workbench;

import io.submarine.cluster.event.ClusterEventType;

/**
 * A cluster event that asks a member to shut down. The receiving instance ignores the
 * request unless {@code submarine.cluster.events.allow-shutdown} is enabled on that
 * instance and the event was sent specifically to it rather than published to all
 * members.
 *
 * @param reason the reason for the shutdown, which the receiving instance writes to its
 * log
 */
@ClusterEventType(ShutdownRequest.TYPE)
public record ShutdownRequest(String reason) {

	/**
	 * The {@link ClusterEventType} name of this event.
	 */
	public static final String TYPE = "cluster.shutdown";

}
