/**
 * The Spring Session repositories that store HTTP sessions in the cluster. To find or
 * delete sessions, inject {@link io.submarine.cluster.session.ClusterSessionRepository}
 * in a servlet application, or
 * {@link io.submarine.cluster.session.ReactiveClusterSessionRepository} in a WebFlux
 * application.
 * <p>
 * Both repositories are thread-safe. They report a failure of the cluster as a
 * {@link io.submarine.cluster.session.SessionUnavailableException}, never as a missing
 * session.
 * <p>
 * {@link io.submarine.cluster.session.TokenRefreshLock} and
 * {@link io.submarine.cluster.session.ReactiveTokenRefreshLock} protect the refresh of
 * the OAuth2 tokens in a session.
 */
@NullMarked
package io.submarine.cluster.session;

import org.jspecify.annotations.NullMarked;
