package io.submarine.cluster.internal.feed;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.concurrent.SerialExecutor;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the feed for one listener until it is closed or the client stops. When a server
 * is lost, reading continues at another one, and no change is left out or repeated.
 * Thread-safe.
 * <p>
 * The next chunk is requested when the listener has handled the last one, so a slow
 * listener keeps only one chunk in memory.
 */
public final class FeedSubscription implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(FeedSubscription.class);

	private final FeedListener listener;

	private final Executor executor;

	private final Executor fallback;

	private volatile FeedCursor cursor;

	/** Closed by its owner: the listener is not called again. */
	private volatile boolean closed;

	/**
	 * The client has stopped, or the executor rejected a task: the listener learns it.
	 */
	private volatile boolean ended;

	private volatile @Nullable StreamCall call;

	/**
	 * Creates a subscription that does not read yet.
	 * @param cursor the position to begin at
	 * @param listener receives what is read
	 * @param executor where the listener is called
	 * @param fallback where the listener is called if the executor rejects the last task,
	 * or runs tasks on the thread that submits them, which may belong to the engine
	 */
	FeedSubscription(FeedCursor cursor, FeedListener listener, Executor executor, Executor fallback) {
		this.cursor = cursor;
		this.listener = listener;
		this.fallback = fallback;
		this.executor = new SerialExecutor(neverOnCaller(executor, fallback));
	}

	/**
	 * Hands a task to the fallback if the executor would run it on the calling thread.
	 */
	static Executor neverOnCaller(Executor executor, Executor fallback) {
		return (task) -> {
			Thread caller = Thread.currentThread();
			AtomicBoolean submitting = new AtomicBoolean(true);
			executor.execute(() -> {
				if (Thread.currentThread() == caller && submitting.get()) {
					fallback.execute(task);
				}
				else {
					task.run();
				}
			});
			submitting.set(false);
		};
	}

	void start(ClusterClient client, FeedRequest request) {
		StreamCall opened = client.feed(request, new Receiver());
		this.call = opened;
		if (isOpen()) {
			opened.request(1);
		}
		else {
			opened.cancel();
		}
	}

	/**
	 * Returns the position of this subscription: the listener has handled everything
	 * before it. A new subscription can continue from there, also in another process.
	 * @return the cursor
	 */
	public FeedCursor cursor() {
		return this.cursor;
	}

	/**
	 * Returns whether the listener may be called again.
	 * @return false once this is closed or the client has stopped
	 */
	public boolean isOpen() {
		return !this.closed && !this.ended;
	}

	/**
	 * Ends reading. Does not wait, so it may be called anywhere, also with locks held.
	 * <p>
	 * When the listener itself calls this, it is not called again, not even with the rest
	 * of a transaction. When another thread calls this, a call of the listener that is in
	 * progress or about to begin runs to its end, and none follows it.
	 */
	@Override
	public void close() {
		this.closed = true;
		cancel();
	}

	private void cancel() {
		StreamCall opened = this.call;
		if (opened != null) {
			opened.cancel();
		}
	}

	private void handle(FeedChunk chunk) {
		long dataSet = (chunk.getDataSet() != 0) ? chunk.getDataSet() : this.cursor.dataSet();
		if (isOpen() && chunk.hasGap()) {
			FeedGap gap = new FeedGap(chunk.getGap().getFromRevision(), chunk.getGap().getToRevision());
			FeedCursor after = FeedCursor.after(gap.toRevision()).in(dataSet);
			if (chunk.getGap().getReplaced()) {
				// The listener must not find a position of the old data any more.
				this.cursor = after;
				call(() -> this.listener.onReplaced(gap, after));
			}
			else {
				call(() -> this.listener.onGap(gap));
				this.cursor = after;
			}
		}
		for (List<FeedItem> items : FeedDecoder.commands(chunk.getItemsList())) {
			if (!isOpen()) {
				return;
			}
			call(() -> this.listener.onItems(items));
			this.cursor = FeedCursor.after(items.get(items.size() - 1).revision()).in(dataSet);
		}
		StreamCall opened = this.call;
		if (isOpen() && opened != null) {
			this.cursor = FeedCursor.after(chunk.getReadTo()).in(dataSet);
			opened.request(1);
		}
	}

	// Nothing that a listener throws may end reading, not even an Error such as a missing
	// class.
	private void call(Runnable method) {
		try {
			method.run();
		}
		catch (Throwable ex) {
			try {
				this.listener.onError(ex, this.cursor);
			}
			catch (Throwable inHandler) {
				inHandler.addSuppressed(ex);
				logger.error("A feed listener failed at {}, and so did its error handler. Reading continues after that",
						this.cursor, inHandler);
			}
		}
	}

	private void end(Executor lastCall) {
		if (!isOpen()) {
			return;
		}
		this.ended = true;
		cancel();
		Runnable last = () -> {
			if (!this.closed) {
				call(() -> this.listener.onEnd(this.cursor));
			}
		};
		try {
			lastCall.execute(last);
		}
		catch (RejectedExecutionException ex) {
			this.fallback.execute(last);
		}
	}

	private final class Receiver implements StreamReceiver<FeedChunk> {

		@Override
		public void onNext(FeedChunk chunk) {
			try {
				FeedSubscription.this.executor.execute(() -> handle(chunk));
			}
			catch (RejectedExecutionException ex) {
				if (isOpen()) {
					logger.warn("The executor of a feed listener rejects further tasks: reading ends at {}",
							FeedSubscription.this.cursor);
				}
				end(FeedSubscription.this.fallback);
			}
		}

		@Override
		public void onEnd() {
			end(FeedSubscription.this.executor);
		}

		@Override
		public void onFailure(LinkException failure) {
			end(FeedSubscription.this.executor);
		}

	}

}
