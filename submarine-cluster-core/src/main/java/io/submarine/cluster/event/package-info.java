/**
 * Events between the members of a cluster, in one order with all changes of metadata.
 * Publish them with {@link io.submarine.cluster.event.ClusterEventPublisher}, and receive
 * them with {@link io.submarine.cluster.event.ClusterEventListener} methods. An event is
 * an instance of a class with {@link io.submarine.cluster.event.ClusterEventType}.
 * <p>
 * Types here are thread-safe or immutable. Publishing fails as a write does; an event
 * that a listener cannot handle becomes a {@link io.submarine.cluster.event.DeadLetter}.
 */
@NullMarked
package io.submarine.cluster.event;

import org.jspecify.annotations.NullMarked;
