package io.submarine.cluster.bridge.security;

import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import io.submarine.cluster.bridge.session.StoredAttributes;
import io.submarine.cluster.internal.concurrent.Clock;
import org.jspecify.annotations.Nullable;

import org.springframework.security.authentication.AuthenticationTrustResolver;
import org.springframework.security.authentication.AuthenticationTrustResolverImpl;
import org.springframework.security.core.Authentication;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.core.AuthorizationGrantType;
import org.springframework.security.oauth2.core.OAuth2AccessToken;
import org.springframework.security.oauth2.core.OAuth2RefreshToken;

/**
 * The session attribute for an {@link OAuth2AuthorizedClient}. It omits the
 * {@link ClientRegistration}, which contains the client secret. Stored sessions refer to
 * the names of this class and its components, so renaming them would log users out.
 *
 * @param owner the name of the user who was logged in when the tokens were saved
 * @param principalName the principal name of the authorized client
 * @param accessToken the access token
 * @param refreshToken the refresh token, if there is one
 */
record SessionTokens(String owner, String principalName, OAuth2AccessToken accessToken,
		@Nullable OAuth2RefreshToken refreshToken) implements Serializable {

	private static final AuthenticationTrustResolver TRUST = new AuthenticationTrustResolverImpl();

	static SessionTokens of(OAuth2AuthorizedClient client, String owner) {
		return new SessionTokens(owner, client.getPrincipalName(), client.getAccessToken(), client.getRefreshToken());
	}

	/**
	 * Returns whether the tokens of a registration are kept in the session. Any instance
	 * can repeat the other grants without the user. Those grants are also used by
	 * requests without cookies, each of which would otherwise create a session and
	 * request a new token.
	 */
	static boolean supports(ClientRegistration registration) {
		return AuthorizationGrantType.AUTHORIZATION_CODE.equals(registration.getAuthorizationGrantType());
	}

	/**
	 * Identifies the attribute. Each registration has a separate attribute, so that
	 * parallel requests can refresh the tokens of different registrations.
	 */
	static StoredAttributes.Key key(String sessionId, long createdMillis, String registrationId,
			@Nullable Authentication user) {
		return new StoredAttributes.Key(sessionId, nameOf(user), createdMillis,
				"submarine.authorizedClient." + registrationId);
	}

	/**
	 * Returns the tokens in an attribute if they belong to the given user. A session can
	 * pass from one user to another, because a login keeps the existing attributes.
	 */
	static Optional<SessionTokens> ownedBy(String user, @Nullable Object attribute) {
		return (attribute instanceof SessionTokens tokens && tokens.owner().equals(user)) ? Optional.of(tokens)
				: Optional.empty();
	}

	boolean isRefreshDue(Duration clockSkew) {
		Instant expiry = this.accessToken.getExpiresAt();
		return this.refreshToken != null && expiry != null && Clock.SYSTEM.instant().isAfter(expiry.minus(clockSkew));
	}

	private static String nameOf(@Nullable Authentication user) {
		return (user == null || TRUST.isAnonymous(user)) ? "" : user.getName();
	}

	/** Omits all components, because they are confidential. */
	@Override
	public String toString() {
		return "SessionTokens";
	}

}
