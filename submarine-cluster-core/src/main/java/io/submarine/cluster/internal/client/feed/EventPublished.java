package io.submarine.cluster.internal.client.feed;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.internal.protocol.FeedItem;

/**
 * An event that has been read from the change feed.
 *
 * @param revision the revision at which the event was published
 * @param time the time at which the event was published
 * @param event the published event
 */
public record EventPublished(long revision, Instant time, Event event) {

	/** Returns the event of a change feed item that has one. */
	public static EventPublished of(FeedItem item) {
		return new EventPublished(item.getRevision(), Instant.ofEpochMilli(item.getTimeMillis()), item.getEvent());
	}

	/**
	 * Returns the ID that the publisher assigned to the event.
	 * @return the event ID, which is the same each time the event is delivered
	 */
	public String id() {
		return this.event.getId();
	}

	/**
	 * Returns the name of the event type.
	 * @return the name under which the type is registered, never a Java class name
	 */
	public String type() {
		return this.event.getType();
	}

	/**
	 * Returns the ID of the member that published the event.
	 * @return the member ID
	 */
	public String origin() {
		return this.event.getOrigin();
	}

	/**
	 * Returns the ID of the member that the event is addressed to.
	 * @return the member ID, or an empty string if the event is not addressed to a
	 * specific member
	 */
	public String target() {
		return this.event.getTarget();
	}

	/**
	 * Returns the serialized payload.
	 * @return a copy of the payload bytes
	 */
	public byte[] payload() {
		return this.event.getPayload().toByteArray();
	}

	/**
	 * Returns the event headers, such as a trace context. If several headers have the
	 * same name, the last value is used.
	 * @return the headers in their original order
	 */
	public Map<String, String> headers() {
		Map<String, String> headers = new LinkedHashMap<>();
		this.event.getHeadersList().forEach((header) -> headers.put(header.getName(), header.getValue()));
		return headers;
	}

	/**
	 * Returns a description that omits the payload, so that application data does not end
	 * up in logs.
	 */
	@Override
	public String toString() {
		return "%s EVENT %s %s from '%s'".formatted(this.revision, type(), id(), origin());
	}

}
