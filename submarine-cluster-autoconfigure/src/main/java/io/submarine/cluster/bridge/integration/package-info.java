/**
 * A thread-safe {@code LockRegistry} for Spring Integration, if that library is present.
 * Its locks fail as those of {@link io.submarine.cluster.lock.ClusterLocks} do.
 */
@NullMarked
package io.submarine.cluster.bridge.integration;

import org.jspecify.annotations.NullMarked;
