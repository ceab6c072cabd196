package io.submarine.cluster.bridge.security;

import java.util.function.Supplier;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;

import org.springframework.security.core.Authentication;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClientService;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.client.registration.ClientRegistrationRepository;
import org.springframework.security.oauth2.client.web.AuthenticatedPrincipalOAuth2AuthorizedClientRepository;
import org.springframework.security.oauth2.client.web.OAuth2AuthorizedClientRepository;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.util.WebUtils;

/**
 * Keeps the tokens of the authorization code grant in the servlet session, and leaves all
 * other grants to Spring Security's default repository.
 */
final class SessionAuthorizedClientRepository implements OAuth2AuthorizedClientRepository {

	private final Supplier<ClientRegistrationRepository> registrations;

	private final Supplier<OAuth2AuthorizedClientRepository> otherGrants;

	SessionAuthorizedClientRepository(Supplier<ClientRegistrationRepository> registrations,
			Supplier<OAuth2AuthorizedClientService> service) {
		this.registrations = SingletonSupplier.of(registrations)::obtain;
		this.otherGrants = SingletonSupplier
			.of(() -> new AuthenticatedPrincipalOAuth2AuthorizedClientRepository(service.get()))::obtain;
	}

	@Override
	@SuppressWarnings({ "unchecked", "TypeParameterUnusedInFormals" }) // Inherited.
	public <T extends OAuth2AuthorizedClient> @Nullable T loadAuthorizedClient(String registrationId,
			Authentication principal, HttpServletRequest request) {
		ClientRegistration registration = this.registrations.get().findByRegistrationId(registrationId);
		if (registration == null) {
			return null;
		}
		if (!SessionTokens.supports(registration)) {
			return this.otherGrants.get().loadAuthorizedClient(registrationId, principal, request);
		}
		Object attribute = WebUtils.getSessionAttribute(request, SessionTokens.attributeName(registrationId));
		return (T) SessionTokens.restore(attribute, registration, principal);
	}

	@Override
	public void saveAuthorizedClient(OAuth2AuthorizedClient client, Authentication principal,
			HttpServletRequest request, HttpServletResponse response) {
		ClientRegistration registration = client.getClientRegistration();
		if (SessionTokens.supports(registration)) {
			request.getSession()
				.setAttribute(SessionTokens.attributeName(registration.getRegistrationId()),
						SessionTokens.of(client, principal));
		}
		else {
			this.otherGrants.get().saveAuthorizedClient(client, principal, request, response);
		}
	}

	@Override
	public void removeAuthorizedClient(String registrationId, Authentication principal, HttpServletRequest request,
			HttpServletResponse response) {
		WebUtils.setSessionAttribute(request, SessionTokens.attributeName(registrationId), null);
		this.otherGrants.get().removeAuthorizedClient(registrationId, principal, request, response);
	}

}
