package io.submarine.cluster.internal.client.feed;

import java.util.concurrent.Executor;

import io.submarine.cluster.internal.client.ClusterClient;

/**
 * Opens standalone subscriptions, which are not reopened automatically after they close.
 */
public record Subscriptions(ClusterClient client) {

	public FeedSubscription subscribe(FeedFilter filter, FeedCursor cursor, FeedListener listener) {
		FeedSubscription subscription = new FeedSubscription(cursor, listener, () -> {
		}, this.client.watchers());
		subscription.start(this.client, filter);
		return subscription;
	}

}
