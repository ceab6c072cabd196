package io.submarine.cluster.autoconfigure.events;

import io.submarine.cluster.event.ClusterEventType;

/** An event type that the class path scan finds by its annotation. */
@ClusterEventType("annotated")
public record AnnotatedEvent(String text) {

	/**
	 * The scan also finds annotated interfaces. All implementations share one event type.
	 */
	@ClusterEventType("annotated.sealed")
	public sealed interface Family permits Only {

	}

	/** An implementation that inherits its event type from the interface. */
	public record Only() implements Family {

	}

}
