package io.submarine.cluster.internal.topic;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.TopicItem;
import io.submarine.cluster.internal.protocol.TopicLog;
import org.jspecify.annotations.Nullable;

/**
 * The bounded queue of one subscription, which calls the listener serially on a shared
 * executor. Thread-safe.
 */
final class QueuedSubscription {

	static final TopicItem GAP = TopicItem.getDefaultInstance();

	/** After this many calls, the thread is released for other subscriptions. */
	private static final int CALLS_PER_TASK = 16;

	final String topic;

	private final long since;

	private final long capacity;

	private final Executor executor;

	private final Consumer<TopicItem> listener;

	private final Deque<TopicItem> queue = new ArrayDeque<>();

	private long bytes;

	private boolean scheduled;

	private boolean closed;

	QueuedSubscription(String topic, long since, long capacity, Executor executor, Consumer<TopicItem> listener) {
		this.topic = topic;
		this.since = since;
		this.capacity = capacity;
		this.executor = executor;
		this.listener = listener;
	}

	/** Queues a message or {@link #GAP}, unless it precedes the subscription. */
	synchronized void offer(TopicItem item, long published) {
		if (this.closed || published - this.since < 0
				|| (TopicLog.isMarker(item) && GAP.equals(this.queue.peekLast()))) {
			return;
		}
		if (!this.queue.isEmpty() && this.bytes + TopicLog.cost(item) > this.capacity) {
			// Dropping only the oldest message would cause a gap before every message.
			this.queue.clear();
			this.queue.add(GAP);
			this.bytes = TopicLog.cost(GAP);
		}
		this.queue.add(item);
		this.bytes += TopicLog.cost(item);
		schedule();
	}

	private void schedule() {
		if (!this.scheduled && !this.queue.isEmpty()) {
			this.executor.execute(this::drain);
			this.scheduled = true;
		}
	}

	private void drain() {
		try {
			for (int i = 0; i < CALLS_PER_TASK; i++) {
				TopicItem item = poll();
				if (item == null) {
					return;
				}
				this.listener.accept(item);
			}
		}
		finally {
			synchronized (this) {
				this.scheduled = false;
				schedule();
			}
		}
	}

	private synchronized @Nullable TopicItem poll() {
		TopicItem item = this.queue.poll();
		if (item != null) {
			this.bytes -= TopicLog.cost(item);
		}
		return item;
	}

	synchronized void close() {
		this.closed = true;
		this.queue.clear();
	}

}
