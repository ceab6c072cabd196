/**
 * The client for transient entries, in which the bridges store HTTP sessions and rate
 * limits. The entry point is
 * {@link io.submarine.cluster.internal.quota.TransientEntries}. The state machine
 * enforces the size of each quota, and this package limits the writes that each quota has
 * in flight.
 * <p>
 * All classes are thread-safe and own no threads. Failures are reported through the
 * returned futures.
 */
@NullMarked
package io.submarine.cluster.internal.quota;

import org.jspecify.annotations.NullMarked;
