package io.submarine.cluster.internal.integration.locking;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.support.caller.ReactiveTransactions;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

@Tag("server")
class ReactiveLockTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	@RegisterExtension
	final Instances instances = new Instances(ClusterLockedAutoConfiguration.class);

	private ConfigurableApplicationContext context;

	private Orders orders;

	@BeforeEach
	void start() {
		this.context = this.instances.start(Application.class);
		this.orders = this.context.getBean(Orders.class);
	}

	@Test
	void nestedCallsReenterTheLock() {
		Mono<Integer> nested = this.orders.locked(this.orders.withoutWaiting(Mono.just(1)));
		assertThat(this.orders.locked(Flux.range(0, 20).flatMap((call) -> nested).count()).block(LIMIT)).isEqualTo(20);
		assertThat(this.orders.locked(this.orders.withoutWaiting(Mono.just(1)).repeat(19).count()).block(LIMIT))
			.isEqualTo(20);
	}

	@Test
	void concurrentNestedCallsExcludeEachOtherAndKeepTheLockUntilTheyFinish() {
		Sinks.One<Integer> slow = Sinks.one();
		CompletableFuture<Throwable> rejected = new CompletableFuture<>();
		CompletableFuture<Void> outer = this.orders
			.locked(Mono.when(this.orders.locked(slow.asMono()), this.orders.withoutWaiting(Mono.just(2)))
				.doOnError(rejected::complete))
			.toFuture();
		assertThat(rejected).succeedsWithin(LIMIT).isInstanceOf(LockTimeoutException.class);
		await().until(() -> slow.currentSubscriberCount() == 1);
		assertThat(this.context.getBean(ClusterLocks.class).holder("orders")).isPresent();
		slow.tryEmitValue(1).orThrow();
		assertThat(outer).failsWithin(LIMIT).withThrowableThat().withCauseInstanceOf(LockTimeoutException.class);
	}

	@Test
	void reactorContextOfACompletedCallCannotBeUsedToReenterTheLock() {
		ContextView escaped = this.orders.locked(Mono.deferContextual(Mono::just)).block(LIMIT);
		ClusterLock other = this.context.getBean(ClusterLocks.class).acquire("orders");
		assertThatExceptionOfType(LockTimeoutException.class)
			.isThrownBy(() -> this.orders.withoutWaiting(Mono.just(1)).contextWrite(escaped).block(LIMIT));
		other.close();
	}

	@Test
	void reactiveTransactionIsRolledBackIfItsLockIsLost() {
		this.orders.locked(this.orders.transactional(Mono.just(1))).block(LIMIT);
		Mono<Integer> losing = Mono.deferContextual((view) -> {
			this.instances.endLeaseOf("orders");
			await().until(() -> !LockScope.of(view).get(0).lock.isHeld());
			return Mono.just(1);
		});
		assertThatExceptionOfType(NotAppliedException.class)
			.isThrownBy(() -> this.orders.locked(this.orders.transactional(losing)).block(LIMIT))
			.withMessageContaining("not committed");
		assertThat(this.context.getBean(Transactions.class).outcomes).containsExactly("commit", "rollback");
		assertThatExceptionOfType(OutcomeUnknownException.class)
			.isThrownBy(() -> this.orders.locked(losing).block(LIMIT));
	}

	@Test
	void reactiveCodeIsRestrictedOnlyWhileAReactiveTransactionManagerExists() {
		Mono<Boolean> restricted = Mono.fromCallable(ReactiveTransactions::mayIncludeCaller)
			.subscribeOn(Schedulers.parallel());
		assertThat(restricted.block(LIMIT)).isTrue();
		this.context.close();
		assertThat(restricted.block(LIMIT)).isFalse();
	}

	@Test
	void lockIsHeldAndReentrantUntilTheCallersTransactionHasCompleted() {
		ClusterLocks locks = this.context.getBean(ClusterLocks.class);
		Mono<Boolean> held = Mono.fromCallable(() -> locks.holder("orders").isPresent());
		Mono<Boolean> calls = this.orders.withoutWaiting(Mono.just(1)).repeat(2).then(held);
		assertThat(this.orders.transactional(calls).block(LIMIT)).isTrue();
		assertThat(held.block(LIMIT)).isFalse();
		assertThatExceptionOfType(IllegalStateException.class).isThrownBy(
				() -> this.orders.transactional(calls.then(Mono.error(new IllegalStateException()))).block(LIMIT));
		assertThat(held.block(LIMIT)).isFalse();
		ClusterLock other = locks.acquire("orders");
		assertThatExceptionOfType(LockTimeoutException.class)
			.isThrownBy(() -> this.orders.transactional(calls).block(LIMIT));
		other.close();
		assertThat(this.context.getBean(Transactions.class).outcomes).containsExactly("commit", "rollback", "rollback");
	}

	@EnableTransactionManagement
	@Import({ Orders.class, Transactions.class })
	static class Application {

	}

	static class Orders {

		@ClusterLocked(name = "orders")
		public <T> Mono<T> locked(Mono<T> work) {
			return work;
		}

		@ClusterLocked(name = "orders", acquireTimeout = "0")
		public <T> Mono<T> withoutWaiting(Mono<T> work) {
			return work;
		}

		@Transactional
		public <T> Mono<T> transactional(Mono<T> work) {
			return work;
		}

	}

	static class Transactions extends AbstractReactiveTransactionManager {

		final List<String> outcomes = new CopyOnWriteArrayList<>();

		@Override
		protected Object doGetTransaction(TransactionSynchronizationManager manager) {
			return new Object();
		}

		@Override
		protected Mono<Void> doBegin(TransactionSynchronizationManager manager, Object transaction,
				TransactionDefinition definition) {
			return Mono.empty();
		}

		@Override
		protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
			return Mono.fromRunnable(() -> this.outcomes.add("commit"));
		}

		@Override
		protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
			return Mono.fromRunnable(() -> this.outcomes.add("rollback"));
		}

	}

}
