package io.submarine.cluster.internal.client.feed;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.feed.FeedFollower.Start;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Pool;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Base class for the watches that application code opens on the change feed. A watch
 * starts reading once the application has started, and resumes if the client is stopped
 * and restarted. The watch stops permanently when it is closed or when its executor
 * rejects a task.
 */
public abstract class FeedWatch implements FeedFollower.Reader {

	private static final Logger logger = Loggers.get(FeedWatch.class);

	/**
	 * The number of failed reads after which a warning is logged. A single failure is
	 * expected whenever a server is lost, so it does not justify a warning.
	 */
	private static final int FAILURES_TO_WARN = 2;

	private static final int MAX_OPEN = 50_000;

	private final ClusterClient client;

	private final String what;

	private final FeedFilter filter;

	private final FeedFollower follower;

	private final Duration timeout;

	/**
	 * The last revision that was handled. For a watch that reads only new changes, the
	 * value is negative until the watch has started. The value decreases only when the
	 * data of the cluster is replaced.
	 */
	private volatile long revision;

	/**
	 * The ID of the history that {@link #revision} belongs to, or 0 if unknown.
	 */
	private volatile long history;

	private volatile boolean begun;

	private final AtomicInteger failedReads = new AtomicInteger();

	private final AtomicBoolean counted = new AtomicBoolean(true);

	/**
	 * Creates a watch without opening it.
	 * @param client the client that reads the change feed
	 * @param what a description of the watch for log and exception messages
	 * @param filter the filter that selects the changes to read
	 * @param executor the executor on which the listener is called
	 * @param revision the last revision that the caller has seen, or a negative value to
	 * read only new changes
	 * @param timeout the timeout for a single read
	 */
	protected FeedWatch(ClusterClient client, String what, FeedFilter filter, Executor executor, long revision,
			Duration timeout) {
		this.client = client;
		this.what = what;
		this.filter = filter;
		this.follower = new FeedFollower(client, what, (executor instanceof Pool) ? executor
				: (task) -> client.callbacks().execute(() -> submit(executor, task)), this);
		this.revision = revision;
		this.timeout = timeout;
	}

	/**
	 * Submits a task to the application's executor. This method runs on a callback
	 * thread, because an executor with a concurrency limit may block the submitting
	 * thread. On an engine thread, that would also stop the renewal of leases.
	 */
	private void submit(Executor executor, Runnable task) {
		AtomicBoolean started = new AtomicBoolean();
		Runnable once = () -> {
			if (started.compareAndSet(false, true)) {
				task.run();
			}
		};
		try {
			executor.execute(once);
		}
		catch (OutOfMemoryError ex) {
			// The executor cannot start a thread, and may or may not have queued the
			// task.
			logger.debug("The executor for {} failed, so the listener runs on a callback thread", this.what, ex);
			once.run();
		}
		catch (RuntimeException | Error ex) {
			if (!isClosed()) {
				logger.warn("The executor for {} rejected a task. The watch is closed at revision {} and will "
						+ "receive no further changes. Cause: {}", this.what, revision(), ex.getMessage());
			}
			close();
		}
	}

	/**
	 * Opens this watch. If the application has already started the client, this method
	 * blocks until the starting point has been read. Otherwise, for example during bean
	 * creation, it returns immediately and reading starts when the cluster has started.
	 */
	protected final void open() {
		try {
			if (this.client.openWatches().incrementAndGet() > MAX_OPEN) {
				throw new NotAppliedException(Reason.LIMIT_EXCEEDED,
						"Could not open %s because this instance has reached the limit of %s watches and event subscriptions. Close those that are no longer needed."
							.formatted(this.what, MAX_OPEN),
						null);
			}
			start();
		}
		catch (RuntimeException | Error ex) {
			close();
			throw ex;
		}
	}

	private void start() {
		if (!this.client.atStart(this.what, () -> this.follower.start().thenRun(this::checkOpened))) {
			this.client.startupWait().await(false);
			this.follower.startAndWait();
			checkOpened();
		}
		else if (this.client.isStopped()) {
			logger.warn("No changes will be delivered for {} because the application context is stopped or "
					+ "closed. Delivery starts only if the context is started again.", this.what);
		}
	}

