/**
 * Finds the members of a cluster. Each process registers itself and finds all others.
 * Start at {@link io.submarine.cluster.discovery.ClusterDirectory}.
 * <p>
 * Types here are thread-safe or immutable. Look-ups read a copy in this process, which
 * follows the feed of the cluster. If the quorum is lost, they return the members known
 * last. If the members are unknown, look-ups throw a
 * {@link io.submarine.cluster.ReadFailedException} and never return an empty result.
 */
@NullMarked
package io.submarine.cluster.discovery;

import org.jspecify.annotations.NullMarked;
