/**
 * Leases, heartbeats and members. Start at
 * {@link io.submarine.cluster.internal.server.liveness.Liveness}.
 * <ul>
 * <li>{@link io.submarine.cluster.internal.server.liveness.Leases} of the leader decides
 * when a lease ends</li>
 * <li>{@link io.submarine.cluster.internal.server.liveness.EntryExpiry} deletes entries
 * whose time to live is over</li>
 * <li>{@link io.submarine.cluster.internal.server.liveness.Heartbeats} renews leases, on
 * the leader; {@link io.submarine.cluster.internal.server.liveness.HeartbeatRelay} brings
 * heartbeats to it from the other servers</li>
 * <li>{@link io.submarine.cluster.internal.server.liveness.MemberTracker} reports members
 * as up or suspect</li>
 * </ul>
 * Heartbeats arrive on any thread, one timer thread calls {@code tick} (at once for a
 * heartbeat, but at most every 50 ms), and the state machine thread reports changes of
 * leadership. A heartbeat changes memory only. The end of a lease and reports of members
 * go through the Raft log. What fails is repeated at a later tick, so a lease may end
 * late, but never early.
 */
@NullMarked
package io.submarine.cluster.internal.server.liveness;

import org.jspecify.annotations.NullMarked;
