package io.submarine.cluster.event;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * A cluster event as it is delivered to listeners, consisting of the payload and its
 * metadata.
 *
 * @param id the unique ID of the event, which stays the same if the event is redelivered
 * @param type the name of the event type
 * @param origin the member ID of the publisher, or an empty string if the publisher was
 * not a registered member
 * @param target the member ID of the recipient, or {@code null} if the event was
 * published to all instances
 * @param revision the position of the event in the ordered sequence of all changes in the
 * cluster
 * @param time when the event was published, according to the Raft leader's system clock.
 * To order events, use the revision instead.
 * @param payload the object that was published
 * @param <T> the type of the payload
 */
public record ClusterEvent<T>(String id, String type, String origin, @Nullable String target, long revision,
		Instant time, T payload) {

	/**
	 * Returns a description of this event. The payload is omitted because it may be large
	 * or confidential.
	 */
	@Override
	public String toString() {
		return "%s EVENT %s %s from '%s'".formatted(this.revision, this.type, this.id, this.origin);
	}

}
