/**
 * A thread-safe {@code LockProvider} for ShedLock, if that library is present. A failure
 * of the cluster is a {@code LockException}, and the task does not run.
 */
@NullMarked
package io.submarine.cluster.bridge.shedlock;

import org.jspecify.annotations.NullMarked;
