package io.submarine.cluster.event;

import java.time.Instant;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * An event that a listener could not handle. It is published to all members: listen to it
 * to log it or to publish the event again. A listener that fails to handle a dead letter
 * does not cause another one.
 *
 * @param listener the id of the listener
 * @param receiver the id of the member with that listener
 * @param eventId the id of the event
 * @param type the name of its type
 * @param origin the id of the member that published it
 * @param revision its position among all changes
 * @param time when it was published
 * @param headers the headers of the event, such as the context of a trace
 * @param attempts the number of attempts to handle it
 * @param error the last error, in one line
 * @param payload the event as JSON; {@code null} if the dead letter would be too large
 */
@ClusterEventType(DeadLetter.TYPE)
public record DeadLetter(String listener, String receiver, String eventId, String type, String origin, long revision,
		Instant time, Map<String, String> headers, int attempts, String error, @Nullable String payload) {

	/** The name of its type. */
	public static final String TYPE = "cluster.dead-letter";

	@Override
	public String toString() {
		return "event %s of type '%s' from '%s', revision %s, abandoned by listener '%s' of '%s' after %s attempts: %s"
			.formatted(this.eventId, this.type, this.origin, this.revision, this.listener, this.receiver, this.attempts,
					this.error);
	}

}
