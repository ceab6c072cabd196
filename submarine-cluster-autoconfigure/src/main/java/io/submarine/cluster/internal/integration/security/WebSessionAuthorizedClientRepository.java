package io.submarine.cluster.internal.integration.security;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

import io.submarine.cluster.internal.integration.session.StoredAttributes;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Loggers;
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
class WebSessionAuthorizedClientRepository implements ServerOAuth2AuthorizedClientRepository {

	private final Supplier<ReactiveClientRegistrationRepository> registrations;

	private final Supplier<ServerOAuth2AuthorizedClientRepository> otherGrants;

	private final StoredAttributes cluster;

	private final RateLimitedLog log = new RateLimitedLog(Loggers.get(RequestTokens.class));

	WebSessionAuthorizedClientRepository(Supplier<ReactiveClientRegistrationRepository> registrations,
			Supplier<ReactiveOAuth2AuthorizedClientService> service, StoredAttributes cluster) {
		this.cluster = cluster;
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
			return withTokens(registrationId, principal, exchange, (tokens) -> tokens.load(registration))
				.flatMap((client) -> Mono.justOrEmpty((T) client.orElse(null)));
		});
	}

	@Override
	public Mono<Void> saveAuthorizedClient(OAuth2AuthorizedClient client, Authentication principal,
			ServerWebExchange exchange) {
		ClientRegistration registration = client.getClientRegistration();
		if (!SessionTokens.supports(registration)) {
			return this.otherGrants.get().saveAuthorizedClient(client, principal, exchange);
		}
		return withTokens(registration.getRegistrationId(), principal, exchange,
				(tokens) -> tokens.save(client, this.log))
			.then();
	}

	@Override
	public Mono<Void> removeAuthorizedClient(String registrationId, Authentication principal,
			ServerWebExchange exchange) {
		return withTokens(registrationId, principal, exchange, RequestTokens::remove)
			.then(this.otherGrants.get().removeAuthorizedClient(registrationId, principal, exchange));
	}

	private <T> Mono<T> withTokens(String registrationId, Authentication principal, ServerWebExchange exchange,
			Function<RequestTokens, CompletableFuture<? extends T>> operation) {
		return exchange.getSession().flatMap((session) -> {
			StoredAttributes.Key key = SessionTokens.key(session.getId(), session.getCreationTime().toEpochMilli(),
					registrationId, principal);
			Map<String, Object> attributes = session.getAttributes();
			Object tokens = exchange.getAttributes()
				.computeIfAbsent(key.toString(),
						(name) -> new RequestTokens(this.cluster, key.inRequest(exchange::getAttribute),
								attributes.get(key.name()),
								(value) -> value.ifPresentOrElse((present) -> attributes.put(key.name(), present),
										() -> attributes.remove(key.name()))));
			return ReactiveLockedRefresh.toMono(operation.apply((RequestTokens) tokens));
		});
	}

}
