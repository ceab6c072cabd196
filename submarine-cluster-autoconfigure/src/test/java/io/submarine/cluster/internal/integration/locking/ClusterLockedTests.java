package io.submarine.cluster.internal.integration.locking;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.AliasFor;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

@Tag("server")
@InBothModes
@ExtendWith(OutputCaptureExtension.class)
class ClusterLockedTests {

	private static final Duration LONG = Duration.ofSeconds(30);

	@RegisterExtension
	final Instances instances = new Instances(ClusterLockedAutoConfiguration.class);

	private Orders orders;

	private ClusterLocks locks;

	private Transactions transactions;

	private ApplicationEventPublisher events;

	@BeforeEach
	void start() {
		ConfigurableApplicationContext context = this.instances.start(Application.class, "prefix=orders");
		this.orders = context.getBean(Orders.class);
		this.locks = context.getBean(ClusterLocks.class);
		this.transactions = context.getBean(Transactions.class);
		this.events = context;
	}

	private boolean isHeld(String name) {
		return this.locks.holder(name).isPresent();
	}

	@Test
	void methodHoldsTheLockSelectedByItsKeyExpressionWhileItRuns() {
		UUID id = UUID.randomUUID();
		assertThat(this.orders.locked(7, () -> isHeld("orders/7") && !isHeld("orders"))).isTrue();
		assertThat(this.orders.locked(id, () -> isHeld("orders/" + id))).isTrue();
		assertThat(this.orders.locked(ChronoUnit.DAYS, () -> isHeld("orders/DAYS"))).isTrue();
		assertThat(this.orders.locked("/a//b", () -> isHeld("orders//a//b"))).isTrue();
		assertThatIllegalStateException().isThrownBy(() -> this.orders.locked(7, () -> {
			throw new IllegalStateException();
		}));
		assertThat(isHeld("orders/7")).isFalse();
		assertThat(ClusterLock.current()).isEmpty();
	}

