package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import org.jspecify.annotations.Nullable;

/**
 * Limits a wait for a lock for which the caller has specified no timeout. A transaction
 * keeps its closed locks and its row locks until it completes, so two transactions can
 * deadlock although their code never holds two locks. Every such deadlock contains a
 * transaction that waits for a cluster lock.
 */
public final class TransactionWait {

	/** The wait outside a transaction. */
	private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

	private static final int MIN_MILLIS = 10_000;

	private static final int MAX_MILLIS = 12_000;

	private TransactionWait() {
	}

	/**
	 * Returns how long the current thread may wait. The limit is random, so that usually
	 * only one transaction of a deadlock fails.
	 */
	public static Duration limit() {
		return (CurrentTransaction.isOpenOrSuspended() || KeptLocks.isAnyKept())
				? Duration.ofMillis(ThreadLocalRandom.current().nextInt(MIN_MILLIS, MAX_MILLIS)) : FOREVER;
	}

	/**
	 * Describes a wait that has reached its {@link #limit()}.
	 * @param timedMethod the method that accepts a timeout in the caller's interface
	 */
	public static LockTimeoutException timedOut(String name, Duration limit, @Nullable String holder,
			String timedMethod) {
		return new LockTimeoutException(name, limit, holder,
				("The wait is limited inside a transaction, because transactions keep their locks until they "
						+ "complete and can therefore deadlock. Retry the transaction, acquire locks in the same order "
						+ "everywhere or before the transaction starts, or call %s to wait longer.")
					.formatted(timedMethod));
	}

}
