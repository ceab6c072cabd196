package io.submarine.cluster.internal.server;

import java.util.concurrent.locks.LockSupport;

import org.jspecify.annotations.Nullable;

/**
 * The first failure of one run of a server, which its {@link Supervisor} acts on.
 * Reporting one never blocks and allocates nothing, because the heap may be full.
 * Thread-safe.
 */
final class ServerFailure {

	private volatile @Nullable String reason;

	private volatile @Nullable Throwable cause;

	private volatile boolean permanent;

	private volatile @Nullable Thread supervisor;

	void wakeUp(Thread thread) {
		this.supervisor = thread;
	}

	/**
	 * Reports an {@link Error}. Neither JRaft nor the server is safe against one at any
	 * point: a lock may have stayed taken, or a flag set.
	 */
	void report(Throwable error) {
		report(null, error, false);
	}

	/**
	 * Reports a failure.
	 * @param forGood whether a restart would only repeat it
	 */
	synchronized void report(@Nullable String why, @Nullable Throwable thrown, boolean forGood) {
		if (!hasHappened()) {
			this.permanent = forGood;
			this.reason = why;
			this.cause = thrown;
			LockSupport.unpark(this.supervisor);
		}
	}

	boolean hasHappened() {
		return this.reason != null || this.cause != null;
	}

	boolean isPermanent() {
		return this.permanent;
	}

	synchronized String reason() {
		String why = this.reason;
		return (why != null) ? why : "it was interrupted by " + this.cause;
	}

	synchronized @Nullable Throwable cause() {
		return this.cause;
	}

}
