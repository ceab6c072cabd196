package io.submarine.cluster.internal.support.caller;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

import io.submarine.cluster.internal.support.caller.Frame.Outcome;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The part of {@link CurrentTransaction} that requires spring-tx. It gives each
 * transaction a {@link Frame}, and passes Spring's callbacks to that frame.
 * <p>
 * Spring's own flags cannot tell whether a transaction is open. They stay set after the
 * commit, and a {@code @Transactional} method that is called from {@code afterCompletion}
 * joins the finished transaction and sets them again. Each thread therefore has a stack
 * of the transactions that observed managers have begun, and that Spring has not cleaned
 * up yet. The transaction of any other manager gets its frame on first use, and relies on
 * the flags.
 */
public final class SpringTransactions {

	private static final ThreadLocal<List<Tracked>> STACK = new ThreadLocal<>();

	private SpringTransactions() {
	}

	/**
	 * Adds listeners to a manager, or replaces those of an earlier call. They surround
	 * the application's listeners, which can then use the frame in every callback.
	 */
	public static <M extends PlatformTransactionManager & ConfigurableTransactionManager> void observe(M manager,
			List<TransactionObserver> observers) {
		// The existing collection may be immutable or in use.
		List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
		listeners.removeIf((listener) -> listener instanceof First || listener instanceof Last);
		listeners.addFirst(new First(manager, observers));
		listeners.addLast(new Last(manager, observers));
		manager.setTransactionExecutionListeners(listeners);
	}

	static @Nullable Frame frame() {
		List<Tracked> stack = stack();
		Tracked innermost = stack.isEmpty() ? null : stack.getLast();
		boolean active = isActive();
		if (innermost != null) {
			Tracked rejoined = (stack.size() > 1) ? rejoined(stack, innermost) : null;
			if (rejoined != null) {
				return rejoined.frame;
			}
			if (innermost.finished) {
				if (innermost.resource == null || innermost.isBound()) {
					return null;
				}
			}
			else if (innermost.isCurrent(active)) {
				return innermost.frame;
			}
		}
		return active ? registered().frame : null;
	}

	/**
	 * Returns the transaction of another manager that a {@code @Transactional} method has
	 * joined since the innermost transaction began.
	 */
	private static @Nullable Tracked rejoined(List<Tracked> stack, Tracked innermost) {
		Object manager = TransactionalMethod.currentManager();
		if (manager == null || manager.equals(innermost.frame.manager())
				|| Objects.equals(TransactionalMethod.current(), innermost.enclosingMethod)) {
			return null;
		}
		return stack.reversed()
			.stream()
			.filter((each) -> manager.equals(each.frame.manager()) && !each.finished && each.isBound())
			.findFirst()
			.orElse(null);
	}

	static @Nullable Frame frameOrScope() {
		Frame frame = frame();
		return (frame == null && TransactionSynchronizationManager.isSynchronizationActive()) ? registered().frame
				: frame;
	}

	static boolean isOpenOrSuspended() {
		return stack().stream().anyMatch((each) -> !each.finished) || frame() != null;
	}

	private static boolean isActive() {
		return TransactionSynchronizationManager.isSynchronizationActive()
				&& TransactionSynchronizationManager.isActualTransactionActive();
	}

	private static List<Tracked> stack() {
		List<Tracked> stack = STACK.get();
		if (stack == null) {
			return List.of();
		}
		// Spring has no callback after it has cleaned up a transaction.
		stack.removeIf((each) -> each.execution != null && each.execution.isCompleted());
		return stack;
	}

	private static void push(Tracked transaction) {
		if (stack().isEmpty()) {
			STACK.set(new ArrayList<>(2));
		}
		STACK.get().add(transaction);
	}

	@SuppressWarnings("ReferenceEquality")
	private static @Nullable Tracked find(TransactionExecution execution) {
		for (Tracked each : stack()) {
			if (each.execution == execution) {
				return each;
			}
		}
		return null;
	}

