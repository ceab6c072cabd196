/**
 * A Raft server. {@link io.submarine.cluster.internal.server.JRaftClusterServer} starts
 * and stops a {@code ServerRuntime}, which connects the parts. {@code ServerCalls}
 * answers clients, {@code RaftStateMachine} applies the Raft log and reacts to changes of
 * the leader, and {@code StatusTracker} decides what the server refuses. Each part has a
 * package:
 * <ul>
 * <li>{@code write}: how a write becomes an entry of the Raft log</li>
 * <li>{@code read}: what makes a read linearizable; scans and the feed</li>
 * <li>{@code liveness}: when a lease ends; heartbeats and members</li>
 * <li>{@code voters}: who votes: bootstrapping, lost disks, changed server lists,
 * recovery</li>
 * <li>{@code raft}: JRaft's node, elections, and the transfer of leadership</li>
 * <li>{@code storage}: the data directory, the Raft log and snapshots</li>
 * </ul>
 * Threads: JRaft's state machine thread applies the log and must not block. One timer
 * thread runs periodic tasks: {@code Ticker} lets it rest while nothing waits. A small
 * pool runs streams, and reads that had to wait.
 * <p>
 * Failures: an {@code Error} on any of these threads, a Raft node that stops, or a stall
 * that the {@code Watchdog} finds, is a {@code ServerFailure}. The {@code Supervisor}
 * then closes the port and starts a new {@code ServerRuntime}. A server that cannot apply
 * a log entry stays closed: it never continues with another state than its peers.
 */
@NullMarked
package io.submarine.cluster.internal.server;

import org.jspecify.annotations.NullMarked;
