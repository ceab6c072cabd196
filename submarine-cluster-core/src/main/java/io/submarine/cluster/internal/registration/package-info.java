/**
 * Makes this process a member of its cluster.
 * {@link io.submarine.cluster.internal.registration.ClusterRegistration} begins and ends
 * that when the node joins, drains or leaves.
 * {@link io.submarine.cluster.internal.registration.MemberRegistration} registers its
 * record under a lease, sends heartbeats, registers again if the cluster has removed the
 * running process, and leaves at the end.
 * {@link io.submarine.cluster.internal.registration.UsageSampler} measures the resource
 * usage that heartbeats report. The leader decides when a member that sends no heartbeats
 * is removed.
 * <p>
 * Heartbeats have a thread of their own, on which nothing may block. Resource usage is
 * measured on other threads, and user code runs on those of the client. Failures are
 * logged, and the attempt is repeated.
 */
@NullMarked
package io.submarine.cluster.internal.registration;

import org.jspecify.annotations.NullMarked;
