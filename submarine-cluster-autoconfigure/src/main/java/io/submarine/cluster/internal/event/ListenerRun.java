package io.submarine.cluster.internal.event;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.internal.client.EngineTimer;
import io.submarine.cluster.internal.event.EventDelivery.StopSignal;
import io.submarine.cluster.internal.feed.EventPublished;
import io.submarine.cluster.internal.feed.FeedCursor;
import io.submarine.cluster.internal.feed.FeedItem;
import io.submarine.cluster.internal.feed.FeedListener;
import io.submarine.cluster.internal.feed.FeedReader;
import io.submarine.cluster.internal.feed.FeedSubscription;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.task.VirtualThreadTaskExecutor;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * One listener between a start and the next stop: finds its position, then reads the feed
 * from there. It uses one thread of its own, which ends while it is idle. Only
 * {@link #awaitEnd} blocks.
 */
final class ListenerRun implements FeedListener {

	private static final Logger logger = LoggerFactory.getLogger(ClusterEventListener.class);

	private static final long IDLE_SECONDS = 10;

	private static final Duration FIRST_PAUSE = Duration.ofMillis(100);

	private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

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

	private volatile @Nullable FeedSubscription reading;

	ListenerRun(String listener, ClusterEventTemplate events, ListenerPosition position, EventDelivery delivery,
			Consumer<ListenerRun> ended) {
		this.listener = listener;
		this.events = events;
		this.position = position;
		this.delivery = delivery;
		this.executor = new ThreadPoolExecutor(1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
				threads("cluster-listener-" + listener + "-", events.settings.virtualThreads())) {
			@Override
			protected void terminated() {
				position.save();
				ended.accept(ListenerRun.this);
			}
		};
		this.executor.allowCoreThreadTimeOut(true);
	}

	private static ThreadFactory threads(String prefix, boolean virtual) {
		if (virtual) {
			return new VirtualThreadTaskExecutor(prefix).getVirtualThreadFactory();
		}
		CustomizableThreadFactory factory = new CustomizableThreadFactory(prefix);
		factory.setDaemon(true);
		return factory;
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

	/**
	 * Continues at a known position at once, without waiting for a quorum: everything
	 * that a server has applied is committed.
	 */
	void begin() {
		execute(() -> {
			if (this.position.resume()) {
				read();
			}
		});
		locate(FIRST_PAUSE);
	}

	/** Finds the end of the feed, and tries until it succeeds. */
	private void locate(Duration pause) {
		var unused = new FeedReader(this.events.client).end(this.events.settings.timeout())
			.thenAcceptAsync(this::located, this::execute)
			.whenComplete((done, failure) -> {
				if (failure != null && !this.stop.isGiven()) {
					logger.debug("Listener '{}' cannot find the end of the feed yet, next attempt in {}", this.listener,
							pause, failure);
					Duration longer = pause.multipliedBy(2);
					EngineTimer.after(pause, this.events.client.callbacks())
						.execute(() -> locate((longer.compareTo(MAX_PAUSE) < 0) ? longer : MAX_PAUSE));
				}
			});
	}

	private void located(FeedCursor end) {
		if (!this.stop.isGiven()) {
			FeedGap gap = this.position.begin(end);
			if (gap != null) {
				this.positioned.complete(null);
				restartAfter(gap, end);
			}
			read();
		}
	}

	private void read() {
		if (this.stop.isGiven() || this.reading != null) {
			return;
		}
		this.positioned.complete(null);
		this.reading = this.events.read(this.position.cursor(), this, (task) -> execute(() -> readPart(task)));
		if (this.stop.isGiven()) {
			closeReading();
		}
	}

	/** Also moves the position past the events that the listener does not receive. */
	private void readPart(Runnable task) {
		task.run();
		FeedSubscription present = this.reading;
		if (present != null && !this.stop.isGiven()) {
			this.position.moveTo(present.cursor());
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
		resume(MAX_PAUSE);
	}

	/** The client was stopped, and may be started again. */
	@Override
	public void onEnd(FeedCursor cursor) {
		if (!this.stop.isGiven()) {
			logger.info("Listener '{}' waits for the client of cluster '{}' to be started again", this.listener,
					this.events.cluster());
			resume(FIRST_PAUSE);
		}
	}

	private void resume(Duration pause) {
		closeReading();
		this.position.save();
		EngineTimer.after(pause, this.events.client.callbacks()).execute(() -> locate(pause));
	}

	private void closeReading() {
		FeedSubscription present = this.reading;
		if (present != null) {
			present.close();
			this.reading = null;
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
		return this.reading != null && this.busy == null;
	}

	boolean isOwnThread() {
		return Thread.currentThread() == this.busy;
	}

	/** The first half of a stop. No further call begins. */
	void halt() {
		this.stop.give();
		FeedSubscription present = this.reading;
		if (present != null) {
			present.close();
		}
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
