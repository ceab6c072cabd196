/**
 * The network layer between the instances of a cluster.
 * <p>
 * Start reading at {@link io.submarine.cluster.internal.transport.ClusterPort} for the
 * server side and at {@link io.submarine.cluster.internal.transport.NetworkConnector} for
 * the client side. The {@code frame} subpackage defines the wire format, and the
 * {@code guard} subpackage contains the checks that a cluster port performs before it
 * parses a request. The {@code raft} subpackage carries JRaft's messages between servers.
 * <p>
 * All I/O runs on a small number of Netty event loops, which are owned by the port or the
 * connector. Code that is called on an event loop must not block.
 * <p>
 * Network failures are reported as a
 * {@link io.submarine.cluster.internal.protocol.LinkException}, which indicates whether
 * the request may have reached the server.
 */
@NullMarked
package io.submarine.cluster.internal.transport;

import org.jspecify.annotations.NullMarked;
