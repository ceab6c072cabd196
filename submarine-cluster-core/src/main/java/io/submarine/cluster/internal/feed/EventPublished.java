package io.submarine.cluster.internal.feed;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

import io.submarine.cluster.internal.protocol.Event;

/**
 * An event was published.
 *
 * @param revision the revision of the event
 * @param time the time of the change
 * @param event the event
 */
public record EventPublished(long revision, Instant time, Event event) implements FeedItem {

	/**
	 * Returns the id that the publisher gave to the event.
	 * @return the id, the same on every delivery
	 */
	public String id() {
		return this.event.getId();
	}

	/**
	 * Returns the type of the event.
	 * @return a registered name, never a class name
	 */
	public String type() {
		return this.event.getType();
	}

	/**
	 * Returns the member that published the event.
	 * @return the member's id
	 */
	public String origin() {
		return this.event.getOrigin();
	}

	/**
	 * Returns the member that the event is addressed to.
	 * @return the member's id; empty for all members
	 */
	public String target() {
		return this.event.getTarget();
	}

	/**
	 * Returns the kind of member that the event is addressed to.
	 * @return the kind; empty for all kinds
	 */
	public String targetKind() {
		return this.event.getTargetKind();
	}

	/**
	 * Returns the serialized payload.
	 * @return a copy
	 */
	public byte[] payload() {
		return this.event.getPayload().toByteArray();
	}

	/**
	 * Returns the headers, such as a trace context.
	 * @return the headers in their order; the last one of those with the same name
	 */
	public Map<String, String> headers() {
		Map<String, String> headers = new LinkedHashMap<>();
		this.event.getHeadersList().forEach((header) -> headers.put(header.getName(), header.getValue()));
		return headers;
	}

	/** Payloads do not belong in logs. */
	@Override
	public String toString() {
		return "%s EVENT %s %s from '%s'".formatted(this.revision, type(), id(), origin());
	}

}
