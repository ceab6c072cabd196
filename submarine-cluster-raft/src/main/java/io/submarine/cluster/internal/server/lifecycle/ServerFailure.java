package io.submarine.cluster.internal.server.lifecycle;

import java.util.concurrent.locks.LockSupport;

import org.jspecify.annotations.Nullable;

/**
 * Records the first failure of a runtime so that the {@code Supervisor} can handle it.
 * Reporting a failure never blocks and does not allocate memory, because the heap may be
 * exhausted. Thread-safe.
 */
public final class ServerFailure {

	private volatile @Nullable String reason;

	private volatile @Nullable Throwable cause;

	private volatile boolean permanent;

	private volatile @Nullable Thread supervisor;

	void wakeUp(Thread thread) {
		this.supervisor = thread;
	}

	/**
	 * Reports an {@link Error}, which requires a restart of the server. An error can be
	 * thrown at any point, and neither JRaft nor the server is designed to survive that.
	 * For example, a lock may never be released, or a flag may remain set.
	 */
	public void report(Throwable error) {
		report(null, error, false);
	}

	/**
	 * Reports a failure that makes the {@link Supervisor} close the cluster port and
	 * restart the server.
	 */
	public void report(String why) {
		report(why, null, false);
	}

	/**
	 * Reports a failure. Has no effect if a failure has already been reported.
	 * @param permanent whether the failure would recur after a restart, in which case the
	 * server is not restarted
	 */
	public synchronized void report(@Nullable String why, @Nullable Throwable thrown, boolean permanent) {
		if (!hasHappened()) {
			this.permanent = permanent;
			this.reason = why;
			this.cause = thrown;
			LockSupport.unpark(this.supervisor);
		}
	}

	public boolean hasHappened() {
		return this.reason != null || this.cause != null;
	}

	boolean isPermanent() {
		return this.permanent;
	}

	public synchronized String reason() {
		String why = this.reason;
		return (why != null) ? why : "a server thread threw " + this.cause;
	}

	synchronized @Nullable Throwable cause() {
		return this.cause;
	}

}
