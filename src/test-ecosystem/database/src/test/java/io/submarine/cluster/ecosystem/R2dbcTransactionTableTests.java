package io.submarine.cluster.ecosystem;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

import io.r2dbc.spi.ConnectionFactories;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.ecosystem.Effects.Kind;
import io.submarine.cluster.ecosystem.TransactionTableSupport.Callbacks;
import io.submarine.cluster.ecosystem.TransactionTableSupport.Changed;
import io.submarine.cluster.ecosystem.TransactionTableSupport.Failing;
import io.submarine.cluster.ecosystem.TransactionTableSupport.Failure;
import io.submarine.cluster.ecosystem.TransactionTableSupport.Moment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalEventPublisher;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionDefinition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Calls tasks, events, topics, caches and locks under every propagation and in every
 * callback of a reactive transaction manager. The library cannot tell which transaction a
 * call belongs to, so it only matters whether any transaction is open. The H2 driver
 * never switches threads.
 */
@DirtiesContext
@SpringBootTest(classes = R2dbcTransactionTableTests.Application.class,
		properties = { Effects.CACHES, Effects.WITHOUT_MODULITH, "submarine.cluster.operation-timeout=30s" })
class R2dbcTransactionTableTests {

	private static final Set<Kind> PUBLISHED = Set.of(Kind.EVENT, Kind.MESSAGE);

	@Autowired
	private Effects effects;

	@Autowired
	private Cluster cluster;

	@Autowired
	private Callbacks callbacks;

	@Autowired
	private R2dbcTransactionManager manager;

	@Autowired
	private ApplicationEventPublisher publisher;

	@ParameterizedTest(name = "{1} in {0}, {2} fails")
	@MethodSource
	void callInNestedMethodsWaitsWhileAnyTransactionIsOpen(Scope outer, Scope inner, Failing failing) {
		Call call = new Call();
		run(in(outer, failing == Failing.OUTER, in(inner, failing == Failing.INNER, Mono.fromRunnable(call))));
		call.verify(outer.starts() || inner.starts());
	}

