/**
 * Starts, stops and restarts a server. Start reading at
 * {@link io.submarine.cluster.internal.server.lifecycle.ServerLifecycle}, which is the
 * only class that does so. Its {@code Supervisor} decides when a failed server is
 * restarted.
 */
@NullMarked
package io.submarine.cluster.internal.server.lifecycle;

import org.jspecify.annotations.NullMarked;
