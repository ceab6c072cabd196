package io.submarine.cluster.internal.server.liveness;

import java.util.function.LongSupplier;

import io.submarine.cluster.internal.concurrent.Clock;

/**
 * The time that log entries carry. Entries with a time to live end by it. Each server
 * continues the time of the last entries by its monotonic clock. So nothing ends early or
 * late when a wall clock is set, or when another server with another wall clock leads.
 * <p>
 * A server that starts does not know how old the entries in its log are. Until it has
 * applied a new one, it adds the time by which the wall clock has advanced since the last
 * entry: if all servers were down, only that clock knows for how long. The wall clock is
 * never taken as the time itself, from which it may differ by any amount. Thread-safe.
 */
public final class LogClock implements LongSupplier {

	private final LongSupplier wallClock;

	private final LongSupplier runningMillis;

	/**
	 * The time of the log minus the monotonic clock; the minimum while it is not known.
	 */
	private long offset = Long.MIN_VALUE;

	/** The wall clock minus the time of the log, at the last entry. */
	private long wallOffset;

	/** Whether the entries that are applied from now on are new. */
	private boolean caughtUp;

	private boolean appliedNewEntry;

	public LogClock() {
		this(Clock.SYSTEM::wallMillis, () -> Clock.SYSTEM.nanoTime() / 1_000_000);
	}

	LogClock(LongSupplier wallClock, LongSupplier runningMillis) {
		this.wallClock = wallClock;
		this.runningMillis = runningMillis;

	}

	/**
	 * Learns from the time of an applied entry. The entry is some milliseconds old by
	 * then, so the fastest entry is the most exact.
	 */
	public synchronized void applied(long millis, long wallOffsetMillis) {
		this.offset = Math.max(this.offset, millis - this.runningMillis.getAsLong());
		this.wallOffset = wallOffsetMillis;
		this.appliedNewEntry = this.caughtUp;
	}

	/** Learns from the time of a snapshot, which may be of any age. */
	public synchronized void loaded(long millis, long wallOffsetMillis) {
		boolean known = this.appliedNewEntry;
		applied(millis, wallOffsetMillis);
		this.appliedNewEntry = known;
	}

	/** This server has applied all entries that were committed before it started. */
	public synchronized void caughtUp() {
		this.caughtUp = true;
	}

	/** The time for the next entry, in milliseconds since 1970. */
	@Override
	public synchronized long getAsLong() {
		long continued = (this.offset != Long.MIN_VALUE) ? this.runningMillis.getAsLong() + this.offset
				: Long.MIN_VALUE;
		return this.appliedNewEntry ? continued : Math.max(continued, this.wallClock.getAsLong() - this.wallOffset);
	}

}
