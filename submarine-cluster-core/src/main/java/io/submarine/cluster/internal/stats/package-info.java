/**
 * What a server and a listener report of themselves, for metrics, health and the
 * endpoint. Start at {@link io.submarine.cluster.internal.stats.MonitoredServer}. Types
 * here are thread-safe or immutable; reading them sends no message and works in every
 * state of the cluster.
 */
@NullMarked
package io.submarine.cluster.internal.stats;

import org.jspecify.annotations.NullMarked;
