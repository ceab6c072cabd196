package io.submarine.cluster.internal.client;

import java.util.ArrayDeque;
import java.util.Queue;

import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.FeedSelector;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One reader of the {@link SharedFeed}, with its position and the chunks that its
 * receiver has not requested yet. To the receiver, it behaves like a stream of its own.
 * The monitor of the shared feed guards the state, and is never held while the receiver
 * is called.
 */
final class FeedReader implements StreamCall {

	private static final Logger logger = Loggers.get(FeedReader.class);

	static final long MAX_QUEUED = 1 << 20;

	/**
	 * Once all queues together hold this many bytes, {@link #MIN_QUEUED} replaces
	 * {@link #MAX_QUEUED}. Blocked readers thus cannot take all space from the others.
	 */
	static final long MAX_QUEUED_BY_ALL = 16 << 20;

	private static final long MIN_QUEUED = 16 << 10;

	/** The estimated heap that a chunk or an item needs in addition to its content. */
	private static final int OVERHEAD = 200;

	final FeedRequest request;

	final FeedSelector selector;

	/** Whether the prefixes of the request are complete keys. */
	final boolean singleKey;

	private final SharedFeed feed;

	private final StreamReceiver<FeedChunk> receiver;

	private final Queue<FeedChunk> queue = new ArrayDeque<>(2);

	long history;

	/**
	 * The first revision that has not been queued, or 0 to start with the next change.
	 * Changes for other readers do not update this field, so see {@link #position()}.
	 */
	long next;

	@Nullable FeedGroup group;

	/** Whether a server has confirmed the position, and the first chunk is queued. */
	boolean begun;

	private long queuedBytes;

	private long demand;

	private boolean delivering;

	private boolean over;

	private @Nullable LinkException failure;

	FeedReader(SharedFeed feed, FeedRequest request, boolean singleKey, StreamReceiver<FeedChunk> receiver) {
		this.feed = feed;
		this.request = request;
		this.selector = new FeedSelector(request);
		this.singleKey = singleKey;
		this.receiver = receiver;
		this.history = request.getFromHistory();
		this.next = request.getFromRevision();
	}

	long position() {
		return (this.group != null) ? Math.max(this.next, this.group.next) : this.next;
	}

	/** Returns whether the receiver has handled everything, and waits for more. */
	boolean isIdle() {
		return this.begun && this.demand > 0 && this.queue.isEmpty();
	}

	boolean isFull() {
		return this.queuedBytes >= ((this.feed.queuedBytes < MAX_QUEUED_BY_ALL) ? MAX_QUEUED : MIN_QUEUED);
	}

	/**
	 * Queues a chunk that takes this reader to the given position. The caller must then
	 * call {@link #deliver}.
	 */
	void offer(FeedChunk.Builder part, long newHistory, long newNext) {
		if (!this.begun || newHistory != this.history) {
			part.setHistory(newHistory);
		}
		FeedChunk chunk = part.setReadTo(newNext - 1).build();
		this.queue.add(chunk);
		count(weight(chunk));
		this.history = newHistory;
		this.next = newNext;
		this.begun = true;
	}

	private static long weight(FeedChunk chunk) {
		return chunk.getSerializedSize() + OVERHEAD * (chunk.getItemsCount() + 1L);
	}

	private void count(long bytes) {
		this.queuedBytes += bytes;
		this.feed.queuedBytes += bytes;
	}

	@Override
	public void request(int parts) {
		synchronized (this.feed) {
			this.demand += parts;
		}
		deliver();
	}

	@Override
	public long skippedTo() {
		synchronized (this.feed) {
			return isIdle() ? position() - 1 : 0;
		}
	}

	@Override
	public void cancel() {
		end(null);
	}

	void end(@Nullable LinkException reason) {
		synchronized (this.feed) {
			if (this.over) {
				return;
			}
			this.over = true;
			this.failure = reason;
			// The receiver never sees the dropped chunks, so it must not count as idle.
			this.demand = this.queue.isEmpty() ? this.demand : Long.MIN_VALUE;
			this.queue.clear();
			count(-this.queuedBytes);
			this.feed.remove(this);
		}
		deliver();
	}

	/**
	 * Passes the requested chunks to the receiver, unless another call is already doing
	 * so.
	 */
	void deliver() {
		for (Runnable call = take(false); call != null; call = take(true)) {
			try {
				call.run();
			}
			catch (RuntimeException | Error ex) {
				logger.error("Failed to pass changes to a watch or listener, which may receive no further changes. "
						+ "Other watches and listeners are not affected.", ex);
			}
		}
	}

	private @Nullable Runnable take(boolean continuing) {
		synchronized (this.feed) {
			if (this.delivering && !continuing) {
				return null;
			}
			this.delivering = false;
			LinkException reason = this.failure;
			FeedChunk chunk = (this.demand > 0) ? this.queue.peek() : null;
			Runnable call;
			if (reason != null) {
				call = () -> this.receiver.onFailure(reason);
				this.failure = null;
			}
			else if (chunk != null) {
				call = () -> this.receiver.onNext(chunk);
				this.queue.remove();
				this.demand--;
				count(-weight(chunk));
				this.feed.drained(this);
			}
			else {
				return null;
			}
			this.delivering = true;
			return call;
		}
	}

}
