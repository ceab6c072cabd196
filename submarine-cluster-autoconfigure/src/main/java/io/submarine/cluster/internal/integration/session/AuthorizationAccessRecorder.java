package io.submarine.cluster.internal.integration.session;

import org.springframework.context.ApplicationListener;
import org.springframework.security.authentication.event.AuthenticationSuccessEvent;
import org.springframework.session.Session;

/**
 * Saves the session of a request for which Spring Authorization Server issues a code. The
 * server binds the ID token to the user's most recently accessed session, and rejects a
 * logout from any other session. This access therefore cannot wait for the next renewal.
 */
final class AuthorizationAccessRecorder implements ApplicationListener<AuthenticationSuccessEvent> {

	static final String CODE_REQUEST = "org.springframework.security.oauth2.server.authorization.authentication.OAuth2AuthorizationCodeRequestAuthenticationToken";

	@Override
	public void onApplicationEvent(AuthenticationSuccessEvent event) {
		SessionRequest request = SessionRequest.CURRENT.get();
		Session session = (request != null) ? request.ownSession() : null;
		if (session != null && event.getAuthentication().getClass().getName().equals(CODE_REQUEST)) {
			// Any change is saved with the time of access before the response is sent.
			session.setAttribute("submarine.lastAuthorization", session.getLastAccessedTime().toString());
		}
	}

	@Override
	public boolean supportsAsyncExecution() {
		return false;
	}

}
