package io.submarine.cluster.internal.security;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.submarine.cluster.internal.concurrent.Clock;
import org.slf4j.Logger;

/**
 * Logs a warning at most once a minute, and the same one only once for as long as it
 * keeps recurring. For failures that other processes can cause as often as they like.
 * Thread-safe.
 */
public final class RateLimitedLog {

	private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

	/** A failure that has not occurred for so long is new again. */
	private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);

	private final Logger log;

	private final LongSupplier clock;

	/** When each logged message last occurred. It gains at most one entry a minute. */
	private final Map<String, Long> lasting = new HashMap<>();

	private long lastNanos;

	private long suppressed;

	/**
	 * Creates one, for one kind of warning.
	 * @param log receives the warnings
	 */
	public RateLimitedLog(Logger log) {
		this(log, Clock.SYSTEM::nanoTime);
	}

	RateLimitedLog(Logger log, LongSupplier clock) {
		this.log = log;
		this.clock = clock;
		this.lastNanos = clock.getAsLong() - INTERVAL_NANOS;
	}

	/**
	 * Logs a warning with the number of those suppressed since the last one, or
	 * suppresses it.
	 * @param message a text without anything that the other process sent
	 */
	public void warn(String message) {
		long before;
		synchronized (this) {
			long now = this.clock.getAsLong();
			this.lasting.values().removeIf((occurred) -> now - occurred > PAUSE_NANOS);
			if (this.lasting.replace(message, now) != null || now - this.lastNanos < INTERVAL_NANOS) {
				this.suppressed++;
				return;
			}
			this.lasting.put(message, now);
			this.lastNanos = now;
			before = this.suppressed;
			this.suppressed = 0;
		}
		this.log.warn("{}{}", message, (before > 0) ? " (%s more since the last such line)".formatted(before) : "");
	}

}
