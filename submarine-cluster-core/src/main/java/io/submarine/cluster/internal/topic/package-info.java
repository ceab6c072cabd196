/**
 * Implements topics on an instance. The entry point is
 * {@link io.submarine.cluster.internal.topic.Topics}. {@code TopicSender} sends each
 * message to the relay of every server, and {@code TopicReceiver} listens to the relay of
 * the read server. Local subscribers are served directly.
 * <p>
 * The following rules provide at-most-once delivery, order and gap detection:
 * <ol>
 * <li>An instance has a random publisher ID and numbers its messages across all topics.
 * Session events form a separate series, whose gaps do not affect other topics. Relays
 * and receivers discard an item unless its number is higher than the last one.
 * <li>Publishers and relays buffer recent messages. A full buffer or queue drops only the
 * messages of topics and STOMP destinations that exceed their share. Readers receive
 * markers with the names of the dropped messages instead.
 * <li>A marker is a gap for the names whose last dropped message the receiver has not
 * seen. A skipped number is a gap for all topics of the series.
 * <li>Each item carries its age and affects only the subscriptions that are older. A new
 * instance therefore reports no gap for messages that preceded it.
 * <li>An instance periodically probes every relay. The response reveals a restart of the
 * relay, and messages that never reached the relay that the instance listens to.
 * </ol>
 * The package has no threads. Timers run on the client thread, starting with the first
 * use of a topic, and the application's listeners run on the watch threads.
 */
@NullMarked
package io.submarine.cluster.internal.topic;

import org.jspecify.annotations.NullMarked;
