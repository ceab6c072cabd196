/**
 * Renews the leases of this process: that of its locks, those of the application, its
 * registration as a member, and its session. Each has a
 * {@link io.submarine.cluster.internal.lease.LeaseKeeper}; they differ only in its policy
 * and in the message that carries a renewal. When a lease ends in the cluster is decided
 * by the leader, in {@code internal.server.liveness}.
 * <p>
 * Types here are thread-safe, and nothing blocks.
 */
@NullMarked
package io.submarine.cluster.internal.lease;

import org.jspecify.annotations.NullMarked;
