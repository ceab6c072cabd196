/**
 * Renews the leases that this instance holds: the lease for its locks, the leases that
 * the application has requested, the lease of its member record, and its session. Start
 * reading at {@link io.submarine.cluster.internal.client.lease.LeaseKeeper}. Each lease
 * has its own keeper, and the keepers differ only in their policy and in the message that
 * they use for renewals. Lease expiry is not decided here but by the Raft leader, in
 * {@code internal.server.liveness}.
 * <p>
 * All types in this package are thread-safe, and no method blocks. A failed renewal is
 * only logged, and the next renewal is sent on schedule.
 */
@NullMarked
package io.submarine.cluster.internal.client.lease;

import org.jspecify.annotations.NullMarked;
