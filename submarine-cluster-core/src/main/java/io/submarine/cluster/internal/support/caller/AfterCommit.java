package io.submarine.cluster.internal.support.caller;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs actions in order after the current Spring transaction has committed. Requires
 * spring-tx on the classpath.
 * <p>
 * The actions run in {@code afterCompletion}, because Spring skips the remaining
 * {@code afterCommit} callbacks if one of them fails, and because those callbacks may add
 * actions. Failures are logged, because a caller that received an exception would assume
 * a rollback and might repeat a committed transaction.
 */
public final class AfterCommit implements TransactionSynchronization {

	private static final Logger logger = Loggers.get(AfterCommit.class);

	private final List<Action> actions = new ArrayList<>();

	/** The number of actions that had been collected when each savepoint was created. */
	private final IdentityHashMap<Object, Integer> savepoints = new IdentityHashMap<>();

	private AfterCommit() {
	}

	/**
	 * Adds a non-blocking task to the current transaction.
	 * @param what a description that completes the sentence "Failed to ..."
	 */
	public static void run(String what, Runnable task) {
		add(new Task(what, task));
	}

	/**
	 * Adds an action to the current transaction.
	 */
	public static void add(Action action) {
		current().actions.add(action);
	}

	/**
	 * Adds an action to the current transaction, unless it already has an equal action.
	 */
	public static void addOnce(Action action) {
		List<Action> actions = current().actions;
		if (!actions.contains(action)) {
			actions.add(action);
		}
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

	/**
	 * Runs after local cache evictions, but before locks are released and before
	 * transactional event listeners publish later events.
	 */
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
	public void beforeCommit(boolean readOnly) {
		this.actions.forEach(Action::beforeCommit);
	}

	@Override
	public void afterCompletion(int status) {
		if (status == STATUS_COMMITTED) {
			// The caller still occupies a database connection, so it waits for at most
			// one timeout if the cluster is unavailable.
			boolean mayBlock = true;
			for (Action action : this.actions) {
				mayBlock &= action.committed(mayBlock);
			}
		}
		else if (status == STATUS_UNKNOWN) {
			this.actions.forEach(Action::outcomeUnknown);
		}
	}

	/**
	 * Work that depends on the commit. After the commit, implementations log failures
	 * instead of throwing.
	 */
	public interface Action {

		/**
		 * Runs before the commit, and can throw an exception to cause a rollback.
		 */
		default void beforeCommit() {
		}

		/**
		 * Performs the work.
		 * @param mayBlock whether the action may wait for the cluster
		 * @return false if the action found that the cluster is unavailable
		 */
		boolean committed(boolean mayBlock);

		/**
		 * Reports that the work is skipped although the transaction may have committed.
		 */
		void outcomeUnknown();

	}

	private record Task(String what, Runnable task) implements Action {

		@Override
		public boolean committed(boolean mayBlock) {
			try {
				this.task.run();
			}
			catch (RuntimeException ex) {
				logger.error("Failed to {} after the commit. The database transaction remains committed.", this.what,
						ex);
			}
			return true;
		}

		@Override
		public void outcomeUnknown() {
			logger.error("Failed to {} because the outcome of the database transaction is unknown", this.what);
		}

	}

}
