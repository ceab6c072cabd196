/**
 * Authenticates both sides of a new connection before any other data is sent over it.
 * <p>
 * Start reading at {@link io.submarine.cluster.internal.security.ConnectionSecurity}. Its
 * implementations are {@link io.submarine.cluster.internal.security.MutualTls},
 * {@link io.submarine.cluster.internal.security.SharedSecret}, and one that performs no
 * authentication.
 * <p>
 * All code runs on the connection's event loop, except for cryptographic computations,
 * which run on the threads of
 * {@link io.submarine.cluster.internal.security.HandshakeQueue}. If authentication fails,
 * the peer receives only a fixed code as the reason, and the connection is closed.
 * Secrets never appear in messages, exceptions or {@code toString} results.
 */
@NullMarked
package io.submarine.cluster.internal.security;

import org.jspecify.annotations.NullMarked;
