/**
 * Handles lease renewal and expiry, heartbeats, and the failure detection for members.
 * Start reading at {@link io.submarine.cluster.internal.server.liveness.Liveness}.
 * <ul>
 * <li>{@link io.submarine.cluster.internal.server.liveness.Leases} decides on the leader
 * when a lease expires.</li>
 * <li>{@link io.submarine.cluster.internal.server.liveness.EntryExpiry} deletes entries
 * whose time to live has elapsed.</li>
 * <li>{@link io.submarine.cluster.internal.server.liveness.Heartbeats} renews leases on
 * the leader, and {@link io.submarine.cluster.internal.server.liveness.HeartbeatRelay}
 * forwards heartbeats from the other servers to the leader.</li>
 * <li>{@link io.submarine.cluster.internal.server.liveness.MemberTracker} reports members
 * as up or suspect.</li>
 * </ul>
 * <p>
 * Heartbeats can arrive on any thread, and the state machine thread reports leadership
 * changes. A single timer thread calls {@code tick}. An incoming heartbeat triggers a
 * tick immediately, but ticks are at least 50 ms apart.
 * <p>
 * A heartbeat only updates the leader's memory, whereas lease expirations and member
 * reports are replicated through the Raft log. A failed command is retried at a later
 * tick, so a lease may expire late but never expires early.
 */
@NullMarked
package io.submarine.cluster.internal.server.liveness;

import org.jspecify.annotations.NullMarked;
