package io.submarine.cluster.internal.event;

import java.util.List;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEvent;

/**
 * The application code that a listener calls: a single method, an ordered group of
 * methods, or a function.
 */
interface ListenerTarget {

	/**
	 * Returns the payload classes that this target accepts, each including its
	 * subclasses. {@code byte[]} stands for the raw JSON of every event, including events
	 * of unregistered types.
	 */
	List<Class<?>> payloads();

	default boolean isRaw() {
		return payloads().contains(byte[].class);
	}

	default boolean takes(Class<?> payload) {
		return payloads().stream().anyMatch((wanted) -> wanted.isAssignableFrom(payload));
	}

	/**
	 * Returns whether the event satisfies this target's condition.
	 */
	default boolean matches(ClusterEvent<?> event) {
		return true;
	}

	void handle(ClusterEvent<?> event) throws Exception;

	default void onGap(FeedGap gap) throws Exception {
	}

}
