package io.submarine.cluster.event;

import java.time.Instant;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * Reports an event that a listener failed to handle. A dead letter is itself an event and
 * is published to all instances. You can listen for dead letters to log them or to
 * publish the original event again. If a listener fails to handle a dead letter, no
 * further dead letter is published.
 *
 * @param listener the ID of the listener that failed
 * @param receiver the member ID of the instance on which the listener failed
 * @param eventId the ID of the original event
 * @param type the type name of the original event
 * @param origin the member ID of the instance that published the original event
 * @param revision the revision of the original event, which is its position in the
 * sequence of all changes in the cluster
 * @param time when the original event was published
 * @param headers the headers of the original event, such as the trace context, or an
 * empty map if the payload is omitted
 * @param attempts the number of attempts that were made to handle the event
 * @param error the class name and message of the exception from the last attempt, without
 * a stack trace and truncated to 1,000 characters
 * @param payload the original payload as JSON, or {@code null} if including it would make
 * the dead letter too large
 */
@ClusterEventType(DeadLetter.TYPE)
public record DeadLetter(String listener, String receiver, String eventId, String type, String origin, long revision,
		Instant time, Map<String, String> headers, int attempts, String error, @Nullable String payload) {

	/**
	 * The event type name of dead letters.
	 */
	public static final String TYPE = "cluster.dead-letter";

	@Override
	public String toString() {
		return ("event %s of type '%s' from '%s' at revision %s, which listener '%s' on '%s' failed to "
				+ "handle after %s attempts: %s")
			.formatted(this.eventId, this.type, this.origin, this.revision, this.listener, this.receiver, this.attempts,
					this.error);
	}

}
