package io.submarine.cluster.session;

import java.time.Duration;

import org.springframework.security.oauth2.client.OAuth2AuthorizedClientProvider;

/**
 * Makes parallel requests of a servlet session share one refresh of their OAuth2 tokens,
 * even if they reach different instances. Many authorization servers accept each refresh
 * token only once.
 * <p>
 * The library adds this lock automatically to the authorized client managers that it can
 * find, but has to read private fields of Spring Security to do so. This interface uses
 * only Spring Security's public API, and also works for a manager that is not a bean.
 * <p>
 * A refresh can also replace the ID token, which is saved with the request's other
 * changes. A request that is still running after the next refresh therefore restores its
 * older ID token, which the authorization server may reject at logout.
 * <p>
 * A thread-safe bean of this type exists if sessions are stored in the cluster or with
 * Spring Session JDBC, and the application defines neither an authorized client service
 * nor an authorized client repository.
 *
 * @see ReactiveTokenRefreshLock
 */
public interface TokenRefreshLock {

	/**
	 * Returns a provider that calls the given provider under a cluster lock whenever a
	 * refresh is due. The new tokens are stored before the lock is released, and a
	 * request that has waited for the lock uses them instead of refreshing them again.
	 * <p>
	 * The lock applies only to tokens that the auto-configured authorized client
	 * repository has loaded from the session. All other calls reach the given provider
	 * without a lock. If protected providers are nested, the lock is acquired only once.
	 * <p>
	 * The returned provider blocks for up to 30 seconds while it waits for the lock. If
	 * the lock is not available by then, or if the cluster is unavailable, the provider
	 * throws a {@link SessionUnavailableException}.
	 * @param provider the provider that refreshes the tokens
	 * @param clockSkew how long before the expiry of an access token that provider
	 * refreshes it, which is 60 seconds by default in Spring Security. If this value is
	 * too small, a refresh can happen without the lock
	 * @return the provider to set on the authorized client manager
	 * @throws IllegalArgumentException if the clock skew is negative
	 */
	OAuth2AuthorizedClientProvider protect(OAuth2AuthorizedClientProvider provider, Duration clockSkew);

}
