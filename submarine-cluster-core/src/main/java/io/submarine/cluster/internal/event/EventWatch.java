package io.submarine.cluster.internal.event;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.internal.client.feed.EventPublished;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.client.feed.FeedFilter;
import io.submarine.cluster.internal.client.feed.FeedWatch;
import io.submarine.cluster.internal.event.ClusterEventCodec.UnreadableEventException;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;

/**
 * Implements {@link ClusterEventPublisher#subscribe} by reading events from the change
 * feed.
 */
final class EventWatch<T> extends FeedWatch implements Watch {

	private final ClusterEventTemplate events;

	private final Class<T> type;

	private final WatchListener<ClusterEvent<T>> listener;

	private EventWatch(ClusterEventTemplate events, Class<T> type, WatchListener<ClusterEvent<T>> listener,
			WatchOptions options) {
		super(events.client, "events of " + type.getSimpleName(),
				PublisherMarker.addTo(FeedFilter.nothing().withEvents()), options.executorOr(events.client.watchers()),
				options.revision(), events.settings.timeout());
		this.events = events;
		this.type = type;
		this.listener = listener;
	}

	static <T> EventWatch<T> open(ClusterEventTemplate events, Class<T> type, WatchListener<ClusterEvent<T>> listener,
			WatchOptions options) {
		if (type != byte[].class && events.codec.register(type) == null) {
			throw new IllegalArgumentException("%s is not annotated with @ClusterEventType".formatted(type.getName()));
		}
		EventWatch<T> watch = new EventWatch<>(events, type, listener, options);
		watch.open();
		return watch;
	}

	@Override
	public void onItems(List<FeedItem> items) {
		List<ClusterEvent<T>> found = new ArrayList<>();
		List<ReadFailedException> unreadable = new ArrayList<>();
		FeedGap gap = null;
		for (FeedItem item : items) {
			FeedGap lost = PublisherMarker.gapOf(item);
			if (lost != null) {
				gap = lost;
			}
			if (!isClosed() && item.hasEvent()) {
				try {
					read(EventPublished.of(item)).ifPresent(found::add);
				}
				catch (UnreadableEventException ex) {
					unreadable.add(new ReadFailedException(String.valueOf(ex.getMessage()), ex.getCause()));
					if (gap == null) {
						gap = new FeedGap(item.getRevision(), item.getRevision(), FeedGap.Cause.EVENT_SKIPPED);
					}
				}
			}
		}
		try {
			if (!found.isEmpty()) {
				this.listener.onBatch(found);
			}
		}
		finally {
			if (gap != null && !isClosed()) {
				onGap(gap);
			}
		}
		// Report errors last, so that an error handler that throws cannot prevent the
		// delivery of the readable events.
		unreadable.forEach(this.listener::onError);
	}

	/**
	 * Converts an event for the subscriber, or returns empty if its type or recipient
	 * does not match. A subscriber to raw JSON receives all events, including those that
	 * are addressed to other instances.
	 */
	@SuppressWarnings("unchecked")
	private Optional<ClusterEvent<T>> read(EventPublished event) {
		if (this.type == byte[].class) {
			return Optional.of((ClusterEvent<T>) ClusterEventCodec.readRaw(event));
		}
		Class<?> payload = this.events.codec.payloadOf(event.type());
		if (payload == null || !(this.type.isAssignableFrom(payload) || payload.isAssignableFrom(this.type))
				|| !(event.target().isEmpty() || event.target().equals(this.events.memberId()))) {
			return Optional.empty();
		}
		ClusterEvent<?> read = this.events.codec.read(event);
		return this.type.isInstance(read.payload()) ? Optional.of((ClusterEvent<T>) read) : Optional.empty();
	}

	@Override
	public void onGap(FeedGap gap) {
		this.listener.onGap(gap);
	}

	@Override
	public void onError(Throwable error, FeedCursor cursor) {
		this.listener.onError(error);
	}

}
