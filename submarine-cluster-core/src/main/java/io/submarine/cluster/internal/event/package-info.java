/**
 * Publishes cluster events and delivers them to listeners. Start reading at
 * {@code ClusterEventTemplate} for publishing, and at {@code ClusterEventListeners} for
 * delivery.
 * <p>
 * {@code ClusterEventTemplate} serializes an event to JSON with {@code ClusterEventCodec}
 * and submits it to the Raft log. On each instance, {@code ClusterEventListeners} holds a
 * {@code ListenerContainer} for each listener. While a listener is started, its
 * {@code ListenerRun} reads the change feed on a dedicated thread, beginning at the
 * {@code ListenerPosition}, and {@code EventDelivery} calls the listener method.
 * <p>
 * {@code EventDelivery} retries failed calls. If all attempts fail, it publishes a
 * {@link io.submarine.cluster.event.DeadLetter} and the listener continues with the next
 * event.
 */
@NullMarked
package io.submarine.cluster.internal.event;

import org.jspecify.annotations.NullMarked;
