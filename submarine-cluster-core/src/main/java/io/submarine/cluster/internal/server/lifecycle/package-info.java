/**
 * Starts, stops and restarts a server. Start reading at
 * {@link io.submarine.cluster.internal.server.lifecycle.ServerLifecycle}, which is the
 * only class that does so. Its {@code Supervisor} decides when a failed server is
 * restarted. The steps that depend on how the cluster is formed are in the two
 * implementations of {@code ServerMode}.
 * <p>
 * The package reaches the Raft node and the files only through {@code ManagedRuntime} and
 * {@code ServerFiles}, so that the simulation of database mode can run the same code.
 */
@NullMarked
package io.submarine.cluster.internal.server.lifecycle;

import org.jspecify.annotations.NullMarked;
