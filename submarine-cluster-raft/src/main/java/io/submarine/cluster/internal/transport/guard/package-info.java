/**
 * Protects a cluster port from unauthenticated and misbehaving callers. The following
 * checks run in this order, all before a request is parsed:
 * <ol>
 * <li>{@link io.submarine.cluster.internal.transport.guard.ConnectionQuota} limits the
 * number of connections, in total and per IP address.</li>
 * <li>{@link io.submarine.cluster.internal.transport.guard.HandshakeGuard} limits the
 * amount of data that a caller may send before it is authenticated.</li>
 * <li>{@link io.submarine.cluster.internal.security.ConnectionSecurity} verifies the
 * caller's certificate or shared secret.</li>
 * <li>{@link io.submarine.cluster.internal.transport.guard.GreetingRules} checks the
 * greeting, which identifies the caller, its cluster and its protocol version.</li>
 * <li>{@link io.submarine.cluster.internal.transport.guard.IncompleteFrameGuard} limits
 * the memory for partially received frames, and the time that they may take to
 * arrive.</li>
 * </ol>
 * <p>
 * Start reading at {@link io.submarine.cluster.internal.transport.guard.PortGuard}, which
 * installs the checks on a port. The limits are defined in
 * {@link io.submarine.cluster.internal.transport.guard.PortLimits}.
 * <p>
 * All checks run on the port's event loops. For a well-behaved caller, they only update a
 * few counters. A connection that exceeds a limit is counted and closed, without
 * affecting other connections. A warning is logged at most once a minute for each
 * rejection reason.
 */
@NullMarked
package io.submarine.cluster.internal.transport.guard;

import org.jspecify.annotations.NullMarked;
