package io.submarine.cluster.internal.protocol;

import java.util.Map;

import com.google.protobuf.UnsafeByteOperations;

/** An encoded event that is not published yet. */
public interface EventContent {

	/**
	 * Returns the event's id.
	 * @return the unique id
	 */
	String id();

	/**
	 * Returns the type of the event.
	 * @return the registered name of the type
	 */
	String type();

	/**
	 * Returns the publisher.
	 * @return the member's id; empty if the publisher is not a member
	 */
	String origin();

	/**
	 * Returns the member that the event is addressed to.
	 * @return the member's id; empty for all
	 */
	String target();

	/**
	 * Returns the headers, which are passed on unchanged.
	 * @return the headers, in their order
	 */
	Map<String, String> headers();

	/**
	 * Returns the serialized event.
	 * @return a copy
	 */
	byte[] payload();

	/**
	 * Creates the operation that publishes an event.
	 * @param content the event
	 * @return the operation
	 */
	static Publish publish(EventContent content) {
		Event.Builder event = Event.newBuilder()
			.setId(content.id())
			.setType(content.type())
			.setOrigin(content.origin())
			.setTarget(content.target())
			// The array is a copy that nothing else uses.
			.setPayload(UnsafeByteOperations.unsafeWrap(content.payload()));
		content.headers().forEach((name, value) -> event.addHeaders(Header.newBuilder().setName(name).setValue(value)));
		return Publish.newBuilder().setEvent(event).build();
	}

}
