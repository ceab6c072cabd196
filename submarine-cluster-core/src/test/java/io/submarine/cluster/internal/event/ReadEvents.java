package io.submarine.cluster.internal.event;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.feed.EventPublished;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.client.feed.FeedFilter;
import io.submarine.cluster.internal.client.feed.FeedListener;
import io.submarine.cluster.internal.client.feed.FeedSubscription;
import io.submarine.cluster.internal.client.feed.Subscriptions;
import io.submarine.cluster.internal.protocol.FeedItem;
import org.awaitility.Awaitility;

/**
 * Collects the events of a cluster. Unless a filter is given, it includes the events for
 * every target.
 */
final class ReadEvents implements FeedListener, AutoCloseable {

	private final List<EventPublished> events = new CopyOnWriteArrayList<>();

	private final List<Throwable> errors = new CopyOnWriteArrayList<>();

	private final FeedSubscription subscription;

	ReadEvents(ClusterClient client) {
		this(client, FeedCursor.from(1), FeedFilter.nothing().withEvents());
	}

	ReadEvents(ClusterClient client, FeedCursor from, FeedFilter filter) {
		this.subscription = new Subscriptions(client).subscribe(filter, from, this);
	}

	/**
	 * Waits for at least the given number of events, and returns all events received so
	 * far.
	 */
	List<EventPublished> await(int count) {
		Awaitility.await().until(() -> this.events.size() >= count || !this.errors.isEmpty());
		if (!this.errors.isEmpty()) {
			throw new AssertionError(this.errors.get(0));
		}
		return List.copyOf(this.events);
	}

	List<EventPublished> received() {
		return List.copyOf(this.events);
	}

	EventPublished awaitOne() {
		return await(1).get(0);
	}

	@Override
	public void onItems(List<FeedItem> items) {
		items.forEach((item) -> this.events.add(EventPublished.of(item)));
	}

	@Override
	public void onGap(FeedGap gap) {
		this.errors.add(new IllegalStateException(gap.toString()));
	}

	@Override
	public void onError(Throwable error, FeedCursor cursor) {
		this.errors.add(error);
	}

	@Override
	public void close() {
		this.subscription.close();
	}

}
