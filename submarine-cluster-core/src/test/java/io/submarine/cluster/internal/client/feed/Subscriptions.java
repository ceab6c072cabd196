package io.submarine.cluster.internal.client.feed;

import java.util.concurrent.Executor;

import io.submarine.cluster.internal.client.ClusterClient;

/**
 * Opens standalone subscriptions, which are not reopened automatically after they close.
 */
public record Subscriptions(ClusterClient client) {

	public FeedSubscription subscribe(FeedFilter filter, FeedCursor cursor, FeedListener listener) {
		return subscribe(filter, cursor, listener, this.client.watchers());
	}

	public FeedSubscription subscribe(FeedFilter filter, FeedCursor cursor, FeedListener listener, Executor executor) {
		FeedSubscription subscription = new FeedSubscription(cursor, listener, () -> {
		}, executor, this.client.callbacks());
		subscription.start(this.client, filter);
		return subscription;
	}

}
