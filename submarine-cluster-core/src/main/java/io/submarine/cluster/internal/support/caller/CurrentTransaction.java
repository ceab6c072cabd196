package io.submarine.cluster.internal.support.caller;

import org.jspecify.annotations.Nullable;

import org.springframework.util.ClassUtils;

/**
 * Tells every feature which blocking Spring transaction the current thread is in. It can
 * be used without spring-tx on the classpath.
 */
public final class CurrentTransaction {

	private static final boolean PRESENT = ClassUtils.isPresent(
			"org.springframework.transaction.support.TransactionSynchronizationManager",
			CurrentTransaction.class.getClassLoader());

	private CurrentTransaction() {
	}

	/**
	 * Returns the frame of the transaction that the thread's work belongs to, or
	 * {@code null} if that work takes effect directly. The result is {@code null} in the
	 * callbacks after a commit or rollback, even if a {@code @Transactional} method has
	 * joined the finished transaction.
	 */
	public static @Nullable Frame frame() {
		return PRESENT ? SpringTransactions.frame() : null;
	}

	/**
	 * Variant of {@link #frame()} that also returns a frame where Spring accepts
	 * synchronizations without an open transaction, as with {@code SUPPORTS}. A
	 * transaction-aware cache postpones its changes until the end of such a scope.
	 */
	public static @Nullable Frame frameOrScope() {
		return PRESENT ? SpringTransactions.frameOrScope() : null;
	}

	/**
	 * Returns whether the thread has an unfinished transaction, which may be suspended.
	 */
	public static boolean isOpenOrSuspended() {
		return PRESENT && SpringTransactions.isOpenOrSuspended();
	}

}
