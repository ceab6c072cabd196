package io.submarine.cluster.internal.server.liveness;

import java.util.function.LongSupplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Provides the <em>log time</em>, which is the timestamp that the leader assigns to log
 * entries and that determines when key-value entries with a time to live expire. Each
 * server extrapolates the log time from the most recent log entries with its monotonic
 * clock. As a result, entries do not expire early or late when a system clock is
 * adjusted, or when a server with a different system clock becomes the leader.
 * <p>
 * A server that has just started does not know how old the entries in its log are. Until
 * it applies a new log entry, it estimates the elapsed time from how far the system clock
 * has advanced since the last log entry, because only the system clock can measure a
 * downtime of all servers. The system time is never used directly as the log time, and
 * the two can differ by any amount.
 * <p>
 * This class is thread-safe.
 */
public final class LogClock implements LongSupplier {

	private final LongSupplier wallClock;

	private final LongSupplier runningMillis;

	/**
	 * The log time minus the monotonic clock, or {@link Long#MIN_VALUE} while the offset
	 * is unknown.
	 */
	@GuardedBy("this")
	private long offset = Long.MIN_VALUE;

	/**
	 * The leader's system time minus the log time, as recorded in the last applied log
	 * entry.
	 */
	@GuardedBy("this")
	private long wallOffset;

	/**
	 * Whether this server has finished replaying old log entries, so that any log entry
	 * applied from now on has a recent timestamp.
	 */
	@GuardedBy("this")
	private boolean caughtUp;

	@GuardedBy("this")
	private boolean appliedNewEntry;

	public LogClock(LongSupplier wallClock, LongSupplier runningMillis) {
		this.wallClock = wallClock;
		this.runningMillis = runningMillis;

	}

	/**
	 * Updates the clock from the timestamp of an applied log entry. The timestamp is at
	 * least a few milliseconds old by then, so the clock keeps the largest offset, which
	 * comes from the log entry with the shortest delay.
	 */
	public synchronized void applied(long millis, long wallOffsetMillis) {
		this.offset = Math.max(this.offset, millis - this.runningMillis.getAsLong());
		this.wallOffset = wallOffsetMillis;
		this.appliedNewEntry = this.caughtUp;
	}

	/**
	 * Updates the clock from the timestamp of a snapshot. A snapshot can be arbitrarily
	 * old, so it is not treated as a new log entry.
	 */
	public synchronized void loaded(long millis, long wallOffsetMillis) {
		boolean known = this.appliedNewEntry;
		applied(millis, wallOffsetMillis);
		this.appliedNewEntry = known;
	}

	/**
	 * Records that this server has applied all log entries that were committed before it
	 * started.
	 */
	public synchronized void caughtUp() {
		this.caughtUp = true;
	}

	/**
	 * Returns the timestamp for the next log entry, in milliseconds since the epoch.
	 */
	@Override
	public synchronized long getAsLong() {
		long continued = (this.offset != Long.MIN_VALUE) ? this.runningMillis.getAsLong() + this.offset
				: Long.MIN_VALUE;
		return this.appliedNewEntry ? continued : Math.max(continued, this.wallClock.getAsLong() - this.wallOffset);
	}

}
