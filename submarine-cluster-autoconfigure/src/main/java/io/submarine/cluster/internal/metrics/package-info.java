/**
 * Micrometer meters with names that begin with {@code submarine.cluster}. Start at
 * {@link io.submarine.cluster.internal.metrics.ClusterMetrics}. Needs Micrometer on the
 * class path.
 * <p>
 * Thread-safe. Reading a meter does not block, and works in every state of the cluster.
 */
@NullMarked
package io.submarine.cluster.internal.metrics;

import org.jspecify.annotations.NullMarked;
