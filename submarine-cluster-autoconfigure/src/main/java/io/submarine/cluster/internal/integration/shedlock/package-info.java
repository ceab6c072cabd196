/**
 * Provides a thread-safe {@code LockProvider} when ShedLock is on the classpath. If a
 * cluster operation fails, the provider throws a {@code LockException} and the task does
 * not run.
 */
@NullMarked
package io.submarine.cluster.internal.integration.shedlock;

import org.jspecify.annotations.NullMarked;
