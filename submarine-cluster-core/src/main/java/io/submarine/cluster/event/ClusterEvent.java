package io.submarine.cluster.event;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * An event as listeners receive it.
 *
 * @param id identifies the event; a repeated delivery has the same id
 * @param type the name of its type
 * @param origin the id of the member that published it; empty if it was not published by
 * a member
 * @param target the id of the member it was sent to; {@code null} if it was published to
 * all
 * @param revision its position among all changes of the cluster
 * @param time when it was published, by the wall clock of the leader. To order events,
 * use the revision
 * @param payload the event itself
 * @param <T> the type of the payload
 */
public record ClusterEvent<T>(String id, String type, String origin, @Nullable String target, long revision,
		Instant time, T payload) {

	/** Omits the payload, which may be large or confidential. */
	@Override
	public String toString() {
		return "%s EVENT %s %s from '%s'".formatted(this.revision, this.type, this.id, this.origin);
	}

}
