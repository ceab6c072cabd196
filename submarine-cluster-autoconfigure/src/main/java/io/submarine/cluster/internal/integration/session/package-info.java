/**
 * Stores HTTP sessions in the cluster, by implementing the repositories of Spring
 * Session. {@code ServletSessionRepository} serves servlet applications, and
 * {@code WebFluxSessionRepository} serves WebFlux applications.
 * <p>
 * Both repositories delegate to the asynchronous {@code SessionStore}, which keeps each
 * session in one transient entry. A request works on its own {@code ClusterSession},
 * which determines what the request has changed. If a parallel request has saved the
 * session in the meantime, the store applies those changes to the newer state.
 * <p>
 * A failure of the cluster is always reported as an exception, never as a missing
 * session. A filter converts that exception to status 503. Keys contain only hashes, and
 * no message contains a session ID or the value of an attribute.
 * <p>
 * If the application uses Spring Session JDBC, the repositories of this package are not
 * used. {@code JdbcSessionSupportAutoConfiguration} then only adjusts that library's SQL
 * for parallel requests, and provides its {@code StoredAttributes}.
 */
@NullMarked
package io.submarine.cluster.internal.integration.session;

import org.jspecify.annotations.NullMarked;
