/**
 * Events that the instances of a cluster send to each other. Events and changes to the
 * key-value store share a single total order. An event is an object whose class is
 * annotated with {@link io.submarine.cluster.event.ClusterEventType}. Publish events with
 * {@link io.submarine.cluster.event.ClusterEventPublisher}, and receive them with
 * {@link io.submarine.cluster.event.ClusterEventListener} methods.
 * <p>
 * The types in this package are thread-safe or immutable. Publishing an event can fail in
 * the same ways as writing to the key-value store. An event that a listener fails to
 * handle is published as a {@link io.submarine.cluster.event.DeadLetter}.
 */
@NullMarked
package io.submarine.cluster.event;

import org.jspecify.annotations.NullMarked;
