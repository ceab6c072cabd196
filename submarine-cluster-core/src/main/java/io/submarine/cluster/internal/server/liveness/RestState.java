package io.submarine.cluster.internal.server.liveness;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.support.concurrent.Clock;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Decides whether a server is <em>resting</em>. A server that forms a cluster on its own
 * has no other server to monitor, so it stops its frequent checks when it has had no work
 * for a few seconds. A resting server ticks when a deadline is due, and otherwise only to
 * notice changes that cause no event, such as a disk that is filling up.
 * <p>
 * Code that starts work with a timeout must call {@link #wake}. This class is
 * thread-safe.
 */
public final class RestState {

	/** The maximum interval between the ticks of a resting server. */
	public static final long MAX_TICK_NANOS = TimeUnit.SECONDS.toNanos(5);

	/**
	 * How long a server stays awake after its last work. The time exceeds the default
	 * intervals of heartbeats and status requests, so that a server with remote members
	 * stays awake, and so that the local client has seen the latest status.
	 */
	private static final long AWAKE_NANOS = TimeUnit.SECONDS.toNanos(5);

	private final Clock clock;

	private final Runnable onWake;

	/** Whether {@link #wake} has been called since the last tick. */
	private volatile boolean woken = true;

	private volatile boolean resting;

	@GuardedBy("this")
	private long wokenNanos;

	@GuardedBy("this")
	private CompletableFuture<Void> end = CompletableFuture.completedFuture(null);

	/**
	 * Creates the state of a server that is awake.
	 * @param onWake called when a rest ends. It must request a tick, and must not block
	 */
	public RestState(Clock clock, Runnable onWake) {
		this.clock = clock;
		this.onWake = onWake;
	}

	public boolean isResting() {
		return this.resting;
	}

	/**
	 * Returns a stage that completes when the current rest ends, and that is already
	 * complete if the server is awake. Dependent actions must not block.
	 */
	public synchronized CompletionStage<Void> end() {
		return this.end;
	}

	/** Ends or postpones the rest. On a busy server, this costs one volatile read. */
	public void wake() {
		if (!this.woken) {
			synchronized (this) {
				this.woken = true;
				setResting(false);
			}
		}
	}

	/**
	 * Decides whether the server rests until the next tick.
	 * @param mayRest whether the server is the only server and has no pending work
	 * @return the nanoseconds until this method must be called again
	 */
	public synchronized long tick(boolean mayRest) {
		long now = this.clock.nanoTime();
		if (this.woken) {
			this.woken = false;
			this.wokenNanos = now;
		}
		setResting(mayRest && now - this.wokenNanos >= AWAKE_NANOS);
		return this.resting ? Long.MAX_VALUE : Liveness.IDLE_TICK_NANOS;
	}

	@GuardedBy("this")
	private void setResting(boolean rests) {
		if (rests && !this.resting) {
			this.end = new CompletableFuture<>();
			this.resting = true;
		}
		else if (!rests && this.resting) {
			this.resting = false;
			this.end.complete(null);
			this.onWake.run();
		}
	}

}
