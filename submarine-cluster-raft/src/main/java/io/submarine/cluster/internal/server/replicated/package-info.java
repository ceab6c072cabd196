/**
 * Implements the server of a server list, which replicates its data with Raft. Start
 * reading at {@link io.submarine.cluster.internal.server.replicated.JRaftClusterServer},
 * which delegates to the current {@code ServerRuntime}. {@code ServerAssembly} wires the
 * components together. The classes that drive the whole server, such as
 * {@code PeriodicChecks}, reach them through {@code ServerParts}. {@code RequestHandler}
 * handles client requests, {@code RaftStateMachine} applies the Raft log,
 * {@code RoleChanges} reacts to leader changes, and {@code StatusTracker} decides which
 * requests the server rejects. The other components are in neighboring packages:
 * <ul>
 * <li>{@code lifecycle} starts, stops and restarts the runtime.</li>
 * <li>{@code write} turns writes into Raft log entries.</li>
 * <li>{@code read} implements linearizable reads, scans and the change feed.</li>
 * <li>{@code liveness} handles lease expiration, heartbeats and the state of
 * members.</li>
 * <li>{@code voters} manages the set of voters, including bootstrapping, lost disks,
 * changes to the server list, and recovery.</li>
 * <li>{@code raft} wraps the JRaft node and handles elections and leadership
 * transfer.</li>
 * <li>{@code storage} manages the data directory, the Raft log and snapshots.</li>
 * </ul>
 * <p>
 * JRaft's state machine thread applies the log and must not block. A single timer thread
 * runs the periodic tasks, and {@code Ticker} lets that thread sleep while no work is
 * pending. Small thread pools serve streams and reads that could not be served
 * immediately.
 * <p>
 * A {@code ServerFailure} is recorded when one of these threads throws an {@code Error},
 * when the Raft node stops, or when the {@code Watchdog} detects a stall. The
 * {@code Supervisor} then closes the cluster port and starts a new {@code ServerRuntime}.
 * The watchdog reports a stall only if a restart helps the cluster, which is not the case
 * if the process is short of CPU time or the disks of the other servers are stalled too.
 * A server that cannot apply a log entry is not restarted, so it never continues with a
 * state that differs from the other servers.
 */
@NullMarked
package io.submarine.cluster.internal.server.replicated;

import org.jspecify.annotations.NullMarked;
