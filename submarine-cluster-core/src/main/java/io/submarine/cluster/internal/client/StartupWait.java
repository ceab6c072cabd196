package io.submarine.cluster.internal.client;

import java.time.Duration;

/**
 * Gives the calls that an application makes during its startup more time than the
 * operation timeout, because the cluster may still be forming. Each entry point of the
 * public API uses this interface before the timeout of its call starts. The library's own
 * background requests do not use it, because they are retried anyway.
 * <p>
 * Implementations are thread-safe. The default methods describe an application that has
 * finished starting.
 */
public interface StartupWait {

	/**
	 * An implementation that never waits.
	 */
	StartupWait NONE = new StartupWait() {
	};

	/**
	 * Blocks until the cluster is available, the startup timeout has expired, or the
	 * application is no longer starting. The caller then makes its call in any case, so
	 * that a failure is reported with the usual exception of that call.
	 * @param localRead whether the call is a local read, which does not need a quorum
	 */
	default void await(boolean localRead) {
	}

	/**
	 * Returns how much longer {@link #await} would block at most, or zero if it would
	 * return immediately. A call that must not block adds this time to its timeout.
	 * @return the remaining time
	 */
	default Duration remaining() {
		return Duration.ZERO;
	}

	/**
	 * Adds the {@linkplain #remaining() remaining time} to an operation timeout.
	 * @param timeout the timeout of a call that must not block
	 * @return a valid operation timeout
	 */
	default Duration extend(Duration timeout) {
		Duration remaining = remaining();
		return remaining.isZero() ? timeout : OperationTimeout.limit(timeout.plus(remaining));
	}

}
