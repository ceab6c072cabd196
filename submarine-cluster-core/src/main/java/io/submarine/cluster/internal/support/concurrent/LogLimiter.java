package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides whether a recurring message should be logged: once, once for each key, or at
 * most once per interval. The caller does the logging, so it builds the message only if
 * the message is needed:
 *
 * <pre class="code">
 * if (entry.isInvalid() &amp;&amp; this.invalidEntryWarning.once()) {
 *     logger.warn("The entry {} is invalid.", entry.describe());
 * }
 * </pre>
 *
 * A method that returns {@code true} records the message as logged, so call it after the
 * other conditions for the message. Use a separate limiter for each message.
 * <p>
 * The limiter does not read a clock. The caller passes the time, usually from its
 * {@link Clock}, which tests can control. This class is thread-safe. If several threads
 * ask for the same message simultaneously, only one of them receives {@code true}.
 */
public final class LogLimiter {

	private static final Object NO_KEY = new Object();

	/**
	 * The time at which the message was last logged for each key. The time is irrelevant
	 * for a message that is logged only once.
	 */
	private final Map<Object, Long> loggedAt = new ConcurrentHashMap<>();

	private final int maxKeys;

	/**
	 * Creates a limiter that remembers up to 1,000 keys.
	 */
	public LogLimiter() {
		this(1_000);
	}

	/**
	 * Creates a limiter that remembers the given number of keys. Messages for further
	 * keys are suppressed, so that keys from untrusted input can fill neither the heap
	 * nor the log. Concurrent callers can exceed the limit by one key each.
	 * @param maxKeys the maximum number of keys
	 */
	public LogLimiter(int maxKeys) {
		this.maxKeys = maxKeys;
	}

	/**
	 * Returns {@code true} for the first call, and {@code false} for all later calls.
	 */
	public boolean once() {
		return onceFor(NO_KEY);
	}

	/**
	 * Returns {@code true} for the first call with each key.
	 * @param key the subject of the message, which is compared with {@code equals}
	 */
	public boolean onceFor(Object key) {
		return !this.loggedAt.containsKey(key) && add(key, 0);
	}

	/**
	 * Returns {@code true} for the first call, and again when the interval has elapsed
	 * since the last call that returned {@code true}.
	 * @param interval the minimum time between two messages
	 * @param nowNanos the current time in nanoseconds, with any fixed origin
	 */
	public boolean atMostEvery(Duration interval, long nowNanos) {
		return atMostEvery(interval, nowNanos, NO_KEY);
	}

	/**
	 * Applies {@link #atMostEvery(Duration, long)} separately to each key.
	 * @param interval the minimum time between two messages for the same key
	 * @param nowNanos the current time in nanoseconds, with any fixed origin
	 * @param key the subject of the message, which is compared with {@code equals}
	 */
	public boolean atMostEvery(Duration interval, long nowNanos, Object key) {
		Long last = this.loggedAt.get(key);
		if (last == null) {
			return add(key, nowNanos);
		}
		return nowNanos - last >= interval.toNanos() && this.loggedAt.replace(key, last, nowNanos);
	}

	private boolean add(Object key, long nowNanos) {
		return !isFull() && this.loggedAt.putIfAbsent(key, nowNanos) == null;
	}

	/**
	 * Returns whether messages for new keys are suppressed because the limiter has
	 * reached its maximum number of keys.
	 */
	public boolean isFull() {
		return this.loggedAt.size() >= this.maxKeys;
	}

	/**
	 * Forgets all earlier calls. Call this method when a problem is resolved, so that its
	 * next occurrence is logged again.
	 */
	public void reset() {
		this.loggedAt.clear();
	}

}
