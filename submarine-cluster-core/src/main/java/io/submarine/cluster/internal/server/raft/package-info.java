/**
 * JRaft's node as this project runs it: its options, faster elections, and the transfer
 * of leadership. Start at {@link io.submarine.cluster.internal.server.raft.RaftNode}. Who
 * votes is decided in the package {@code voters}.
 * <p>
 * While all followers keep up, a write avoids three of JRaft's threads: see
 * {@code DirectApply} for the leader, and {@code AppendEntriesProcessor} for a follower.
 * <p>
 * JRaft locks its node while it writes a vote to disk or connects to a dead peer. No
 * method here waits for that lock, except those that start and stop the node, or read its
 * voters. After a failure, the node has to be started again.
 */
@NullMarked
package io.submarine.cluster.internal.server.raft;

import org.jspecify.annotations.NullMarked;