	static List<Arguments> callInNestedMethodsWaitsWhileAnyTransactionIsOpen() {
		List<Arguments> table = new ArrayList<>();
		for (Scope outer : Scope.values()) {
			for (Scope inner : Scope.values()) {
				if (outer.isAllowed(false) && inner.isAllowed(outer.starts())) {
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
	void callInACallbackArrivesWhenTheTransactionHasEnded(Moment callback, Scope inner, Failing failing) {
		Call call = new Call();
		Mono<Void> inCallback = in(inner, false, Mono.fromRunnable(call));
		Mono<Void> work = TransactionSynchronizationManager.forCurrentTransaction()
			.doOnNext((transaction) -> transaction.registerSynchronization(synchronization(callback, inCallback)))
			.then(new TransactionalEventPublisher(this.publisher).publishEvent(new Changed()));
		run(Mono.fromRunnable(() -> this.callbacks.arm(callback, call))
			.then(in(Scope.REQUIRED, failing == Failing.OUTER, work)));
		call.verify(!Set.of(Moment.LISTENER_BEFORE_BEGIN, Moment.LISTENER_AFTER_COMMIT, Moment.LISTENER_AFTER_ROLLBACK)
			.contains(callback));
	}

	/** Only a synchronization can continue with a transactional publisher. */
	static List<Arguments> callInACallbackArrivesWhenTheTransactionHasEnded() {
		List<Arguments> table = new ArrayList<>();
		for (Moment callback : Moment.values()) {
			boolean listener = callback.name().matches("(LISTENER|EVENT)_.*");
			for (Scope inner : listener ? new Scope[] { Scope.PLAIN } : Scope.values()) {
				if (inner.isAllowed(true) && callback.onCommit) {
					table.add(Arguments.of(callback, inner, Failing.NOTHING));
				}
				if (inner.isAllowed(true) && callback.onRollback) {
					table.add(Arguments.of(callback, inner, Failing.OUTER));
				}
			}
		}
		return table;
	}

	@Test
	void blockingThreadPublishesAtOnceButCannotEnqueueWhileATransactionIsOpen() {
		String name = Effects.newName();
		Sinks.Empty<Void> end = Sinks.empty();
		CompletableFuture<Void> transaction = in(Scope.REQUIRED, false, end.asMono()).toFuture();
		try {
			this.effects.publish(name);
			assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> this.effects.enqueue(name))
				.withMessageContaining("immediately()");
			assertThat(this.effects.arrived(name)).isEqualTo(PUBLISHED);
			this.cluster.tasks().immediately().enqueue(Effects.task(name));
			assertThat(this.effects.arrived(name)).isEqualTo(Effects.ALL);
		}
		finally {
			end.tryEmitEmpty().orThrow();
		}
		assertThat(transaction).succeedsWithin(Effects.LIMIT);
		this.effects.enqueue(Effects.newName());
	}

	@Test
	void transactionEndsEvenIfItsAfterCommitCallbackFails() {
		Call call = new Call();
		run(in(Scope.REQUIRED, false,
				TransactionSynchronizationManager.forCurrentTransaction()
					.doOnNext((transaction) -> transaction
						.registerSynchronization(synchronization(Moment.AFTER_COMMIT, Mono.error(new Failure()))))
					.then())
			.onErrorComplete());
		this.effects.enqueue(Effects.newName());
		run(Mono.fromRunnable(call));
		call.verify(false);
	}

	private static void run(Mono<Void> work) {
		work.subscribeOn(Schedulers.parallel()).block(Effects.LIMIT);
	}

	private Mono<Void> in(Scope scope, boolean fails, Mono<Void> work) {
		Mono<Void> body = fails ? work.then(Mono.error(new Failure())) : work;
		if (scope != Scope.PLAIN) {
			body = TransactionalOperator.create(this.manager, new DefaultTransactionDefinition(scope.behavior()))
				.transactional(body);
		}
		return body.onErrorComplete((ex) -> ex instanceof Failure || ex instanceof TransactionException);
	}

	private static TransactionSynchronization synchronization(Moment callback, Mono<Void> work) {
		AtomicReference<Mono<Void>> once = new AtomicReference<>(work);
		return new TransactionSynchronization() {

			@Override
			public Mono<Void> beforeCommit(boolean readOnly) {
				return at(Moment.BEFORE_COMMIT);
			}

			@Override
			public Mono<Void> beforeCompletion() {
				return at(Moment.BEFORE_COMPLETION);
			}

			@Override
			public Mono<Void> afterCommit() {
				return at(Moment.AFTER_COMMIT);
			}

			@Override
			public Mono<Void> afterCompletion(int status) {
				return at(Moment.AFTER_COMPLETION);
			}

			private Mono<Void> at(Moment reached) {
				return (reached == callback) ? once.getAndSet(Mono.empty()) : Mono.empty();
			}

		};
	}

	/** One use of all features on a non-blocking thread. */
	private final class Call implements Runnable {

		private final String name = Effects.newName();

		private final Effects effects = R2dbcTransactionTableTests.this.effects;

		private Throwable failure = new AssertionError("The call was not made");

		private Set<Kind> early;

		@Override
		public void run() {
			this.failure = catchThrowable(() -> {
				assertThat(Schedulers.isInNonBlockingThread()).isTrue();
				assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> this.effects.enqueue(this.name))
					.withMessageContaining("reactive transaction");
				this.effects.publish(this.name);
				this.effects.changeCache(this.name);
				R2dbcTransactionTableTests.this.cluster.locks()
					.withLock(this.name, Effects.LIMIT, (lock) -> CompletableFuture.completedFuture(true))
					.join();
				this.effects.awaitUnlocked(this.name);
				this.early = this.effects.arrived(this.name);
			});
		}

		void verify(boolean open) {
			if (this.failure != null) {
				throw new AssertionError("The call failed", this.failure);
			}
			assertThat(this.early).as("effects directly after the call").isEqualTo(open ? Set.of() : PUBLISHED);
			assertThat(this.effects.arrived(this.name)).as("effects at the end").isEqualTo(PUBLISHED);
			if (open) {
				Effects.awaitThat(() -> !this.effects.isStale(this.name));
			}
		}

	}

	@EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
	@Import({ Effects.class, Callbacks.class })
	static class Application {

		@Bean
		R2dbcTransactionManager transactionManager(Callbacks callbacks) {
			R2dbcTransactionManager manager = new R2dbcTransactionManager(
					ConnectionFactories.get("r2dbc:h2:mem:///reactive"));
			manager.addListener(callbacks);
			return manager;
		}

	}

}
