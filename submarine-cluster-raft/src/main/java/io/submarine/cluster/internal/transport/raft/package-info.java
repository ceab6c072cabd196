/**
 * Carries JRaft's messages between the servers of a cluster over their cluster ports.
 * <p>
 * Start reading at {@link io.submarine.cluster.internal.transport.raft.RaftTransport},
 * which is the transport of one Raft node. JRaft's entry point is
 * {@link io.submarine.cluster.internal.transport.raft.PortRpcFactory}, which it loads as
 * a service provider. The supported requests are listed in
 * {@link io.submarine.cluster.internal.transport.raft.RaftRequestType}.
 * <p>
 * Messages are read and written on the port's event loops. JRaft's code can block, so it
 * normally runs on the executor that JRaft specifies for each request and response. As an
 * exception, log entries and heartbeats for an up-to-date follower, that follower's
 * responses, and ReadIndex requests and responses are handled directly on the event loop,
 * because the latency of writes and reads depends on them.
 * <p>
 * Every request completes with exactly one response or one failure. A failure is a
 * timeout, a lost connection, or an error on the other node.
 */
@NullMarked
package io.submarine.cluster.internal.transport.raft;

import org.jspecify.annotations.NullMarked;
