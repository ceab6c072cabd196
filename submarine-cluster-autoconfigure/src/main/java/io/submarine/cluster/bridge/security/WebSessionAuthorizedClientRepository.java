package io.submarine.cluster.bridge.security;

import java.util.function.Supplier;

import reactor.core.publisher.Mono;

import org.springframework.security.core.Authentication;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.ReactiveOAuth2AuthorizedClientService;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.client.registration.ReactiveClientRegistrationRepository;
import org.springframework.security.oauth2.client.web.server.AuthenticatedPrincipalServerOAuth2AuthorizedClientRepository;
import org.springframework.security.oauth2.client.web.server.ServerOAuth2AuthorizedClientRepository;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.server.ServerWebExchange;

/**
 * Keeps the tokens of the authorization code grant in the WebFlux session, and leaves all
 * other grants to Spring Security's default repository.
 */
final class WebSessionAuthorizedClientRepository implements ServerOAuth2AuthorizedClientRepository {

	private final Supplier<ReactiveClientRegistrationRepository> registrations;

	private final Supplier<ServerOAuth2AuthorizedClientRepository> otherGrants;

	WebSessionAuthorizedClientRepository(Supplier<ReactiveClientRegistrationRepository> registrations,
			Supplier<ReactiveOAuth2AuthorizedClientService> service) {
		this.registrations = SingletonSupplier.of(registrations)::obtain;
		this.otherGrants = SingletonSupplier
			.of(() -> new AuthenticatedPrincipalServerOAuth2AuthorizedClientRepository(service.get()))::obtain;
	}

	@Override
	@SuppressWarnings("unchecked") // The interface lets the caller choose the type.
	public <T extends OAuth2AuthorizedClient> Mono<T> loadAuthorizedClient(String registrationId,
			Authentication principal, ServerWebExchange exchange) {
		return this.registrations.get().findByRegistrationId(registrationId).flatMap((registration) -> {
			if (!SessionTokens.supports(registration)) {
				return this.otherGrants.get().<T>loadAuthorizedClient(registrationId, principal, exchange);
			}
			return exchange.getSession().flatMap((session) -> {
				Object attribute = session.getAttribute(SessionTokens.attributeName(registrationId));
				return Mono.justOrEmpty((T) SessionTokens.restore(attribute, registration, principal));
			});
		});
	}

	@Override
	public Mono<Void> saveAuthorizedClient(OAuth2AuthorizedClient client, Authentication principal,
			ServerWebExchange exchange) {
		ClientRegistration registration = client.getClientRegistration();
		if (!SessionTokens.supports(registration)) {
			return this.otherGrants.get().saveAuthorizedClient(client, principal, exchange);
		}
		String name = SessionTokens.attributeName(registration.getRegistrationId());
		return exchange.getSession()
			.doOnNext((session) -> session.getAttributes().put(name, SessionTokens.of(client, principal)))
			.then();
	}

	@Override
	public Mono<Void> removeAuthorizedClient(String registrationId, Authentication principal,
			ServerWebExchange exchange) {
		return exchange.getSession()
			.doOnNext((session) -> session.getAttributes().remove(SessionTokens.attributeName(registrationId)))
			.then(this.otherGrants.get().removeAuthorizedClient(registrationId, principal, exchange));
	}

}
