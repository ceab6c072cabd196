/**
 * Makes the parts of Spring Security that keep login state outside the session work
 * across instances. The session registries enforce {@code maximumSessions} with the
 * session store's index, and the authorized client repositories keep a user's OAuth2
 * tokens in the session. {@code RequestTokens} and {@code LockedRefresh} make parallel
 * requests share one refresh of those tokens.
 * <p>
 * These beans exist only if sessions are stored in the cluster or with Spring Session
 * JDBC. They keep their state in the request, and propagate the failures of the session
 * repository.
 */
@NullMarked
package io.submarine.cluster.internal.integration.security;

import org.jspecify.annotations.NullMarked;
