package io.submarine.cluster.internal.client.feed;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.SerialExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads the change feed for one listener until the subscription is closed or the client
 * stops. If the connection to a server is lost, reading resumes on another server without
 * skipping or duplicating changes. This class is thread-safe.
 * <p>
 * The next chunk of changes is requested only after the listener has handled the previous
 * chunk.
 */
public final class FeedSubscription implements StreamReceiver<FeedChunk>, AutoCloseable {

	private static final Logger logger = Loggers.get(FeedSubscription.class);

	private final FeedListener listener;

	/** Runs after the listener's {@code onEnd}, even if that method throws. */
	private final Runnable afterEnd;

	private final Executor executor;

	private final AtomicReference<FeedCursor> cursor;

	/**
	 * Whether {@link #close} has been called. The listener receives no further calls, not
	 * even {@code onEnd}.
	 */
	private volatile boolean closed;

	/**
	 * Whether reading has ended because the client stopped. The listener is notified
	 * through {@code onEnd}.
	 */
	private volatile boolean ended;

	private volatile @Nullable StreamCall call;

	/**
	 * Creates a subscription without starting it.
	 * @param cursor the position at which to start reading
	 * @param listener the listener that receives the changes
	 * @param executor the executor on which the listener is called, which must neither
	 * throw nor run a task on the submitting thread
	 */
	FeedSubscription(FeedCursor cursor, FeedListener listener, Runnable afterEnd, Executor executor) {
		this.cursor = new AtomicReference<>(cursor);
		this.listener = listener;
		this.afterEnd = afterEnd;
		this.executor = new SerialExecutor(executor);
	}

	void start(ClusterClient client, FeedFilter filter) {
		FeedRequest request = filter.request(cursor());

		StreamCall opened = filter.singleKey() ? client.feedOfKey(request, this) : client.feed(request, this);
		this.call = opened;
		if (isOpen()) {
			opened.request(1);
		}
		else {
			opened.cancel();
		}
	}

	/**
	 * Returns the current position of this subscription. The listener has handled all
	 * changes before this position, so a new subscription can resume from it, even on
	 * another instance.
	 * @return the cursor
	 */
	public FeedCursor cursor() {
		// Changes for other readers do not wake this subscription, so it asks how far
		// they go. The update is repeated if a chunk has been handled in the meantime.
		return this.cursor.updateAndGet((handled) -> {
			StreamCall opened = this.call;
			long skippedTo = (opened != null) ? opened.skippedTo() : 0;
			return (skippedTo >= handled.nextRevision()) ? FeedCursor.after(skippedTo).in(handled.history()) : handled;
		});
	}

	/**
	 * Returns whether the listener may still receive changes.
	 * @return {@code false} if this subscription has been closed or the client has
	 * stopped
	 */
	public boolean isOpen() {
		return !this.closed && !this.ended;
	}

	/**
	 * Stops reading the change feed. This method does not wait, so it is safe to call
	 * from any thread, even while holding locks.
	 * <p>
	 * If the listener itself calls this method, the listener is not called again, not
	 * even with the remaining changes of a transaction. If another thread calls this
	 * method, a listener call that is in progress or about to start runs to completion,
	 * and no further calls follow.
	 */
	@Override
	public void close() {
		this.closed = true;
		StreamCall opened = this.call;
		if (opened != null) {
			opened.cancel();
		}
	}

	private void handle(FeedChunk chunk) {
		long history = (chunk.getHistory() != 0) ? chunk.getHistory() : cursor().history();
		if (isOpen() && chunk.hasGap()) {
			FeedGap gap = new FeedGap(chunk.getGap().getFromRevision(), chunk.getGap().getToRevision(),
					chunk.getGap().getReplaced() ? FeedGap.Cause.DATA_REPLACED : FeedGap.Cause.NOT_RETAINED);
			FeedCursor after = FeedCursor.after(gap.toRevision()).in(history);
			if (chunk.getGap().getReplaced()) {
				// Update the cursor first, so that the listener cannot observe a
				// position that refers to the old data.
				this.cursor.set(after);
				call(() -> this.listener.onReplaced(gap, after));
			}
			else {
				call(() -> this.listener.onGap(gap));
				this.cursor.set(after);
			}
		}
		int first = 0;
		for (int end = 1; end <= chunk.getItemsCount() && isOpen(); end++) {
			FeedItem last = chunk.getItems(end - 1);
			if (!last.getMore() || end == chunk.getItemsCount()) {
				List<FeedItem> ofCommand = chunk.getItemsList().subList(first, end);
				call(() -> this.listener.onItems(ofCommand));
				this.cursor.set(FeedCursor.after(last.getRevision()).in(history));
				first = end;
			}
		}
		StreamCall opened = this.call;
		if (isOpen() && opened != null) {
			this.cursor.set(FeedCursor.after(chunk.getReadTo()).in(history));
			opened.request(1);
		}
	}

	// Catches Throwable because nothing that a listener throws may end the subscription,
	// not even an Error such as NoClassDefFoundError.
	private void call(Runnable method) {
		try {
			method.run();
		}
		catch (Throwable ex) {
			try {
				this.listener.onError(ex, cursor());
			}
			catch (Throwable inHandler) {
				inHandler.addSuppressed(ex);
				logger.error("A change feed listener threw an exception at {}, and its error handler also failed. "
						+ "Reading continues with the next change.", cursor(), inHandler);
			}
		}
	}

	@Override
	public void onNext(FeedChunk chunk) {
		this.executor.execute(() -> handle(chunk));
	}

	@Override
	public void onEnd() {
		this.ended = true;
		this.executor.execute(() -> {
			if (!this.closed) {
				call(() -> this.listener.onEnd(cursor()));
				call(this.afterEnd);
			}
		});
	}

	@Override
	public void onFailure(LinkException failure) {
		onEnd();
	}

}
