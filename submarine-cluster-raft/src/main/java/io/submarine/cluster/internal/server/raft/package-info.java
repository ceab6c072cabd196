/**
 * Wraps and configures the JRaft node, and adds faster elections and leadership transfer.
 * Start reading at {@link io.submarine.cluster.internal.server.raft.RaftNode}. The
 * {@code voters} package decides which servers are voters.
 * <p>
 * {@code JRaftNode} changes some of JRaft's decisions about votes, reads, elections and
 * log entries. The classes whose names end in {@code Rules} make those decisions. They
 * are pure functions, so that tests can compare them with Raft without running a node.
 * <p>
 * As long as all followers keep up with the log, a write bypasses three of JRaft's
 * threads. See {@code DirectApply} for the leader side and {@code AppendEntriesProcessor}
 * for the follower side. With three voters, {@code ShortReads} confirms a read with one
 * follower.
 * <p>
 * JRaft holds the node's lock while it writes a vote to disk or connects to an
 * unreachable peer. The methods in this package do not block on that lock, except for
 * those that start or stop the node or read the voters from the log. A node that has
 * failed does not recover and has to be restarted.
 */
@NullMarked
package io.submarine.cluster.internal.server.raft;

import org.jspecify.annotations.NullMarked;