	/**
	 * Called once, after the starting point has been reported. An exception fails the
	 * call that opens the watch, or the startup of the application. If the startup has
	 * not waited that long, the watch stays open.
	 */
	protected void checkOpened() {
	}

	@Override
	public final FeedFilter filter() {
		return this.filter;
	}

	@Override
	public final CompletableFuture<Start> read() {
		CompletableFuture<Runnable> present = readPresent();
		if (present == null && this.revision < 0) {
			// Determine the end of the change feed before subscribing. If the server
			// chose the position when it received the subscription, changes made in the
			// meantime would be missed.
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
			return FeedCursor.after(Math.max(0, this.revision)).in(this.history);
		};
	}

	@Override
	public final void onReadFailed(Throwable failure) {
		if (failure instanceof ReadFailedException) {
			// Warn only if the cluster is available. Otherwise, the cluster status and
			// the reason for it have already been logged.
			if (this.client.view().status() == ClusterStatus.AVAILABLE
					&& this.failedReads.incrementAndGet() == FAILURES_TO_WARN) {
				logger.warn("No changes are being delivered for {} because the initial read of the watch keeps "
						+ "failing. The read will be retried. If the watch covers many entries, increase "
						+ "submarine.cluster.operation-timeout. Cause: {}", this.what, failure.getMessage());
			}
			return;
		}
		logger.error("Could not {} {}. The watch is closed and will receive no further changes.",
				this.begun ? "resume" : "open", this.what, failure);
		close();
	}

	@Override
	public final boolean waitsForApplication() {
		return true;
	}

	/**
	 * Reads the current state of the watched data. Called each time before the watch
	 * subscribes to the change feed.
	 * @return a future for a task that reports the state to the listener and advances
	 * this watch to the revision of that state, or {@code null} if this watch reports
	 * only changes
	 */
	protected @Nullable CompletableFuture<Runnable> readPresent() {
		return null;
	}

	/**
	 * Reads the current state again and resubscribes to the change feed from the revision
	 * of that state.
	 */
	protected final void restart() {
		if (this.revision > 0) {
			// Record the subscription's progress only if the revision is positive.
			// Otherwise, nothing from this history has been reported yet, regardless of
			// how far the subscription has read.
			advance(revision());
		}
		this.follower.restart(Duration.ZERO);
	}

	/**
	 * Called when the data of the cluster has been replaced. Subclasses must discard any
	 * revisions that they remember from the old data.
	 */
	protected void forgetPresent() {
	}

	/**
	 * Records the ID of the history that subsequent revisions belong to. If the ID
	 * differs from the previously known ID, the remembered revisions are discarded. An ID
	 * of 0 (unknown) is ignored.
	 */
	protected final synchronized void enter(long next) {
		if (isOther(next)) {
			this.revision = 0;
			forgetPresent();
		}
		if (next != 0) {
			this.history = next;
		}
	}

	private boolean isOther(long other) {
		return other != 0 && this.history != 0 && other != this.history;
	}

	private void moveTo(FeedCursor cursor) {
		enter(cursor.history());
		advance(cursor.nextRevision() - 1);
	}

	/**
	 * Records that all changes up to and including the given revision have been handled.
	 */
	protected final synchronized void advance(long handled) {
		this.revision = Math.max(this.revision, handled);
	}

	protected final boolean isClosed() {
		return this.follower.isStopped();
	}

	@Override
	public final void onReplaced(FeedGap gap, FeedCursor cursor) {
		synchronized (this) {
			this.history = cursor.history();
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
	 * @return the revision, or 0 if the watch has not started yet
	 */
	public final long revision() {
		FeedCursor read = this.follower.cursor();
		return Math.max((read != null && !isOther(read.history())) ? read.nextRevision() - 1 : 0, this.revision);
	}

	/**
	 * Closes this watch, so that the listener receives no further changes.
	 */
	public final void close() {
		if (this.counted.getAndSet(false)) {
			this.client.openWatches().decrementAndGet();
		}
		advance(revision());
		this.follower.stop();
		this.client.staleEntries().removeAll(this);
	}

}
