package io.submarine.cluster.bridge.session;

import org.jspecify.annotations.Nullable;

/**
 * What the repository remembers while a thread processes a servlet request.
 */
final class SessionRequest {

	static final ThreadLocal<@Nullable SessionRequest> CURRENT = new ThreadLocal<>();

	/**
	 * The request's session. Spring Session loads it again after the response is
	 * committed, and Spring Security loads it again to enforce {@code maximumSessions}.
	 */
	@Nullable ClusterSession session;

	/**
	 * The first failure. Further operations of the request fail immediately, because each
	 * of them would otherwise wait for its own timeout.
	 */
	@Nullable SessionUnavailableException failure;

}
