/**
 * Defines the statistics and status information that a server exposes to the metrics, the
 * health indicator and the cluster endpoint. Start reading at
 * {@link io.submarine.cluster.internal.stats.MonitoredServer}.
 * <p>
 * All types in this package are thread-safe or immutable. Reading statistics and views
 * does not contact other servers, so it works in every state of the cluster, including
 * the loss of the quorum.
 */
@NullMarked
package io.submarine.cluster.internal.stats;

import org.jspecify.annotations.NullMarked;
