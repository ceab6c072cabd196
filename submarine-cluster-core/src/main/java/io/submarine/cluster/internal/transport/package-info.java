/**
 * The network between the processes of a cluster, over gRPC. Start at
 * {@link io.submarine.cluster.internal.transport.ClusterPort} for the server's side and
 * at {@link io.submarine.cluster.internal.transport.GrpcConnector} for the client's. Two
 * packages belong to it:
 * <ul>
 * <li>{@code guard}: the checks on a cluster port before a message is decoded</li>
 * <li>{@code raft}: JRaft's messages between servers</li>
 * </ul>
 * All I/O runs on a few event loops of each port or connector. No code that they call may
 * block. A network failure is reported as a
 * {@link io.submarine.cluster.internal.protocol.LinkException}, which says whether the
 * request may have arrived.
 */
@NullMarked
package io.submarine.cluster.internal.transport;

import org.jspecify.annotations.NullMarked;
