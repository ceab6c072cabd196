package io.submarine.cluster.internal.event;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.internal.concurrent.BoundedPool;
import io.submarine.cluster.internal.concurrent.DaemonThreads;
import io.submarine.cluster.internal.event.EventDelivery.StopSignal;
import io.submarine.cluster.internal.feed.EventPublished;
import io.submarine.cluster.internal.feed.FeedCursor;
import io.submarine.cluster.internal.feed.FeedEnd;
import io.submarine.cluster.internal.feed.FeedFilter;
import io.submarine.cluster.internal.feed.FeedFollower;
import io.submarine.cluster.internal.feed.FeedFollower.Start;
import io.submarine.cluster.internal.feed.FeedItem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.task.VirtualThreadTaskExecutor;

/**
 * One listener between a start and the next stop: finds its position, then reads the feed
 * from there. It uses one thread of its own, which ends while it is idle. Only
 * {@link #awaitEnd} blocks.
 */
final class ListenerRun implements FeedFollower.Reader {

	private static final Logger logger = LoggerFactory.getLogger(ClusterEventListener.class);

	private static final Duration IDLE = Duration.ofSeconds(10);

	private static final Duration AFTER_ERROR = Duration.ofSeconds(2);

	private static final Duration AFTER_INTERRUPT = Duration.ofSeconds(1);

	private final String listener;

	private final ClusterEventTemplate events;

	private final ListenerPosition position;

	private final EventDelivery delivery;

	private final ThreadPoolExecutor executor;

	private final StopSignal stop = new StopSignal();

	private final CompletableFuture<Void> positioned = new CompletableFuture<>();

	/** The listener's thread while it has something to do. */
	private volatile @Nullable Thread busy;

	private final FeedFollower follower;

	private volatile boolean begun;

	ListenerRun(String listener, ClusterEventTemplate events, ListenerPosition position, EventDelivery delivery,
			Consumer<ListenerRun> ended) {
		this.listener = listener;
		this.events = events;
		this.position = position;
		this.delivery = delivery;
		this.executor = new BoundedPool(threads("cluster-listener-" + listener, events.settings.virtualThreads()), 1,
				IDLE, Integer.MAX_VALUE, new ThreadPoolExecutor.AbortPolicy()) {
			@Override
			protected void terminated() {
				position.save();
				ended.accept(ListenerRun.this);
			}
		};
		this.follower = new FeedFollower(events.client, "listener '%s'".formatted(listener),
				(task) -> execute(() -> readPart(task)), this);
	}

	private static ThreadFactory threads(String name, boolean virtual) {
		if (virtual) {
			return new VirtualThreadTaskExecutor(name + "-").getVirtualThreadFactory();
		}
		return new DaemonThreads(name);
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
		var unused = this.follower.start();
	}

	@Override
	public FeedFilter filter() {
		return this.events.filter();
	}

	/**
	 * Begins at a known position at once, without waiting for a quorum: everything that a
	 * server has applied is committed. A new listener begins at the end of the feed.
	 */
	@Override
	public CompletableFuture<Start> read() {
		CompletableFuture<Start> atEnd = FeedEnd.find(this.events.client, this.events.settings.timeout())
			.thenApply((end) -> () -> startAt(end));
		if (this.begun) {
			return atEnd;
		}
		this.begun = true;
		return CompletableFuture.supplyAsync(this.position::resume, this::execute)
			.thenCompose((known) -> known ? CompletableFuture.completedFuture(this::startAtPosition) : atEnd);
	}

	private FeedCursor startAt(FeedCursor end) {
		FeedGap gap = this.position.begin(end);
		if (gap != null) {
			this.positioned.complete(null);
			restartAfter(gap, end);
		}
		// The position is still unknown if the listener was stopped during the gap.
		return this.stop.isGiven() ? end : startAtPosition();
	}

	private FeedCursor startAtPosition() {
		this.positioned.complete(null);
		return this.position.cursor();
	}

	/** Also moves the position past the events that the listener does not receive. */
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
			// After a stop within a transaction, the whole transaction is read again.
			if (item.revision() >= this.position.next()) {
				this.position.moveTo(item.revision());
				if (this.stop.isGiven()
						|| (item instanceof EventPublished event && !this.delivery.deliver(event, this.stop))) {
					return;
				}
				this.position.moveTo(item.revision() + 1);
			}
		}
	}

	@Override
	public void onGap(FeedGap gap) {
		if (this.delivery.deliver(gap, this.stop)) {
			this.position.moveTo(gap.toRevision() + 1);
		}
	}

	@Override
	public void onReplaced(FeedGap gap, FeedCursor cursor) {
		logger.warn("Listener '{}' continues at revision {} after a gap: the cluster's data was replaced",
				this.listener, cursor.nextRevision());
		restartAfter(gap, cursor);
	}

	private void restartAfter(FeedGap gap, FeedCursor cursor) {
		if (this.delivery.deliver(gap, this.stop)) {
			this.position.restart(cursor);
		}
	}

	@Override
	public void onError(Throwable error, FeedCursor cursor) {
		logger.error("Listener '{}' failed to read events, next attempt from revision {}", this.listener,
				this.position.next(), error);
		this.position.save();
		this.follower.restart(AFTER_ERROR);
	}

	/** The client was stopped, and may be started again. */
	@Override
	public void onEnd(FeedCursor cursor) {
		if (!this.stop.isGiven()) {
			logger.info("Listener '{}' waits for the client of cluster '{}' to be started again", this.listener,
					this.events.cluster());
			this.position.save();
		}
	}

	/** Completes when all events that are published later will be delivered. */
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

	/** The first half of a stop. No further call begins. */
	void halt() {
		// In this order: a follower that is not stopped would subscribe at the end of the
		// feed.
		this.follower.stop();
		this.stop.give();
		this.executor.shutdown();
		this.positioned.cancel(false);
	}

	/** The second half of a stop. Interrupts the call in progress after the limit. */
	void awaitEnd(Duration limit) {
		try {
			if (!this.executor.awaitTermination(limit.toNanos(), TimeUnit.NANOSECONDS)) {
				logger.warn(
						"Listener '{}' is still handling an event {} after its stop: it is interrupted, and the event is repeated after the next start",
						this.listener, limit);
				this.executor.shutdownNow();
				if (!this.executor.awaitTermination(AFTER_INTERRUPT.toNanos(), TimeUnit.NANOSECONDS)) {
					logger.warn("Listener '{}' ignores the interrupt: its thread runs until the method returns",
							this.listener);
				}
			}
		}
		catch (InterruptedException ex) {
			this.executor.shutdownNow();
			Thread.currentThread().interrupt();
		}
	}

}
