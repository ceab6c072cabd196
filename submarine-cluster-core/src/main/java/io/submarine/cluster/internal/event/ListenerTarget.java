package io.submarine.cluster.internal.event;

import java.util.List;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEvent;

/** The code that a listener calls: a method, several methods in order, or a function. */
interface ListenerTarget {

	/**
	 * The classes of the payloads, including subclasses; {@code byte[]} for the JSON of
	 * every event, even of unregistered types.
	 */
	List<Class<?>> payloads();

	default boolean isRaw() {
		return payloads().contains(byte[].class);
	}

	default boolean takes(Class<?> payload) {
		for (Class<?> wanted : payloads()) {
			if (wanted.isAssignableFrom(payload)) {
				return true;
			}
		}
		return false;
	}

	/** Whether its condition holds. */
	default boolean matches(ClusterEvent<?> event) {
		return true;
	}

	void handle(ClusterEvent<?> event) throws Exception;

	default void onGap(FeedGap gap) throws Exception {
	}

}
