package io.submarine.cluster.internal.support;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import org.slf4j.Logger;

/**
 * A rate-limited logger for warnings about failures that remote peers can trigger
 * arbitrarily often. By default, one warning is logged per minute, and an identical
 * warning is not logged again for as long as it keeps recurring. The warnings are
 * compared by their text, so use a {@link LogLimiter} instead if the text is expensive to
 * build. This class is thread-safe.
 */
public final class RateLimitedLog {

	private static final Duration INTERVAL = Duration.ofMinutes(1);

	/**
	 * How long a warning must not have occurred before the same warning can be logged
	 * again.
	 */
	private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);

	private final Logger log;

	private final int perMinute;

	private final LongSupplier clock;

	/**
	 * The time of the last occurrence of each logged message. The map stays small because
	 * only a few entries are added per minute.
	 */
	private final Map<String, Long> lastOccurrences = new HashMap<>();

	private final LogLimiter limiter = new LogLimiter();

	private long suppressed;

	/**
	 * Creates a rate-limited log for one category of warnings.
	 * @param log the logger to which the warnings are written
	 */
	public RateLimitedLog(Logger log) {
		this(log, 1);
	}

	/**
	 * Creates a rate-limited log for a category with several causes, which must not hide
	 * each other.
	 * @param log the logger to which the warnings are written
	 * @param perMinute the maximum number of different warnings per minute
	 */
	public RateLimitedLog(Logger log, int perMinute) {
		this(log, perMinute, Clock.SYSTEM::nanoTime);
	}

	RateLimitedLog(Logger log, int perMinute, LongSupplier clock) {
		this.perMinute = perMinute;
		this.log = log;
		this.clock = clock;
	}

	/**
	 * Logs a warning unless it is suppressed as a duplicate or by the rate limit. A
	 * logged warning includes the number of warnings that were suppressed since the
	 * previous one.
	 * @param message the warning, which must not contain any text that a remote peer sent
	 */
	public void warn(String message) {
		long before;
		synchronized (this) {
			long now = this.clock.getAsLong();
			this.lastOccurrences.values().removeIf((occurred) -> now - occurred > PAUSE_NANOS);
			if (this.lastOccurrences.replace(message, now) != null || IntStream.range(0, this.perMinute)
				.noneMatch((slot) -> this.limiter.atMostEvery(INTERVAL, now, slot))) {
				this.suppressed++;
				return;
			}
			this.lastOccurrences.put(message, now);
			before = this.suppressed;
			this.suppressed = 0;
		}
		this.log.warn("{}{}", message,
				(before > 0) ? " (similar warnings suppressed since the previous one: %s)".formatted(before) : "");
	}

}
