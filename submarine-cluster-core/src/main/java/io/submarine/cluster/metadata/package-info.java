/**
 * A replicated key-value store for small values, with support for transactions, leases
 * and watches. The main entry point is
 * {@link io.submarine.cluster.metadata.ClusterMetadataOperations}.
 * <p>
 * All types in this package are thread-safe or immutable, except for the
 * {@link io.submarine.cluster.metadata.Transaction} builder. A call blocks for at most
 * its timeout. Application code, such as a listener or a serializer, never runs on the
 * library's internal Raft or network threads.
 * <p>
 * A failed write throws a {@link io.submarine.cluster.NotAppliedException} if nothing was
 * changed, or an {@link io.submarine.cluster.OutcomeUnknownException} if the change may
 * have been applied.
 */
@NullMarked
package io.submarine.cluster.metadata;

import org.jspecify.annotations.NullMarked;