	@Test
	void keyThatIsNullOrHasNoStableStringFormIsRejected() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.orders.locked(null, () -> 1))
			.withMessageContainingAll("Orders.locked", "key '#id' evaluated to null");
		assertThatIllegalArgumentException().isThrownBy(() -> this.orders.locked(new Object(), () -> 1))
			.withMessageContaining("a java.lang.Object");
	}

	@Test
	void acquireTimeoutThrowsAnExceptionThatNamesTheLockHolder() {
		this.instances.start().getBean(ClusterLocks.class).acquire("orders/7");
		assertThatExceptionOfType(LockTimeoutException.class).isThrownBy(() -> this.orders.locked(7, () -> 1))
			.withMessage("Could not acquire lock 'orders/7' within 0 ms because it is held by client-1");
	}

	@Test
	void lockIsReentrantAndClusterLockCurrentReturnsTheInnermostLock() {
		this.orders.locked(7, () -> {
			ClusterLock outer = ClusterLock.current().orElseThrow();
			assertThat(this.orders.locked(7, ClusterLock::current)).containsSame(outer);
			assertThat(this.orders.locked(8, ClusterLock::current).orElseThrow().key()).contains("orders/8");
			assertThat(ClusterLock.current()).containsSame(outer);
			assertThat(CompletableFuture.supplyAsync(() -> this.orders.locked(7, () -> 1), Thread.ofPlatform()::start))
				.failsWithin(LONG)
				.withThrowableThat()
				.withCauseInstanceOf(LockTimeoutException.class);
			return assertThat(outer.isHeld()).isTrue();
		});
	}

	@Test
	void lockIsHeldUntilTheMethodsTransactionHasCommitted(CapturedOutput output) {
		this.orders.inTransaction(() -> 1);
		assertThat(this.transactions.ends).containsExactly("commit under the lock");
		assertThat(isHeld("orders/7")).isFalse();
		assertThat(output).doesNotContain("Lock '");
	}

	@Test
	void lockIsHeldUntilTheCallersTransactionHasCommitted(CapturedOutput output) {
		new TransactionTemplate(this.transactions).executeWithoutResult((status) -> {
			long token = this.orders.locked(7, ClusterLock::current).orElseThrow().token();
			assertThat(this.orders.locked(7, ClusterLock::current).orElseThrow().token()).isEqualTo(token);
		});
		assertThat(this.transactions.ends).containsExactly("commit under the lock");
		await().until(() -> !isHeld("orders/7"));
		assertThat(output).doesNotContain("Lock '");
	}

	@Test
	void methodCalledFromAnAfterCommitListenerReleasesItsLock() {
		List<Boolean> held = new ArrayList<>();
		Placed event = new Placed(() -> held.add(this.orders.locked(7, () -> isHeld("orders/7"))));
		new TransactionTemplate(this.transactions).executeWithoutResult((status) -> this.events.publishEvent(event));
		assertThat(this.transactions.ends).containsExactly("commit");
		assertThat(held).containsExactly(true);
		assertThat(isHeld("orders/7")).isFalse();
	}

	@Test
	void transactionIsRolledBackWhenTheLockIsLost() {
		assertThatNotApplied(Reason.LEASE_NOT_FOUND).isThrownBy(() -> this.orders.inTransaction(() -> {
			ClusterLock lock = ClusterLock.current().orElseThrow();
			this.instances.endLeaseOf("orders/7");
			await().until(() -> !lock.isHeld());
			return assertThatNotApplied(Reason.LEASE_NOT_FOUND).isThrownBy(() -> this.orders.locked(7, () -> 1));
		})).withMessageContainingAll("not committed", "orders/7");
		assertThat(this.transactions.ends).containsExactly("rollback");
	}

	@Test
	void callWithoutATransactionFailsWhenTheLockIsLost() {
		assertThatExceptionOfType(OutcomeUnknownException.class)
			.isThrownBy(() -> this.orders.locked(7, () -> lose("orders/7", ClusterLock.current().orElseThrow())))
			.withMessageContaining("orders/7");
		CompletableFuture<String> work = new CompletableFuture<>();
		CompletableFuture<ClusterLock> lock = new CompletableFuture<>();
		CompletableFuture<String> result = this.orders.locked(8, () -> {
			lock.complete(ClusterLock.current().orElseThrow());
			return work;
		});
		work.complete(lose("orders/8", lock.join()));
		assertThat(result).failsWithin(LONG).withThrowableThat().withCauseInstanceOf(OutcomeUnknownException.class);
	}

	private String lose(String name, ClusterLock lock) {
		this.instances.endLeaseOf(name);
		await().until(() -> !lock.isHeld());
		return name;
	}

	@Test
	void lockThatIsClosedInsideATransactionIsHeldUntilTheCommit() {
		new TransactionTemplate(this.transactions)
			.executeWithoutResult((status) -> this.locks.acquire("orders/7").close());
		assertThat(this.transactions.ends).containsExactly("commit under the lock");
		await().until(() -> !isHeld("orders/7"));
	}

	@Test
	void lockIsHeldUntilTheReturnedFutureCompletesEvenIfTheCallerCancels() {
		CompletableFuture<String> work = new CompletableFuture<>();
		this.orders.locked(7, () -> work).cancel(true);
		assertThat(work).isNotDone();
		assertThatExceptionOfType(LockTimeoutException.class).isThrownBy(() -> this.orders.locked(7, () -> 1));
		CompletableFuture<String> other = this.orders.locked(8, () -> work);
		work.complete("done");
		assertThat(other).succeedsWithin(LONG).isEqualTo("done");
		assertThat(isHeld("orders/8")).isFalse();
		await().until(() -> !isHeld("orders/7"));
	}

	@Test
	void noWarningIsLoggedWhenAThreadWaitsForALockHeldByItsEarlierAsyncCall(CapturedOutput output) {
		CompletableFuture<String> work = new CompletableFuture<>();
		CompletableFuture<String> first = this.orders.waiting(() -> work);
		assertThatExceptionOfType(LockTimeoutException.class).isThrownBy(() -> this.orders.waiting(() -> work));
		work.complete("done");
		assertThat(first).succeedsWithin(LONG);
		assertThat(output).doesNotContain("Lock '");
	}

	@Test
	void returningAnIncompleteFutureThatIsNotACompletionStageLogsAWarning(CapturedOutput output) {
		var _ = this.orders.locked(7, () -> new FutureTask<>(() -> 1));
		assertThat(output).contains("Orders.locked: The method returned a Future that has not completed");
	}

	@Test
	void asyncMethodHoldsTheLockOnTheExecutorThread() {
		assertThat(this.orders.async()).succeedsWithin(LONG).isEqualTo(true);
	}

	@Test
	void retryableMethodReacquiresTheLockForEachAttempt() {
		List<Long> tokens = new ArrayList<>();
		assertThatIllegalStateException().isThrownBy(() -> this.orders.retried(() -> {
			tokens.add(ClusterLock.current().orElseThrow().token());
			throw new IllegalStateException();
		}));
		assertThat(tokens).hasSize(3).doesNotHaveDuplicates();
	}

	@Test
	void cacheableMethodAcquiresTheLockEvenOnACacheHit() {
		assertThat(this.orders.cached(() -> "first")).isEqualTo("first");
		assertThat(this.orders.cached(() -> "second")).isEqualTo("first");
		this.instances.start().getBean(ClusterLocks.class).acquire("orders/7");
		assertThatExceptionOfType(LockTimeoutException.class).isThrownBy(() -> this.orders.cached(() -> "third"));
	}

	@Test
	void monoAcquiresTheLockPerSubscriptionAndPropagatesTheReactorContext() {
		AtomicInteger calls = new AtomicInteger();
		Mono<String> mono = this.orders.reactive(() -> {
			String called = calls.incrementAndGet() + " " + isHeld("orders/7");
			return Mono.deferContextual((context) -> Mono.just(called + " " + context.get("user")));
		}).contextWrite((context) -> context.put("user", "ann")).subscribeOn(Schedulers.single());
		assertThat(calls).hasValue(0);
		assertThat(List.of(mono.block(LONG), mono.block(LONG))).containsExactly("1 true ann", "2 true ann");
		assertThat(this.orders.reactive(Mono::empty).block(LONG)).isNull();
		assertThatIllegalStateException().isThrownBy(() -> this.orders.reactive(() -> {
			throw new IllegalStateException("eager");
		}).block(LONG)).withMessage("eager");
		assertThat(isHeld("orders/7")).isFalse();
	}

	@Test
	void cancelledMonoKeepsRunningAndHoldsTheLockUntilItCompletes() {
		Sinks.One<String> work = Sinks.one();
		Disposable subscription = this.orders.reactive(work::asMono).subscribe();
		await().until(() -> work.currentSubscriberCount() == 1);
		subscription.dispose();
		assertThatExceptionOfType(LockTimeoutException.class).isThrownBy(() -> this.orders.locked(7, () -> 1));
		assertThat(work.currentSubscriberCount()).isOne();
		work.tryEmitValue("done").orThrow();
		await().until(() -> !isHeld("orders/7"));
	}

	@Test
	void composedAnnotationAcquiresTheLock() {
		assertThat(this.orders.composed(7, () -> isHeld("orders/7"))).isTrue();
	}

	@Retention(RetentionPolicy.RUNTIME)
	@ClusterLocked(name = "orders")
	@interface OrderLock {

		@AliasFor(annotation = ClusterLocked.class, attribute = "key")
		String value();

	}

	@EnableAsync
	@EnableCaching
	@EnableResilientMethods
	@EnableTransactionManagement
	@Import({ Orders.class, Transactions.class, ConcurrentMapCacheManager.class })
	static class Application {

		@TransactionalEventListener(phase = TransactionPhase.AFTER_COMMIT)
		void onPlaced(Placed event) {
			event.reaction().run();
		}

	}

	record Placed(Runnable reaction) {
	}

	static class Orders {

		@OrderLock("#id")
		public <T> T composed(long id, Supplier<T> work) {
			return work.get();
		}

		@ClusterLocked(name = "${prefix}", key = "#id", acquireTimeout = "${timeout:0}")
		public <T> T locked(Object id, Supplier<T> work) {
			return work.get();
		}

		@ClusterLocked(name = "orders/7", acquireTimeout = "1ms")
		public <T> T waiting(Supplier<T> work) {
			return work.get();
		}

		@ClusterLocked(name = "orders/7")
		@Transactional
		public <T> T inTransaction(Supplier<T> work) {
			return work.get();
		}

		@Retryable(maxRetries = 2, delay = 0)
		@ClusterLocked(name = "orders/7")
		public void retried(Runnable work) {
			work.run();
		}

		@ClusterLocked(name = "orders/7", acquireTimeout = "0")
		@Cacheable(cacheNames = "orders", key = "7")
		public String cached(Supplier<String> work) {
			return work.get();
		}

		@Async
		@ClusterLocked(name = "orders", key = "#root.methodName + args.length")
		public CompletableFuture<Boolean> async() {
			return CompletableFuture.completedFuture(ClusterLock.current().orElseThrow().key().contains("async0"));
		}

		@ClusterLocked(name = "orders", key = "7")
		public <T> Mono<T> reactive(Supplier<Mono<T>> work) {
			return work.get();
		}

	}

	@SuppressWarnings("serial")
	static class Transactions extends AbstractPlatformTransactionManager {

		private final List<String> ends = new CopyOnWriteArrayList<>();

		private final ClusterLocks locks;

		Transactions(ClusterLocks locks) {
			this.locks = locks;
		}

		@Override
		protected Object doGetTransaction() {
			return new Object();
		}

		@Override
		protected void doBegin(Object transaction, TransactionDefinition definition) {
			// This fake transaction manager has no resource to open.
		}

		@Override
		protected void doCommit(DefaultTransactionStatus status) {
			this.ends.add(this.locks.holder("orders/7").isPresent() ? "commit under the lock" : "commit");
		}

		@Override
		protected void doRollback(DefaultTransactionStatus status) {
			this.ends.add("rollback");
		}

	}

}
