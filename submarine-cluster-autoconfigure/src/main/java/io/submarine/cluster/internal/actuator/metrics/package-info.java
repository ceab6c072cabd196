/**
 * Micrometer meters whose names start with {@code submarine.cluster}. This package
 * requires Micrometer on the class path. Start reading at
 * {@link io.submarine.cluster.internal.actuator.metrics.ClusterMetrics}.
 * <p>
 * All classes are thread-safe. Reading a meter never blocks and works in every cluster
 * state, including when there is no quorum.
 */
@NullMarked
package io.submarine.cluster.internal.actuator.metrics;

import org.jspecify.annotations.NullMarked;