	/** Returns our synchronization of the current scope, and creates it on first use. */
	private static Tracked registered() {
		for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
			if (each instanceof Tracked existing) {
				return existing;
			}
		}
		Tracked created = new Tracked(new Frame(null, TransactionSynchronizationManager.isCurrentTransactionReadOnly()),
				null, null, true);
		TransactionSynchronizationManager.registerSynchronization(created);
		// Without a listener, a synchronization of the lowest precedence is the last
		// opportunity for checks.
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void beforeCommit(boolean readOnly) {
				created.frame.beforeCommit();
			}

		});
		return created;
	}

	/** A transaction with its frame. It precedes all other synchronizations. */
	private static final class Tracked implements TransactionSynchronization, PriorityOrdered {

		final Frame frame;

		/** Null if the manager is not observed. */
		final @Nullable TransactionExecution execution;

		/** The holder of the transaction's connection or session, if it is known. */
		final @Nullable Object resource;

		/** Whether Spring calls this synchronization. Otherwise, the listener does. */
		final boolean registered;

		/** The call of a {@code @Transactional} method in which the transaction began. */
		final @Nullable Object enclosingMethod = TransactionalMethod.current();

		boolean suspended;

		boolean finished;

		/** Whether the transaction could still commit when its callbacks began. */
		boolean committable;

		/**
		 * Whether a callback has marked the transaction as rollback-only during its
		 * commit. Spring's report can then be wrong in both directions: JDBC commits
		 * although Spring reports a rollback, and JPA can do the opposite.
		 */
		boolean markedLate;

		Tracked(Frame frame, @Nullable TransactionExecution execution, @Nullable Object resource, boolean registered) {
			this.frame = frame;
			this.execution = execution;
			this.resource = resource;
			this.registered = registered;
		}

		/**
		 * A transaction of Kafka or JMS suspends the synchronizations of a surrounding
		 * database transaction, but statements still belong to the database transaction.
		 */
		boolean isCurrent(boolean active) {
			return (this.registered && active) ? !this.suspended : isBound();
		}

		@SuppressWarnings("ReferenceEquality")
		boolean isBound() {
			return this.resource != null && this.resource == boundResource(this.frame.manager());
		}

		@Override
		public int getOrder() {
			return HIGHEST_PRECEDENCE;
		}

		@Override
		public void suspend() {
			this.suspended = true;
			if (this.execution == null && isActive() && frame() != null) {
				push(this);
			}
		}

		@Override
		public void resume() {
			this.suspended = false;
			if (this.execution == null && stack().contains(this)) {
				STACK.get().remove(this);
			}
		}

		@Override
		public void savepoint(Object savepoint) {
			this.frame.savepoint(savepoint);
		}

		@Override
		public void savepointRollback(Object savepoint) {
			this.frame.rollBackTo(savepoint);
		}

		@Override
		public void beforeCommit(boolean readOnly) {
			this.committable = this.execution != null && !this.execution.isRollbackOnly();
		}

		@Override
		public void afterCommit() {
			// If Spring has only joined a JTA transaction, it makes this call before the
			// real commit. Only a listener can tell that the transaction is Spring's own.
			if (this.execution != null) {
				this.finished = true;
				this.frame.send(outcome(STATUS_COMMITTED));
			}
		}

		@Override
		public void afterCompletion(int status) {
			this.finished = true;
			this.frame.complete(outcome(status));
		}

		private Outcome outcome(int status) {
			return switch (this.markedLate ? STATUS_UNKNOWN : status) {
				case STATUS_COMMITTED -> Outcome.COMMITTED;
				case STATUS_ROLLED_BACK -> Outcome.ROLLED_BACK;
				default -> Outcome.UNKNOWN;
			};
		}

	}

	private static @Nullable Object boundResource(@Nullable Object manager) {
		return (manager instanceof ResourceTransactionManager local)
				? TransactionSynchronizationManager.getResource(local.getResourceFactory()) : null;
	}

	/**
	 * Creates the frames. It also takes the place of the synchronization if a JDBC or JPA
	 * manager has {@code SYNCHRONIZATION_NEVER}.
	 */
	private record First(PlatformTransactionManager manager,
			List<TransactionObserver> observers) implements TransactionExecutionListener {

		@Override
		public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
			if (failure != null) {
				return;
			}
			if (transaction.isNewTransaction()) {
				Frame frame = transaction.isNested() ? null : track(transaction);
				this.observers.forEach((observer) -> observer.begun(frame));
			}
			else {
				unsynchronized().ifPresent((frame) -> frame.savepoint(transaction));
			}
		}

		private @Nullable Frame track(TransactionExecution transaction) {
			Object resource = boundResource(this.manager);
			boolean active = isActive();
			if (!active && !isDatabase(resource)) {
				return null;
			}
			Tracked tracked = new Tracked(new Frame(this.manager, transaction.isReadOnly()), transaction, resource,
					active);
			if (active) {
				TransactionSynchronizationManager.registerSynchronization(tracked);
			}
			push(tracked);
			return tracked.frame;
		}

		/** Compares names, because spring-jdbc and spring-orm are optional. */
		private static boolean isDatabase(@Nullable Object resource) {
			String type = (resource != null) ? resource.getClass().getName() : "";
			return type.startsWith("org.springframework.jdbc.") || type.startsWith("org.springframework.orm.");
		}

		@Override
		public void beforeRollback(TransactionExecution transaction) {
			if (!transaction.isNewTransaction()) {
				unsynchronized().ifPresent((frame) -> frame.rollBackTo(transaction));
			}
		}

		/** Returns the current frame if Spring does not report savepoints to it. */
		private static Optional<Frame> unsynchronized() {
			return isActive() ? Optional.empty() : Optional.ofNullable(frame());
		}

		@Override
		public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
			complete(transaction, failure, TransactionSynchronization.STATUS_COMMITTED);
		}

		@Override
		public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
			complete(transaction, failure, TransactionSynchronization.STATUS_ROLLED_BACK);
		}

		private static void complete(TransactionExecution transaction, @Nullable Throwable failure, int status) {
			Tracked tracked = find(transaction);
			if (tracked != null && !tracked.finished) {
				tracked.afterCompletion((failure == null) ? status : TransactionSynchronization.STATUS_UNKNOWN);
			}
		}

	}

	/** Runs the checks at the last moment at which a rollback is possible. */
	private record Last(PlatformTransactionManager manager,
			List<TransactionObserver> observers) implements TransactionExecutionListener {

		@Override
		public void beforeCommit(TransactionExecution transaction) {
			if (transaction.isNewTransaction() && transaction instanceof TransactionStatus status) {
				Tracked tracked = find(transaction);
				Frame frame = (tracked != null) ? tracked.frame : null;
				this.observers.forEach((observer) -> observer.committing(this.manager, status, frame));
				if (tracked != null) {
					tracked.frame.beforeCommit();
					tracked.markedLate = tracked.committable && transaction.isRollbackOnly();
				}
			}
		}

	}

	/**
	 * Tells which {@code @Transactional} method the thread is in, which Spring reveals
	 * only to subclasses. No listener learns of a method that joins a transaction.
	 */
	private static final class TransactionalMethod extends TransactionAspectSupport {

		private TransactionalMethod() {
		}

		/** Returns an object that identifies the innermost call, if there is one. */
		static @Nullable Object current() {
			return currentTransactionInfo();
		}

		/** Returns the unproxied transaction manager of the innermost call. */
		static @Nullable Object currentManager() {
			TransactionInfo call = currentTransactionInfo();
			Object manager = (call != null && call.hasTransaction()) ? call.getTransactionManager() : null;
			return (manager != null) ? unproxied(manager) : null;
		}

		private static Object unproxied(Object manager) {
			Object target = AopProxyUtils.getSingletonTarget(manager);
			return (target != null) ? unproxied(target) : manager;
		}

	}

}
