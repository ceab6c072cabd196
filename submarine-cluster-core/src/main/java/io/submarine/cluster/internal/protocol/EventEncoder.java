package io.submarine.cluster.internal.protocol;

/**
 * Encodes the application's events. The publisher of events passes it to the client, so
 * that transactions can publish events too.
 */
@FunctionalInterface
public interface EventEncoder {

	/** Used until there is a publisher. */
	EventEncoder NONE = (event, target) -> {
		throw new IllegalStateException(
				"%s cannot be published: this client has no publisher of events".formatted(event.getClass().getName()));
	};

	/**
	 * Encodes an event, with a new id.
	 * @param event the event
	 * @param target the id of the member that the event is addressed to; empty for all
	 * @return the encoded event
	 * @throws io.submarine.cluster.NotAppliedException if the event's type is not
	 * registered, or the event cannot be serialized
	 */
	EventContent encode(Object event, String target);

}
