package io.submarine.cluster.internal.client.feed;

import java.util.Map;

import com.google.protobuf.ByteString;

import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.internal.protocol.Header;
import io.submarine.cluster.internal.protocol.Publish;

/**
 * A serialized event that is ready to be published. After it has been published, readers
 * of the change feed receive the event as an {@link EventPublished}.
 *
 * @param id the ID of the event, which stays the same if the event is published twice
 * @param type the registered name of the event type
 * @param origin the ID of the member that publishes the event
 * @param bytes the serialized payload
 * @param target the ID of the member that the event is addressed to, or an empty string
 * for all members
 * @param headers the event headers, such as a trace context
 */
public record EventMessage(String id, String type, String origin, ByteString bytes, String target,
		Map<String, String> headers) {

	/**
	 * Creates an event that is addressed to all members and has no headers.
	 * @param id the ID of the event
	 * @param type the registered name of the event type
	 * @param origin the ID of the member that publishes the event
	 * @param payload the serialized payload, which is copied
	 */
	public EventMessage(String id, String type, String origin, byte[] payload) {
		this(id, type, origin, ByteString.copyFrom(payload), "", Map.of());
	}

	/**
	 * Returns a copy of this event that is addressed to the given member.
	 * @param memberId the ID of the target member, or an empty string for all members
	 * @return the new event
	 */
	public EventMessage withTarget(String memberId) {
		return new EventMessage(this.id, this.type, this.origin, this.bytes, memberId, this.headers);
	}

	/** Returns a copy of the serialized event. */
	public byte[] payload() {
		return this.bytes.toByteArray();
	}

	/** Creates the operation that publishes this event. */
	public Publish toPublish() {
		Event.Builder event = Event.newBuilder()
			.setId(this.id)
			.setType(this.type)
			.setOrigin(this.origin)
			.setTarget(this.target)
			.setPayload(this.bytes);
		this.headers.forEach((name, value) -> event.addHeaders(Header.newBuilder().setName(name).setValue(value)));
		return Publish.newBuilder().setEvent(event).build();
	}

}
