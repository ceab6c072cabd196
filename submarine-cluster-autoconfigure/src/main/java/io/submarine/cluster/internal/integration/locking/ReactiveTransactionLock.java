package io.submarine.cluster.internal.integration.locking;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.lock.ClusterLocks;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;

/**
 * Holds a lock until a reactive transaction has completed. The locked methods that the
 * transaction calls reenter this lock. Requires Reactor and spring-tx on the classpath.
 */
final class ReactiveTransactionLock implements TransactionSynchronization {

	private final CompletableFuture<LockScope> acquired = new CompletableFuture<>();

	private final CompletableFuture<Boolean> completed = new CompletableFuture<>();

	private final CompletableFuture<?> released;

	private ReactiveTransactionLock(ClusterLocks locks, String name, Duration timeout) {
		this.released = locks.withLock(name, timeout, (lock) -> {
			LockScope scope = new LockScope(locks, name, lock);
			this.acquired.complete(scope);
			return this.completed.thenCompose((done) -> scope.close());
		});
		var _ = this.released.whenComplete((value, failure) -> {
			if (failure != null) {
				this.acquired.completeExceptionally(failure);
			}
		});
	}

	/**
	 * Acquires a lock for the transaction of a context, and adds its scope to that
	 * context. Returns the context unchanged if it has no transaction.
	 */
	static Mono<ContextView> addTo(ContextView context, ClusterLocks locks, String name, Duration timeout) {
		TransactionContext transaction = context.getOrDefault(TransactionContext.class, null);
		if (transaction == null || !transaction.isActualTransactionActive()
				|| transaction.getSynchronizations() == null) {
			return Mono.just(context);
		}
		// Unlike a synchronization, a resource stays visible in an inner transaction.
		synchronized (transaction) {
			Object key = List.of(locks, name);
			ReactiveTransactionLock lock = (ReactiveTransactionLock) transaction.getResources().get(key);
			if (lock == null || lock.completed.isDone() || lock.acquired.isCompletedExceptionally()) {
				lock = new ReactiveTransactionLock(locks, name, timeout);
				transaction.getResources().put(key, lock);
				new TransactionSynchronizationManager(transaction).registerSynchronization(lock);
			}
			return Mono.fromFuture(lock.acquired, true).map((scope) -> scope.addTo(context));
		}
	}

	@Override
	public Mono<Void> beforeCommit(boolean readOnly) {
		boolean held = this.acquired.isDone() && !this.acquired.isCompletedExceptionally();
		return held ? ReactiveCommitCheck.check(this.acquired.join().lock).then() : Mono.empty();
	}

	@Override
	public Mono<Void> afterCompletion(int status) {
		this.completed.complete(true);
		if (!this.acquired.isDone()) {
			this.released.cancel(false);
		}
		return Mono.fromFuture(this.released.handle((value, failure) -> true), true).then();
	}

}
