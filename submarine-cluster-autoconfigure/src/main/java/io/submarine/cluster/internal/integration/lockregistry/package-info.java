/**
 * Provides a thread-safe {@code LockRegistry} when Spring Integration is on the
 * classpath. Its locks report cluster failures with the same exceptions as
 * {@link io.submarine.cluster.lock.ClusterLocks}.
 */
@NullMarked
package io.submarine.cluster.internal.integration.lockregistry;

import org.jspecify.annotations.NullMarked;
