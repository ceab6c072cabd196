package io.submarine.cluster.internal.integration.security;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.security.oauth2.client.OAuth2AuthorizationContext;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.ReactiveOAuth2AuthorizedClientProvider;
import org.springframework.util.Assert;

/**
 * The counterpart of {@link LockedRefresh} for WebFlux. A refresh continues if the
 * request is canceled, because the new tokens would otherwise be lost whenever a user
 * leaves a page at that moment.
 *
 * @param delegate the application's provider
 * @param clockSkew how long before the expiry of an access token the provider may refresh
 * it
 */
record ReactiveLockedRefresh(ReactiveOAuth2AuthorizedClientProvider delegate,
		Duration clockSkew) implements ReactiveOAuth2AuthorizedClientProvider {

	/**
	 * Releases the lock if the provider never responds. WebClient has no default timeout.
	 */
	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	ReactiveLockedRefresh {
		Assert.isTrue(!clockSkew.isNegative(), "The clock skew must not be negative");
	}

	@Override
	public Mono<OAuth2AuthorizedClient> authorize(OAuth2AuthorizationContext context) {
		if (!(context.getAuthorizedClient() instanceof RequestTokens.Client client)
				|| !client.needsLock(this.clockSkew)) {
			return this.delegate.authorize(context);
		}
		return Mono.deferContextual((caller) -> toMono(
				Mono.usingWhen(toMono(client.lock()), (unlock) -> refresh(client, context), Mono::fromRunnable)
					.contextWrite(caller)
					.toFuture()));
	}

	private Mono<OAuth2AuthorizedClient> refresh(RequestTokens.Client client, OAuth2AuthorizationContext context) {
		return toMono(client.reload()).flatMap((latest) -> latest.supersedes(client) ? Mono.just(latest)
				: this.delegate.authorize(latest.replaceIn(context))
					.timeout(TIMEOUT)
					.flatMap((refreshed) -> toMono(latest.store(refreshed))));
	}

	/**
	 * Ignores cancellation, and keeps the application's code off the library's threads.
	 */
	static <T> Mono<T> toMono(CompletableFuture<? extends T> future) {
		Mono<T> result = Mono.fromFuture(future, true);
		return future.isDone() ? result : result.publishOn(Schedulers.boundedElastic());
	}

}
