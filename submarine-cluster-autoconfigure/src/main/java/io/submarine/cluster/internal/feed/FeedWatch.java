package io.submarine.cluster.internal.feed;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.EngineTimer;
import io.submarine.cluster.internal.client.ReplyReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A subscription that a user has opened. It begins when the application has started,
 * continues when the client is started again after a stop, and ends when it is closed or
 * its executor rejects a task.
 */
public abstract class FeedWatch implements FeedListener {

	private static final Logger logger = LoggerFactory.getLogger(FeedWatch.class);

	private static final Duration PAUSE = Duration.ofSeconds(1);

	private final ClusterClient client;

	private final String what;

	private final FeedFilter filter;

	private final Executor executor;

	private final Duration timeout;

	/**
	 * The last revision that was handled; negative until a watch for new changes has
	 * begun. It decreases only when the data is replaced.
	 */
	private volatile long revision;

	/** The data set of that revision; 0 if it is not known. */
	private volatile long dataSet;

	private volatile boolean closed;

	private volatile @Nullable FeedSubscription feed;

	/**
	 * Creates a watch that is not open.
	 * @param client the client
	 * @param what the name of the watch in messages
	 * @param filter the changes to read
	 * @param executor where the listener is called
	 * @param revision the last revision known; negative to read only new changes
	 * @param timeout the time limit of a read
	 */
	protected FeedWatch(ClusterClient client, String what, FeedFilter filter, Executor executor, long revision,
			Duration timeout) {
		this.client = client;
		this.what = what;
		this.filter = filter;
		this.executor = (task) -> {
			try {
				executor.execute(task);
			}
			catch (RejectedExecutionException ex) {
				close();
				throw ex;
			}
		};
		this.revision = revision;
		this.timeout = timeout;
	}

	/**
	 * Begins to read. While the application creates its beans, this returns at once, and
	 * reading begins when the cluster has started.
	 */
	protected final void open() {
		if (!this.client.atStart(this.what, this::openLater)) {
			begin();
		}
	}

	/** Completes when this watch has begun or ended, however long that takes. */
	private CompletableFuture<?> openLater() {
		CompletableFuture<Void> opened = new CompletableFuture<>();
		this.client.watchers().execute(() -> openOnExecutor(opened));
		return opened;
	}

	private void openOnExecutor(CompletableFuture<Void> opened) {
		try {
			this.executor.execute(() -> tryToOpen(opened));
		}
		catch (RejectedExecutionException ex) {
			logger.warn("The executor of {} rejects further tasks: the watch ends", this.what);
			opened.complete(null);
		}
	}

	private void tryToOpen(CompletableFuture<Void> opened) {
		try {
			if (!this.closed) {
				begin();
			}
			opened.complete(null);
		}
		catch (ReadFailedException ex) {
			if (this.closed || this.client.atStart(this.what, this::openLater)) {
				// The client was stopped: the next start opens this watch.
				opened.complete(null);
				return;
			}
			logger.debug("{} has not begun yet", this.what, ex);
			EngineTimer.after(PAUSE, this.client.watchers()).execute(() -> openOnExecutor(opened));
		}
		catch (Throwable ex) {
			logger.error("{} could not be opened and ends", this.what, ex);
			close();
			opened.complete(null);
		}
	}

	private void begin() {
		readPresent();
		if (this.revision < 0) {
			// Found before the watch opens: if the server that opens it chose this,
			// changes made meanwhile would be missed.
			moveTo(ReplyReader.ofRead(this.what, new FeedReader(this.client).end(this.timeout), (end) -> end).await());
		}
		FeedSubscription opened = new FeedReader(this.client).subscribe(this.filter,
				FeedCursor.after(this.revision).in(this.dataSet), this, this.executor);
		this.feed = opened;
		if (this.closed) {
			opened.close();
		}
	}

	/**
	 * Reads the present state, if this watch reports it, and advances to its revision.
	 * Called each time before the feed is read.
	 */
	protected void readPresent() {
	}

	/** Forgets the revisions of the present state, because its data was replaced. */
	protected void forgetPresent() {
	}

	/** Records the data set of the revisions that follow, if it is known. */
	protected final synchronized void enter(long next) {
		if (isOther(next)) {
			this.revision = 0;
			forgetPresent();
		}
		if (next != 0) {
			this.dataSet = next;
		}
	}

	/** Whether the feed still delivers data that was replaced by the present state. */
	protected final boolean isFeedReplaced() {
		FeedSubscription subscription = this.feed;
		return subscription != null && subscription.isOpen() && isOther(subscription.cursor().dataSet());
	}

	private boolean isOther(long other) {
		return other != 0 && this.dataSet != 0 && other != this.dataSet;
	}

	private void moveTo(FeedCursor cursor) {
		enter(cursor.dataSet());
		advance(cursor.nextRevision() - 1);
	}

	/** Records that all changes up to a revision were handled. */
	protected final synchronized void advance(long handled) {
		this.revision = Math.max(this.revision, handled);
	}

	protected final boolean isClosed() {
		return this.closed;
	}

	@Override
	public final void onReplaced(FeedGap gap, FeedCursor cursor) {
		synchronized (this) {
			this.dataSet = cursor.dataSet();
			this.revision = gap.toRevision();
			forgetPresent();
		}
		onGap(gap);
	}

	@Override
	public void onEnd(FeedCursor cursor) {
		moveTo(cursor);
		if (!this.closed && !this.client.atStart(this.what, this::openLater)) {
			var unused = openLater();
		}
	}

	/**
	 * Returns the last revision that was handled.
	 * @return the revision; 0 before the watch has begun
	 */
	public final long revision() {
		FeedSubscription subscription = this.feed;
		FeedCursor read = (subscription != null && !this.closed) ? subscription.cursor() : null;
		return Math.max((read != null && !isOther(read.dataSet())) ? read.nextRevision() - 1 : 0, this.revision);
	}

	/** Ends this watch. The listener does not get further changes. */
	public final void close() {
		if (!this.closed) {
			advance(revision());
			this.closed = true;
		}
		FeedSubscription subscription = this.feed;
		if (subscription != null) {
			subscription.close();
		}
	}

}
