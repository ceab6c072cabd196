package io.submarine.cluster.internal.feed;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.concurrent.BackOff;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a reader up to date: reads its starting point, then follows the feed from there.
 * It does both again when the client is started after a stop, and when the reader asks
 * for it, as after a gap. A read that fails is repeated. No thread waits meanwhile.
 * <p>
 * The reader is called on its executor, one call at a time. Following ends for good with
 * {@link #stop}, or when that executor rejects a task. Thread-safe.
 */
public final class FeedFollower {

	private static final Logger logger = LoggerFactory.getLogger(FeedFollower.class);

	private static final Duration MIN_PAUSE = Duration.ofMillis(100);

	private static final Duration MAX_BACK_OFF = Duration.ofSeconds(1);

	private final ClusterClient client;

	private final String what;

	private final Executor executor;

	private final Reader reader;

	private final BackOff backOff;

	// These two are written with the lock on "this", under which no reader is called.

	private volatile @Nullable Round round;

	private volatile boolean stopped;

	/**
	 * Creates a follower that is not started.
	 * @param what the reader's name in messages
	 */
	public FeedFollower(ClusterClient client, String what, Executor executor, Reader reader) {
		this.client = client;
		this.what = what;
		this.executor = executor;
		this.reader = reader;
		this.backOff = new BackOff(MAX_BACK_OFF, client.scheduler().newRandom());
	}

	/**
	 * Begins in the background. If this starts the client, a failure of that is thrown.
	 * @return completes when the feed is followed, the client has stopped or this has,
	 * however long that takes
	 */
	public CompletableFuture<Void> start() {
		Round next = nextRound();
		next.read();
		return next.begun;
	}

	/**
	 * Makes one attempt to begin, and applies the starting point on this thread.
	 * @throws io.submarine.cluster.ReadFailedException if that cannot be read
	 */
	public void startAndWait() {
		Round next = nextRound();
		next.follow(ReplyReader.ofRead(this.what, this.reader.read(), (start) -> start).await());
	}

	/** Leaves the feed, and begins again after a pause. Called by the reader. */
	public void restart(Duration pause) {
		nextRound().readAfter(pause);
	}

	/** Does not wait: a call of the reader that is in progress runs to its end. */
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
	 * The position before which the reader has handled everything; null while the feed is
	 * not followed.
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

	private boolean awaitClientStart() {
		return this.client.atStart(this.what, this::start);
	}

	/** One starting point and the subscription that follows it. */
	private final class Round implements FeedListener {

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
			// The reader's executor may block, which the scheduler's thread must not.
			ClusterClient client = FeedFollower.this.client;
			client.scheduler().schedule(() -> execute(this::readAgain), pause, client.callbacks());
		}

		void read() {
			if (isOver()) {
				end();
				return;
			}
			var unused = FeedFollower.this.reader.read()
				.whenComplete((found, failure) -> execute(() -> answered(found, failure)));
		}

		private void readAgain() {
			try {
				read();
			}
			catch (RuntimeException ex) {
				failed(ex);
			}
		}

		private void execute(Runnable task) {
			try {
				FeedSubscription.neverOnCaller(FeedFollower.this.executor, FeedFollower.this.client.callbacks())
					.execute(task);
			}
			catch (RejectedExecutionException ex) {
				if (!isOver()) {
					logger.warn("The executor of {} rejects further tasks: reading ends", FeedFollower.this.what);
				}
				stop();
			}
		}

		private void answered(Start start, @Nullable Throwable failure) {
			if (failure != null) {
				Throwable cause = failure.getCause();
				failed((failure instanceof CompletionException && cause != null) ? cause : failure);
				return;
			}
			try {
				follow(start);
			}
			catch (Throwable ex) {
				failed(ex);
			}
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
			ClusterClient client = FeedFollower.this.client;
			FeedSubscription created = new FeedSubscription(cursor, this, FeedFollower.this.executor,
					client.callbacks());
			// Before the first item, whose reader may end this round.
			this.subscription = created;
			if (isOver()) {
				created.close();
			}
			else {
				created.start(client, FeedFollower.this.reader.filter().request(cursor));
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
			logger.debug("{} cannot read its starting point yet", FeedFollower.this.what, failure);
			long now = FeedFollower.this.client.scheduler().clock().nanoTime();
			readAfter(MIN_PAUSE.plusNanos(FeedFollower.this.backOff.pause(now)));
		}

		@Override
		public void onItems(List<FeedItem> items) {
			FeedFollower.this.reader.onItems(items);
		}

		@Override
		public void onGap(FeedGap gap) {
			FeedFollower.this.reader.onGap(gap);
		}

		@Override
		public void onReplaced(FeedGap gap, FeedCursor cursor) {
			FeedFollower.this.reader.onReplaced(gap, cursor);
		}

		@Override
		public void onError(Throwable error, FeedCursor cursor) {
			FeedFollower.this.reader.onError(error, cursor);
		}

		@Override
		public void onEnd(FeedCursor cursor) {
			FeedFollower.this.reader.onEnd(cursor);
			this.subscription = null;
			if (!isOver() && !awaitClientStart()) {
				restart(MIN_PAUSE);
			}
		}

	}

	/**
	 * What follows the feed. After {@link #onEnd}, it is asked for a starting point
	 * again.
	 */
	public interface Reader extends FeedListener {

		/** The changes to read. */
		FeedFilter filter();

		/**
		 * Reads where to begin, such as the present entries or the end of the feed. Does
		 * not block.
		 */
		CompletableFuture<Start> read();

		/**
		 * Whether this reads only after the application has started the client. Others
		 * also use a client that a call has started early.
		 */
		default boolean waitsForApplication() {
			return false;
		}

		/** Reading or applying has failed, and is repeated unless this stops it. */
		default void onReadFailed(Throwable failure) {
		}

	}

	/** A starting point that was read. */
	@FunctionalInterface
	public interface Start {

		/** Hands it to the reader, which may block. Returns where the feed continues. */
		FeedCursor apply();

	}

}
