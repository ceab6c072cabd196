/**
 * The checks on a cluster port. All of them are done before a message is decoded, in this
 * order:
 * <ol>
 * <li>{@link io.submarine.cluster.internal.transport.guard.ConnectionQuota}: the number
 * of connections, in total and from one address</li>
 * <li>{@link io.submarine.cluster.internal.security.ConnectionSecurity}: the caller's
 * certificate or secret</li>
 * <li>{@link io.submarine.cluster.internal.transport.guard.FrameGuard}: the protocol, and
 * the number of control frames</li>
 * <li>{@link io.submarine.cluster.internal.transport.guard.CallGuard}: the headers of a
 * call, which name the caller and its cluster</li>
 * <li>{@link io.submarine.cluster.internal.transport.guard.MessageGuard}: the size of
 * messages, and the time until they are complete</li>
 * </ol>
 * Start at {@link io.submarine.cluster.internal.transport.guard.PortGuard}, which adds
 * them to a port. The limits are in
 * {@link io.submarine.cluster.internal.transport.guard.PortLimits}.
 * <p>
 * All checks run on the port's event loops and cost a well-behaved caller a few counters.
 * A connection that exceeds a limit is counted, logged at most once a minute for each
 * reason, and closed. No other connection is affected.
 */
@NullMarked
package io.submarine.cluster.internal.transport.guard;

import org.jspecify.annotations.NullMarked;
