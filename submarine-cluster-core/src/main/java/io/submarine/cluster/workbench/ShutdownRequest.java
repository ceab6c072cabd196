package io.submarine.cluster.workbench;

import io.submarine.cluster.event.ClusterEventType;

/**
 * Asks a member to shut down its process. A process ignores the request unless it has set
 * {@code submarine.cluster.events.allow-shutdown} and the event was sent to it alone.
 *
 * @param reason the reason, for the log of that process
 */
@ClusterEventType(ShutdownRequest.TYPE)
public record ShutdownRequest(String reason) {

	/** The name of the event type. */
	public static final String TYPE = "cluster.shutdown";

}
