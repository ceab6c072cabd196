/**
 * Locks and leader elections for the processes of a cluster. Start at
 * {@link io.submarine.cluster.lock.ClusterLocked} for a method, and at
 * {@link io.submarine.cluster.lock.ClusterLocks} for all else. All types are thread-safe.
 * A call that fails has acquired nothing. {@code internal.lock} explains how it works.
 */
@NullMarked
package io.submarine.cluster.lock;

import org.jspecify.annotations.NullMarked;
