/**
 * Stores small values under keys, with transactions, leases and watches. Start at
 * {@link io.submarine.cluster.metadata.ClusterMetadataOperations}.
 * <p>
 * Types here are thread-safe or immutable, except the builder
 * {@link io.submarine.cluster.metadata.Transaction}. A call blocks for at most its
 * timeout. Code of the application never runs on a thread of the engine. A failed write
 * throws a {@link io.submarine.cluster.NotAppliedException} if nothing was changed, and
 * an {@link io.submarine.cluster.OutcomeUnknownException} if the change may have been
 * applied.
 */
@NullMarked
package io.submarine.cluster.metadata;

import org.jspecify.annotations.NullMarked;
