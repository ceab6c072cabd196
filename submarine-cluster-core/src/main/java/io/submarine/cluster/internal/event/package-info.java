/**
 * Publishes events and calls listeners.
 * <p>
 * {@code ClusterEventTemplate} writes an event as JSON ({@code ClusterEventCodec}) and
 * submits it to the Raft log. In each member, {@code ClusterEventListeners} has a
 * {@code ListenerContainer} for each method. Its {@code ListenerRun} reads the feed from
 * the {@code ListenerPosition} on a thread of its own, and {@code EventDelivery} calls
 * the method. If all attempts fail, it publishes a
 * {@link io.submarine.cluster.event.DeadLetter}.
 */
@NullMarked
package io.submarine.cluster.internal.event;

import org.jspecify.annotations.NullMarked;
