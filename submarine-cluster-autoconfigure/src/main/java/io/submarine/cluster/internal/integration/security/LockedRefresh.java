package io.submarine.cluster.internal.integration.security;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

import org.springframework.security.oauth2.client.OAuth2AuthorizationContext;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClientProvider;
import org.springframework.util.Assert;

/**
 * Refreshes the tokens of a servlet session under a cluster lock. A request that has
 * waited for the lock uses the result of the previous holder.
 *
 * @param delegate the application's provider
 * @param clockSkew how long before the expiry of an access token the provider may refresh
 * it
 */
record LockedRefresh(OAuth2AuthorizedClientProvider delegate,
		Duration clockSkew) implements OAuth2AuthorizedClientProvider {

	LockedRefresh {
		Assert.isTrue(!clockSkew.isNegative(), "The clock skew must not be negative");
	}

	@Override
	public @Nullable OAuth2AuthorizedClient authorize(OAuth2AuthorizationContext context) {
		if (!(context.getAuthorizedClient() instanceof RequestTokens.Client client)
				|| !client.needsLock(this.clockSkew)) {
			return this.delegate.authorize(context);
		}
		Runnable unlock = RequestTokens.await(client.lock());
		try {
			RequestTokens.Client latest = RequestTokens.await(client.reload());
			if (latest.supersedes(client)) {
				return latest;
			}
			OAuth2AuthorizedClient refreshed = this.delegate.authorize(latest.replaceIn(context));
			return (refreshed != null) ? RequestTokens.await(latest.store(refreshed)) : null;
		}
		finally {
			unlock.run();
		}
	}

}
