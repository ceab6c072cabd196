/**
 * Distributed locks and leader elections for the instances of a cluster. To run a bean
 * method under a lock, use {@link io.submarine.cluster.lock.ClusterLocked}. For
 * programmatic locking and for elections, use
 * {@link io.submarine.cluster.lock.ClusterLocks}.
 * <p>
 * All types are thread-safe. If an attempt to acquire a lock fails, the caller does not
 * hold the lock and has nothing to release. The {@code internal.lock} package documents
 * the implementation.
 */
@NullMarked
package io.submarine.cluster.lock;

import org.jspecify.annotations.NullMarked;
