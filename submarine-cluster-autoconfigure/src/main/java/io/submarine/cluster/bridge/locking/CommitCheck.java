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
 * Prevents the transaction of a {@code @ClusterLocked} method from committing if the lock
 * has been lost. This is a separate interceptor that runs inside the transaction
 * interceptor, because {@link LockInterceptor} runs outside the transaction and cannot
 * intercept the commit. Requires spring-tx on the classpath.
 */
final class CommitCheck implements MethodInterceptor {

	/**
	 * Runs a task after the current transaction has been committed or rolled back.
	 */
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
							("The transaction was not committed because %s has been lost. Another caller may now hold "
									+ "the lock.")
								.formatted(lock),
							null);
				}
			}

		});
	}

}
