/**
 * Serves clients from the replicated state, in the same way in both modes. Start reading
 * at {@link io.submarine.cluster.internal.server.DataRequests}, which checks writes and
 * reads and passes them to the subpackages {@code write} and {@code read}. The subpackage
 * {@code liveness} handles leases and members.
 * <p>
 * The log comes from {@code replicated} in the Raft module with a server list, and from
 * {@code sql} in database mode. Those packages own the threads, and restart a server
 * after a failure. This package starts no threads, and reports a request that it cannot
 * serve as a {@code Refusal}.
 */
@NullMarked
package io.submarine.cluster.internal.server;

import org.jspecify.annotations.NullMarked;
