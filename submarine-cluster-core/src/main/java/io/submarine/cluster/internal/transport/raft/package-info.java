/**
 * JRaft's messages between the servers of a cluster, over their cluster ports. Start at
 * {@link io.submarine.cluster.internal.transport.raft.RaftTransport}, the transport of
 * one node. JRaft itself finds
 * {@link io.submarine.cluster.internal.transport.raft.GrpcRaftRpcFactory}. The requests
 * are in {@link io.submarine.cluster.internal.transport.raft.RaftRequestType}.
 * <p>
 * Messages are read and written on the port's event loops. JRaft's own code may block, so
 * it runs on the executor that JRaft names for each request and response. The exceptions
 * are what writes and reads wait for: entries and heartbeats for a follower that keeps
 * up, and its responses. Each request gets one response or one failure: a timeout, a lost
 * connection, or an error of the other node.
 */
@NullMarked
package io.submarine.cluster.internal.transport.raft;

import org.jspecify.annotations.NullMarked;
