package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

import org.slf4j.Logger;

import io.submarine.cluster.internal.server.read.ReadIndexSource;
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

	private static final Logger logger = Loggers.get(LogPoller.class);

	private final LogFollower follower;

	private final LogAppender appender;

	private final Loop loop;

	private final Ticker ticker;

	private final BooleanSupplier notified;

	private volatile long hurriedNanos;

	/**
	 * Creates a poller.
	 * @param ticker the ticker that calls {@link #tick} on the given loop
	 * @param notified returns whether notifications are being received
	 */
	LogPoller(LogFollower follower, LogAppender appender, Loop loop, Ticker ticker, BooleanSupplier notified) {
		this.notified = notified;
		this.follower = follower;
		this.appender = appender;
		this.loop = loop;
		this.ticker = ticker;
		this.hurriedNanos = loop.clock().nanoTime() - HURRY_NANOS;
	}

	/** Polls, and returns the nanoseconds until the next poll is due. */
	long tick() {
		boolean hurried = poll() && this.loop.clock().nanoTime() - this.hurriedNanos < HURRY_NANOS;
		return hurried ? 0 : this.notified.getAsBoolean() ? MAX_INTERVAL_NANOS : INTERVAL_NANOS;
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
