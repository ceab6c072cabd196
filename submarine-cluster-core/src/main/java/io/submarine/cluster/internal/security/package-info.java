/**
 * Authentication of both ends of a new connection, before anything else is sent on it.
 * Start at {@link io.submarine.cluster.internal.security.ConnectionSecurity}, which is
 * one of {@link io.submarine.cluster.internal.security.MutualTls},
 * {@link io.submarine.cluster.internal.security.SharedSecret} and none.
 * <p>
 * All of it runs on the event loop of the connection, except for computations with keys.
 * If authentication fails, the other end receives a fixed code as the reason, and the
 * connection is closed. Secrets are in no message, exception or {@code toString}.
 */
@NullMarked
package io.submarine.cluster.internal.security;

import org.jspecify.annotations.NullMarked;
