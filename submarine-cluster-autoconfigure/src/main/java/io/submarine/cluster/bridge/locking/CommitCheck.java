package io.submarine.cluster.bridge.locking;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.caller.CallingThread;
import io.submarine.cluster.lock.ClusterLock;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Fails the transaction of a locked method if the lock is lost. It is an interceptor of
 * its own, inside that of transactions: the one that locks does not see the commit. Needs
 * Spring's transactions.
 */
final class CommitCheck implements MethodInterceptor {

	/** Runs a task when the open transaction has been committed or rolled back. */
	static void afterCompletion(Runnable task) {
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void afterCompletion(int status) {
				task.run();
			}

		});
	}

	@Override
	public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
		if (CallingThread.isInTransaction()) {
			ClusterLock.current().ifPresent(CommitCheck::checkBeforeCommit);
		}
		return invocation.proceed();
	}

	private static void checkBeforeCommit(ClusterLock lock) {
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void beforeCommit(boolean readOnly) {
				if (!lock.isHeld()) {
					throw new NotAppliedException(Reason.LEASE_NOT_FOUND,
							"transaction not committed: its %s, is lost, and another caller may hold it"
								.formatted(lock),
							null);
				}
			}

		});
	}

}
