package io.submarine.cluster.session;

import java.time.Duration;

import org.springframework.security.oauth2.client.ReactiveOAuth2AuthorizedClientProvider;

/**
 * The counterpart of {@link TokenRefreshLock} for WebFlux.
 * <p>
 * A thread-safe bean of this type exists if sessions are stored in the cluster, and the
 * application defines neither an authorized client service nor an authorized client
 * repository.
 */
public interface ReactiveTokenRefreshLock {

	/**
	 * Returns a provider that calls the given provider under a cluster lock whenever a
	 * refresh is due, as described for {@link TokenRefreshLock#protect}.
	 * <p>
	 * The returned provider does not block. It signals a
	 * {@link SessionUnavailableException} if the lock is not available within 30 seconds,
	 * or if the cluster has no quorum. A refresh continues if the request is canceled, so
	 * that the new tokens are not lost. It fails with a
	 * {@link java.util.concurrent.TimeoutException} if the given provider has not
	 * responded after one minute.
	 * @param provider the provider that refreshes the tokens
	 * @param clockSkew how long before the expiry of an access token that provider
	 * refreshes it, which is 60 seconds by default in Spring Security. If this value is
	 * too small, a refresh can happen without the lock
	 * @return the provider to set on the authorized client manager
	 * @throws IllegalArgumentException if the clock skew is negative
	 */
	ReactiveOAuth2AuthorizedClientProvider protect(ReactiveOAuth2AuthorizedClientProvider provider, Duration clockSkew);

}
