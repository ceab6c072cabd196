package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

import org.slf4j.Logger;

import io.submarine.cluster.internal.server.read.ReadIndexSource;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Ticker;

/**
 * Decides when the log is polled: periodically, after a notification, and for
 * linearizable reads. This class is thread-safe.
 */
final class LogPoller implements ReadIndexSource {

	static final long MIN_INTERVAL_NANOS = Duration.ofMillis(10).toNanos();

	/**
	 * The interval while notifications arrive. The polls then only find heartbeats, and
	 * the rows whose notification was lost.
	 */
	static final long MAX_INTERVAL_NANOS = Duration.ofMillis(300).toNanos();

	static final long INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

	/**
	 * A former primary answers polls with old data, but confirms no append. This time
	 * therefore bounds for how long it can serve reads.
	 */
	private static final long CONFIRMATION_NANOS = Duration.ofSeconds(5).toNanos();

	private static final long HURRY_NANOS = Duration.ofMillis(250).toNanos();

	/** How long an announced row waits for an append of this instance. */
	private static final Duration MAX_DEFERRAL = Duration.ofMillis(30);

	private static final Logger logger = Loggers.get(LogPoller.class);

	private final LogFollower follower;

	private final LogAppender appender;

	private final Instances instances;

	private final LogStore store;

	private final Loop loop;

	private final Ticker ticker;

	private final AtomicBoolean announced = new AtomicBoolean();

	private final AtomicLong announcedIndex = new AtomicLong();

	private volatile long hurriedNanos;

	private volatile long polledNanos;

	/**
	 * Creates a poller.
	 * @param ticker the ticker that calls {@link #tick} on the given loop
	 */
	LogPoller(LogFollower follower, LogAppender appender, Instances instances, LogStore store, Loop loop,
			Ticker ticker) {
		this.follower = follower;
		this.appender = appender;
		this.instances = instances;
		this.store = store;
		this.loop = loop;
		this.ticker = ticker;
		this.hurriedNanos = this.loop.clock().nanoTime() - HURRY_NANOS;
		this.polledNanos = this.hurriedNanos;
	}

	/**
	 * Returns the minimum time between two notifications, and between the polls that they
	 * cause. It grows by two milliseconds with each further listener, because all of them
	 * query the same database.
	 */
	static long spacingNanos(Instances instances) {
		return Math.min(MIN_INTERVAL_NANOS, TimeUnit.MILLISECONDS.toNanos(2L * (instances.count() - 2)));
	}

	/** Polls soon, unless this instance has applied the announced row by then. */
	void announced(long index) {
		if (index > lastApplied()) {
			this.announcedIndex.accumulateAndGet(index, Math::max);
			long delay = this.polledNanos + spacingNanos(this.instances) - this.loop.clock().nanoTime();
			this.loop.scheduleOnce(this.announced, this::pollIfAnnounced, Math.max(0, delay));
		}
	}

	/** An append that is under way will probably return the announced row. */
	private void pollIfAnnounced() {
		long index = this.announcedIndex.getAndSet(0);
		if (index <= lastApplied()) {
			return;
		}
		long spacing = spacingNanos(this.instances);
		if (spacing > 0 && this.appender.isAppendingForLessThan(MAX_DEFERRAL)) {
			this.announcedIndex.accumulateAndGet(index, Math::max);
			this.loop.scheduleOnce(this.announced, this::pollIfAnnounced, spacing);
		}
		else {
			poll();
		}
	}

	/** Polls, and returns the nanoseconds until the next poll is due. */
	long tick() {
		boolean hurried = poll() && this.loop.clock().nanoTime() - this.hurriedNanos < HURRY_NANOS;
		return hurried ? 0 : this.store.isListening() ? MAX_INTERVAL_NANOS : INTERVAL_NANOS;
	}

	/** Polls frequently for a moment, because a caller waits for another instance. */
	void hurry() {
		this.hurriedNanos = this.loop.clock().nanoTime();
		this.ticker.tickSoon();
	}

	@Override
	public void readIndex(LongConsumer done) {
		if (!this.appender.hasConfirmedWithin(CONFIRMATION_NANOS)) {
			this.appender.reportSoon();
			done.accept(FAILED);
			return;
		}
		this.loop.execute(() -> done.accept(poll() ? lastApplied() : FAILED));
	}

	private boolean poll() {
		this.polledNanos = this.loop.clock().nanoTime();
		try {
			return this.follower.poll();
		}
		catch (LogStoreException ex) {
			logger.debug("Failed to poll the log. The status reports the cause if the failure persists.", ex);
			return false;
		}
	}

	@Override
	public long lastApplied() {
		return this.follower.anchor().index();
	}

	@Override
	public long extensionNanos() {
		return 0;
	}

}
