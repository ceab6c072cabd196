package io.submarine.cluster.internal.server.liveness;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * A clock that measures how long this process has been running, excluding pauses such as
 * long garbage collections. During a pause, heartbeats wait unread in the socket buffers,
 * so counting the pause would expire the leases of healthy senders.
 * <p>
 * A single thread calls {@link #tick}. Any thread can read the time, which is the value
 * as of the last tick.
 */
final class RunningTime {

	private final long tickNanos;

	private volatile long time;

	private volatile long upperBound;

	/** The running time at {@link #readNanos}, which can be after the last tick. */
	private volatile long latest;

	@GuardedBy("this")
	private long readNanos;

	/**
	 * The maximum amount by which the clock advances between two ticks. Any elapsed time
	 * beyond this amount is treated as a pause.
	 */
	@GuardedBy("this")
	private long maxStepNanos;

	/**
	 * Creates a clock that starts counting at the given time.
	 * @param tickNanos the interval at which {@link #tick} is called while the server is
	 * not idle
	 */
	RunningTime(long tickNanos, long nowNanos) {
		this.tickNanos = tickNanos;
		this.readNanos = nowNanos;
		this.upperBound = tickNanos;
		expectTickAfter(tickNanos);
	}

	synchronized void tick(long nowNanos) {
		advance(nowNanos);
		this.time = this.latest;
		this.upperBound = this.time + this.tickNanos;
	}

	/**
	 * Excludes the time since the last tick, during which heartbeats were rejected.
	 */
	synchronized void skip(long nowNanos) {
		this.readNanos = nowNanos;
	}

	/**
	 * Counts or discards the time since the last reading. The decision is final, because
	 * a lease would expire early if time from before its renewal were counted afterward.
	 * 
	 */
	@GuardedBy("this")
	private void advance(long nowNanos) {
		long elapsed = nowNanos - this.readNanos;
		if (elapsed > 0) {
			this.latest = Math.max(this.latest, Math.min(this.latest + elapsed, this.time + this.maxStepNanos));
			this.readNanos = nowNanos;
		}
	}

	/**
	 * Returns the running time as of the last call to {@link #tick} or
	 * {@link #raiseUpperBound}.
	 */
	long latest() {
		return this.latest;
	}

	/**
	 * Announces the delay until the next tick, so that the longer tick interval of an
	 * idle server is not mistaken for a pause.
	 */
	synchronized void expectTickAfter(long nanos) {
		this.maxStepNanos = Math.max(4 * this.tickNanos, nanos + this.tickNanos);
	}

	long now() {
		return this.time;
	}

	/**
	 * Returns an upper bound for the running time as of the last call to {@link #tick} or
	 * {@link #raiseUpperBound}. Lease deadlines are calculated from this value, so that
	 * leases do not expire early.
	 */
	long upperBound() {
		return this.upperBound;
	}

	/**
	 * Advances the upper bound to the current running time, for a lease that starts
	 * between the infrequent ticks of an idle server. The clock itself does not advance,
	 * because running time must not pass while the tick thread is not processing
	 * heartbeats.
	 */
	synchronized void raiseUpperBound(long nowNanos) {
		advance(nowNanos);
		this.upperBound = Math.max(this.upperBound, this.latest);
	}

}
