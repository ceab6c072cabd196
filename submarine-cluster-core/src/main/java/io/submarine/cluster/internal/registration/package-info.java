/**
 * Registers this instance as a member of its cluster and keeps the registration alive.
 * <p>
 * Start reading at
 * {@link io.submarine.cluster.internal.registration.ClusterRegistration}, which starts
 * and ends the registration when the instance starts, is drained or shuts down.
 * {@link io.submarine.cluster.internal.registration.MemberRegistration} writes the member
 * record under a lease, sends heartbeats, registers again if the cluster removes the
 * member while the instance is still running, and deregisters on close.
 * {@link io.submarine.cluster.internal.registration.UsageSampler} measures the resource
 * usage that is sent with the heartbeats. The Raft leader, not this package, decides when
 * to remove a member whose heartbeats have stopped.
 * <p>
 * Heartbeats are sent from a dedicated thread that must never block. Resource usage is
 * therefore measured on separate threads, and application code runs on the client's
 * callback threads. Failed registration attempts are logged and retried.
 */
@NullMarked
package io.submarine.cluster.internal.registration;

import org.jspecify.annotations.NullMarked;
