/**
 * Topics, which deliver short-lived messages between instances without storing them. The
 * entry point is {@link io.submarine.cluster.topic.ClusterTopics}.
 * <p>
 * Publishing never blocks, and listeners run on the cluster's watch threads. Messages can
 * be lost, in which case the subscriber is notified of a gap.
 */
@NullMarked
package io.submarine.cluster.topic;

import org.jspecify.annotations.NullMarked;
