package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The deadline until which an instance that is shutting down waits for other instances to
 * take over. The timeout restarts while the data is being copied to a new voter, because
 * exiting during the copy could lose all data.
 * <p>
 * This class is not thread-safe. Only the waiting thread uses it.
 */
public final class StopDeadline {

	/**
	 * The longest time by which copies can extend the deadline. Without this limit, a
	 * copy that keeps failing would block the shutdown forever if the platform does not
	 * kill the process.
	 */
	private static final long MAX_EXTENSION_NANOS = TimeUnit.MINUTES.toNanos(5);

	private final long begunNanos;

	private final long timeoutNanos;

	private long extensionNanos;

	public StopDeadline(long begunNanos, Duration timeout) {
		this.begunNanos = begunNanos;
		this.timeoutNanos = timeout.toNanos();
	}

	/**
	 * Returns whether the deadline has passed. Must be called periodically, with
	 * {@code copying} indicating whether the data is currently being copied to a new
	 * voter.
	 */
	public boolean hasPassed(long nowNanos, boolean copying) {
		long waited = nowNanos - this.begunNanos;
		if (copying) {
			this.extensionNanos = Math.min(waited, MAX_EXTENSION_NANOS);
		}
		return waited - this.extensionNanos >= this.timeoutNanos;
	}

}
