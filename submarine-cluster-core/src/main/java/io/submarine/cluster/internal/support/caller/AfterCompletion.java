package io.submarine.cluster.internal.support.caller;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs a task after the current Spring transaction has been committed or rolled back.
 * Requires spring-tx on the classpath.
 */
public final class AfterCompletion implements TransactionSynchronization {

	private final Runnable task;

	private AfterCompletion(Runnable task) {
		this.task = task;
	}

	public static void run(Runnable task) {
		TransactionSynchronizationManager.registerSynchronization(new AfterCompletion(task));
	}

	@Override
	public void afterCompletion(int status) {
		this.task.run();
	}

}
