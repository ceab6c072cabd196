package io.submarine.cluster.internal.integration.security;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.internal.integration.session.StoredAttributes;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

import org.springframework.security.authentication.AuthenticationTrustResolver;
import org.springframework.security.authentication.AuthenticationTrustResolverImpl;
import org.springframework.security.core.Authentication;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.core.AuthorizationGrantType;
import org.springframework.security.oauth2.core.OAuth2AccessToken;
import org.springframework.security.oauth2.core.OAuth2AccessToken.TokenType;
import org.springframework.security.oauth2.core.OAuth2RefreshToken;

/**
 * The session attribute for an {@link OAuth2AuthorizedClient}. It omits the
 * {@link ClientRegistration}, which contains the client secret. The tokens are stored as
 * a string, so that the application's serializer or filter does not have to know this
 * class, but can still encrypt them.
 *
 * @param owner the name of the user who was logged in when the tokens were saved
 * @param principalName the principal name of the authorized client
 * @param accessToken the access token
 * @param refreshToken the refresh token, if there is one
 */
record SessionTokens(String owner, String principalName, OAuth2AccessToken accessToken,
		@Nullable OAuth2RefreshToken refreshToken) {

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
		return new StoredAttributes.Key(sessionId, nameOf(user), nameOf(user), createdMillis,
				StoredAttributes.TOKENS + registrationId);
	}

	/**
	 * Returns the tokens in an attribute if they belong to the given user. A session can
	 * pass from one user to another, because a login keeps the existing attributes.
	 */
	static Optional<SessionTokens> ownedBy(String user, @Nullable Object attribute) {
		return (attribute instanceof String text)
				? Optional.of(decode(text)).filter((tokens) -> tokens.owner().equals(user)) : Optional.empty();
	}

	/** Returns the value of the attribute, in which absent fields are empty. */
	String encode() {
		OAuth2AccessToken access = this.accessToken;
		OAuth2RefreshToken refresh = this.refreshToken;
		return Stream
			.<List<?>>of(List.of(this.owner, this.principalName, access.getTokenType().getValue()),
					Arrays.asList(access.getTokenValue(), access.getIssuedAt(), access.getExpiresAt()),
					(refresh != null)
							? Arrays.asList(refresh.getTokenValue(), refresh.getIssuedAt(), refresh.getExpiresAt())
							: List.of("", "", ""),
					List.copyOf(access.getScopes()))
			.flatMap(List::stream)
			.map((field) -> URLEncoder.encode(Objects.toString(field, ""), StandardCharsets.UTF_8))
			.collect(Collectors.joining(" "));
	}

	private static SessionTokens decode(String text) {
		List<String> fields = Stream.of(text.split(" ", -1))
			.map((field) -> URLDecoder.decode(field, StandardCharsets.UTF_8))
			.toList();
		TokenType type = new TokenType(fields.get(2));
		OAuth2AccessToken access = new OAuth2AccessToken(type, fields.get(3), instant(fields.get(4)),
				instant(fields.get(5)), new LinkedHashSet<>(fields.subList(9, fields.size())));
		OAuth2RefreshToken refresh = fields.get(6).isEmpty() ? null
				: new OAuth2RefreshToken(fields.get(6), instant(fields.get(7)), instant(fields.get(8)));
		return new SessionTokens(fields.get(0), fields.get(1), access, refresh);
	}

	private static @Nullable Instant instant(String field) {
		return field.isEmpty() ? null : Instant.parse(field);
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
