package io.submarine.cluster.internal.client.feed;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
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
public final class FeedSubscription implements AutoCloseable {

	private static final Logger logger = Loggers.get(FeedSubscription.class);

	private static final Duration RETRY = Duration.ofSeconds(2);

	private final FeedListener listener;

	/** Runs after the listener's {@code onEnd}, even if that method throws. */
	private final Runnable afterEnd;

	private final Executor executor;

	private final Executor fallback;

	private final AtomicReference<FeedCursor> cursor;

	/**
	 * Whether {@link #close} has been called. The listener receives no further calls, not
	 * even {@code onEnd}.
	 */
	private volatile boolean closed;

	/**
	 * Whether reading has ended because the client stopped or the executor rejected a
	 * task. The listener is notified through {@code onEnd}.
	 */
	private volatile boolean ended;

	private volatile @Nullable StreamCall call;

	/**
	 * Creates a subscription without starting it.
	 * @param cursor the position at which to start reading
	 * @param listener the listener that receives the changes
	 * @param executor the executor on which the listener is called
	 * @param fallback the executor to use if {@code executor} rejects the final
	 * {@code onEnd} call, or if it runs tasks on the submitting thread, which may be an
	 * internal thread that must not block
	 */
	FeedSubscription(FeedCursor cursor, FeedListener listener, Runnable afterEnd, Executor executor,
			Executor fallback) {
		this.cursor = new AtomicReference<>(cursor);
		this.listener = listener;
		this.afterEnd = afterEnd;
		this.fallback = fallback;
		this.executor = new SerialExecutor(neverOnCaller(executor, fallback));
	}

	/**
	 * Wraps an executor so that tasks never run on the submitting thread. If the executor
	 * tries to run a task directly on that thread, the task is passed to the fallback
	 * executor instead.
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

	void start(ClusterClient client, FeedFilter filter) {
		FeedRequest request = filter.request(cursor());
		Receiver receiver = new Receiver(client.scheduler());
		StreamCall opened = filter.singleKey() ? client.feedOfKey(request, receiver) : client.feed(request, receiver);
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
	 * @return {@code false} if this subscription has been closed, the client has stopped,
	 * or the executor has rejected a task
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
		cancel();
	}

	private void cancel() {
		StreamCall opened = this.call;
		if (opened != null) {
			opened.cancel();
		}
	}

	private void handle(FeedChunk chunk, List<List<FeedItem>> commands) {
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
		for (List<FeedItem> items : commands) {
			if (!isOpen()) {
				return;
			}
			call(() -> this.listener.onItems(items));
			this.cursor.set(FeedCursor.after(items.get(items.size() - 1).revision()).in(history));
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

	private void end(Executor lastCall) {
		if (!isOpen()) {
			return;
		}
		this.ended = true;
		cancel();
		Runnable last = () -> {
			if (!this.closed) {
				call(() -> this.listener.onEnd(cursor()));
				call(this.afterEnd);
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

		private final Scheduler scheduler;

		Receiver(Scheduler scheduler) {
			this.scheduler = scheduler;
		}

		/**
		 * Decodes and handles a chunk. A failure, typically an exhausted heap, is
		 * retried, because the next chunk is requested only after this one has been
		 * handled.
		 */
		private void decode(FeedChunk chunk) {
			if (!isOpen()) {
				return;
			}
			List<List<FeedItem>> commands;
			try {
				commands = FeedDecoder.commands(chunk.getItemsList());
			}
			catch (RuntimeException | Error ex) {
				this.scheduler.schedule(() -> onNext(chunk), RETRY, Runnable::run);
				logger.error("Failed to decode the change feed at {}. No changes are delivered until a retry succeeds.",
						cursor(), ex);
				return;
			}
			handle(chunk, commands);
		}

		@Override
		public void onNext(FeedChunk chunk) {
			try {
				FeedSubscription.this.executor.execute(() -> decode(chunk));
			}
			catch (RejectedExecutionException ex) {
				if (isOpen()) {
					logger.warn("Stopped reading the change feed at {} because the listener's executor rejected a task",
							cursor());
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
