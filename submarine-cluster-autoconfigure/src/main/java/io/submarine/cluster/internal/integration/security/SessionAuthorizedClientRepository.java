package io.submarine.cluster.internal.integration.security;

import java.util.function.Supplier;

import io.submarine.cluster.internal.integration.session.StoredAttributes;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import org.jspecify.annotations.Nullable;

import org.springframework.security.authentication.AuthenticationTrustResolver;
import org.springframework.security.authentication.AuthenticationTrustResolverImpl;
import org.springframework.security.core.Authentication;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClientService;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.client.registration.ClientRegistrationRepository;
import org.springframework.security.oauth2.client.web.AuthenticatedPrincipalOAuth2AuthorizedClientRepository;
import org.springframework.security.oauth2.client.web.OAuth2AuthorizedClientRepository;
import org.springframework.util.function.SingletonSupplier;

/**
 * Keeps the tokens of the authorization code grant in the servlet session, and leaves all
 * other grants to Spring Security's default repository.
 */
class SessionAuthorizedClientRepository implements OAuth2AuthorizedClientRepository {

	private static final AuthenticationTrustResolver TRUST = new AuthenticationTrustResolverImpl();

	private final Supplier<ClientRegistrationRepository> registrations;

	private final Supplier<OAuth2AuthorizedClientRepository> otherGrants;

	private final StoredAttributes attributes;

	private final Supplier<Boolean> serviceRequired;

	/**
	 * Whether the authorized client service also receives the tokens of logged-in users,
	 * as it does without this library. The application may look up that service in ways
	 * that cannot be detected.
	 */
	private final boolean copiesToService;

	private final RateLimitedLog log = new RateLimitedLog(Loggers.get(RequestTokens.class));

	SessionAuthorizedClientRepository(Supplier<ClientRegistrationRepository> registrations,
			Supplier<OAuth2AuthorizedClientService> service, StoredAttributes attributes,
			Supplier<Boolean> serviceRequired, boolean copiesToService) {
		this.copiesToService = copiesToService;
		this.attributes = attributes;
		this.serviceRequired = SingletonSupplier.of(serviceRequired)::obtain;
		this.registrations = SingletonSupplier.of(registrations)::obtain;
		this.otherGrants = SingletonSupplier
			.of(() -> new AuthenticatedPrincipalOAuth2AuthorizedClientRepository(service.get()))::obtain;
	}

	/**
	 * Returns whether all tokens stay in the authorized client service, because the
	 * application expects them there. The local-state report calls this method by name.
	 */
	boolean isServiceRequired() {
		return this.serviceRequired.get();
	}

	private boolean isInSession(ClientRegistration registration) {
		return SessionTokens.supports(registration) && !isServiceRequired();
	}

	@Override
	@SuppressWarnings({ "unchecked", "TypeParameterUnusedInFormals" }) // Inherited.
	public <T extends OAuth2AuthorizedClient> @Nullable T loadAuthorizedClient(String registrationId,
			Authentication principal, HttpServletRequest request) {
		ClientRegistration registration = this.registrations.get().findByRegistrationId(registrationId);
		if (registration == null) {
			return null;
		}
		if (!isInSession(registration)) {
			return this.otherGrants.get().loadAuthorizedClient(registrationId, principal, request);
		}
		HttpSession session = request.getSession(false);
		return (session != null)
				? (T) RequestTokens.await(tokens(registrationId, principal, request, session).load(registration))
					.orElse(null)
				: null;
	}

	@Override
	public void saveAuthorizedClient(OAuth2AuthorizedClient client, Authentication principal,
			HttpServletRequest request, HttpServletResponse response) {
		ClientRegistration registration = client.getClientRegistration();
		if (isInSession(registration)) {
			RequestTokens.await(tokens(registration.getRegistrationId(), principal, request, request.getSession())
				.save(client, this.log));
			if (this.copiesToService && TRUST.isAuthenticated(principal)) {
				this.otherGrants.get().saveAuthorizedClient(client, principal, request, response);
			}
		}
		else {
			this.otherGrants.get().saveAuthorizedClient(client, principal, request, response);
		}
	}

	@Override
	public void removeAuthorizedClient(String registrationId, Authentication principal, HttpServletRequest request,
			HttpServletResponse response) {
		HttpSession session = request.getSession(false);
		if (session != null && !isServiceRequired()) {
			RequestTokens.await(tokens(registrationId, principal, request, session).remove());
		}
		this.otherGrants.get().removeAuthorizedClient(registrationId, principal, request, response);
	}

	private RequestTokens tokens(String registrationId, Authentication principal, HttpServletRequest request,
			HttpSession session) {
		StoredAttributes.Key key = SessionTokens.key(session.getId(), session.getCreationTime(), registrationId,
				principal);
		// With WebClient, several threads can work for one request.
		synchronized (session) {
			if (request.getAttribute(key.toString()) instanceof RequestTokens existing) {
				return existing;
			}
			RequestTokens tokens = new RequestTokens(this.attributes, key.inRequest(request::getAttribute),
					this.attributes.read(key, () -> session.getAttribute(key.name())),
					(value) -> session.setAttribute(key.name(), value.orElse(null)));
			request.setAttribute(key.toString(), tokens);
			return tokens;
		}
	}

}
