package io.submarine.cluster.internal.protocol;

/**
 * Encodes application events. The event publisher registers its encoder with the cluster
 * client, so that transactions on the key-value store can publish events too.
 */
@FunctionalInterface
public interface EventEncoder {

	/**
	 * The placeholder that is used until an event publisher registers its encoder. It
	 * throws an {@link IllegalStateException} for every event.
	 */
	EventEncoder NONE = (event, target) -> {
		throw new IllegalStateException(
				("Cannot publish an event of type %s because no event publisher has been set up for this "
						+ "cluster client")
					.formatted(event.getClass().getName()));
	};

	/**
	 * Encodes an event and assigns a new event ID to it.
	 * @param event the event to encode
	 * @param target the ID of the member that the event is addressed to, or an empty
	 * string to broadcast the event
	 * @return the operation that publishes the event
	 * @throws io.submarine.cluster.NotAppliedException if the event's type is not
	 * registered, or the event cannot be serialized
	 */
	Publish encode(Object event, String target);

}
