package io.submarine.cluster.internal.server.liveness;

/**
 * The time for which this process has run, without pauses. During a pause, heartbeats
 * wait in the process's sockets, so a pause must not count against their senders. One
 * thread calls {@link #tick}; the time of the last tick is read by any.
 */
final class RunningTime {

	private final long tickNanos;

	private volatile long time;

	private volatile long upperBound;

	private long lastTick;

	/** The maximum time until the next tick; more is a pause. */
	private long maxStepNanos;

	/**
	 * Starts to count at the given moment.
	 * @param tickNanos how often {@link #tick} is called while the server is not idle
	 */
	RunningTime(long tickNanos, long nowNanos) {
		this.tickNanos = tickNanos;
		this.lastTick = nowNanos;
		this.upperBound = tickNanos;
		expectTickAfter(tickNanos);
	}

	synchronized void tick(long nowNanos) {
		this.time = timeAt(nowNanos);
		this.upperBound = this.time + this.tickNanos;
		this.lastTick = nowNanos;
	}

	private long timeAt(long nowNanos) {
		return this.time + Math.min(nowNanos - this.lastTick, this.maxStepNanos);
	}

	/** An idle server ticks less often, which is no pause. */
	synchronized void expectTickAfter(long nanos) {
		this.maxStepNanos = Math.max(4 * this.tickNanos, nanos + this.tickNanos);
	}

	long now() {
		return this.time;
	}

	/** A time that had not passed at the last tick or {@link #raiseUpperBound}. */
	long upperBound() {
		return this.upperBound;
	}

	/**
	 * For a lease that begins between the ticks of an idle server. The time itself stays:
	 * it must not pass while the thread that ticks answers no heartbeats.
	 */
	synchronized void raiseUpperBound(long nowNanos) {
		this.upperBound = Math.max(this.upperBound, timeAt(nowNanos));
	}

}
