package io.submarine.cluster.internal.integration.locking;

import java.util.Set;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.lock.SettlingLock;
import io.submarine.cluster.internal.lock.ThreadLocks;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.lock.ClusterLocks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Prevents a transaction from committing if a lock that protects it has been lost. If a
 * lock is in doubt, the commit waits until the lock is confirmed or lost. Spring rolls
 * the transaction back when a callback throws an exception before the commit. See
 * {@link ThreadLocks} for the difference between bound and acquired locks. Requires
 * spring-tx on the classpath.
 *
 * @param manager the transaction manager that calls this listener
 */
record CommitCheck(PlatformTransactionManager manager) implements TransactionExecutionListener {

	private static final Logger logger = Loggers.get(ClusterLocks.class);

	private static final boolean JDBC = AcquiredLocks.isPresent("org.springframework.jdbc.datasource.ConnectionHolder");

	@Override
	public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
		if (failure != null || !transaction.isNewTransaction()) {
			return;
		}
		for (ClusterLock lock : ThreadLocks.acquired()) {
			if (ThreadLocks.wasLost(lock)) {
				// Failing here would let one forgotten lock break all future transactions
				// of a pooled thread.
				ThreadLocks.removeAcquired(lock);
				logger.warn("A transaction is starting on a thread that acquired {}, which has been lost. The "
						+ "transaction is allowed to commit because it may be unrelated to the lock. If it needs the "
						+ "lock, check ClusterLock.isHeld() inside the transaction, or use @ClusterLocked.", lock);
			}
		}
		if (CallingThread.isInTransaction()) {
			// A lock can be closed before the commit, so remember it now.
			ThreadLocks.all().forEach(CommitCheck::checkBeforeCommit);
		}
	}

	/**
	 * Checks the locks at the last possible moment, after all synchronizations have had
	 * their chance to write. Spring calls this method even if the transaction manager
	 * does not support synchronizations.
	 */
	@Override
	public void beforeCommit(TransactionExecution transaction) {
		if (!transaction.isNewTransaction()) {
			return;
		}
		Set<ClusterLock> locks = protectingLocks();
		if (AcquiredLocks.JPA && !locks.isEmpty() && transaction instanceof TransactionStatus status) {
			PersistenceContexts.flush(this.manager, status);
		}
		locks.forEach(CommitCheck::check);
	}

	private static Set<ClusterLock> protectingLocks() {
		Set<ClusterLock> locks = ThreadLocks.all();
		if (CallingThread.isInTransaction()) {
			for (TransactionSynchronization registered : TransactionSynchronizationManager.getSynchronizations()) {
				if (registered instanceof Protection protection) {
					locks.add(protection.lock());
				}
			}
		}
		return locks;
	}

	private static void check(ClusterLock lock) {
		limitDoubt(lock);
		if (!ThreadLocks.awaitSettled(lock)) {
			throw notCommitted(lock);
		}
	}

	/** Must precede every wait of a transaction for the confirmation of a lock. */
	static void limitDoubt(ClusterLock lock) {
		if (JDBC && lock instanceof SettlingLock settling) {
			PooledTransaction.limitDoubt(settling);
		}
	}

	static NotAppliedException notCommitted(ClusterLock lock) {
		return new NotAppliedException(Reason.LEASE_NOT_FOUND,
				"The transaction was not committed because %s has been lost. Another caller may now hold the lock."
					.formatted(lock),
				null);
	}

	/**
	 * Makes the commit of the current transaction depend on the given lock.
	 */
	static void checkBeforeCommit(ClusterLock lock) {
		TransactionSynchronizationManager.registerSynchronization(new Protection(lock));
	}

	/**
	 * Records that a lock protects a transaction. Its early check avoids pointless
	 * writes, and is the only check if the transaction manager is not a bean.
	 */
	private record Protection(ClusterLock lock) implements TransactionSynchronization {

		@Override
		public void beforeCommit(boolean readOnly) {
			check(this.lock);
		}

	}

}
