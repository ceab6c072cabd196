/**
 * Implements {@link io.submarine.cluster.lock.ClusterLocked} with Spring's proxies.
 * {@code LockedMethod} reads and checks the annotation, {@code LockInterceptor} takes the
 * lock on the caller's thread, and {@code CommitCheck} fails a transaction whose lock is
 * lost. {@code LockedMethodCheck} finds mistakes at the start, also without a cluster.
 */
@NullMarked
package io.submarine.cluster.bridge.locking;

import org.jspecify.annotations.NullMarked;
