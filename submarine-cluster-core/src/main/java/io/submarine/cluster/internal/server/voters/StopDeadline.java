package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Decides for how long a stopping instance waits for others to take over. The time counts
 * anew while it copies the data to a successor, because to end then could lose all
 * entries. Used by the thread that waits.
 */
public final class StopDeadline {

	/** For copies that fail again and again, where no platform ends the process. */
	private static final long MAX_EXTENSION_NANOS = TimeUnit.MINUTES.toNanos(5);

	private final long begunNanos;

	private final long timeoutNanos;

	private long extensionNanos;

	public StopDeadline(long begunNanos, Duration timeout) {
		this.begunNanos = begunNanos;
		this.timeoutNanos = timeout.toNanos();
	}

	/** Called periodically, with whether the data is being copied to a new voter. */
	public boolean hasPassed(long nowNanos, boolean copying) {
		long waited = nowNanos - this.begunNanos;
		if (copying) {
			this.extensionNanos = Math.min(waited, MAX_EXTENSION_NANOS);
		}
		return waited - this.extensionNanos >= this.timeoutNanos;
	}

}
