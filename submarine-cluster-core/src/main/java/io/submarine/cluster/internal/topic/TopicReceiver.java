package io.submarine.cluster.internal.topic;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

import io.submarine.cluster.internal.client.TopicTransport;
import io.submarine.cluster.internal.protocol.HttpSessionEvent;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.LostNames;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.TopicBatch;
import io.submarine.cluster.internal.protocol.TopicItem;
import io.submarine.cluster.internal.protocol.TopicLog;
import io.submarine.cluster.internal.protocol.TopicLoss;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Removes duplicates, detects gaps, and distributes messages to the subscriptions of this
 * instance. It listens to a server only while there are subscriptions. Thread-safe.
 */
final class TopicReceiver {

	private static final int BATCHES_IN_FLIGHT = 4;

	private final Clock clock;

	private final NavigableMap<String, Set<QueuedSubscription>> subscriptions = new TreeMap<>();

	/** The last sequence number of each series, least recently seen first. */
	private final SequencedMap<Long, Long> sequences = new LinkedHashMap<>(16, 0.75f, true);

	private @Nullable TopicTransport transport;

	private long self;

	private @Nullable RelayStream stream;

	private int size;

	TopicReceiver(Clock clock) {
		this.clock = clock;
	}

	synchronized void connect(@Nullable TopicTransport transport, long self) {
		this.self = self;
		this.transport = transport;
		updateStream();
	}

	synchronized void add(QueuedSubscription subscription) {
		this.subscriptions.computeIfAbsent(subscription.topic, (topic) -> new LinkedHashSet<>()).add(subscription);
		this.size++;
		updateStream();
	}

	synchronized void remove(QueuedSubscription subscription) {
		Set<QueuedSubscription> ofTopic = this.subscriptions.get(subscription.topic);
		if (ofTopic != null && ofTopic.remove(subscription)) {
			this.size--;
			this.subscriptions.remove(subscription.topic, Set.of());
		}
	}

	synchronized int size() {
		return this.size;
	}

	/**
	 * Opens or cancels the stream as needed. This is not done as soon as the last
	 * subscription is closed, because an application with short-lived subscriptions would
	 * download the relay's buffer for each of them.
	 */
	synchronized void updateStream() {
		if (this.transport == null || this.subscriptions.isEmpty()) {
			if (this.stream != null) {
				this.stream.call.cancel();
				this.stream = null;
			}
		}
		else if (this.stream == null) {
			RelayStream opened = new RelayStream();
			opened.call = this.transport.listen(this.self, opened);
			this.stream = opened;
			opened.call.request(BATCHES_IN_FLIGHT);
		}
	}

	/** Locks for each item separately, because publishers need the same lock. */
	void receive(List<TopicItem> items) {
		long now = this.clock.nanoTime();
		items.forEach((item) -> receive(item, now - item.getAgeNanos()));
	}

	private synchronized void receive(TopicItem item, long published) {
		long last = this.sequences.getOrDefault(TopicLog.series(item), 0L);
		if (item.getSequence() <= last) {
			return;
		}
		this.sequences.put(TopicLog.series(item), item.getSequence());
		// Remember more than a relay does, whose markers would otherwise look new.
		if (this.sequences.size() > 2 * TopicLog.MAX_PUBLISHERS) {
			this.sequences.pollFirstEntry();
		}
		if (last == 0 && item.getAgeUnknown()) {
			// The marker only tells a new receiver where the series continues.
			return;
		}
		Predicate<String> inSeries = (topic) -> HttpSessionEvent.isTopic(topic) == item.getSessionEvent();
		if (TopicLog.firstSequence(item) > last + 1) {
			gap(inSeries, published);
		}
		else if (TopicLog.isMarker(item)) {
			lossesByTopic(item, last).forEach((topic, marker) -> {
				if (inSeries.test(topic)) {
					deliver(topic, marker.build(), published);
				}
			});
		}
		deliver(item.getTopic(), item, published);
	}

	/**
	 * Returns a marker with the lost destinations for each subscribed topic that has lost
	 * a message after the given number.
	 */
	private Map<String, TopicItem.Builder> lossesByTopic(TopicItem marker, long last) {
		Map<String, TopicItem.Builder> markers = new LinkedHashMap<>();
		for (TopicLoss loss : TopicLog.losses(marker)) {
			if (loss.getSequence() > last) {
				String[] parts = loss.getPrefix().split(LostNames.END, 2);
				boolean wholeTopicName = parts.length == 2;
				for (String topic : this.subscriptions.tailMap(parts[0]).keySet()) {
					if (wholeTopicName ? !topic.equals(parts[0]) : !topic.startsWith(parts[0])) {
						break;
					}
					markers.computeIfAbsent(topic, (key) -> TopicItem.newBuilder())
						.addLosses(TopicLoss.newBuilder().setPrefix(wholeTopicName ? parts[1] : ""));
				}
			}
		}
		return markers;
	}

	/** Records a message of this instance, so that a copy from a relay is discarded. */
	synchronized void published(TopicItem item, boolean deliver) {
		this.sequences.put(TopicLog.series(item), item.getSequence());
		if (deliver) {
			deliver(item.getTopic(), item, this.clock.nanoTime());
		}
	}

	private void deliver(String topic, TopicItem item, long published) {
		for (QueuedSubscription subscription : this.subscriptions.getOrDefault(topic, Set.of())) {
			subscription.offer(item, published);
		}
	}

	synchronized void gap(Predicate<String> topics, long published) {
		this.subscriptions.forEach((topic, ofTopic) -> {
			if (topics.test(topic)) {
				ofTopic.forEach((subscription) -> subscription.offer(QueuedSubscription.GAP, published));
			}
		});
	}

	private final class RelayStream implements StreamReceiver<TopicBatch> {

		private volatile StreamCall call = StreamCall.ENDED;

		@Override
		public void onNext(TopicBatch batch) {
			try {
				receive(batch.getItemsList());
			}
			finally {
				this.call.request(1);
			}
		}

		@Override
		public void onEnd() {
			// The client reopens a stream that a server ends.
		}

		@Override
		public void onFailure(LinkException failure) {
			// The client has stopped. A new stream is opened if it starts again.
		}

	}

}
