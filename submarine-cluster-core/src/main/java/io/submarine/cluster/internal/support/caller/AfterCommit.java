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

	/** The reason why an action was not added. */
	public static final String FULL = "its database transaction has reached the limit of 100,000 messages and events, "
			+ "or 32 MiB, that wait for the commit. Use smaller transactions.";

	private static final int MAX_ACTIONS = 100_000;

	private static final int MAX_BYTES = 32 << 20;

	private static final Logger logger = Loggers.get(AfterCommit.class);

	private final List<Action> actions = new ArrayList<>();

	/** What had been collected when each savepoint was created. */
	private final IdentityHashMap<Object, Mark> savepoints = new IdentityHashMap<>();

	private long bytes;

	private AfterCommit() {
	}

	/**
	 * Variant of {@link #add} for a non-blocking task.
	 * @param what a description that completes the sentence "Failed to ..."
	 */
	public static boolean run(String what, int bytes, Runnable task) {
		return add(new Task(what, task), bytes);
	}

	/**
	 * Adds an action to the current transaction.
	 * @param bytes the size of the message that the action holds
	 * @return {@code false} if the transaction is {@link #FULL}
	 */
	public static boolean add(Action action, int bytes) {
		AfterCommit current = current();
		if (current.actions.size() >= MAX_ACTIONS || current.bytes + bytes > MAX_BYTES) {
			return false;
		}
		current.bytes += bytes;
		return current.actions.add(action);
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
		this.savepoints.put(savepoint, new Mark(this.actions.size(), this.bytes));
	}

	@Override
	public void savepointRollback(Object savepoint) {
		// An unknown savepoint was created before the first action.
		Mark kept = this.savepoints.getOrDefault(savepoint, new Mark(0, 0));
		this.actions.subList(Math.min(kept.actions(), this.actions.size()), this.actions.size()).clear();
		this.bytes = Math.min(kept.bytes(), this.bytes);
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

	private record Mark(int actions, long bytes) {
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
