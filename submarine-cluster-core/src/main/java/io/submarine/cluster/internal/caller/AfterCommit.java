package io.submarine.cluster.internal.caller;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

import io.submarine.cluster.internal.concurrent.Loggers;
import org.slf4j.Logger;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs non-blocking actions after the current Spring transaction has committed. Requires
 * spring-tx on the classpath.
 * <p>
 * The actions run in {@code afterCompletion}, because Spring skips the remaining
 * {@code afterCommit} callbacks if one of them fails. Failures are logged, because a
 * caller that received an exception would assume a rollback.
 */
public final class AfterCommit implements TransactionSynchronization {

	private static final Logger logger = Loggers.get(AfterCommit.class);

	private final List<Action> actions = new ArrayList<>();

	/** The number of actions that had been collected when each savepoint was created. */
	private final IdentityHashMap<Object, Integer> savepoints = new IdentityHashMap<>();

	private AfterCommit() {
	}

	/**
	 * Adds an action to the current transaction.
	 * @param what a description that completes the sentence "Failed to ..."
	 */
	public static void run(String what, Runnable action) {
		current().actions.add(new Action(what, action));
	}

	private static AfterCommit current() {
		for (TransactionSynchronization registered : TransactionSynchronizationManager.getSynchronizations()) {
			if (registered instanceof AfterCommit existing) {
				return existing;
			}
		}
		AfterCommit created = new AfterCommit();
		TransactionSynchronizationManager.registerSynchronization(created);
		return created;
	}

	/** Runs after local cache evictions, but before locks are released. */
	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE + 1;
	}

	@Override
	public void savepoint(Object savepoint) {
		this.savepoints.put(savepoint, this.actions.size());
	}

	@Override
	public void savepointRollback(Object savepoint) {
		// An unknown savepoint was created before the first action.
		int kept = Math.min(this.savepoints.getOrDefault(savepoint, 0), this.actions.size());
		this.actions.subList(kept, this.actions.size()).clear();
	}

	@Override
	public void afterCompletion(int status) {
		for (Action action : this.actions) {
			if (status == STATUS_UNKNOWN) {
				logger.error("Failed to {} because the outcome of the database transaction is unknown", action.what());
			}
			else if (status == STATUS_COMMITTED) {
				try {
					action.task().run();
				}
				catch (RuntimeException ex) {
					logger.error("Failed to {} after the commit. The database transaction remains committed.",
							action.what(), ex);
				}
			}
		}
	}

	private record Action(String what, Runnable task) {
	}

}
