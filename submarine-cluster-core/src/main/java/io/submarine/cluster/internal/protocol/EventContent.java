package io.submarine.cluster.internal.protocol;

import java.util.Map;

import com.google.protobuf.UnsafeByteOperations;

/**
 * An event that has been encoded but not yet published.
 */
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
	 * Returns the member that publishes the event.
	 * @return the member ID, or an empty string if the publisher is not registered as a
	 * member
	 */
	String origin();

	/**
	 * Returns the member that the event is addressed to.
	 * @return the member ID, or an empty string if the event is broadcast
	 */
	String target();

	/**
	 * Returns the event's headers, which the cluster delivers unchanged.
	 * @return the headers, in their original order
	 */
	Map<String, String> headers();

	/**
	 * Returns the serialized event.
	 * @return a copy of the payload bytes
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
			// payload() returns a new copy of the array, so it is safe to wrap it
			// without copying it again.
			.setPayload(UnsafeByteOperations.unsafeWrap(content.payload()));
		content.headers().forEach((name, value) -> event.addHeaders(Header.newBuilder().setName(name).setValue(value)));
		return Publish.newBuilder().setEvent(event).build();
	}

}
