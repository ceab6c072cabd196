package io.submarine.cluster.ecosystem;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.submarine.cluster.ecosystem.Effects.Kind;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Calls tasks, events, topics, caches and locks under every propagation and in every
 * callback of a blocking transaction manager.
 * <p>
 * Each call also inserts a row, so the database decides what is correct. The effects must
 * wait exactly as long as the row is invisible, and must arrive exactly if it is
 * committed. Only in a finished transaction, where the fate of a row is undefined, do the
 * tests expect direct effects instead.
 */
@DirtiesContext
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TransactionTableSupport {

	@Autowired
	Effects effects;

	@Autowired
	Service service;

	@Autowired
	Callbacks callbacks;

	@Autowired
	AbstractPlatformTransactionManager manager;

	@Autowired
	TransactionTemplate transactions;

	@Autowired
	DataSource database;

	@Autowired
	private ApplicationEventPublisher publisher;

	abstract boolean supportsSavepoints();

	@BeforeAll
	void createTable() {
		JdbcClient.create(this.database).sql("create table purchase (name varchar(36))").update();
	}

	@ParameterizedTest(name = "{1} in {0}, {2} fails")
	@MethodSource
	void callInNestedMethodsFollowsTheDatabase(Scope outer, Scope inner, Failing failing) {
		Call before = new Call(true);
		Call call = new Call(true);
		Call after = new Call(true);
		run(outer, failing == Failing.OUTER, () -> {
			before.run();
			run(inner, failing == Failing.INNER, call);
			after.run();
		});
		List.of(before, call, after).forEach(Call::verify);
	}

	List<Arguments> callInNestedMethodsFollowsTheDatabase() {
		List<Arguments> table = new ArrayList<>();
		for (Scope outer : Scope.values()) {
			for (Scope inner : Scope.values()) {
				if (isAllowed(outer, false) && isAllowed(inner, outer.starts())) {
					for (Failing failing : Failing.values()) {
						table.add(Arguments.of(outer, inner, failing));
					}
				}
			}
		}
		return table;
	}

	@ParameterizedTest(name = "{1} in {0}, {2} fails")
	@MethodSource
	void callInACallbackFollowsTheDatabaseOrIsDirectAfterTheEnd(Moment callback, Scope inner, Failing failing) {
		Call own = new Call(true);
		Call call = new Call(!callback.finished || inner == Scope.REQUIRES_NEW);
		this.callbacks.arm(callback, () -> run(inner, failing == Failing.INNER, call));
		run(Scope.REQUIRED, failing == Failing.OUTER, () -> {
			TransactionSynchronizationManager.registerSynchronization(this.callbacks.synchronization());
			this.publisher.publishEvent(new Changed());
			own.run();
		});
		if (callback.isInCommit() && failing == Failing.INNER && inner.joins()) {
			// The transaction became rollback-only too late for Spring to report its true
			// outcome. Only the outbox can find out, so topic messages are dropped.
			own.expected = call.expected = Set.of(Kind.TASK, Kind.EVENT);
		}
		own.verify();
		call.verify();
	}

	List<Arguments> callInACallbackFollowsTheDatabaseOrIsDirectAfterTheEnd() {
		List<Arguments> table = new ArrayList<>();
		for (Moment callback : Moment.values()) {
			for (Scope inner : Scope.values()) {
				for (Failing failing : Failing.values()) {
					boolean reached = (failing == Failing.OUTER) ? callback.onRollback : callback.onCommit;
					if (reached && isAllowed(inner, callback != Moment.LISTENER_BEFORE_BEGIN)) {
						table.add(Arguments.of(callback, inner, failing));
					}
				}
			}
		}
		return table;
	}

	private boolean isAllowed(Scope scope, boolean inTransaction) {
		return scope.isAllowed(inTransaction) && (scope != Scope.NESTED || !inTransaction || supportsSavepoints());
	}

	@Test
	void transactionThatIsMarkedRollbackOnlyHasNoEffects() {
		Call call = new Call(true);
		this.transactions.executeWithoutResult((status) -> {
			status.setRollbackOnly();
			call.run();
		});
		call.verify(false);
	}

	@Test
	void failureBeforeTheCommitDiscardsTheEffectsAndAFailureAfterItDoesNot() {
		for (Moment callback : List.of(Moment.BEFORE_COMMIT, Moment.LISTENER_BEFORE_COMMIT, Moment.AFTER_COMMIT)) {
			Call call = new Call(true);
			this.callbacks.arm(callback, () -> {
				throw new Failure();
			});
			assertThatExceptionOfType(Failure.class).isThrownBy(() -> this.service.required(() -> {
				TransactionSynchronizationManager.registerSynchronization(this.callbacks.synchronization());
				call.run();
			}));
			call.verify(callback.finished);
		}
	}

	@Test
	void callsAfterTheCommitDoNotOvertakeThoseOfTheTransaction() {
		for (Moment callback : List.of(Moment.AFTER_COMMIT, Moment.EVENT_AFTER_COMMIT)) {
			String first = Effects.newName();
			String second = Effects.newName();
			this.callbacks.arm(callback, () -> this.effects.publish(second));
			this.service.required(() -> {
				TransactionSynchronizationManager.registerSynchronization(this.callbacks.synchronization());
				this.publisher.publishEvent(new Changed());
				this.effects.publish(first);
			});
			this.effects.assertOrder(first, second);
		}
	}

	@Test
	void readOnlyTransactionDelaysEverything() {
		TransactionTemplate readOnly = new TransactionTemplate(this.manager);
		readOnly.setReadOnly(true);
		Call call = new Call(false);
		readOnly.executeWithoutResult((status) -> call.run());
		assertThat(call.early).isEmpty();
		assertThat(call.lockKept).isTrue();
		assertThat(this.effects.arrived(call.name)).isEqualTo(Effects.ALL);
		assertThat(this.effects.isStale(call.name)).isFalse();
		this.effects.awaitUnlocked(call.name);
	}

	@Test
	void messagingTransactionDoesNotHideTheDatabaseTransactionAroundIt(@Autowired AutowireCapableBeanFactory beans) {
		TransactionTemplate messaging = new TransactionTemplate(new MessagingManager());
		beans.initializeBean(messaging.getTransactionManager(), "kafkaTransactionManager");
		for (boolean fails : List.of(true, false)) {
			Call call = new Call(true);
			run(Scope.REQUIRED, fails, () -> messaging.executeWithoutResult((status) -> call.run()));
			call.verify(!fails);
		}
		Call alone = new Call(true);
		messaging.executeWithoutResult((status) -> alone.run());
		alone.verify(true);
	}

	/** Ignores failures, because a {@link Call} verifies what has happened. */
	void run(Scope scope, boolean fails, Runnable work) {
		Consumer<Runnable> method = switch (scope) {
			case PLAIN -> Runnable::run;
			case REQUIRED -> this.service::required;
			case REQUIRES_NEW -> this.service::requiresNew;
			case NESTED -> this.service::nested;
			case SUPPORTS -> this.service::supports;
			case NOT_SUPPORTED -> this.service::notSupported;
			case MANDATORY -> this.service::mandatory;
			case NEVER -> this.service::never;
		};
		try {
			method.accept(() -> {
				work.run();
				if (fails) {
					throw new Failure();
				}
			});
		}
		catch (Failure | TransactionException expected) {
			// A failure in a joined method also makes the outer commit fail.
		}
	}

	/**
	 * One use of all features. It only records its observations, because Spring swallows
	 * the exceptions of some callbacks.
	 */
	final class Call implements Runnable {

		final String name = Effects.newName();

		private final Effects effects = TransactionTableSupport.this.effects;

		private final JdbcClient jdbc = JdbcClient.create(TransactionTableSupport.this.database);

		private final boolean withRow;

		private Throwable failure = new AssertionError("The call was not made");

		private Set<Kind> expected = Effects.ALL;

		private boolean waiting;

		private Set<Kind> early;

		private boolean lockKept;

		Call(boolean withRow) {
			this.withRow = withRow;
		}

		@Override
		public void run() {
			try {
				if (this.withRow) {
					this.jdbc.sql("insert into purchase values (?)").param(this.name).update();
				}
				this.effects.enqueue(this.name);
				this.effects.publish(this.name);
				this.effects.changeCache(this.name);
				this.effects.lockAndClose(this.name);
				this.waiting = !isCommitted();
				this.lockKept = this.effects.isLocked(this.name);
				this.early = this.effects.arrived(this.name);
				this.failure = null;
			}
			catch (RuntimeException | AssertionError ex) {
				this.failure = ex;
			}
		}

		private boolean isCommitted() {
			return !this.withRow || Effects.elsewhere(() -> this.jdbc.sql("select name from purchase where name = ?")
				.param(this.name)
				.query(String.class)
				.optional()
				.isPresent());
		}

		void verify(boolean committed) {
			verify();
			assertThat(isCommitted()).as("committed").isEqualTo(committed);
		}

		void verify() {
			if (this.failure != null) {
				throw new AssertionError("The call failed", this.failure);
			}
			boolean committed = isCommitted();
			assertThat(this.early).as("effects directly after the call")
				.isEqualTo(this.waiting ? Set.of() : Effects.ALL);
			assertThat(this.lockKept).as("closed lock is still held").isEqualTo(this.waiting);
			assertThat(this.effects.arrived(this.name)).as("effects at the end")
				.isEqualTo(committed ? this.expected : Set.of());
			this.effects.awaitUnlocked(this.name);
			if (this.waiting) {
				assertThat(this.effects.isStale(this.name)).as("stale entry remains").isFalse();
			}
			if (!committed) {
				assertThat(this.effects.isCached(this.name)).as("uncommitted entry remains").isFalse();
			}
		}

	}

	enum Failing {

		NOTHING, INNER, OUTER

	}

	enum Moment {

		LISTENER_BEFORE_BEGIN(true, true, false), LISTENER_AFTER_BEGIN(true, true, false),

		BEFORE_COMMIT(true, false, false), EVENT_BEFORE_COMMIT(true, false, false),

		BEFORE_COMPLETION(true, true, false),

		LISTENER_BEFORE_COMMIT(true, false, false), LISTENER_BEFORE_ROLLBACK(false, true, false),

		AFTER_COMMIT(true, false, true), AFTER_COMPLETION(true, true, true),

		EVENT_AFTER_COMMIT(true, false, true), EVENT_AFTER_ROLLBACK(false, true, true),

		EVENT_AFTER_COMPLETION(true, true, true),

		LISTENER_AFTER_COMMIT(true, false, true), LISTENER_AFTER_ROLLBACK(false, true, true);

		final boolean onCommit;

		final boolean onRollback;

		final boolean finished;

		Moment(boolean onCommit, boolean onRollback, boolean finished) {
			this.onCommit = onCommit;
			this.onRollback = onRollback;
			this.finished = finished;
		}

		boolean isInCommit() {
			return this.onCommit && !this.finished && this != LISTENER_BEFORE_BEGIN && this != LISTENER_AFTER_BEGIN;
		}

	}

	record Changed() {
	}

	@SuppressWarnings("serial")
	static final class Failure extends RuntimeException {

	}

	/** Runs a task in the test thread's next callback of one kind. */
	static class Callbacks implements TransactionExecutionListener {

		private static final ThreadLocal<Moment> armed = new ThreadLocal<>();

		private Runnable task;

		void arm(Moment callback, Runnable task) {
			armed.set(callback);
			this.task = task;
		}

		void reached(Moment callback) {
			if (armed.get() == callback) {
				armed.remove();
				this.task.run();
			}
		}

		TransactionSynchronization synchronization() {
			return new TransactionSynchronization() {

				@Override
				public int getOrder() {
					return HIGHEST_PRECEDENCE;
				}

				@Override
				public void beforeCommit(boolean readOnly) {
					reached(Moment.BEFORE_COMMIT);
				}

				@Override
				public void beforeCompletion() {
					reached(Moment.BEFORE_COMPLETION);
				}

				@Override
				public void afterCommit() {
					reached(Moment.AFTER_COMMIT);
				}

				@Override
				public void afterCompletion(int status) {
					reached(Moment.AFTER_COMPLETION);
				}

			};
		}

		@TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
		void onBeforeCommit(Changed event) {
			reached(Moment.EVENT_BEFORE_COMMIT);
		}

		@TransactionalEventListener(phase = TransactionPhase.AFTER_COMMIT)
		void onAfterCommit(Changed event) {
			reached(Moment.EVENT_AFTER_COMMIT);
		}

		@TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
		void onAfterRollback(Changed event) {
			reached(Moment.EVENT_AFTER_ROLLBACK);
		}

		@TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
		void onAfterCompletion(Changed event) {
			reached(Moment.EVENT_AFTER_COMPLETION);
		}

		@Override
		public void beforeBegin(TransactionExecution transaction) {
			reached(Moment.LISTENER_BEFORE_BEGIN);
		}

		@Override
		public void afterBegin(TransactionExecution transaction, Throwable failure) {
			reached(Moment.LISTENER_AFTER_BEGIN);
		}

		@Override
		public void beforeCommit(TransactionExecution transaction) {
			reached(Moment.LISTENER_BEFORE_COMMIT);
		}

		@Override
		public void afterCommit(TransactionExecution transaction, Throwable failure) {
			reached(Moment.LISTENER_AFTER_COMMIT);
		}

		@Override
		public void beforeRollback(TransactionExecution transaction) {
			reached(Moment.LISTENER_BEFORE_ROLLBACK);
		}

		@Override
		public void afterRollback(TransactionExecution transaction, Throwable failure) {
			reached(Moment.LISTENER_AFTER_ROLLBACK);
		}

	}

	/** Has a transactional method for each propagation. */
	static class Service {

		@Transactional
		void required(Runnable work) {
			work.run();
		}

		@Transactional(propagation = Propagation.REQUIRES_NEW)
		void requiresNew(Runnable work) {
			work.run();
		}

		@Transactional(propagation = Propagation.NESTED)
		void nested(Runnable work) {
			work.run();
		}

		@Transactional(propagation = Propagation.SUPPORTS)
		void supports(Runnable work) {
			work.run();
		}

		@Transactional(propagation = Propagation.NOT_SUPPORTED)
		void notSupported(Runnable work) {
			work.run();
		}

		@Transactional(propagation = Propagation.MANDATORY)
		void mandatory(Runnable work) {
			work.run();
		}

		@Transactional(propagation = Propagation.NEVER)
		void never(Runnable work) {
			work.run();
		}

	}

	/** Behaves like the managers of Kafka and JMS, which use no synchronizations. */
	@SuppressWarnings("serial")
	static final class MessagingManager extends AbstractPlatformTransactionManager {

		MessagingManager() {
			setTransactionSynchronization(SYNCHRONIZATION_NEVER);
		}

		@Override
		protected Object doGetTransaction() {
			return new Object();
		}

		@Override
		protected void doBegin(Object transaction, TransactionDefinition definition) {
		}

		@Override
		protected void doCommit(DefaultTransactionStatus status) {
		}

		@Override
		protected void doRollback(DefaultTransactionStatus status) {
		}

	}

	@Import({ Effects.class, Service.class, Callbacks.class })
	static class Beans {

	}

}
