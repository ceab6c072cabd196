package io.submarine.cluster.internal.client.feed;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.support.concurrent.BackOff;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a {@link Reader} up to date by reading its starting point (such as the current
 * entries) and then subscribing to the change feed from that position. Both steps are
 * repeated when the client is restarted, and when the reader requests it, for example
 * after a gap in the change feed. A failed read is retried with back-off, without
 * blocking a thread between attempts.
 * <p>
 * The reader is called on the given executor, one call at a time. The follower stops
 * permanently when {@link #stop} is called or when the executor rejects a task. This
 * class is thread-safe.
 */
public final class FeedFollower {

	private static final Logger logger = Loggers.get(FeedFollower.class);

	private static final Duration MIN_PAUSE = Duration.ofMillis(100);

	private static final Duration MAX_BACK_OFF = Duration.ofSeconds(1);

	private final ClusterClient client;

	private final String what;

	private final Executor executor;

	private final Reader reader;

	private final BackOff backOff;

	// The next two fields are written while holding the lock on "this". The reader is
	// never called while that lock is held.

	private volatile @Nullable Round round;

	private volatile boolean stopped;

	/**
	 * Creates a follower without starting it.
	 * @param what a description of the reader for log and exception messages
	 * @param executor the executor for the reader. Engine threads submit the tasks, so
	 * the executor must neither block nor run a task on the submitting thread
	 */
	public FeedFollower(ClusterClient client, String what, Executor executor, Reader reader) {
		this.client = client;
		this.what = what;
		this.executor = executor;
		this.reader = reader;
		this.backOff = new BackOff(MAX_BACK_OFF, client.scheduler().newRandom());
	}

	/**
	 * Starts following the change feed in the background. If the first read implicitly
	 * starts the client and the client fails to start, this method throws that exception.
	 * @return a future without a timeout that completes when the subscription has been
	 * opened, or when the client or this follower has stopped
	 */
	public CompletableFuture<Void> start() {
		Round next = nextRound();
		next.read();
		return next.begun;
	}

	/**
	 * Starts following the change feed synchronously. Reads the starting point once,
	 * without the follower's retries, and applies it on the calling thread.
	 * @throws io.submarine.cluster.ReadFailedException if the starting point cannot be
	 * read
	 */
	public void startAndWait() {
		Round next = nextRound();
		next.follow(ReplyReader.ofRead(this.what, this.reader.read(), (start) -> start).await());
	}

	/**
	 * Closes the current subscription and, after the given pause, reads a new starting
	 * point and subscribes again. Called by the reader.
	 */
	public void restart(Duration pause) {
		nextRound().readAfter(pause);
	}

	/**
	 * Stops this follower permanently. This method does not wait, so a reader callback
	 * that is already in progress runs to completion.
	 */
	public void stop() {
		Round last;
		synchronized (this) {
			this.stopped = true;
			last = this.round;
		}
		if (last != null) {
			last.end();
		}
	}

	public boolean isStopped() {
		return this.stopped;
	}

	/**
	 * Returns the position before which the reader has handled all changes, or
	 * {@code null} if there is currently no subscription to the change feed.
	 */
	public @Nullable FeedCursor cursor() {
		Round present = this.round;
		FeedSubscription subscription = (present != null && !this.stopped) ? present.subscription : null;
		return (subscription != null) ? subscription.cursor() : null;
	}

	private Round nextRound() {
		Round next = new Round();
		Round last;
		synchronized (this) {
			last = this.round;
			this.round = next;
		}
		if (last != null) {
			last.end();
		}
		return next;
	}

	private void execute(Runnable task) {
		try {
			this.executor.execute(task);
		}
		catch (RejectedExecutionException ex) {
			if (!this.stopped) {
				logger.warn("Stopped reading the change feed for {} because its executor rejected a task", this.what);
			}
			stop();
		}
	}

	private boolean awaitClientStart() {
		return this.client.atStart(this.what, this::start);
	}

	/**
	 * One cycle of reading a starting point and subscribing to the change feed from
	 * there. Each start or restart of the follower creates a new round and ends the
	 * previous round.
	 */
	private final class Round {

		private final CompletableFuture<Void> begun = new CompletableFuture<>();

		private volatile @Nullable FeedSubscription subscription;

		private boolean isOver() {
			return FeedFollower.this.stopped || FeedFollower.this.round != this;
		}

		void end() {
			FeedSubscription open = this.subscription;
			if (open != null) {
				open.close();
			}
			this.begun.complete(null);
		}

		void readAfter(Duration pause) {
			FeedFollower.this.client.scheduler()
				.schedule(() -> Callbacks.guard(this::read, this::failed), pause, FeedFollower.this::execute);
		}

		void read() {
			if (isOver()) {
				end();
				return;
			}
			var _ = FeedFollower.this.reader.read().whenComplete(Callbacks.logged((found, failure) -> execute(() -> {
				if (failure != null) {
					failed(Callbacks.unwrap(failure));
				}
				else {
					Callbacks.guard(() -> follow(found), this::failed);
				}
			})));
		}

		void follow(Start start) {
			if (!isOver()) {
				FeedCursor cursor = start.apply();
				FeedFollower.this.backOff.succeeded();
				if (!isOver()) {
					subscribe(cursor);
				}
			}
			this.begun.complete(null);
		}

		private void subscribe(FeedCursor cursor) {
			FeedSubscription created = new FeedSubscription(cursor, FeedFollower.this.reader, this::subscriptionEnded,
					FeedFollower.this::execute);
			// Store the subscription before starting it. The reader may end this round
			// while handling the first item, and end() must then be able to close the
			// subscription.
			this.subscription = created;
			if (isOver()) {
				created.close();
			}
			else {
				created.start(FeedFollower.this.client, FeedFollower.this.reader.filter());
			}
		}

		private void failed(Throwable failure) {
			if (!isOver()) {
				this.subscription = null;
				FeedFollower.this.reader.onReadFailed(failure);
			}
			boolean mayWait = FeedFollower.this.reader.waitsForApplication() || !FeedFollower.this.client.isRunning();
			if (isOver() || (mayWait && awaitClientStart())) {
				end();
				return;
			}
			logger.debug("Could not read the starting point in the change feed for {}. The read will be retried.",
					FeedFollower.this.what, failure);
			long now = FeedFollower.this.client.scheduler().clock().nanoTime();
			readAfter(MIN_PAUSE.plusNanos(FeedFollower.this.backOff.pause(now)));
		}

		private void subscriptionEnded() {
			this.subscription = null;
			if (!isOver() && !awaitClientStart()) {
				restart(MIN_PAUSE);
			}
		}

	}

	/**
	 * A consumer of the change feed that also provides its own starting point. After
	 * {@link #onEnd}, the follower calls {@link #read} again to obtain a new starting
	 * point.
	 */
	public interface Reader extends FeedListener {

		/**
		 * Returns the filter that selects the changes to read.
		 */
		FeedFilter filter();

		/**
		 * Reads the starting point, such as the current entries or the end of the change
		 * feed. This method must not block.
		 */
		CompletableFuture<Start> read();

		/**
		 * Returns whether a failed read is retried only after the application has
		 * explicitly started the client. If {@code false}, the read is also retried while
		 * the client is running because an earlier call started it implicitly.
		 */
		default boolean waitsForApplication() {
			return false;
		}

		/**
		 * Called when the starting point could not be read or applied. The follower tries
		 * again unless this method stops the follower.
		 */
		default void onReadFailed(Throwable failure) {
		}

	}

	/**
	 * A starting point that has been read but not yet passed to the reader.
	 */
	@FunctionalInterface
	public interface Start {

		/**
		 * Passes the starting point to the reader and returns the position from which to
		 * read the change feed. This method may block.
		 */
		FeedCursor apply();

	}

}
