/**
 * Registers this instance as a member of its cluster, and maintains a local copy of all
 * members.
 * <p>
 * <b>Registration.</b> {@code ClusterRegistration} starts and ends the registration when
 * the instance starts or shuts down, and marks it while the instance is drained.
 * {@code MemberRegistration} writes the member record under a lease, sends heartbeats,
 * registers again if the cluster removes the member while the instance is still running,
 * and deregisters on close. {@code UsageSampler} measures the resource usage that is sent
 * with the heartbeats. The Raft leader decides when to remove a member whose heartbeats
 * have stopped (see {@code internal.server.liveness}).
 * <p>
 * Heartbeats are sent from a dedicated thread that must never block. Resource usage is
 * therefore measured on separate threads, and application code runs on the client's
 * callback threads. Failed registration attempts are logged and retried.
 * <p>
 * <b>Lookups.</b> {@code FeedClusterMembers} serves lookups from an immutable
 * {@code MemberTable}. {@code MemberReader} loads the members and keeps the table up to
 * date from the change feed. These classes are thread-safe, and failed reads are retried
 * in the background.
 */
@NullMarked
package io.submarine.cluster.internal.member;

import org.jspecify.annotations.NullMarked;
