/**
 * Implements {@link io.submarine.cluster.lock.ClusterLocked} with Spring AOP proxies.
 * Start reading at {@code LockInterceptor}, which acquires the lock on the caller's
 * thread. {@code LockedMethod} parses and validates the annotation, and
 * {@code CommitCheck} prevents a transaction from committing after its lock has been
 * lost. {@code AcquiredLocks} applies that check and the warning about stale JPA entities
 * to programmatic locks as well. {@code LockedMethodCheck} detects configuration errors
 * at startup, even if the application context has no cluster.
 */
@NullMarked
package io.submarine.cluster.internal.integration.locking;

import org.jspecify.annotations.NullMarked;
