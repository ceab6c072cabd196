package io.submarine.cluster.internal.event;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.internal.client.feed.EventPublished;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.client.feed.FeedEnd;
import io.submarine.cluster.internal.client.feed.FeedFilter;
import io.submarine.cluster.internal.client.feed.FeedFollower;
import io.submarine.cluster.internal.client.feed.FeedFollower.Start;
import io.submarine.cluster.internal.event.EventDelivery.StopSignal;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.support.concurrent.BoundedPool;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs one listener from the time it is started until it is stopped. Determines the
 * listener's position and then reads the change feed from that position. The work runs on
 * a single dedicated thread, which terminates when idle and is recreated on demand.
 * {@link #awaitEnd} is the only method that blocks its caller.
 */
final class ListenerRun implements FeedFollower.Reader {

	private static final Logger logger = Loggers.get(ClusterEventListener.class);

	private static final Duration IDLE = Duration.ofSeconds(10);

	private static final Duration AFTER_ERROR = Duration.ofSeconds(2);

	private static final Duration AFTER_INTERRUPT = Duration.ofSeconds(1);

	private final String listener;

	private final ClusterEventTemplate events;

	private final ListenerPosition position;

	private final EventDelivery delivery;

	private final ExecutorService executor;

	private final StopSignal stop = new StopSignal();

	private final CompletableFuture<Void> positioned = new CompletableFuture<>();

	/**
	 * The listener's thread while it is running a task, otherwise null.
	 */
	private volatile @Nullable Thread busy;

	private final FeedFollower follower;

	private volatile boolean begun;

	ListenerRun(String listener, ClusterEventTemplate events, ListenerPosition position, EventDelivery delivery,
			Consumer<ListenerRun> ended) {
		this(listener, events, position, delivery, ended,
				(terminated) -> newExecutor(listener, events.settings.virtualThreads(), terminated));
	}

	/**
	 * Creates a run with a custom executor, so that a simulation can replace the
	 * listener's thread.
	 * @param executors creates an executor that runs the given task when it terminates
	 */
	ListenerRun(String listener, ClusterEventTemplate events, ListenerPosition position, EventDelivery delivery,
			Consumer<ListenerRun> ended, Function<Runnable, ExecutorService> executors) {
		this.listener = listener;
		this.events = events;
		this.position = position;
		this.delivery = delivery;
		this.executor = executors.apply(() -> {
			position.save();
			ended.accept(this);
		});
		this.follower = new FeedFollower(events.client, "listener '%s'".formatted(listener),
				(task) -> execute(() -> readPart(task)), this);
	}

	private static ExecutorService newExecutor(String listener, boolean virtual, Runnable onTerminated) {
		return new BoundedPool(threads("cluster-listener-" + listener, virtual), 1, IDLE, Integer.MAX_VALUE,
				new ThreadPoolExecutor.AbortPolicy()) {
			@Override
			protected void terminated() {
				onTerminated.run();
			}
		};
	}

	private static ThreadFactory threads(String name, boolean virtual) {
		if (virtual) {
			return Thread.ofVirtual().name(name + "-", 0).factory();
		}
		return DaemonThreads.forApplication(name);
	}

	private void execute(Runnable task) {
		this.executor.execute(() -> {
			this.busy = Thread.currentThread();
			try {
				task.run();
			}
			finally {
				this.busy = null;
			}
		});
	}

	void begin() {
		var _ = this.follower.start();
	}

	@Override
	public FeedFilter filter() {
		return this.events.filter();
	}

	/**
	 * Determines where to start reading the change feed. A listener with a known position
	 * starts immediately, without waiting for a quorum. This is safe because everything
	 * that a server has applied is committed. A new listener starts where the change feed
	 * ended at {@link ListenerPosition#neededSince}, or else at the current end.
	 */
	@Override
	public CompletableFuture<Start> read() {
		if (this.begun) {
			return findStart();
		}
		this.begun = true;
		return CompletableFuture.supplyAsync(this.position::resume, this::execute)
			.thenCompose((known) -> known ? CompletableFuture.completedFuture(this::startAtPosition) : findStart());
	}

	private CompletableFuture<Start> findStart() {
		Long since = this.position.neededSince;
		Duration timeout = this.events.settings.timeout();
		return ((since != null && this.position.next() == 0) ? FeedEnd.findAt(this.events.client, since, timeout)
				: FeedEnd.find(this.events.client, timeout))
			.thenApply((end) -> () -> startAt(end));
	}

	private FeedCursor startAt(FeedCursor end) {
		FeedGap gap = this.position.begin(end);
		if (gap != null) {
			this.positioned.complete(null);
			onReplaced(gap, end);
		}
		// If the listener was stopped while it was being notified of the gap, its
		// position is still unknown.
		return this.stop.isGiven() ? end : startAtPosition();
	}

	private FeedCursor startAtPosition() {
		this.positioned.complete(null);
		return this.position.cursor();
	}

	/**
	 * Runs a task of the change feed follower and then advances the position to the
	 * follower's cursor. This moves the position past changes that are not delivered to
	 * this listener.
	 */
	private void readPart(Runnable task) {
		task.run();
		FeedCursor read = this.follower.cursor();
		if (read != null && !this.stop.isGiven()) {
			this.position.moveTo(read);
		}
	}

	@Override
	public void onItems(List<FeedItem> items) {
		for (FeedItem item : items) {
			// Skip items before the position. If the listener was stopped partway
			// through a transaction, the change feed delivers the whole transaction
			// again.
			if (item.getRevision() >= this.position.next()) {
				this.position.moveTo(item.getRevision());
				if (this.stop.isGiven() || !deliver(item)) {
					return;
				}
				this.position.moveTo(item.getRevision() + 1);
			}
		}
	}

	private boolean deliver(FeedItem item) {
		if (item.hasEvent()) {
			return this.delivery.deliver(EventPublished.of(item), this.stop);
		}
		FeedGap gap = PublisherMarker.gapOf(item);
		return gap == null || this.delivery.deliver(gap, this.stop);
	}

	@Override
	public void onGap(FeedGap gap) {
		if (this.delivery.deliver(gap, this.stop)) {
			this.position.moveTo(gap.toRevision() + 1);
		}
	}

	@Override
	public void onReplaced(FeedGap gap, FeedCursor cursor) {
		if (this.delivery.deliver(gap, this.stop)) {
			this.position.restart(cursor);
		}
	}

	@Override
	public void onError(Throwable error, FeedCursor cursor) {
		logger.error("Listener '{}' failed to read events from the change feed and will retry from revision {}",
				this.listener, this.position.next(), error);
		this.position.save();
		this.follower.restart(AFTER_ERROR);
	}

	/**
	 * Saves the position when the cluster client has stopped. The listener stays active
	 * because the client may be restarted.
	 */
	@Override
	public void onEnd(FeedCursor cursor) {
		if (!this.stop.isGiven()) {
			logger.info("Listener '{}' is paused until the application context is restarted", this.listener);
			this.position.save();
		}
	}

	/**
	 * Returns a future that completes when the listener's starting position is known.
	 * Every event that is published after that point is delivered.
	 */
	CompletableFuture<Void> positioned() {
		return this.positioned;
	}

	boolean isStopping() {
		return this.stop.isGiven();
	}

	boolean isIdle() {
		return this.follower.cursor() != null && this.busy == null;
	}

	boolean isOwnThread() {
		return Thread.currentThread() == this.busy;
	}

	/**
	 * Performs the first phase of stopping the listener, without blocking. No new
	 * listener call starts afterward.
	 */
	void halt() {
		// Stop the follower first. If it were still running when the stop signal is
		// given, it could subscribe at the end of the change feed.
		this.follower.stop();
		this.stop.give();
		this.executor.shutdown();
		this.positioned.cancel(false);
	}

	/**
	 * Performs the second phase of stopping the listener. Waits for the call in progress,
	 * and interrupts it if it does not return within the given time.
	 */
	void awaitEnd(Duration limit) {
		try {
			if (!this.executor.awaitTermination(limit.toNanos(), TimeUnit.NANOSECONDS)) {
				logger.warn("Listener '{}' was asked to stop but is still handling an event after a wait of {}. Its "
						+ "thread is being interrupted, and the event will be redelivered when the listener is "
						+ "next started.", this.listener, limit);
				this.executor.shutdownNow();
				if (!this.executor.awaitTermination(AFTER_INTERRUPT.toNanos(), TimeUnit.NANOSECONDS)) {
					logger.warn("Listener '{}' did not respond to the interrupt. Its thread keeps running until the "
							+ "listener method returns.", this.listener);
				}
			}
		}
		catch (InterruptedException ex) {
			this.executor.shutdownNow();
			Thread.currentThread().interrupt();
		}
	}

}
