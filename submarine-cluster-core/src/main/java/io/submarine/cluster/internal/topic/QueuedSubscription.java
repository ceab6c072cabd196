package io.submarine.cluster.internal.topic;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.BufferShares;
import io.submarine.cluster.internal.protocol.LostNames;
import io.submarine.cluster.internal.protocol.TopicItem;
import io.submarine.cluster.internal.protocol.TopicLog;
import io.submarine.cluster.internal.protocol.TopicLoss;
import io.submarine.cluster.internal.support.concurrent.CallScope;
import org.jspecify.annotations.Nullable;

/**
 * The bounded queue of one subscription, which calls the listener serially on a shared
 * executor. The markers in this queue name destinations without their topic. Thread-safe.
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

	/** Queues a message or a marker, unless it precedes the subscription. */
	synchronized void offer(TopicItem item, long published) {
		if (this.closed || published - this.since < 0
				|| (TopicLog.isMarker(item) && item.equals(this.queue.peekLast()))) {
			return;
		}
		if (!this.queue.isEmpty() && this.bytes + TopicLog.cost(item) > this.capacity) {
			makeRoom();
		}
		this.queue.add(item);
		this.bytes += TopicLog.cost(item);
		schedule();
	}

	/**
	 * Drops all messages, except for those of destinations that are within their share.
	 * Dropping only the oldest message would cause a gap before every message.
	 */
	private void makeRoom() {
		List<TopicItem> messages = new ArrayList<>();
		List<BufferShares.Account> accounts = new ArrayList<>();
		BufferShares shares = new BufferShares();
		LostNames lost = new LostNames();
		for (TopicItem item : this.queue) {
			if (TopicLog.isMarker(item)) {
				TopicLog.losses(item).forEach((loss) -> lost.add(loss.getPrefix(), 0));
			}
			else {
				messages.add(item);
				accounts.add(shares.charge(LostNames.destinationOf(item), TopicLog.cost(item)));
			}
		}
		shares.divide(this.capacity);
		this.queue.clear();
		for (int i = 0; i < messages.size(); i++) {
			TopicItem message = messages.get(i);
			if (message.getDestination().isEmpty() || accounts.get(i).exceedsShare()) {
				lost.add(LostNames.destinationOf(message), 0);
			}
			else {
				this.queue.add(message);
			}
		}
		List<TopicLoss> losses = lost.toList();
		if (!losses.isEmpty()) {
			this.queue.addFirst(TopicItem.newBuilder().addAllLosses(losses).build());
		}
		this.bytes = this.queue.stream().mapToLong(TopicLog::cost).sum();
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
				CallScope.run(() -> this.listener.accept(item));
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
