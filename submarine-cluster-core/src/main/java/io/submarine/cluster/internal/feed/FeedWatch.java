package io.submarine.cluster.internal.feed;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.feed.FeedFollower.Start;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A subscription that a user has opened. It begins when the application has started,
 * continues when the client is started again after a stop, and ends when it is closed or
 * its executor rejects a task.
 */
public abstract class FeedWatch implements FeedFollower.Reader {

	private static final Logger logger = LoggerFactory.getLogger(FeedWatch.class);

	/** One read fails with each server that is lost. */
	private static final int FAILURES_TO_WARN = 2;

	private final ClusterClient client;

	private final String what;

	private final FeedFilter filter;

	private final FeedFollower follower;

	private final Duration timeout;

	/**
	 * The last revision that was handled; negative until a watch for new changes has
	 * begun. It decreases only when the data is replaced.
	 */
	private volatile long revision;

	/** The data set of that revision; 0 if it is not known. */
	private volatile long dataSet;

	private volatile boolean begun;

	private final AtomicInteger failedReads = new AtomicInteger();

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
		this.follower = new FeedFollower(client, what, (task) -> {
			try {
				executor.execute(task);
			}
			catch (RejectedExecutionException ex) {
				if (!isClosed()) {
					logger.warn("The executor of {} has rejected a task, so this watch ends at revision {}: {}", what,
							revision(), ex.getMessage());
				}
				close();
				throw ex;
			}
		}, this);
		this.revision = revision;
		this.timeout = timeout;
	}

	/**
	 * Begins to read. While the application creates its beans, this returns at once, and
	 * reading begins when the cluster has started.
	 */
	protected final void open() {
		if (!this.client.atStart(this.what, this.follower::start)) {
			this.follower.startAndWait();
		}
		else if (this.client.isStopped()) {
			logger.warn(
					"The application context is stopped or closed, so {} gets no changes unless it is started again",
					this.what);
		}
	}

	@Override
	public final FeedFilter filter() {
		return this.filter;
	}

	@Override
	public final CompletableFuture<Start> read() {
		CompletableFuture<Runnable> present = readPresent();
		if (present == null && this.revision < 0) {
			// Found before the feed is read: if its server chose the position, changes
			// made meanwhile would be missed.
			present = FeedEnd.find(this.client, this.timeout).thenApply((end) -> () -> moveTo(end));
		}
		return (present != null) ? present.thenApply(this::startAfter)
				: CompletableFuture.completedFuture(startAfter(() -> {
				}));
	}

	private Start startAfter(Runnable report) {
		return () -> {
			this.failedReads.set(0);
			report.run();
			this.begun = true;
			return FeedCursor.after(Math.max(0, this.revision)).in(this.dataSet);
		};
	}

	@Override
	public final void onReadFailed(Throwable failure) {
		if (failure instanceof ReadFailedException) {
			// Otherwise the log has the status of the cluster and its reason.
			if (this.client.view().status() == ClusterStatus.AVAILABLE
					&& this.failedReads.incrementAndGet() == FAILURES_TO_WARN) {
				logger.warn(
						"{} gets no changes, because it cannot read where to begin, and keeps trying: {}. For many entries, raise submarine.cluster.operation-timeout",
						this.what, failure.getMessage());
			}
			return;
		}
		logger.error("{} could not {} and ends", this.what, this.begun ? "continue" : "be opened", failure);
		close();
	}

	@Override
	public final boolean waitsForApplication() {
		return true;
	}

	/**
	 * Reads the present state. Called each time before the feed is read.
	 * @return reports the state and advances to its revision; null if this watch reports
	 * only changes
	 */
	protected @Nullable CompletableFuture<Runnable> readPresent() {
		return null;
	}

	/** Reads the present state again, and the feed from there. */
	protected final void restart() {
		if (this.revision > 0) {
			// Otherwise nothing of this data was reported, wherever the feed is.
			advance(revision());
		}
		this.follower.restart(Duration.ZERO);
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
		return this.follower.isStopped();
	}

	@Override
	public final void onReplaced(FeedGap gap, FeedCursor cursor) {
		synchronized (this) {
			this.dataSet = cursor.dataSet();
			this.revision = 0;
			forgetPresent();
		}
		onGap(gap);
	}

	@Override
	public void onEnd(FeedCursor cursor) {
		moveTo(cursor);
	}

	/**
	 * Returns the last revision that was handled.
	 * @return the revision; 0 before the watch has begun
	 */
	public final long revision() {
		FeedCursor read = this.follower.cursor();
		return Math.max((read != null && !isOther(read.dataSet())) ? read.nextRevision() - 1 : 0, this.revision);
	}

	/** Ends this watch. The listener does not get further changes. */
	public final void close() {
		advance(revision());
		this.follower.stop();
	}

}
