package io.submarine.cluster.internal.feed;

import java.util.Map;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.EventContent;

/**
 * A serialized event that is ready to be published. Once published, readers of the feed
 * get it as {@link EventPublished}.
 *
 * @param id identifies the event: an event that is published twice has the same id
 * @param type the registered name of the event's type
 * @param origin the id of the member that publishes the event
 * @param bytes the serialized payload
 * @param target the id of the member that the event is addressed to; empty for all
 * @param headers the headers, such as a trace context
 */
public record EventMessage(String id, String type, String origin, ByteString bytes, String target,
		Map<String, String> headers) implements EventContent {

	/**
	 * Creates an event for all members, without headers.
	 * @param id identifies the event
	 * @param type the registered name of the event's type
	 * @param origin the id of the member that publishes the event
	 * @param payload the serialized payload; copied
	 */
	public EventMessage(String id, String type, String origin, byte[] payload) {
		this(id, type, origin, ByteString.copyFrom(payload), "", Map.of());
	}

	/**
	 * Addresses the event to one member.
	 * @param memberId the member's id; empty for all members
	 * @return a changed copy
	 */
	public EventMessage withTarget(String memberId) {
		return new EventMessage(this.id, this.type, this.origin, this.bytes, memberId, this.headers);
	}

	/**
	 * Replaces the headers.
	 * @param newHeaders the headers
	 * @return a changed copy
	 */
	public EventMessage withHeaders(Map<String, String> newHeaders) {
		return new EventMessage(this.id, this.type, this.origin, this.bytes, this.target, newHeaders);
	}

	@Override
	public byte[] payload() {
		return this.bytes.toByteArray();
	}

}
